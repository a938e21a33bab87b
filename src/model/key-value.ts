import { Buffer } from "node:buffer";

/**
 * Data of this size or more is stored outside RocksDB. It is appended to files that each hold many
 * large values, and RocksDB stores only a reference. Smaller data stays in RocksDB, where writing
 * it is just as fast in spite of RocksDB's write amplification.
 */
export const LARGE_VALUE_BYTES = 3072;

/**
 * A large value, split into a head (its first bytes), which is stored in the database row, and a
 * tail, which may stay in a separate file for large values.
 */
export interface SplitValue {
  readonly head: Uint8Array;
  /**
   * The part of a large value that follows its first bytes (the head). It shares its memory with
   * the data of the Raft log entry that is being applied.
   */
  readonly tail: Uint8Array;
}

/** One write to an ordered store of bytes. Keys are compared as unsigned bytes. */
export type KeyValueWrite =
  | {
      readonly op: "put";
      readonly key: Uint8Array;
      readonly value: Uint8Array;
      /**
       * The value of this put once more, split into its first bytes (head) and the rest (tail). The
       * tail is already on disk in the Raft log, so a store may refer to that copy instead of
       * writing it again.
       */
      readonly split?: SplitValue;
    }
  | { readonly op: "delete"; readonly key: Uint8Array };

/**
 * Returns a put operation for a large value that is given in two parts, its first bytes (head) and
 * the rest (tail). The parts are only concatenated if a store reads the operation's `value`
 * property.
 */
export function splitPut(key: Uint8Array, split: SplitValue): KeyValueWrite {
  return new SplitPut(key, split);
}

/**
 * This must be a class. V8 keeps the getter of an object literal among its old objects, so all that
 * the getter captures, here a whole log entry, would survive until the next full collection.
 */
class SplitPut {
  readonly op = "put";
  readonly key: Uint8Array;
  readonly split: SplitValue;

  constructor(key: Uint8Array, split: SplitValue) {
    this.key = key;
    this.split = split;
  }

  get value(): Uint8Array {
    return Buffer.concat([this.split.head, this.split.tail]);
  }
}

/** A row's value, or only its first bytes if the reader has said that those are enough. */
export interface RowHead {
  readonly value: Uint8Array;
  /** The length of the part of a large value that was left out, if any. */
  readonly tailBytes?: number;
}

export interface KeyValue extends RowHead {
  readonly key: Uint8Array;
}

/**
 * The result for one row when many are read: its value, null if there is no such row, or undefined
 * if it was not read because the rows before it already reach `bytesMax`.
 */
export type RowRead = Uint8Array | null | undefined;

/** Asks the store for the values of several keys in a single read. */
export interface RowsRequest {
  readonly keys: readonly Uint8Array[];
  /**
   * The limit for the total size of the values that this multi-key read returns. The value that
   * exceeds the limit is still read, but the values of later keys are not.
   */
  readonly bytesMax: number;
}

/** Asks for the last bytes of the row `key`, as many as fill `target`. */
export interface RowEnd {
  readonly key: Uint8Array;
  readonly target: Uint8Array;
}

export interface ScanRange {
  /** The scan covers this key and the keys after it. */
  readonly start: Uint8Array;
  /** The key before which the scan ends, or null for the end of the store. */
  readonly end: Uint8Array | null;
  readonly reverse?: boolean;
  /** Maximum number of rows; at least 1. */
  readonly limit: number;
  /**
   * Limits memory: once the rows reach this many bytes, a store may stop early, after at least one
   * row. So the end of the range is reached only if there are fewer rows than `limit` and fewer
   * bytes than this.
   */
  readonly bytesMax?: number;
  /**
   * If true, the caller needs only the first bytes of large values, so the store may leave out the
   * rest, which it keeps in separate files.
   */
  readonly areHeadsEnough?: boolean;
  /**
   * Set this if the returned rows are dropped soon. They may then share one block of memory, which
   * is cheaper to allocate and to collect, but any single row keeps the whole block alive.
   */
  readonly mayShareMemory?: boolean;
}

/**
 * The result of a read whose large values still lack their tails, which are the parts stored in
 * separate files outside the database.
 */
export interface Postponed<Result> {
  readonly result: Result;
  /**
   * Reads the missing parts of large values from their files into the result. It returns null
   * instead of a promise if nothing has to be awaited. Call it before the KeyValueView is closed,
   * or not at all if those parts are not needed.
   */
  readonly readTails: () => Promise<void> | null;
}

/**
 * A consistent, synchronous view of an ordered store: later writes do not show in it. Reads are
 * synchronous because those of the native RocksDB binding are, and a hop to another thread costs
 * more than the read.
 */
export interface KeyValueView {
  get(key: Uint8Array): Uint8Array | null;
  /** Like `get`, but leaves out the part of a large value that is stored in a separate file. */
  readonly getHead?: (key: Uint8Array) => RowHead | null;
  /**
   * Reads rows that were written once and never changed, faster than `get` does. A row that was
   * deleted after the view was opened may be missing from the result. If a view lacks this method,
   * use `get`.
   */
  readonly getWrittenOnce?: ((request: RowsRequest) => readonly RowRead[]) | undefined;
  /**
   * Reads the ends of rows that were written once and never changed straight into their targets.
   * Returns false if a row is missing or too short. A view that has `postponeTails` must have this
   * method too, and postpones these reads like the others.
   */
  readonly readEnds?: (ends: readonly RowEnd[]) => boolean;
  /**
   * Runs `read` without loading the tails of large values, which are the parts stored in separate
   * files. Tails are often not in memory, and `readTails` can load them afterwards without blocking
   * the thread. Until then the values have their full length but end in arbitrary bytes, which
   * `read` must neither inspect nor copy.
   */
  readonly postponeTails?: <Result>(read: () => Result) => Postponed<Result>;
  /** Returns the rows of a range in key order. */
  scan(range: ScanRange): readonly KeyValue[];
  /** Releases what the view holds open. Idempotent. The view must not be read afterwards. */
  close(): void;
}

/**
 * Reads a row without the part of its value that is stored in a separate file. If the view does not
 * support that, the whole row is read.
 */
export function getHead(view: KeyValueView, key: Uint8Array): RowHead | null {
  if (view.getHead !== undefined) {
    return view.getHead(key);
  }
  const value = view.get(key);
  return value === null ? null : { value };
}

/** Calls the view's `readEnds`. If the view has none, the rows are read whole and then copied. */
export function readEnds(view: KeyValueView, ends: readonly RowEnd[]): boolean {
  if (view.readEnds !== undefined) {
    return view.readEnds(ends);
  }
  if (view.postponeTails !== undefined) {
    throw new TypeError("a view that has postponeTails must also have readEnds");
  }
  return ends.every(({ key, target }) => copyEnd(view.get(key), target));
}

/** Fills `target` with the end of a row. Returns false if the row is missing or too short. */
export function copyEnd(row: Uint8Array | null, target: Uint8Array): boolean {
  if (row === null || row.length < target.length) {
    return false;
  }
  target.set(row.subarray(row.length - target.length));
  return true;
}

/**
 * Runs `read` and defers loading the parts of large values that are stored in separate files (their
 * tails). If the view does not support that, `read` simply runs and loads whole values.
 */
export function postponeTails<Result>(view: KeyValueView, read: () => Result): Postponed<Result> {
  return view.postponeTails?.(read) ?? { result: read(), readTails: () => null };
}

/** Reads rows by their keys, but cannot scan. */
export type SingleRows = Pick<KeyValueView, "get" | "getWrittenOnce">;
