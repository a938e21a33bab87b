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

/**
 * Computes the CRC-32C of a snapshot chunk without its first four bytes, and writes it into those
 * four bytes (the seal), little-endian.
 */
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

/**
 * Returns true if the first four bytes of a snapshot chunk (the seal) equal the CRC-32C of its
 * other bytes. The chunk must have at least four bytes.
 */
export function isSealIntact(chunk: Uint8Array): boolean {
  return (RECEIVED_CHECKSUMS.get(chunk) ?? crc32c(chunk)) === checksumBySeal(chunk);
}

/**
 * A snapshot chunk begins with a four-byte checksum of its other bytes (the seal). Assuming that
 * the seal is correct, this derives the CRC-32C of the whole chunk from it, without reading the
 * other bytes.
 */
function checksumBySeal(chunk: Uint8Array): number {
  return combineCrc32c(crc32c(chunk, { end: SEAL_BYTES }), {
    checksum: viewOf(chunk).getUint32(0, true),
    bytes: chunk.length - SEAL_BYTES,
  });
}
