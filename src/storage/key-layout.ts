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
  | "storeFormat"
  | "identity"
  | "hardState"
  | "logBounds"
  | "valuesSynced";

export type StateRecordName = "applied" | "confState" | "memberBook";

/** In the default column: see sync-mark.ts. */
export const SYNC_MARK_KEY: Uint8Array = asKey("syncedTo");

const GENERATION_BYTES = 4;
const ROW_PREFIX_BYTES = GENERATION_BYTES + 1;
const VALUE_PREFIX_BYTES = ROW_PREFIX_BYTES + 8;
const KIND_RECORD = 0;
const KIND_ROW = 1;
const KIND_VALUE = 2;

/**
 * Keys are Buffers: the memory of a short Uint8Array is part of the heap, and the binding would
 * have to move it out of there at each use, which takes longer than making the key.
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
 * The key of a row that is deleted in the batch that writes it. No generation is 0 and no record
 * has this name.
 */
export function paddingKey(column: ColumnName): Uint8Array {
  return column === "default" ? asKey("padding") : generationKey(0);
}

/**
 * The first key of a generation, in the log and in the state. That of the next generation is the
 * end of this one.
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

/** The end of a range that covers the rows of a generation. */
export function rowsEnd(generation: number): Uint8Array {
  return prefixed(generation, KIND_ROW + 1, new Uint8Array(0));
}

/** Says that the row with this key refers to a place. Without a key, the first one of the place. */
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

/** All rows of a generation, without its records. */
export function rowRange(generation: number): {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
} {
  return { start: rowKey(generation, new Uint8Array(0)), end: generationKey(generation + 1) };
}

/** The state machine's own key of a stored row, as a view. */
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
