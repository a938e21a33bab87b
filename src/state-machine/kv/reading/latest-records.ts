import { type CountedRecords, countLatest, type CountRequest } from "../counting/count-at.ts";
import type { KeyBounds } from "../rows/key-bounds.ts";
import type { LargeDeletions } from "../rows/large-deletions.ts";
import { latestKey } from "../rows/layout.ts";
import { recordOf } from "../rows/record-rows.ts";
import { latestRecords, latestRows, type LocatedRecord } from "../rows/records-at.ts";

/** Reads the latest record of each key, including the writes of a batch that is not stored yet. */
export interface LatestRecords {
  /** Returns the key's latest record; null if the key does not exist. */
  get(key: Uint8Array): Uint8Array | null;
  /**
   * Returns the key's latest record for callers that need no value; null if the key does not exist.
   * The record may be only a reference, which has the metadata and the location of the value.
   */
  head(key: Uint8Array): Uint8Array | null;
  /**
   * Returns the records within `bounds` in key order, in pages. `expected` is a hint of how many
   * records the caller needs.
   */
  within(bounds: KeyBounds, expected?: number): Iterable<readonly LocatedRecord[]>;
  /**
   * Returns the records within `bounds` in key order and in pages, for callers that need no value.
   * A record may be only a reference, which has the metadata and the location of the value.
   */
  headsWithin(bounds: KeyBounds): Iterable<readonly LocatedRecord[]>;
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
  return {
    count: (request) => countLatest(records, request),
    head,
    get: (key) => {
      const row = head(key);
      return row === null ? null : recordOf(view, row);
    },
    headsWithin: (bounds) => storedRows(records, bounds),
    within: (bounds, expected) =>
      existing(
        occupiedRows(records, bounds, (part) => latestRecords(view, part, expected)),
        deletions,
      ),
  };
}

function storedRows(
  records: CountedRecords,
  bounds: KeyBounds,
): Iterable<readonly LocatedRecord[]> {
  const rows = occupiedRows(records, bounds, (part) => latestRows(records.view, part));
  return existing(rows, records.deletions);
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
  { deletions, counts }: CountedRecords,
  bounds: KeyBounds,
  read: (part: KeyBounds) => Iterable<readonly LocatedRecord[]>,
): Generator<readonly LocatedRecord[], void, void> {
  for (const part of deletions.ranges.length === 0 ? [bounds] : counts.occupied(bounds)) {
    yield* read(part);
  }
}
