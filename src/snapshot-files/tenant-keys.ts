import { compareBytes, fromByteString } from "../state-machine/bytes.ts";
import type { AuthState } from "../state-machine/kv/auth/auth-state.ts";
import { tenantLeaseId } from "../state-machine/kv/auth/tenants.ts";
import type { LeaseId } from "../state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../state-machine/kv/commands/query.ts";
import { leaseOf } from "../state-machine/kv/commands/record.ts";
import {
  keyOfLatest,
  TABLE_AUTH,
  TABLE_CHANGES,
  TABLE_HISTORY,
  TABLE_LATEST,
  TABLE_LEASE_KEYS,
} from "../state-machine/kv/rows/layout.ts";
import type { Tenant } from "../model/caller.ts";
import type { KeyValue } from "../model/key-value.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
import { stageWithAuth } from "./restored-users.ts";
import { rowsStage } from "./row-stages.ts";
import type { Snapshot } from "./snapshot.ts";
import { type ScratchRequest, withSortedState } from "./sorted-state.ts";

/** Keys whose lease had already ended in the snapshot get this time to live, in seconds. */
const ENDED_LEASE_TTL = 60;
const NAMES_SHOWN_MAX = 10;

/** A key as a tenant would put it. */
export interface TenantKey {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** The key's lease, with its time to live in seconds, or null if the key has none. */
  readonly lease: { readonly id: LeaseId; readonly ttl: number } | null;
}

export interface TenantKeys {
  /** The tenant's key prefix in the snapshot, or null if all keys of the snapshot are taken. */
  readonly prefix: string | null;
  readonly count: number;
  /** The time to live of each of the tenant's leases in seconds, including leases without keys. */
  readonly leases: ReadonlyMap<LeaseId, number>;
  readonly keys: () => AsyncIterable<TenantKey>;
}

export interface TenantChoice {
  /** User names or key prefixes. The first one that exists in the snapshot is used. */
  readonly names: readonly string[];
  /** If this is false and the snapshot has no tenants, all of its keys are taken. */
  readonly isRequired: boolean;
}

/**
 * Passes the keys of one tenant of a snapshot to `use`. The whole snapshot is read first, but only
 * the tenant's keys need space in the scratch folder.
 *
 * @throws ConfigurationError if the snapshot does not have the tenant.
 */
export async function withTenantKeys<T>(
  request: ScratchRequest & TenantChoice,
  use: (keys: TenantKeys) => Promise<T>,
): Promise<T> {
  const { snapshot, signal } = request;
  const { auth } = await stageWithAuth(snapshot, { write: async () => signal.throwIfAborted() });
  const tenant = chooseTenant(auth, request);
  const prefix = fromByteString(tenant?.prefix ?? "");
  const part: Snapshot = {
    ...snapshot,
    stageTo: (stage) =>
      snapshot.stageTo(
        rowsStage(stage, (row) => (isNeeded(row, prefix) ? [{ op: "put", ...row }] : [])),
      ),
  };
  return await withSortedState({ ...request, snapshot: part }, async ({ machine }) => {
    const all = { ...KV_RANGE_DEFAULTS, key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
    const range = await machine.openRange(all, { signal });
    const leaseIn = (stored: LeaseId): TenantKey["lease"] => ({
      id: tenant === null ? stored : tenantLeaseId(tenant, stored),
      ttl: machine.leases().get(stored)?.ttl ?? ENDED_LEASE_TTL,
    });
    const leases = new Map<LeaseId, number>();
    for (const [id, { ttl, owner }] of machine.leases().entries()) {
      if (tenant === null || owner === tenant.secret) {
        leases.set(tenant === null ? id : tenantLeaseId(tenant, id), ttl);
      }
    }
    async function* keys(): AsyncGenerator<TenantKey, void, void> {
      for await (const page of range.pages(0)) {
        for (const record of page) {
          const lease = record.lease === 0 ? null : leaseIn(leaseOf(record));
          yield { key: record.key.subarray(prefix.length), value: record.value, lease };
        }
      }
    }
    try {
      let count = 0;
      for await (const page of range.heads(0)) {
        count += page.length;
      }
      return await use({ prefix: tenant?.prefix ?? null, count, leases, keys });
    } finally {
      range.close();
    }
  });
}

function isNeeded({ key }: KeyValue, prefix: Uint8Array): boolean {
  switch (key[0]) {
    case TABLE_LATEST: {
      const stored = keyOfLatest(key);
      // A key that equals the prefix is skipped, because it would be an empty key for the tenant.
      // Only root can have written it.
      const isLonger = stored.length > prefix.length;
      return isLonger && compareBytes(stored.subarray(0, prefix.length), prefix) === 0;
    }
    case TABLE_HISTORY:
    case TABLE_CHANGES:
    case TABLE_LEASE_KEYS:
    case TABLE_AUTH:
      return false;
    default:
      return true;
  }
}

/**
 * Returns the tenant to extract, or null to take all keys. Null is only returned for a snapshot
 * without tenants, because one tenant must never be given the keys of the others.
 */
function chooseTenant(auth: AuthState, { names, isRequired }: TenantChoice): Tenant | null {
  const [found] = names.flatMap((name) => auth.tenantOf(name) ?? auth.tenants.get(name) ?? []);
  if (found !== undefined || (auth.tenants.size === 0 && !isRequired)) {
    return found ?? null;
  }
  const known = [...auth.tenants.keys()];
  const more = known.length > NAMES_SHOWN_MAX ? `, and ${known.length - NAMES_SHOWN_MAX} more` : "";
  const advice =
    known.length === 0
      ? "it has no tenants, so leave out --from-tenant to take all its keys"
      : `with --from-tenant, choose one of ${known.slice(0, NAMES_SHOWN_MAX).join(", ")}${more}`;
  throw new ConfigurationError(`the backup has no tenant ${names[0] ?? ""}: ${advice}`);
}
