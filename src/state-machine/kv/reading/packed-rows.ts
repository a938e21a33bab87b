import { Buffer } from "node:buffer";
import { LARGE_VALUE_BYTES } from "../../../model/key-value.ts";
import { readUint32, writeUint32 } from "../../../utils/bytes.ts";
import type { LocatedRecord } from "../rows/records-at.ts";
import { cachedForm } from "./record-cache.ts";

/** A packed row begins with the lengths of its key and its record, in four bytes each. */
const HEADER_BYTES = 8;

/**
 * Returns the size that `packRows` needs, or null if the rows cannot be packed. That is the case
 * for a large record in the format of the first release: it has no reference.
 */
export function packedBytes(rows: readonly LocatedRecord[]): number | null {
  let bytes = 0;
  for (const { key, record } of rows) {
    const { length } = cachedForm(record);
    if (length >= LARGE_VALUE_BYTES) {
      return null;
    }
    bytes += HEADER_BYTES + key.length + length;
  }
  return bytes;
}

/**
 * Copies rows into one buffer, because small rows take several times their size as objects. Large
 * records are reduced to their references.
 */
export function packRows(rows: readonly LocatedRecord[], bytes: number): Uint8Array<ArrayBuffer> {
  const packed = Buffer.allocUnsafeSlow(bytes);
  let at = 0;
  for (const { key, record } of rows) {
    const kept = cachedForm(record);
    at = writeUint32(packed, at, key.length);
    at = writeUint32(packed, at, kept.length);
    packed.set(key, at);
    packed.set(kept, at + key.length);
    at += key.length + kept.length;
  }
  return packed;
}

/**
 * Frees the memory of packed rows at the next collection of young objects, by moving it to a new
 * object that nothing refers to. A buffer that has been cached is old, and would wait for a full
 * collection, which may come only after hundreds of megabytes. The C library then keeps that much.
 */
export function freeRows({ buffer }: Uint8Array<ArrayBuffer>): void {
  structuredClone(buffer, { transfer: [buffer] });
}

/** Returns the rows as views of a copy, so that they stay valid after `freeRows`. */
export function unpackRows(cached: Uint8Array): readonly LocatedRecord[] {
  const packed = Buffer.allocUnsafeSlow(cached.length);
  packed.set(cached);
  // A Buffer's `subarray` calls into the runtime for these two properties each time.
  const { buffer, byteOffset } = packed;
  const rows: LocatedRecord[] = [];
  for (let at = 0; at < packed.length;) {
    const keyBytes = readUint32(packed, at);
    const recordBytes = readUint32(packed, at + 4);
    const keyAt = byteOffset + at + HEADER_BYTES;
    rows.push({
      key: new Uint8Array(buffer, keyAt, keyBytes),
      record: new Uint8Array(buffer, keyAt + keyBytes, recordBytes),
    });
    at += HEADER_BYTES + keyBytes + recordBytes;
  }
  return rows;
}
