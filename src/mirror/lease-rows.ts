import type { KeyValue } from "../model/key-value.ts";
import type { CopiedLease } from "../model/keyspaces.ts";
import { decodeLease } from "../state-machine/kv/rows/lease-rows.ts";

/** Reads a RaftCluster's stored row of a lease, which also names the tenant that owns it. */
export function leaseOfRow(row: KeyValue): CopiedLease {
  const { id, lease } = decodeLease(row);
  return { id, ttl: lease.ttl, owner: lease.owner ?? 0 };
}
