import { viewOf } from "./bytes.ts";
import { combineCrc32c, crc32c } from "./crc32c.ts";

/**
 * The size of the "seal" at the start of a snapshot chunk, which is the CRC-32C of the chunk's
 * other bytes. The transport also sends a CRC-32C of the whole chunk. Each of the two checksums can
 * be derived from the other, so sender and receiver only need to read the bytes once. The weak
 * collections below remember what is known about each chunk, because chunks pass between the state
 * machine and the transport as plain bytes.
 */
const SEAL_BYTES = 4;
const SEALED = new WeakSet<Uint8Array>();
const RECEIVED_CHECKSUMS = new WeakMap<Uint8Array, number>();

/** Writes the checksum of all other bytes to the first four, little-endian. */
export function sealChunk(chunk: Uint8Array): void {
  viewOf(chunk).setUint32(0, crc32c(chunk, { start: SEAL_BYTES }), true);
  SEALED.add(chunk);
}

/**
 * Returns the CRC-32C of a whole snapshot chunk. If `sealChunk` has written a checksum into the
 * chunk's first four bytes, the result is derived from that, so the receiver also detects
 * corruption that happened in this process afterwards.
 */
export function checksumToSend(chunk: Uint8Array): number {
  return SEALED.has(chunk) ? checksumBySeal(chunk) : crc32c(chunk);
}

/**
 * Remembers the CRC-32C that the caller has just computed over a whole received chunk, so that
 * `isSealIntact` need not read the chunk again.
 */
export function noteReceivedChecksum(chunk: Uint8Array, checksum: number): void {
  RECEIVED_CHECKSUMS.set(chunk, checksum);
}

/** Whether the first four bytes, which must exist, are the checksum of all others. */
export function isSealIntact(chunk: Uint8Array): boolean {
  return (RECEIVED_CHECKSUMS.get(chunk) ?? crc32c(chunk)) === checksumBySeal(chunk);
}

/**
 * Returns the CRC-32C that the whole snapshot chunk has if the checksum in its first four bytes
 * matches the other bytes.
 */
function checksumBySeal(chunk: Uint8Array): number {
  return combineCrc32c(crc32c(chunk, { end: SEAL_BYTES }), {
    checksum: viewOf(chunk).getUint32(0, true),
    bytes: chunk.length - SEAL_BYTES,
  });
}
