import { Buffer } from "node:buffer";
import { checkSafeInteger, EMPTY_BYTES, type LogIndex } from "../raft/types.ts";
import { readUint32, readUint64, writeUint32, writeUint64 } from "../utils/bytes.ts";

/**
 * The columns of a node's database, and their keys:
 *
 * - `default`, the Raft state: one record under each RaftRecordName, and the sync mark. (RocksDB
 *   demands a column of this name.)
 * - `log`: `generation u32 | index u64` -> the run of entries that starts there.
 * - `state`: `generation u32 | 0 | name` -> one record for each StateRecordName; `generation u32 |
 *   1 | key` -> a row of the state machine; `generation u32 | 2 | file u32 | offset u32 | key` ->
 *   nothing: that row had its last bytes there when it was written.
 *
 * Numbers are big-endian, so that keys sort like the numbers. The applied index is in the same
 * column as the rows, so that one view shows both.
 */
export const COLUMN_NAMES = ["default", "log", "state"] as const;
export type ColumnName = (typeof COLUMN_NAMES)[number];

export type RaftRecordName =
  "storeFormat" | "identity" | "hardState" | "logBounds" | "valuesSynced";

export type StateRecordName = "applied" | "confState" | "memberBook";

/**
 * The key of the sync mark, a record of how far RocksDB's write-ahead log was synced to disk. It is
 * in the default column family, and wal/sync-mark.ts explains it.
 */
export const SYNC_MARK_KEY: Uint8Array = asKey("syncedTo");

const GENERATION_BYTES = 4;
const ROW_PREFIX_BYTES = GENERATION_BYTES + 1;
const VALUE_PREFIX_BYTES = ROW_PREFIX_BYTES + 8;
const KIND_RECORD = 0;
const KIND_ROW = 1;
const KIND_VALUE = 2;

/**
 * Encodes a name as a key. Keys are Buffers, because a short Uint8Array lives on the JavaScript
 * heap. The native RocksDB binding would have to move it out of there at each use, which takes
 * longer than making the key.
 */
function asKey(name: string): Uint8Array {
  return Buffer.from(name);
}

const RAFT_KEYS: Readonly<Record<RaftRecordName, Uint8Array>> = {
  storeFormat: asKey("storeFormat"),
  identity: asKey("identity"),
  hardState: asKey("hardState"),
  logBounds: asKey("logBounds"),
  valuesSynced: asKey("valuesSynced"),
};

const STATE_RECORD_NAMES: Readonly<Record<StateRecordName, Uint8Array>> = {
  applied: asKey("applied"),
  confState: asKey("confState"),
  memberBook: asKey("memberBook"),
};

export function raftKey(name: RaftRecordName): Uint8Array {
  return RAFT_KEYS[name];
}

/**
 * Returns the key of a padding row, which is written and deleted in one batch to force a memtable
 * flush. It cannot collide with real data, because no generation (the number that prefixes log and
 * state keys) is 0 and no record is named "padding".
 */
export function paddingKey(column: ColumnName): Uint8Array {
  return column === "default" ? asKey("padding") : generationKey(0);
}

/**
 * Returns the first key of a generation, in both the log and the state column family. A generation
 * is a number that prefixes these keys, and changes when a snapshot is installed. Its keys end
 * before the first key of the next generation.
 */
export function generationKey(generation: number): Uint8Array {
  const key = Buffer.allocUnsafe(GENERATION_BYTES);
  writeUint32(key, 0, generation);
  return key;
}

export function logKey(generation: number, index: LogIndex): Uint8Array {
  const key = Buffer.allocUnsafe(GENERATION_BYTES + 8);
  writeUint32(key, 0, generation);
  writeUint64(key, GENERATION_BYTES, index);
  return key;
}

export function fromLogKey(stored: Uint8Array): LogIndex {
  return checkSafeInteger(readUint64(stored, GENERATION_BYTES), "log index");
}

export function stateRecordKey(generation: number, name: StateRecordName): Uint8Array {
  return prefixed(generation, KIND_RECORD, STATE_RECORD_NAMES[name]);
}

export function rowKey(generation: number, key: Uint8Array): Uint8Array {
  return prefixed(generation, KIND_ROW, key);
}

/**
 * Returns the exclusive end key of the state machine's rows under one generation (the key prefix
 * that changes with each installed snapshot).
 */
export function rowsEnd(generation: number): Uint8Array {
  return prefixed(generation, KIND_ROW + 1, new Uint8Array(0));
}

/**
 * Returns the key of an index entry which says that the row `key` refers to this offset of a value
 * file (a file of large values outside the database). Without `key`, it returns the lowest possible
 * index key for that offset.
 */
export function valueKey(
  generation: number,
  { file, offset }: { readonly file: number; readonly offset: number },
  key: Uint8Array = EMPTY_BYTES,
): Uint8Array {
  const stored = Buffer.allocUnsafe(VALUE_PREFIX_BYTES + key.byteLength);
  writeUint32(stored, 0, generation);
  stored[GENERATION_BYTES] = KIND_VALUE;
  writeUint32(stored, ROW_PREFIX_BYTES, file);
  writeUint32(stored, ROW_PREFIX_BYTES + 4, offset);
  stored.set(key, VALUE_PREFIX_BYTES);
  return stored;
}

export function fromValueKey(stored: Uint8Array): {
  readonly file: number;
  readonly offset: number;
  readonly key: Uint8Array;
} {
  return {
    file: readUint32(stored, ROW_PREFIX_BYTES),
    offset: readUint32(stored, ROW_PREFIX_BYTES + 4),
    key: stored.subarray(VALUE_PREFIX_BYTES),
  };
}

/**
 * Returns the key range of the state machine's rows, and of the index of their large values, under
 * one generation (the key prefix that changes with each installed snapshot). It excludes records
 * such as the applied index.
 */
export function rowRange(generation: number): {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
} {
  return { start: rowKey(generation, new Uint8Array(0)), end: generationKey(generation + 1) };
}

/**
 * Strips the storage layer's prefix from a stored key, which leaves the state machine's own key.
 * The result shares its memory with `stored`.
 */
export function fromRowKey(stored: Uint8Array): Uint8Array {
  return stored.subarray(ROW_PREFIX_BYTES);
}

function prefixed(generation: number, kind: number, key: Uint8Array): Uint8Array {
  const stored = Buffer.allocUnsafe(ROW_PREFIX_BYTES + key.byteLength);
  writeUint32(stored, 0, generation);
  stored[GENERATION_BYTES] = kind;
  stored.set(key, ROW_PREFIX_BYTES);
  return stored;
}

/** Returns the first possible key above `key`. */
export function keyAfter(key: Uint8Array): Uint8Array {
  const after = Buffer.allocUnsafe(key.length + 1);
  after.set(key);
  after[key.length] = 0;
  return after;
}

/** Returns true if `next` is the first possible key above `key`. */
export function isKeyAfter(next: Uint8Array, key: Uint8Array): boolean {
  return (
    next.length === key.length + 1 &&
    next[key.length] === 0 &&
    Buffer.compare(next.subarray(0, key.length), key) === 0
  );
}
