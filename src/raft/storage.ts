import type { ConfState, Entry, HardState, LogIndex, Snapshot, Term } from "./types.ts";

export interface InitialState {
  readonly hardState: HardState;
  readonly confState: ConfState;
}

/**
 * Why an index cannot be read: it is below the first index that is kept (`compacted`), or above the
 * last index (`unavailable`).
 */
export type LogReadFailure = "compacted" | "unavailable";
export type TermResult =
  { readonly kind: "term"; readonly term: Term } | { readonly kind: LogReadFailure };
export type EntriesResult =
  | { readonly kind: "entries"; readonly entries: readonly Entry[] }
  | { readonly kind: LogReadFailure }
  /**
   * The data of the first requested entry is damaged on disk, and the store is repairing it. The
   * Raft algorithm neither sends nor applies that entry or later ones, and tries the read again
   * later.
   */
  | { readonly kind: "damaged" };

/**
 * The algorithm's synchronous read access to the durable log; `storage/` adds the writes. It
 * returns only what is persisted. A read that fails for any other reason than those below throws,
 * which stops the node.
 */
export interface RaftStorage {
  initialState(): InitialState;
  /**
   * Entries from `low` (inclusive) to `high` (exclusive), as many as fit into `maxBytes` but at
   * least one. The result ends before a damaged entry.
   */
  entries(low: LogIndex, high: LogIndex, maxBytes: number): EntriesResult;
  /**
   * Returns the term of the entry at `index`. It also works for `firstIndex() - 1`, the last index
   * of the snapshot that the log starts from.
   */
  term(index: LogIndex): TermResult;
  /** Index of the first entry; if there is none, one above the snapshot's index. */
  firstIndex(): LogIndex;
  lastIndex(): LogIndex;
  /**
   * The newest snapshot that can be sent; null while it is being created, and the algorithm asks
   * again later.
   */
  snapshot(): Snapshot | null;
}
