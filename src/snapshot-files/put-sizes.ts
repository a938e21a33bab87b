import { COPIES } from "../core/space/volume-space.ts";
import { encodeKvCommand } from "../state-machine/kv/commands/command.ts";
import type { LeaseId } from "../state-machine/kv/commands/operations.ts";
import { STORED_OVERHEAD_BYTES } from "../state-machine/kv/counting/stored-bytes.ts";

/**
 * Returns the size of a tenant's put when encoded as a Raft command, which a member compares with
 * its request size limit.
 */
export function putCommandBytes(key: Uint8Array, value: Uint8Array, lease: LeaseId): number {
  return encodeKvCommand({
    type: "put",
    key,
    value,
    // Assume the longest encoding for the lease id. A tenant's lease id is XORed with the tenant's
    // 53-bit secret before it is stored, so even a small id becomes a large number.
    lease: typeof lease === "number" && lease > 0 ? Number.MAX_SAFE_INTEGER : lease,
    prevKv: false,
    ignoreValue: false,
    ignoreLease: false,
  }).length;
}

/** Returns how much a key with its value counts towards a tenant's storage limit. */
export function putStoredBytes(keyBytes: number, valueBytes: number): number {
  return keyBytes + valueBytes + STORED_OVERHEAD_BYTES;
}

/**
 * Returns how many bytes of puts fit into a volume's spare space, given that each put is on disk in
 * several copies for a while.
 */
export function putBytesThatFit(spareBytes: number): number {
  return spareBytes / COPIES;
}
