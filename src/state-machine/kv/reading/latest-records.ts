import { type CountedRecords, countLatest, type CountRequest } from "../counting/count-at.ts";
import type { KeyBounds } from "../rows/key-bounds.ts";
import type { LargeDeletions } from "../rows/large-deletions.ts";
import { latestKey } from "../rows/layout.ts";
import { recordOf } from "../rows/record-rows.ts";
import { latestRows, type LocatedRecord, recordsOf } from "../rows/records-at.ts";

/**
 * Reads the latest record of each key, including the writes of a batch that is not stored yet. Keys
 * are found as heads, so that only the values that a caller asks for are loaded.
 */
export interface LatestRecords {
  /** Returns the head of the key's latest record; null if the key does not exist. */
  head(key: Uint8Array): Uint8Array | null;
  /** Returns the heads of the records within `bounds` in key order, in pages. */
  headsWithin(bounds: KeyBounds): Iterable<readonly LocatedRecord[]>;
  /**
   * Like `headsWithin`, for a client's list, which may be worth caching. `expected` is a hint of
   * how many records the caller needs.
   */
  list(bounds: KeyBounds, expected?: number): Iterable<readonly LocatedRecord[]>;
  /** Returns the whole record for a head that this reader has returned. */
  whole(head: Uint8Array): Uint8Array;
  /** Like `whole` for many heads, which is faster. It returns the records in pages. */
  wholePages(heads: readonly LocatedRecord[]): Iterable<readonly LocatedRecord[]>;
  /**
   * Counts the keys of a range. The generator yields after each page of rows that it has to read.
   */
  count(request: CountRequest): Generator<void, number, void>;
}

/**
 * Returns a reader of each key's latest record that reads directly from a view of the store,
 * without a cache. The view must stay open while the reader is used.
 */
export function storedRecords(records: CountedRecords): LatestRecords {
  const { view, deletions } = records;
  const head = (key: Uint8Array): Uint8Array | null => {
    const row = view.get(latestKey(key));
    return row === null || deletions.deletionOf(key, row) === null ? row : null;
  };
  const headsWithin = (bounds: KeyBounds, expected?: number): Iterable<readonly LocatedRecord[]> =>
    existing(occupiedRows(records, bounds, expected), deletions);
  return {
    count: (request) => countLatest(records, request),
    head,
    headsWithin,
    list: headsWithin,
    whole: (record) => recordOf(view, record),
    wholePages: (heads) => recordsOf(view, heads),
  };
}

/**
 * Filters out the keys that were deleted with a very large range or lease, but whose rows have not
 * been removed yet. Pages may become empty.
 */
export function* existing(
  pages: Iterable<readonly LocatedRecord[]>,
  deletions: LargeDeletions,
): Generator<readonly LocatedRecord[], void, void> {
  for (const page of pages) {
    yield deletions.isEmpty
      ? page
      : page.filter(({ key, record }) => deletions.deletionOf(key, record) === null);
  }
}

/**
 * Reads the rows of the keys' current records within `bounds`, skipping the key ranges that a range
 * deletion is known to have emptied. Some rows of deleted keys may still be returned.
 */
function* occupiedRows(
  { view, deletions, counts }: CountedRecords,
  bounds: KeyBounds,
  expected: number | undefined,
): Generator<readonly LocatedRecord[], void, void> {
  for (const part of deletions.ranges.length === 0 ? [bounds] : counts.occupied(bounds)) {
    yield* latestRows(view, part, expected);
  }
}
