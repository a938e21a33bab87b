import { Buffer } from "node:buffer";
import { assert } from "../../../utils/assert.ts";
import { int64Bytes, varintBytes, writeInt64, writeVarint } from "../../../utils/bytes.ts";
import type { LeaseId } from "../commands/operations.ts";
import { type KvRecord, leaseFields } from "../commands/record.ts";
import type { ChangePosition } from "./change-rows.ts";
import { KV_ROW_FORMAT_FIRST, RECORD_IN_CHANGE, RECORD_REFERENCE, rowReader } from "./layout.ts";

/**
 * The sequence number in a reference to a record of the first format, which the HISTORY table
 * stores. No change has this number, and such a reference exists only in memory.
 */
const SUB_IN_HISTORY: number = 2 ** 32;

/** The stored form of a key's value and metadata. The key itself is part of the row's key. */
export interface StoredRecord {
  readonly modRevision: number;
  readonly createRevision: number;
  readonly version: number;
  /** The id of the key's lease; 0 for none. */
  readonly lease: LeaseId;
  readonly value: Uint8Array;
}

/**
 * Encodes a record for the store. If the record is also stored in the CHANGES table, in the row of
 * the put that wrote it, `sub` is that put's sequence number within the revision. Otherwise it is
 * null.
 */
export function encodeRecord(record: StoredRecord, sub: number | null = null): Buffer {
  const { modRevision, createRevision, version, lease, value } = record;
  const size =
    1 +
    (sub === null ? 0 : varintBytes(sub)) +
    varintBytes(modRevision) +
    varintBytes(createRevision) +
    varintBytes(version) +
    int64Bytes(lease);
  const bytes = Buffer.allocUnsafe(size + value.length);
  bytes[0] = sub === null ? KV_ROW_FORMAT_FIRST : RECORD_IN_CHANGE;
  let at = sub === null ? 1 : writeVarint(bytes, 1, sub);
  at = writeVarint(bytes, at, modRevision);
  at = writeVarint(bytes, at, createRevision);
  at = writeVarint(bytes, at, version);
  at = writeInt64(bytes, at, lease);
  bytes.set(value, at);
  return bytes;
}

/**
 * Decodes a stored record. Its value is a view of `bytes`, not a copy.
 *
 * @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW.
 */
export function decodeRecord(bytes: Uint8Array): StoredRecord {
  const reader = rowReader(bytes, "a record", RECORD_REFERENCE);
  if (bytes[0] !== KV_ROW_FORMAT_FIRST) {
    assert(!isReference(bytes), "a reference must be followed before its value is read");
    reader.varint("the number of the record's change");
  }
  return {
    modRevision: reader.varint("the mod revision"),
    createRevision: reader.varint("the create revision"),
    version: reader.varint("the version"),
    lease: reader.int64("the lease"),
    value: reader.rest(),
  };
}

/**
 * The metadata of a record, without its value. It can be decoded from a whole record, or from a
 * reference (a stub that points to the record).
 */
export interface RecordHead extends Omit<StoredRecord, "value"> {
  /**
   * The sequence number, within `modRevision`, of the put whose row in the CHANGES table stores
   * this record; null if no such row stores it.
   */
  readonly sub: number | null;
  readonly valueBytes: number;
}

/** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
export function decodeHead(bytes: Uint8Array): RecordHead {
  const reader = rowReader(bytes, "a record", RECORD_REFERENCE);
  const sub =
    bytes[0] === KV_ROW_FORMAT_FIRST ? null : reader.varint("the number of the record's change");
  return {
    sub,
    modRevision: reader.varint("the mod revision"),
    createRevision: reader.varint("the create revision"),
    version: reader.varint("the version"),
    lease: reader.int64("the lease"),
    valueBytes:
      bytes[0] === RECORD_REFERENCE ? reader.varint("the length of the value") : reader.left(),
  };
}

export function isReference(record: Uint8Array): boolean {
  return record[0] === RECORD_REFERENCE;
}

/**
 * Returns the position (revision and sequence number) of the row in the CHANGES table that stores
 * this record; null if no such row stores it.
 */
export function changeOf(record: Uint8Array): ChangePosition | null {
  if (record[0] === KV_ROW_FORMAT_FIRST) {
    return null;
  }
  const { sub, modRevision } = decodeHead(record);
  return sub === null || sub === SUB_IN_HISTORY ? null : { revision: modRevision, sub };
}

/**
 * Converts a record that is stored in the CHANGES table to a reference, which keeps the metadata
 * and omits the value. Any other record is returned unchanged.
 */
export function referenceTo(record: Uint8Array): Uint8Array {
  if (record[0] !== RECORD_IN_CHANGE) {
    return record;
  }
  const { valueBytes } = decodeHead(record);
  return toReference(record.subarray(0, record.length - valueBytes), valueBytes);
}

/**
 * Returns a reference for a record that was read without its last `tailBytes`, or the record itself
 * if nothing was left out.
 */
export function referenceIfCut(start: Uint8Array, tailBytes: number = 0): Uint8Array {
  if (tailBytes === 0) {
    return start;
  }
  const head = decodeHead(start);
  const metadata = encodeRecord({ ...head, value: new Uint8Array(0) }, head.sub ?? SUB_IN_HISTORY);
  return toReference(metadata, head.valueBytes + tailBytes);
}

function toReference(metadata: Uint8Array, valueBytes: number): Uint8Array {
  const reference = Buffer.allocUnsafe(metadata.length + varintBytes(valueBytes));
  reference.set(metadata);
  reference[0] = RECORD_REFERENCE;
  writeVarint(reference, metadata.length, valueBytes);
  return reference;
}

/**
 * Converts a key's stored record to the format of the first release. Members may store the same
 * record in different formats, but in this format its bytes are identical on all of them.
 */
export function plainRecord(record: Uint8Array): Uint8Array {
  if (record[0] === KV_ROW_FORMAT_FIRST) {
    return record;
  }
  const plain = Buffer.allocUnsafe(recordSize(record));
  plain[0] = KV_ROW_FORMAT_FIRST;
  plain.set(record.subarray(record.length - plain.length + 1), 1);
  return plain;
}

/**
 * Returns the length of the record in the first release's format (see `plainRecord`). Size limits
 * use this length, so that all members decide alike whichever row layout they store.
 */
export function recordSize(record: Uint8Array): number {
  if (record[0] === KV_ROW_FORMAT_FIRST) {
    return record.length;
  }
  const { sub, valueBytes } = decodeHead(record);
  const size = record.length - varintBytes(sub ?? 0);
  return isReference(record) ? size - varintBytes(valueBytes) + valueBytes : size;
}

export function toKvRecord(key: Uint8Array, stored: StoredRecord): KvRecord {
  const { value, createRevision, modRevision, version, lease } = stored;
  // This runs for every record of a range, so the common case, a lease id that is a plain number,
  // builds the object without a spread, which is slower.
  return typeof lease === "number"
    ? { key, value, createRevision, modRevision, version, lease }
    : { key, value, createRevision, modRevision, version, ...leaseFields(lease) };
}
