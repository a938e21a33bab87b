import { Buffer } from "node:buffer";

/**
 * A store keeps data of this size or more in a file of its own, and refers to it. RocksDB writes
 * smaller data as fast, although it writes it several times.
 */
export const LARGE_VALUE_BYTES = 3072;

/** A value in two parts. */
export interface SplitValue {
  readonly head: Uint8Array;
  /** A view of the log entry that is applied. */
  readonly tail: Uint8Array;
}

/** One write to an ordered store of bytes. Keys are compared as unsigned bytes. */
export type KeyValueWrite =
  | {
      readonly op: "put";
      readonly key: Uint8Array;
      readonly value: Uint8Array;
      /** The value again. A store may refer to the tail in its log instead of copying it. */
      readonly split?: SplitValue;
    }
  | { readonly op: "delete"; readonly key: Uint8Array };

/** A put of a large value. It is joined only for a store that needs it whole. */
export function splitPut(key: Uint8Array, split: SplitValue): KeyValueWrite {
  return {
    op: "put",
    key,
    split,
    get value(): Uint8Array {
      return Buffer.concat([split.head, split.tail]);
    },
  };
}

export interface KeyValue {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/**
 * The result for one row when many are read: its value, null if there is no such row, or undefined
 * if it was not read because the others already reach `bytesMax`.
 */
export type RowRead = Uint8Array | null | undefined;

/** Rows to read together. */
export interface RowsRequest {
  readonly keys: readonly Uint8Array[];
  /** Limit for the values in total. The value that exceeds it is still read; later ones are not. */
  readonly bytesMax: number;
}

export interface ScanRange {
  /** First key, inclusive. */
  readonly start: Uint8Array;
  /** Exclusive; null: the end of the store. */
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
  /** The caller does not need the tails of split values, so the store may leave them out. */
  readonly areHeadsEnough?: boolean;
  /**
   * Set this if the rows are dropped soon. They may then share their memory, which is cheaper to
   * allocate and to collect, but each of them keeps all of it alive.
   */
  readonly mayShareMemory?: boolean;
}

/** What was read while the tails of split values were postponed. */
export interface Postponed<Result> {
  readonly result: Result;
  /**
   * Fills in the tails; null if they are there already. It must be called before the view is
   * closed, or not at all if nobody needs them.
   */
  readonly readTails: () => Promise<void> | null;
}

/**
 * A consistent, synchronous view of an ordered store: later writes do not show in it. Reads are
 * synchronous because the binding's are, and a hop to another thread costs more than the read.
 */
export interface KeyValueView {
  get(key: Uint8Array): Uint8Array | null;
  /**
   * Reads rows that were written once and never changed, faster than by `get`. One that was deleted
   * after the view was opened may be missing here. A view without this method has only `get`.
   */
  readonly getWrittenOnce?: (request: RowsRequest) => readonly RowRead[];
  /**
   * While `read` runs, split values have room for their tails, but arbitrary bytes in it: it must
   * neither look at these nor copy them. Tails are often not in memory, and are then read without
   * blocking the thread.
   */
  readonly postponeTails?: <Result>(read: () => Result) => Postponed<Result>;
  /** Rows in key order. */
  scan(range: ScanRange): readonly KeyValue[];
  /** Releases what the view holds open. Idempotent. The view must not be read afterwards. */
  close(): void;
}

/** As `KeyValueView.postponeTails`, for any view. */
export function postponeTails<Result>(view: KeyValueView, read: () => Result): Postponed<Result> {
  return view.postponeTails?.(read) ?? { result: read(), readTails: () => null };
}
