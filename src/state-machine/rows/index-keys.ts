/**
 * The rows of an index, which are called its entries. The key of an entry has the index's id and
 * the values of its fields, encoded so that the bytes sort like the values. Unless the index is
 * unique, the key of the row follows. The value of an entry is the key of the row.
 */
import { Buffer } from "node:buffer";
import { compareBytes } from "../bytes.ts";
import {
  fieldOfRow,
  type IndexRange,
  type IndexSpec,
  type IndexValue,
  isIndexValue,
} from "./index-spec.ts";
import { keyAfter, ownKey, rowKey, type RawRange } from "./row-layout.ts";

/** The most bytes of a row's key and indexed values together. This is part of the format. */
const ENTRY_BYTES_MAX = 2048;
const [NUMBER, TEXT] = [1, 2];
/** A zero in a string is followed by 0xff, so that a string sorts before all that begin with it. */
const TEXT_END: Uint8Array = Uint8Array.of(0, 1);
const TEXT_START: Uint8Array = Uint8Array.of(TEXT);
/** Whatever follows an id or a value in a key begins with a lower byte than this. */
const BEYOND: Uint8Array = Uint8Array.of(0xff);

type Index = IndexSpec & { readonly id: number };

export type IndexEntry =
  /** The row lacks one of the fields, or has null in it. */
  | { readonly kind: "absent" }
  /** The reason is like "its field age is a boolean". */
  | { readonly kind: "unfit"; readonly reason: string }
  | { readonly kind: "entry"; readonly key: Buffer };

const ABSENT: IndexEntry = { kind: "absent" };

/** Returns the entry of a parsed row, whose stored key is `key`. */
export function entryOf(index: Index, key: Uint8Array, row: unknown): IndexEntry {
  const found = index.on.map((field) => fieldOfRow(row, field));
  if (found.some((value) => value === undefined || value === null)) {
    return ABSENT;
  }
  const values: IndexValue[] = [];
  let bytes = key.length;
  for (const [at, value] of found.entries()) {
    if (!isIndexValue(value)) {
      return { kind: "unfit", reason: `its field ${index.on[at]} ${describe(value)}` };
    }
    bytes += typeof value === "string" ? Buffer.byteLength(value) : 8;
    values.push(value);
  }
  if (bytes > ENTRY_BYTES_MAX) {
    const reason = `its key and indexed fields have ${bytes} bytes, but may have ${ENTRY_BYTES_MAX}`;
    return { kind: "unfit", reason };
  }
  return { kind: "entry", key: keyOf(index, values, key) };
}

export function allEntries(id: number): RawRange {
  return { start: ownKey("indexEntries", id), end: ownKey("indexEntries", id + 1) };
}

/** Returns the keys of the entries in a range. A cursor can only make the range smaller. */
export function entriesIn(index: Index, bounds: IndexRange): RawRange {
  const { equal, after } = bounds;
  const prefix = Buffer.concat([ownKey("indexEntries", index.id), ...equal.flatMap(encode)]);
  const start = Buffer.concat([
    prefix,
    ...(bounds.start === undefined ? [] : encode(bounds.start)),
  ]);
  const end = Buffer.concat([
    prefix,
    ...(bounds.end === undefined ? [BEYOND] : encode(bounds.end)),
  ]);
  if (after === null) {
    return { start, end };
  }
  const last = keyOf(index, after.values, rowKey(after.key));
  return bounds.reverse
    ? { start, end: compareBytes(last, end) < 0 ? last : end }
    : { start: compareBytes(last, start) < 0 ? start : keyAfter(last), end };
}

function keyOf(index: Index, values: readonly IndexValue[], key: Uint8Array): Buffer {
  const parts = [ownKey("indexEntries", index.id), ...values.flatMap(encode)];
  return Buffer.concat(index.unique ? parts : [...parts, key]);
}

function encode(value: IndexValue): readonly Uint8Array[] {
  if (typeof value === "string") {
    const text = Buffer.from(value);
    const escaped = value.includes("\0")
      ? Buffer.from(text.toString("latin1").replaceAll("\0", "\0\xff"), "latin1")
      : text;
    return [TEXT_START, escaped, TEXT_END];
  }
  // The bits of a positive double sort like its value, and those of a negative one the other way.
  const bytes = Buffer.allocUnsafe(9);
  bytes.writeDoubleBE(-Math.abs(value), 1);
  const sorted = value < 0 ? bytes.map((byte) => ~byte) : bytes;
  sorted[0] = NUMBER;
  return [sorted];
}

function describe(value: unknown): string {
  if (typeof value === "string") {
    return "has half of a surrogate pair";
  }
  const type = typeof value === "boolean" ? "a boolean" : Array.isArray(value) ? "an array" : null;
  return `is ${type ?? "an object"}, but must be a string, a number or null`;
}
