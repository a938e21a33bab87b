import { Buffer } from "node:buffer";
import { checkSafeInteger, type Entry, type EntryType, type LogIndex } from "../../raft/types.ts";
import { crc32c } from "../../utils/crc32c.ts";
import { readUint32, readUint64, writeUint32, writeUint64 } from "../../utils/bytes.ts";
import { LARGE_VALUE_BYTES } from "../../model/key-value.ts";
import type { ValueFiles } from "../values/value-files.ts";
import { PLACE_BYTES, readPlace, type ValuePlace, writePlace } from "../values/value-place.ts";
import { createNewerFormat, createRecordCorruption } from "../record-codec.ts";

/**
 * One entry: `length u32 | version u8 | type u8 | term u64 | index u64 | context length u32 |
 * context | data | CRC-32C u32`. The length counts everything after itself, and the checksum covers
 * everything before it. The first five fields and the checksum have the same place in every
 * version. In version 2, the data is in a value file, and the record has its place instead.
 *
 * A *run* is a group of entries that were persisted together. They are stored as one value, under
 * the index of the first one, because the number of values costs a store more than their size.
 * Measured with 256 entries of 256 bytes, one value for each entry takes 1.6 times as long synced
 * and 2.6 times unsynced.
 */
export const ENTRY_VERSION = 2;
/**
 * The version of a stored log entry that contains its data. A record of version 2 instead refers to
 * a separate file for large values.
 */
const VERSION_WHOLE = 1;

const TYPE_CODES: Readonly<Record<EntryType, number>> = {
  normal: 0,
  confChange: 1,
  confChangeV2: 2,
};
const TYPES: readonly EntryType[] = ["normal", "confChange", "confChangeV2"];

const LENGTH_BYTES = 4;
const HEADER_BYTES = 26;
const CHECKSUM_BYTES = 4;
const OVERHEAD_BYTES = HEADER_BYTES + CHECKSUM_BYTES;

const OFFSET_VERSION = 4;
const OFFSET_TYPE = 5;
const OFFSET_TERM = 6;
const OFFSET_INDEX = 14;
const OFFSET_CONTEXT_LENGTH = 22;

export function entryRecordBytes({ context, data }: Entry): number {
  return OVERHEAD_BYTES + context.byteLength + data.byteLength;
}

/**
 * Encodes Raft log entries one after another, as a single database value. If `files` has already
 * stored the data of a large entry in a separate file, only a reference to that data is encoded.
 */
export function encodeRun(entries: readonly Entry[], files: Pick<ValueFiles, "find">): Uint8Array {
  const places = entries.map(({ data }) =>
    data.byteLength < LARGE_VALUE_BYTES ? null : files.find(data),
  );
  let byteLength = 0;
  for (const [at, entry] of entries.entries()) {
    byteLength += recordBytes(entry, places[at] ?? null);
  }
  const bytes = Buffer.allocUnsafe(byteLength);
  let at = 0;
  for (const [number, entry] of entries.entries()) {
    at = writeEntry(bytes, at, { entry, place: places[number] ?? null });
  }
  return bytes;
}

function recordBytes(entry: Entry, place: ValuePlace | null): number {
  return place === null
    ? entryRecordBytes(entry)
    : OVERHEAD_BYTES + entry.context.byteLength + PLACE_BYTES;
}

function writeEntry(
  bytes: Uint8Array,
  at: number,
  { entry, place }: { readonly entry: Entry; readonly place: ValuePlace | null },
): number {
  const { context, data } = entry;
  const recordEnd = at + recordBytes(entry, place);
  writeUint32(bytes, at, recordEnd - at - LENGTH_BYTES);
  bytes[at + OFFSET_VERSION] = place === null ? VERSION_WHOLE : ENTRY_VERSION;
  bytes[at + OFFSET_TYPE] = TYPE_CODES[entry.type];
  writeUint64(bytes, at + OFFSET_TERM, entry.term);
  writeUint64(bytes, at + OFFSET_INDEX, entry.index);
  writeUint32(bytes, at + OFFSET_CONTEXT_LENGTH, context.byteLength);
  bytes.set(context, at + HEADER_BYTES);
  if (place === null) {
    bytes.set(data, at + HEADER_BYTES + context.byteLength);
  } else {
    writePlace(bytes, at + HEADER_BYTES + context.byteLength, place);
  }
  const end = recordEnd - CHECKSUM_BYTES;
  writeUint32(bytes, end, crc32c(bytes, { start: at, end }));
  return recordEnd;
}

/** Reads the data of a large log entry from the separate file that holds it. */
export type ReadData = (place: ValuePlace) => Uint8Array;

/**
 * Splits a run (a group of log entries stored as one database value), which must begin at
 * `firstIndex`, into verified records that are views of `bytes`. The caller decodes only those that
 * it needs, because the files with the large data of compacted entries at the start of a run may be
 * gone.
 *
 * @throws StorageError CORRUPTION naming the entry that fails its check; NEWER_FORMAT.
 */
export function recordsOf(bytes: Uint8Array, firstIndex: LogIndex): readonly Uint8Array[] {
  const records: Uint8Array[] = [];
  for (let at = 0; at < bytes.byteLength;) {
    const end = checkRecord(bytes, { at, index: firstIndex + records.length });
    records.push(bytes.subarray(at, end));
    at = end;
  }
  if (records.length === 0) {
    throw corruptEntry(firstIndex, "its run is empty");
  }
  return records;
}

function corruptEntry(index: LogIndex, reason: string, cause?: unknown): Error {
  return createRecordCorruption(`log entry ${index}`, reason, { index, cause });
}

/** Checks the checksum and version of the record at `at`, and returns where it ends. */
function checkRecord(
  bytes: Uint8Array,
  { at, index }: { readonly at: number; readonly index: LogIndex },
): number {
  const left = bytes.byteLength - at;
  if (left < OVERHEAD_BYTES) {
    throw corruptEntry(index, `${left} bytes are left for a record of at least ${OVERHEAD_BYTES}`);
  }
  const length = readUint32(bytes, at) + LENGTH_BYTES;
  if (length < OVERHEAD_BYTES || length > left) {
    throw corruptEntry(index, `its length is ${length}, with ${left} bytes left`);
  }
  const end = at + length - CHECKSUM_BYTES;
  if (readUint32(bytes, end) !== crc32c(bytes, { start: at, end })) {
    throw corruptEntry(index, "its checksum does not match");
  }
  const version = bytes[at + OFFSET_VERSION] ?? 0;
  if (version > ENTRY_VERSION) {
    throw createNewerFormat(`log entry ${index}`, version, ENTRY_VERSION);
  }
  return at + length;
}

/**
 * Returns the file and offset of a large log entry's data, or null if the stored record itself
 * contains the data.
 */
export function placeOfRecord(record: Uint8Array): ValuePlace | null {
  return record[OFFSET_VERSION] === VERSION_WHOLE
    ? null
    : readPlace(record, record.byteLength - CHECKSUM_BYTES - PLACE_BYTES);
}

/**
 * Decodes the record of one log entry. The result shares its memory with the record, or with what
 * `read` returns.
 *
 * @throws StorageError CORRUPTION.
 */
export function decodeRecord(record: Uint8Array, index: LogIndex, read: ReadData): Entry {
  const typeCode = record[OFFSET_TYPE] ?? 0;
  const type = TYPES[typeCode];
  const contextLength = readUint32(record, OFFSET_CONTEXT_LENGTH);
  const contextEnd = HEADER_BYTES + contextLength;
  const dataEnd = record.byteLength - CHECKSUM_BYTES;
  if (type === undefined) {
    throw corruptEntry(index, `its type is ${typeCode}`);
  }
  const place = placeOfRecord(record);
  if (contextEnd + (place === null ? 0 : PLACE_BYTES) > dataEnd) {
    throw corruptEntry(index, `its context has ${contextLength} bytes, more than the record`);
  }
  try {
    const found = checkSafeInteger(readUint64(record, OFFSET_INDEX), "index");
    if (found !== index) {
      throw corruptEntry(index, `its own index is ${found}`);
    }
    return {
      type,
      term: checkSafeInteger(readUint64(record, OFFSET_TERM), "term"),
      index,
      context: record.subarray(HEADER_BYTES, contextEnd),
      data: place === null ? record.subarray(contextEnd, dataEnd) : read(place),
    };
  } catch (error) {
    if (error instanceof RangeError) {
      throw corruptEntry(index, error.message, error);
    }
    throw error;
  }
}
