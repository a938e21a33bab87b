import type { KeyValueView } from "../../../model/key-value.ts";
import {
  type ChangeHead,
  changeKey,
  type ChangePosition,
  type ChangeRow,
  decodeChange,
} from "./change-rows.ts";
import { keyAfter } from "./key-bounds.ts";
import { corruptRow, historyKey, historyKeyAfter, latestKey } from "./layout.ts";
import { PAGE_BYTES_MAX } from "./pages.ts";
import { decodeHead, isReference, changeOf } from "./stored-record.ts";

/**
 * Returns the latest stored record of `key`, even if the key is deleted and its row only awaits
 * background removal; null if there is none.
 */
export function latestRecord(view: KeyValueView, key: Uint8Array): Uint8Array | null {
  const row = view.get(latestKey(key));
  return row === null ? null : recordOf(view, row);
}

/**
 * Returns the whole record for a row of the LATEST or HISTORY table. If the row is only a reference
 * to the record, the record is read from where it points.
 */
export function recordOf(view: KeyValueView, row: Uint8Array): Uint8Array {
  const position = isReference(row) ? changeOf(row) : null;
  return position === null ? row : recordIn(changeAt(view, position));
}

/**
 * Some of `rows` may be references, which point to a record that is stored elsewhere. This resolves
 * them in one batched read, up to the size of a page. Returns a function that gives the whole
 * record of any of these rows, or null if compaction has removed it.
 */
export function followTogether(
  view: KeyValueView,
  rows: readonly Uint8Array[],
): (row: Uint8Array) => Uint8Array | null {
  const positions = new Map<Uint8Array, ChangePosition>();
  let bytes = 0;
  for (const row of rows) {
    const position = isReference(row) ? changeOf(row) : null;
    if (position !== null) {
      positions.set(row, position);
      // Limit the total size of the values for the batched read here, instead of passing a limit to
      // the store. The store reads in its own order, so it would skip some of the rows that are
      // needed first, and each skipped row would then be read separately.
      bytes += decodeHead(row).valueBytes;
      if (bytes >= PAGE_BYTES_MAX) {
        break;
      }
    }
  }
  const records = new Map<Uint8Array, Uint8Array>();
  if (positions.size > 1 && view.getWrittenOnce !== undefined) {
    const keys = [...positions.values()].map(changeKey);
    const found = view.getWrittenOnce({ keys, bytesMax: Number.MAX_SAFE_INTEGER });
    for (const [at, row] of [...positions.keys()].entries()) {
      const [key, value] = [keys[at], found[at]];
      if (key !== undefined && value !== undefined && value !== null) {
        records.set(row, recordIn(decodeChange({ key, value })));
      }
    }
  }
  return (row) => {
    const position = positions.get(row) ?? (isReference(row) ? changeOf(row) : null);
    return position === null
      ? row
      : (records.get(row) ?? findChange(view, position)?.record ?? null);
  };
}

/** Returns the record that `key` had at `revision`; null if the key did not exist then. */
export function recordValidAt(
  view: KeyValueView,
  { key, revision }: { readonly key: Uint8Array; readonly revision: number },
): Uint8Array | null {
  const [replaced] = view.scan({
    start: historyKey(key, revision + 1),
    end: historyKeyAfter(key),
    limit: 1,
  });
  const newest = replaced?.value ?? view.get(latestKey(key));
  return newest === null ? null : olderRecord(view, newest, revision);
}

/**
 * Returns the record that a key had at `revision`. It starts at a newer record of the key, and
 * follows each record back to the one that it replaced. Returns null if the key did not exist then.
 */
export function olderRecord(
  view: KeyValueView,
  newest: Uint8Array,
  revision: number,
): Uint8Array | null {
  const { modRevision, createRevision } = decodeHead(newest);
  if (modRevision <= revision) {
    return recordOf(view, newest);
  }
  let next = createRevision > revision ? null : changeOf(newest);
  while (next !== null) {
    const change = changeAt(view, next);
    if (change.revision <= revision) {
      return recordIn(change);
    }
    next = change.replaced;
  }
  return null;
}

/** The record that a change has replaced; null if the key did not exist before its revision. */
export function replacedRecord(view: KeyValueView, change: ChangeRow): Uint8Array | null {
  if (change.replaced !== null) {
    return recordIn(changeAt(view, change.replaced));
  }
  const row = change.hasHistory ? view.get(historyKey(change.key, change.revision)) : null;
  return row === null ? null : recordOf(view, row);
}

/**
 * Returns the record that a change has replaced, or null if the key did not exist before. A large
 * value is not read, so only the result's metadata is valid.
 */
export function replacedHead(view: KeyValueView, change: ChangeRow): Uint8Array | null {
  if (change.replaced === null && !change.hasHistory) {
    return null;
  }
  const start =
    change.replaced === null ? historyKey(change.key, change.revision) : changeKey(change.replaced);
  const [row] = view.scan({ start, end: keyAfter(start), limit: 1, areHeadsEnough: true });
  if (change.replaced === null) {
    return row?.value ?? null;
  }
  if (row === undefined) {
    throw corruptRow(`change ${change.replaced.revision}/${change.replaced.sub} is missing`);
  }
  return recordIn(decodeChange(row));
}

/**
 * Reads the put or deletion at a position in the revision history; null if compaction has removed
 * it.
 */
export function findChange(view: KeyValueView, position: ChangePosition): ChangeRow | null {
  const key = changeKey(position);
  const value = view.get(key);
  return value === null ? null : decodeChange({ key, value });
}

export function changeAt(view: KeyValueView, position: ChangePosition): ChangeRow {
  const change = findChange(view, position);
  if (change === null) {
    throw corruptRow(`change ${position.revision}/${position.sub} is missing`);
  }
  return change;
}

/**
 * Reads the put or deletion at a position in the revision history, without reading a large value.
 * Returns null if compaction has removed it.
 */
export function findChangeHead(
  view: KeyValueView,
  { revision, sub }: ChangePosition,
): ChangeHead | null {
  const [start, end] = [changeKey({ revision, sub }), changeKey({ revision, sub: sub + 1 })];
  const [row] = view.scan({ start, end, limit: 1, areHeadsEnough: true });
  return row === undefined ? null : decodeChange(row);
}

/**
 * Reads the put or deletion at a position in the revision history, without reading a large value.
 * It throws if the change is missing.
 */
export function changeHeadAt(view: KeyValueView, position: ChangePosition): ChangeHead {
  const change = findChangeHead(view, position);
  if (change === null) {
    throw corruptRow(`change ${position.revision}/${position.sub} is missing`);
  }
  return change;
}

export function recordIn({ record, revision, sub }: ChangeRow): Uint8Array {
  if (record === null) {
    throw corruptRow(`change ${revision}/${sub} has no record`);
  }
  return record;
}
