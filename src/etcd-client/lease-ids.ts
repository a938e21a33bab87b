import type { Int64 } from "../utils/bytes.ts";

/** Encodes lease ids for the field `leases` of an Observe request. */
export function packLeaseIds(ids: readonly Int64[]): Uint8Array {
  const bytes = Buffer.alloc(8 * ids.length);
  ids.forEach((id, at) => bytes.writeBigInt64BE(BigInt(id), 8 * at));
  return bytes;
}
