import type { KeyValue } from "../model/key-value.ts";
import { gateKey } from "../state-machine/kv/auth/auth-rows.ts";

/**
 * Returns true if the rows of a cluster's users include the gate of a keyspace that has ever been
 * closed. The rows are not decoded, because a newer member may have written them.
 */
export function hasGates(rows: readonly KeyValue[]): boolean {
  const prefix = Buffer.from(gateKey(""));
  return rows.some(({ key }) => prefix.equals(key.subarray(0, prefix.length)));
}
