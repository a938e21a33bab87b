import { Buffer } from "node:buffer";
import type { KeyValueView } from "../../model/key-value.ts";
import { writeUint64 } from "../../utils/bytes.ts";
import { asBuffer, compareBytes } from "../bytes.ts";
import type { RowBounds } from "./types.ts";

/**
 * A row-based state machine has these kinds of rows:
 * - Key `0`: the version of the user's state machine code that is in use, as JSON. It is missing
 *   for version 1.
 * - Key `0, "r", table, key`: what the machine keeps for stamped commands, by `OwnTable`.
 * - Key `1, key as UTF-8`: a row of the application, with its value as JSON.
 */
export const VERSION_KEY: Uint8Array = Uint8Array.of(0);
const ROW_PREFIX = 1;

const OWN_MARK = 0x72;
const OWN_TABLES = {
  ledger: 1,
  timers: 2,
  timersByTime: 3,
  results: 4,
  resultsByAge: 5,
  failedTimers: 6,
  indexes: 7,
  indexEntries: 8,
} as const;
export type OwnTable = keyof typeof OWN_TABLES;
/** The length of the prefix of a row in an `OwnTable`. */
export const OWN_PREFIX_BYTES = 3;

export const RULES_VERSION_FIRST = 1;

/** Returns the key of one of the machine's own rows. Keys sort by `order`, and then by `name`. */
export function ownKey(table: OwnTable, order: number | null, name = ""): Buffer {
  const nameAt = OWN_PREFIX_BYTES + (order === null ? 0 : 8);
  const bytes = Buffer.allocUnsafe(nameAt + Buffer.byteLength(name));
  bytes[0] = 0;
  bytes[1] = OWN_MARK;
  bytes[2] = OWN_TABLES[table];
  if (order !== null) {
    writeUint64(bytes, OWN_PREFIX_BYTES, order);
  }
  bytes.write(name, nameAt);
  return bytes;
}

/** Returns the range of all keys of one of the machine's own tables. */
export function ownRange(table: OwnTable): { readonly start: Buffer; readonly end: Buffer } {
  const start = ownKey(table, null);
  return { start, end: endOfPrefix(start) };
}

/** Returns true if a query can read the row, which may be one of an index. */
export function isQueriedKey(key: Uint8Array): boolean {
  return (
    isApplicationKey(key) || key[2] === OWN_TABLES.indexes || key[2] === OWN_TABLES.indexEntries
  );
}

export function rowKey(key: string): Buffer {
  const bytes = Buffer.allocUnsafe(1 + Buffer.byteLength(key));
  bytes[0] = ROW_PREFIX;
  bytes.write(key, 1);
  return bytes;
}

export function keyOfRow(bytes: Uint8Array): string {
  return asBuffer(bytes).toString("utf8", 1);
}

export function isApplicationKey(key: Uint8Array): boolean {
  return key[0] === ROW_PREFIX;
}

/** Returns whether a row-based state machine could have written a row with this key. */
export function isOwnKey(key: Uint8Array): boolean {
  return (
    isApplicationKey(key) ||
    (key[0] === VERSION_KEY[0] && (key.length === 1 || key[1] === OWN_MARK))
  );
}

/** Returns the first possible key after `key`. */
export function keyAfter(key: Uint8Array): Buffer {
  return Buffer.concat([key, Uint8Array.of(0)]);
}

/**
 * Returns the range of row keys that satisfy `prefix`, `start` and `end` together. It may be empty,
 * with `start` after `end`.
 */
export function rangeOf({ prefix = "", start = "", end }: RowBounds): {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
} {
  const [prefixStart, ownStart] = [rowKey(prefix), rowKey(start)];
  const prefixEnd = endOfPrefix(prefixStart);
  const ownEnd = end === undefined ? prefixEnd : rowKey(end);
  return {
    start: compareBytes(prefixStart, ownStart) > 0 ? prefixStart : ownStart,
    end: compareBytes(prefixEnd, ownEnd) < 0 ? prefixEnd : ownEnd,
  };
}

/**
 * Returns the first row key after all row keys with this prefix, by incrementing its last byte.
 * That cannot overflow, because a row key is a marker byte followed by UTF-8, and neither contains
 * the byte 0xff.
 */
function endOfPrefix(prefix: Buffer): Buffer {
  const end = Buffer.from(prefix);
  const last = end.length - 1;
  end[last] = (end[last] ?? 0) + 1;
  return end;
}

/** Returns the version of the user's state machine code that the cluster uses. */
export function readVersion(view: Pick<KeyValueView, "get">): number {
  const row = view.get(VERSION_KEY);
  return row === null ? RULES_VERSION_FIRST : Number(asBuffer(row).toString());
}

export function encodeVersion(version: number): Buffer {
  return Buffer.from(String(version));
}

/** Stored keys from `start` up to, but not including, `end`. */
export interface RawRange {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
}
