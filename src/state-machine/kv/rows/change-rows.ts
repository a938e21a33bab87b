import { Buffer } from "node:buffer";
import { readUint64, varintBytes, writeUint64, writeVarint } from "../../../utils/bytes.ts";
import type { KeyValue } from "../../../model/key-value.ts";
import { asBuffer } from "../../bytes.ts";
import {
  corruptRow,
  KV_ROW_FORMAT_FIRST,
  RECORD_IN_CHANGE,
  rowReader,
  TABLE_CHANGES,
  UINT32_BYTES,
  UINT64_BYTES,
} from "./layout.ts";

const CHANGE_PUT = 1;
const CHANGE_DELETE = 2;

/** The position of a change in the store's history. */
export interface ChangePosition {
  readonly revision: number;
  /** The change's sequence number within its revision, from 0. */
  readonly sub: number;
}

/** A put or deletion of one key. */
export interface Change extends ChangePosition {
  readonly kind: "put" | "delete";
  readonly key: Uint8Array;
}

/** A decoded row of the CHANGES table: the change, and where its old and new records are stored. */
export interface ChangeRow extends Change {
  /** The record that a put has written, if this row stores it; otherwise null. */
  readonly record: Uint8Array | null;
  /**
   * Where the key's previous record is stored: the position of the earlier change whose row in the
   * CHANGES table holds it. It is null if the key had no previous record, or if that record is
   * stored in the HISTORY table instead.
   */
  readonly replaced: ChangePosition | null;
  /**
   * False if the HISTORY table, which lists overwritten records by key, has no row for this change.
   */
  readonly hasHistory: boolean;
}

export type ChangeHead = Omit<ChangeRow, "record">;

export function isAfter(left: ChangePosition, right: ChangePosition): boolean {
  return (
    left.revision > right.revision || (left.revision === right.revision && left.sub > right.sub)
  );
}

export function changeKey(change: ChangePosition): Buffer {
  const row = Buffer.allocUnsafe(1 + UINT64_BYTES + UINT32_BYTES);
  row[0] = TABLE_CHANGES;
  writeUint64(row, 1, change.revision);
  row.writeUInt32BE(change.sub, 1 + UINT64_BYTES);
  return row;
}

export function changeValue(kind: "put" | "delete", key: Uint8Array): Buffer {
  const value = Buffer.allocUnsafe(2 + key.length);
  value[0] = KV_ROW_FORMAT_FIRST;
  value[1] = kind === "put" ? CHANGE_PUT : CHANGE_DELETE;
  value.set(key, 2);
  return value;
}

/**
 * Encodes a put or a deletion as the value of a row in the CHANGES table, in the row layout that
 * stores each value only once (`RECORD_IN_CHANGE`).
 */
export function changeRowValue(
  change: Pick<ChangeRow, "key" | "record" | "replaced" | "hasHistory">,
): Buffer {
  const { key, record, replaced, hasHistory } = change;
  const { revision, sub } = replaced ?? { revision: 0, sub: 0 };
  const size = 3 + varintBytes(revision) + varintBytes(sub) + varintBytes(key.length) + key.length;
  const value = Buffer.allocUnsafe(size + (record?.length ?? 0));
  value[0] = RECORD_IN_CHANGE;
  value[1] = record === null ? CHANGE_DELETE : CHANGE_PUT;
  value[2] = hasHistory ? 1 : 0;
  let at = writeVarint(value, 3, revision);
  at = writeVarint(value, at, sub);
  at = writeVarint(value, at, key.length);
  value.set(key, at);
  if (record !== null) {
    value.set(record, at + key.length);
  }
  return value;
}

/**
 * Decodes a CHANGES row. The key and the record are views of the row's memory.
 *
 * @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW.
 */
export function decodeChange(row: KeyValue): ChangeRow {
  const rowKey = asBuffer(row.key);
  if (rowKey.length !== 1 + UINT64_BYTES + UINT32_BYTES) {
    throw corruptRow("a change has a key of the wrong form");
  }
  const reader = rowReader(row.value, "a change", RECORD_IN_CHANGE);
  const type = reader.byte("the kind of a change");
  if (type !== CHANGE_PUT && type !== CHANGE_DELETE) {
    throw corruptRow(`a change is of kind ${type}, known are ${CHANGE_PUT} and ${CHANGE_DELETE}`);
  }
  const kind = type === CHANGE_PUT ? "put" : "delete";
  const revision = readUint64(rowKey, 1);
  const sub = rowKey.readUInt32BE(1 + UINT64_BYTES);
  if (row.value[0] === KV_ROW_FORMAT_FIRST) {
    const key = reader.rest();
    return { revision, sub, kind, key, record: null, replaced: null, hasHistory: true };
  }
  const hasHistory = reader.boolean("the mark of a change with history");
  const replaced = {
    revision: reader.varint("the revision of the replaced record"),
    sub: reader.varint("the number of the replaced record's change"),
  };
  const key = reader.bytes("the key of a change");
  return {
    revision,
    sub,
    kind,
    key,
    record: kind === "put" ? reader.rest() : null,
    replaced: replaced.revision === 0 ? null : replaced,
    hasHistory,
  };
}
