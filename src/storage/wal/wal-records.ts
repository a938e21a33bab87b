import { crc32c } from "../../utils/crc32c.ts";
import { viewOf } from "../../utils/bytes.ts";

/**
 * The physical format of RocksDB's write-ahead log. It has blocks of 32 KiB with records that never
 * cross a block, each `masked CRC-32C u32 | length u16 | type u8 | payload`, little-endian; the
 * checksum covers the type and everything after it. Recyclable types have a log number u32 after
 * the type. Fewer than seven bytes at the end of a block are filler. A write batch that does not
 * fit is split into first, middle and last records.
 */
export const BLOCK_BYTES: number = 32 * 1024;
export const HEADER_BYTES = 7;
const RECYCLABLE_HEADER_BYTES = 11;
const OFFSET_LENGTH = 4;
const OFFSET_TYPE = 6;
/**
 * RocksDB adds this to a stored checksum, because a checksum of data that itself contains checksums
 * would be weak.
 */
const MASK_DELTA = 0xa282ead8;

/**
 * Maps the type number of a record in RocksDB's write-ahead log to the part of a write batch that
 * the record contains. Types that are not listed contain no part of a batch.
 */
export const PARTS: Readonly<Record<number, "full" | "first" | "middle" | "last">> = {
  1: "full",
  2: "first",
  3: "middle",
  4: "last",
  5: "full",
  6: "first",
  7: "middle",
  8: "last",
};
const TYPE_MAX_KNOWN = 11;
const RECYCLABLE_TYPES: ReadonlySet<number> = new Set([5, 6, 7, 8, 11, 131]);

export interface WalRecord {
  readonly type: number;
  /** Offset of the payload in the block. */
  readonly payloadStart: number;
  readonly end: number;
}

function unmask(stored: number): number {
  const rotated = (stored - MASK_DELTA) >>> 0;
  return ((rotated >>> 17) | (rotated << 15)) >>> 0;
}

/** The record that begins at `at` in the block; null if there is no valid one. */
export function readRecord(block: Uint8Array, at: number): WalRecord | null {
  if (at + HEADER_BYTES > block.byteLength) {
    return null;
  }
  const view = viewOf(block);
  const type = view.getUint8(at + OFFSET_TYPE);
  const headerBytes = RECYCLABLE_TYPES.has(type) ? RECYCLABLE_HEADER_BYTES : HEADER_BYTES;
  const end = at + headerBytes + view.getUint16(at + OFFSET_LENGTH, true);
  if (type === 0 || end > block.byteLength) {
    return null;
  }
  const checksum = crc32c(block, { start: at + OFFSET_TYPE, end });
  return checksum === unmask(view.getUint32(at, true))
    ? { type, payloadStart: at + headerBytes, end }
    : null;
}

/**
 * The next record of a known type that passes its check, at any offset from `from` on: after damage
 * the length of a record cannot be trusted, so the start of the next one is unknown.
 */
export function findRecord(block: Uint8Array, from: number): WalRecord | null {
  for (let at = from; at + HEADER_BYTES <= block.byteLength; at += 1) {
    const record = (block[at + OFFSET_TYPE] ?? 0) <= TYPE_MAX_KNOWN ? readRecord(block, at) : null;
    if (record !== null) {
      return record;
    }
  }
  return null;
}
