import type { KeyValueView } from "../../../model/key-value.ts";
import { fromByteString, toByteString } from "../../bytes.ts";
import { changeKey, decodeChange } from "../rows/change-rows.ts";
import { isEmpty, type KeyBounds, toStringBounds } from "../rows/key-bounds.ts";
import { TABLE_CHANGES } from "../rows/layout.ts";
import { keyOfLeaseKey, leaseKeyBounds, leaseKeyKey } from "../rows/lease-rows.ts";
import { scanPages } from "../rows/pages.ts";
import {
  headAt,
  latestRows,
  type PastRecords,
  recordsAt,
  SOUGHT_PAGE_KEYS,
} from "../rows/records-at.ts";
import { countable, type KeyCounts } from "./key-counts.ts";

export interface CountRequest {
  readonly bounds: KeyBounds;
  /**
   * The number of keys above which the caller does not need an exact count, so counting may stop
   * once it is exceeded.
   */
  readonly max: number;
}

export interface CountedRecords extends PastRecords {
  /**
   * The number of keys in each block of adjacent keys, kept in memory. These counts describe the
   * same state of the store as the database view that is passed with them.
   */
  readonly counts: KeyCounts;
}

/**
 * The number of keys at a past revision is computed from the current number by undoing the changes
 * since then. At most this many changes are read for that; if there are more, all keys of the range
 * are read instead.
 */
const CHANGES_TO_COUNT_MAX = 10_000;
const CHANGES_PAGE = 256;

/**
 * Counts the keys that exist now within `bounds`. It reads only few of them, however many there
 * are.
 */
export function* countLatest(
  records: CountedRecords,
  { bounds, max }: CountRequest,
): Generator<void, number, void> {
  if (isEmpty(bounds)) {
    return 0;
  }
  yield* learnPartialBlocks(records, bounds);
  const { counted, left } = records.counts.within(bounds);
  let count = counted - (yield* countEndedLeaseKeys(records, bounds));
  for (const part of left) {
    for (const page of latestRows(records.view, part)) {
      count += countable(page, records.deletions);
      if (count > max) {
        return count;
      }
      yield;
    }
  }
  return count;
}

/**
 * Keys are counted in blocks (runs of consecutive keys). This reads the keys of the blocks that the
 * range covers only partly, and caches them in `counts`, so that those parts can be counted.
 */
function* learnPartialBlocks(
  { view, deletions, counts }: CountedRecords,
  bounds: KeyBounds,
): Generator<void, void, void> {
  if (deletions.ranges.length > 0) {
    // While a deleted range is still being removed in the background, the store may contain rows of
    // keys that are already deleted, which must not be cached.
    return;
  }
  for (const block of counts.partsWithin(bounds)) {
    const keys: Uint8Array[] = [];
    for (const page of latestRows(view, block)) {
      keys.push(...page.map(({ key }) => key));
      yield;
    }
    counts.learn(block, keys);
  }
}

/**
 * Returns the number of keys within `bounds` that were deleted when their lease ended, but that the
 * in-memory `KeyCounts` still include because their rows are not removed yet. It finds them by
 * scanning the rows that attach keys to the ended leases, since each of those is deleted together
 * with the key's own row.
 */
function* countEndedLeaseKeys(
  { view, deletions }: CountedRecords,
  bounds: KeyBounds,
): Generator<void, number, void> {
  let count = 0;
  for (const { number } of deletions.leases) {
    const start = leaseKeyKey(number, bounds.start);
    const end = bounds.end === null ? leaseKeyBounds(number).end : leaseKeyKey(number, bounds.end);
    for (const page of scanPages(view, { start, end })) {
      const keys = page.map((row) => keyOfLeaseKey(row.key));
      count += keys.filter((key) => !deletions.hasRangeWith(key, view)).length;
      yield;
    }
  }
  return count;
}

/**
 * The number of keys within `bounds` at `revision`: the latest number, corrected by the changes
 * since then. So a client can page cheaply through a large range at one revision.
 */
export function* countAt(
  records: CountedRecords,
  { bounds, max, revision }: CountRequest & { readonly revision: number },
): Generator<void, number, void> {
  if (isEmpty(bounds)) {
    return 0;
  }
  // The key count at a past revision is the current count with the later changes undone, and must
  // be exact up to `max`. Undoing a change can lower the count by one, so the current keys are
  // counted beyond `max` by the most changes that may be undone.
  const latest = yield* countLatest(records, { bounds, max: max + CHANGES_TO_COUNT_MAX });
  const changesMax = Math.min(Math.max(latest, CHANGES_PAGE), CHANGES_TO_COUNT_MAX);
  const increase = yield* countSince(records, { bounds, revision, changesMax });
  if (increase !== null) {
    return latest - increase;
  }
  let count = 0;
  for (const page of recordsAt(records, { bounds, revision })) {
    count += page.length;
    if (count > max) {
      return count;
    }
    yield;
  }
  return count;
}

/**
 * Returns how many more keys there are within `bounds` now than there were at `revision`. Returns
 * null if more than `changesMax` changes have followed that revision, or if a later large deletion
 * is still being written out in the background.
 */
export function* countSince(
  records: PastRecords,
  since: { readonly bounds: KeyBounds; readonly revision: number; readonly changesMax: number },
): Generator<void, number | null, void> {
  const { revision } = since;
  if (records.deletions.all.some((deletion) => deletion.revision > revision)) {
    return null;
  }
  const changed = yield* changedKeys(records.view, since);
  if (changed === null) {
    return null;
  }
  let increase = 0;
  let sought = 0;
  for (const [keyString, kind] of changed) {
    const existedBefore = headAt(records, { key: fromByteString(keyString), revision }) !== null;
    increase += Number(kind === "put") - Number(existedBefore);
    sought += 1;
    if (sought % SOUGHT_PAGE_KEYS === 0) {
      yield;
    }
  }
  return increase;
}

/**
 * The keys that changed after `revision`, each with its last change; null if there are more changes
 * than `changesMax`.
 */
export function* changedKeys(
  view: KeyValueView,
  since: { readonly bounds: KeyBounds; readonly revision: number; readonly changesMax: number },
): Generator<void, ReadonlyMap<string, "put" | "delete"> | null, void> {
  const { start, end } = toStringBounds(since.bounds);
  const keys = new Map<string, "put" | "delete">();
  let left = since.changesMax;
  const rows = {
    start: changeKey({ revision: since.revision + 1, sub: 0 }),
    end: Uint8Array.of(TABLE_CHANGES + 1),
    areHeadsEnough: true,
  };
  for (const page of scanPages(view, rows)) {
    left -= page.length;
    if (left < 0) {
      return null;
    }
    for (const row of page) {
      const change = decodeChange(row);
      const key = toByteString(change.key);
      if (key >= start && (end === null || key < end)) {
        keys.set(key, change.kind);
      }
    }
    yield;
  }
  return keys;
}
