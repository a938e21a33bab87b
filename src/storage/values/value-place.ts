import { readUint32, writeUint32 } from "../../utils/bytes.ts";

/**
 * The location of a large value in one of the files that hold such values outside RocksDB, with its
 * checksum.
 */
export interface ValuePlace {
  readonly file: number;
  readonly offset: number;
  readonly length: number;
  /** CRC-32 of the bytes. */
  readonly checksum: number;
}

export const PLACE_BYTES = 16;

/** Encodes `place` into `target` at the offset `at`, and returns the offset after it. */
export function writePlace(target: Uint8Array, at: number, place: ValuePlace): number {
  let end = writeUint32(target, at, place.file);
  end = writeUint32(target, end, place.offset);
  end = writeUint32(target, end, place.length);
  return writeUint32(target, end, place.checksum);
}

export function readPlace(source: Uint8Array, at: number): ValuePlace {
  return {
    file: readUint32(source, at),
    offset: readUint32(source, at + 4),
    length: readUint32(source, at + 8),
    checksum: readUint32(source, at + 12),
  };
}
