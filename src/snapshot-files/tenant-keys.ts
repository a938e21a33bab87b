import { compareBytes, fromByteString, toByteString } from "../state-machine/bytes.ts";
import type { AuthState } from "../state-machine/kv/auth/auth-state.ts";
import { identityOf, tenantLeaseId } from "../state-machine/kv/auth/tenants.ts";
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
import { isLossMark } from "../model/after-loss.ts";
import type { Tenant } from "../model/caller.ts";
import type { KeyValue } from "../model/key-value.ts";
import { isBeingRestored } from "../model/restore-gate.ts";
import type { Gate } from "../model/keyspaces.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
import { escapeControls } from "../utils/printable.ts";
import { fitOf, isNamedBy, type TargetKeyspace } from "./file-fit.ts";
import { rowsStage } from "./row-stages.ts";
import type { Snapshot } from "./snapshot.ts";
import { type ScratchRequest, withSortedState } from "./sorted-state.ts";
import { stageWithCopies } from "./unfinished-copies.ts";

/**
 * When a tenant's keys are extracted from a snapshot, a key may refer to a lease that had already
 * ended. Such a key gets a lease with this time to live, in seconds.
 */
const ENDED_LEASE_TTL = 60;
const NAMES_SHOWN_MAX = 10;

/**
 * A key that was extracted from a snapshot, with what a tenant needs to put it again: the key
 * without the tenant's prefix, its value and its lease.
 */
export interface TenantKey {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** The key's lease, with its time to live in seconds, or null if the key has none. */
  readonly lease: { readonly id: LeaseId; readonly ttl: number } | null;
}

export interface TenantKeys {
  /**
   * The key prefix of the tenant whose keys are extracted from the snapshot. It is null if the
   * snapshot has no tenants, in which case all of its keys are extracted.
   */
  readonly prefix: string | null;
  readonly count: number;
  /** The keyspaces among these keys of which a mirror may have copied only a part. */
  readonly unfinishedCopies: readonly string[];
  /** The tenant's identity, unless the file is from etcd, or is an older file of one tenant. */
  readonly identity?: string | undefined;
  /** The time to live of each of the tenant's leases in seconds, including leases without keys. */
  readonly leases: ReadonlyMap<LeaseId, number>;
  readonly keys: () => AsyncIterable<TenantKey>;
}

export interface TenantChoice {
  /**
   * The user names or key prefixes that may identify the tenant to extract from a snapshot. The
   * first one that exists in the snapshot is used.
   */
  readonly names: readonly string[];
  /**
   * True if the snapshot must contain one of the requested tenants. If this is false and the
   * snapshot has no tenants, all of its keys are extracted instead.
   */
  readonly isRequired: boolean;
}

/**
 * Passes the keys of one tenant of a snapshot to `use`. The whole snapshot is read first, but only
 * the tenant's keys need space in the scratch folder.
 *
 * @throws ConfigurationError if the snapshot does not have the tenant, or has half a restore of it.
 */
export async function withTenantKeys<T>(
  request: ScratchRequest & TenantChoice,
  use: (keys: TenantKeys) => Promise<T>,
): Promise<T> {
  const { snapshot, signal } = request;
  if (snapshot.hasTenants === true) {
    throw new ConfigurationError(
      "this file is the export of a whole cluster, and does not say which keys are whose: use the snapshot that it was exported from, or restore the keys with the tenant's prefix with kv restore as root",
    );
  }
  const { names, isRequired } = request;
  if (snapshot.tenant !== undefined && isRequired && !isNamedBy(snapshot.tenant, names)) {
    throw new ConfigurationError(
      `the backup has no tenant ${names[0] ?? ""}: it has only the keys of ${escapeControls(snapshot.tenant)}`,
    );
  }
  const found = await stageWithCopies(snapshot, { write: async () => signal.throwIfAborted() });
  const tenant = snapshot.tenant === undefined ? chooseTenant(found.auth, request) : null;
  return await withKeys({ ...request, ...found, tenant }, use);
}

/**
 * Passes the keys of a snapshot that begin with `prefix` to `use`. Keys and lease ids are those
 * that the root user sees, so a tenant's keys have the tenant's prefix.
 *
 * @throws ConfigurationError if the snapshot does not fit the target.
 */
export async function withPrefixKeys<T>(
  request: ScratchRequest & {
    readonly prefix: Uint8Array;
    readonly target: () => Promise<TargetKeyspace>;
  },
  use: (keys: TenantKeys) => Promise<T>,
): Promise<T> {
  const { snapshot, signal, prefix: only } = request;
  const found = await stageWithCopies(snapshot, { write: async () => signal.throwIfAborted() });
  const file = {
    tenant: snapshot.tenant,
    hasTenants: snapshot.hasTenants ?? found.auth.tenants.size > 0,
  };
  const fit = fitOf(file, await request.target());
  if (fit.kind !== "fits") {
    throw new ConfigurationError(fit.why);
  }
  return await withKeys({ ...request, ...found, tenant: null, only }, use);
}

async function withKeys<T>(
  request: ScratchRequest & {
    readonly auth: AuthState;
    readonly unfinished: readonly string[];
    readonly tenant: Tenant | null;
    /** Only the stored keys that begin with these bytes are taken. */
    readonly only?: Uint8Array;
  },
  use: (keys: TenantKeys) => Promise<T>,
): Promise<T> {
  const { snapshot, signal, auth, tenant, only } = request;
  const start = tenant?.prefix ?? toByteString(only ?? new Uint8Array(0));
  const overlaps = (keyspace: string): boolean =>
    keyspace.startsWith(start) || start.startsWith(keyspace);
  for (const keyspace of [...auth.gates.keys()].filter(overlaps)) {
    checkNotHalfRestored(snapshot, keyspace, auth.gateOf(keyspace));
  }
  const identity = tenant === null ? snapshot.tenantIdentity : identityOf(auth, tenant.prefix);
  const prefix = fromByteString(tenant?.prefix ?? "");
  const part: Snapshot = {
    ...snapshot,
    stageTo: (stage) =>
      snapshot.stageTo(
        rowsStage(stage, (row) => (isNeeded(row, prefix, only) ? [{ op: "put", ...row }] : [])),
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
    for (const [id, lease] of machine.leases().entries()) {
      if ((tenant === null || lease.owner === tenant.secret) && !isLossMark(id, lease)) {
        leases.set(tenant === null ? id : tenantLeaseId(tenant, id), lease.ttl);
      }
    }
    async function* keys(): AsyncGenerator<TenantKey, void, void> {
      for await (const page of range.pages(0)) {
        for (const record of page) {
          const lease = record.lease === 0 ? null : leaseIn(leaseOf(record));
          const { value, createRevision, modRevision, version } = record;
          const key = record.key.subarray(prefix.length);
          yield { key, value, createRevision, modRevision, version, lease };
        }
      }
    }
    try {
      let count = 0;
      for await (const page of range.heads(0)) {
        count += page.length;
      }
      return await use({
        prefix: tenant?.prefix ?? null,
        count,
        unfinishedCopies: request.unfinished.filter(overlaps),
        identity,
        leases,
        keys,
      });
    } finally {
      range.close();
    }
  });
}

function checkNotHalfRestored({ revision }: Snapshot, tenant: string, gate: Gate): void {
  if (isBeingRestored(gate) && revision > gate.closedAt) {
    throw new ConfigurationError(
      `the backup was taken in the middle of a restore of ${tenant}: use a later backup, or add --to-revision ${gate.closedAt} for the keys from before that restore`,
    );
  }
  if (isBeingRestored(gate) && revision < gate.closedAt) {
    throw new ConfigurationError(
      `revision ${revision} may lie in the middle of an earlier restore of ${tenant}: use a backup from before that restore, or add --to-revision ${gate.closedAt} for the keys from before the tenant was last closed`,
    );
  }
}

function isNeeded({ key }: KeyValue, prefix: Uint8Array, only = prefix): boolean {
  switch (key[0]) {
    case TABLE_LATEST: {
      const stored = keyOfLatest(key);
      // A stored key that equals the tenant's prefix is skipped, because without the prefix it
      // would be an empty key. Only the root user can have written such a key.
      const isLonger = stored.length > prefix.length;
      return isLonger && compareBytes(stored.subarray(0, only.length), only) === 0;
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
