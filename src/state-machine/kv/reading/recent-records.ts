import { toByteString } from "../../bytes.ts";
import type { CountedRecords } from "../counting/count-at.ts";
import {
  isEmpty,
  type KeyBounds,
  type StringBounds,
  toKeyBounds,
  toStringBounds,
} from "../rows/key-bounds.ts";
import { PAGE_ROWS_MAX } from "../rows/pages.ts";
import { latestRows, type LocatedRecord } from "../rows/records-at.ts";
import { byPageBytes, valueBytesOf, withValues } from "../rows/value-reads.ts";
import { type LatestRecords, storedRecords } from "./latest-records.ts";
import type { RecordCache } from "./record-cache.ts";

/**
 * A block (a run of consecutive keys) with more bytes than this is not cached, because the list
 * request may need only a part of it.
 */
const BLOCK_BYTES_MAX: number = 4 * 1024 * 1024;

export interface RecentRecordsSource extends CountedRecords {
  readonly cache: RecordCache;
  /**
   * Returns false once later writes have been applied to the record cache, so that it no longer
   * matches the store view that this read uses.
   */
  readonly isCurrent: () => boolean;
}

type RecordPages<Result> = Generator<readonly LocatedRecord[], Result, void>;

/**
 * Like `storedRecords`, but serves ranges that are listed repeatedly from memory, which takes a
 * fraction of the time of reading their rows from the store.
 */
export function recentRecords(source: RecentRecordsSource): LatestRecords {
  const stored = storedRecords(source);
  return source.deletions.isEmpty
    ? {
        ...stored,
        list: (bounds, expected) => listRecords(source, { bounds, expected }),
        wholePages: (heads) => loadValues(heads, source),
      }
    : stored;
}

/**
 * Lists the heads of a range's records, one block (a run of consecutive keys) at a time. When
 * clients list a range
 *
 * - for the first time, its rows are read from the store;
 * - for the second time, whole blocks are read: the keys are kept in `counts`, the heads in the
 *   cache;
 * - after that, keys and heads come from memory.
 */
function* listRecords(
  source: RecentRecordsSource,
  { bounds, expected }: { readonly bounds: KeyBounds; readonly expected: number | undefined },
): RecordPages<void> {
  if (isEmpty(bounds)) {
    return;
  }
  const { view, counts, isCurrent } = source;
  const range = toStringBounds(bounds);
  const { end } = range;
  let start: string | null = range.start;
  let limit = Math.min(expected ?? PAGE_ROWS_MAX, PAGE_ROWS_MAX);
  while (start !== null && isCurrent()) {
    const { keys, next } = counts.keysWithin({ start, end }, limit);
    const part: StringBounds = { start, end: next ?? end };
    const block = keys === null ? counts.requestBlock(start) : null;
    if (block !== null) {
      // The list request has reached a block (a run of consecutive keys) that is worth caching.
      // Read the block into the cache, and then repeat this loop iteration, which can now list it
      // from memory.
      yield* readBlock(block, source);
      continue;
    }
    if (keys === null) {
      yield* latestRows(view, toKeyBounds(part), limit);
      start = next;
    } else {
      const listedTo: string | null = yield* listKeys(keys, part, source);
      start = listedTo ?? next;
    }
    limit = PAGE_ROWS_MAX;
  }
  if (start !== null) {
    yield* latestRows(view, toKeyBounds({ start, end }), limit);
  }
}

/**
 * Lists the records of the key range `part`, whose keys are already known to be `keys`. The records
 * come from the cache up to the first miss, or from the store if the very first key misses. Returns
 * the key at which to continue, or null if the whole range was listed.
 */
function* listKeys(
  keys: readonly string[],
  part: StringBounds,
  source: RecentRecordsSource,
): RecordPages<string | null> {
  if (keys.length === 0) {
    return null;
  }
  const rows = source.cache.rows(keys);
  const last = rows.at(-1);
  if (last === undefined) {
    yield* readRows(toKeyBounds(part), source);
    return null;
  }
  yield rows;
  return rows.length < keys.length ? `${toByteString(last.key)}\0` : null;
}

/**
 * Reads a block (a run of consecutive keys) to cache its keys and heads. It yields only empty
 * pages, which let the caller pause, because the list request itself may need only a part of the
 * block.
 */
function* readBlock(block: KeyBounds, source: RecentRecordsSource): RecordPages<void> {
  const pages: (readonly LocatedRecord[])[] = [];
  let bytes = 0;
  // Nothing is cached before it is known that the whole block fits.
  for (const rows of latestRows(source.view, block)) {
    pages.push(rows);
    for (const { key, record } of rows) {
      bytes += key.length + record.length;
    }
    if (bytes > BLOCK_BYTES_MAX) {
      source.counts.dismiss(block);
      return;
    }
    yield [];
  }
  for (const rows of pages) {
    keep(rows, source);
    yield [];
  }
  source.counts.learn(
    block,
    pages.flat().map(({ key }) => key),
  );
}

/**
 * Yields the heads of the latest records within `bounds` from the store, in pages, and adds them to
 * the record cache.
 */
function* readRows(bounds: KeyBounds, source: RecentRecordsSource): RecordPages<void> {
  for (const page of latestRows(source.view, bounds)) {
    keep(page, source);
    yield page;
  }
}

/** Loads the values of listed records, and adds them to the heads that the cache already has. */
function* loadValues(
  heads: readonly LocatedRecord[],
  { view, cache, isCurrent }: RecentRecordsSource,
): RecordPages<void> {
  for (const rows of byPageBytes(heads, valueBytesOf)) {
    const page = withValues(view, rows);
    for (const { key, record } of isCurrent() ? page : []) {
      cache.complete(toByteString(key), record);
    }
    yield page;
  }
}

function keep(page: readonly LocatedRecord[], { cache, isCurrent }: RecentRecordsSource): void {
  if (isCurrent()) {
    for (const { key, record } of page) {
      cache.keep(toByteString(key), record);
    }
  }
}
