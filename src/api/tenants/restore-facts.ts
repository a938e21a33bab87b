import { userOfTenant } from "../../state-machine/kv/auth/managed-users.ts";
import { identityOf } from "../../state-machine/kv/auth/tenants.ts";
import { encodeCalled } from "../../state-machine/kv/commands/command.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { type Caller, tenantOfCaller } from "../../model/caller.ts";
import { textAt, valueAt } from "../../utils/json.ts";
import type { UserMeters } from "./user-meters.ts";

/**
 * The name of the gRPC trailer in which a `Status` response reports a tenant's limits and usage as
 * JSON, for a restore of that tenant's keys from a backup. It is sent only if the request's
 * metadata names a tenant.
 */
export const RESTORE_FACTS_TRAILER = "raft-tenant-facts";

/**
 * The limits and usage that one member reports so that a restore from backup can check whether it
 * can replace a tenant's keys.
 */
export interface RestoreFacts {
  /** The tenant's storage limit, or 0 if it has none. */
  readonly limitBytes: number;
  /** The size of the largest encoded command that this caller can propose. */
  readonly commandBytesMax: number;
  /** The number of watches that the tenant has open at this member. */
  readonly watches: number;
  /**
   * How many more bytes the member's data volume can take before it is nearly full. It is null if
   * there is no limit, or if the caller is logged in as the tenant rather than as root.
   */
  readonly spareBytes: number | null;
  /** Whether the caller is the tenant's own user, rather than root. */
  readonly isOwnLogin: boolean;
  /** Tells the tenant from others that have had its name. Members of 0.7.0 do not send it. */
  readonly identity?: string | undefined;
}

export interface RestoreFactsSources {
  readonly machine: Pick<KvStateMachine, "auth">;
  readonly meters: Pick<UserMeters, "of">;
  readonly requestBytesMax: number;
  readonly spareBytes: number | null;
}

/**
 * Returns what a restore of a tenant's keys needs to know, or null if the caller does not act as a
 * tenant.
 */
export function restoreFactsFor(
  caller: Caller | null,
  { machine, meters, requestBytesMax, spareBytes }: RestoreFactsSources,
): RestoreFacts | null {
  const tenant = tenantOfCaller(caller);
  if (caller === null || tenant === null) {
    return null;
  }
  const { state } = machine.auth;
  const name = userOfTenant(state.users, tenant.prefix);
  const isOwnLogin = caller.kind === "user" && caller.name === name;
  return {
    limitBytes: name === null ? 0 : state.limitsOf(name).storageBytes,
    commandBytesMax: requestBytesMax - encodeCalled(caller, new Uint8Array(0)).length,
    watches: name === null ? 0 : (meters.of({ kind: "user", name, revision: 0 })?.watches ?? 0),
    spareBytes: isOwnLogin ? null : spareBytes,
    isOwnLogin,
    identity: identityOf(state, tenant.prefix),
  };
}

export function parseRestoreFacts(text: string): RestoreFacts {
  const json: unknown = JSON.parse(text);
  const spareBytes = valueAt(json, "spareBytes");
  return {
    limitBytes: Number(valueAt(json, "limitBytes")),
    commandBytesMax: Number(valueAt(json, "commandBytesMax")),
    watches: Number(valueAt(json, "watches")),
    spareBytes: typeof spareBytes === "number" ? spareBytes : null,
    isOwnLogin: valueAt(json, "isOwnLogin") === true,
    identity: textAt(json, "identity") ?? undefined,
  };
}
