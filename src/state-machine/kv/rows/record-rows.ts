import { getHead, type KeyValueView, type SingleRows } from "../../../model/key-value.ts";
import {
  type ChangeHead,
  changeKey,
  type ChangePosition,
  type ChangeRow,
  decodeChange,
} from "./change-rows.ts";
import { corruptRow, historyKey, historyKeyAfter, latestKey } from "./layout.ts";
import { PAGE_BYTES_MAX } from "./pages.ts";
import { changeOf, decodeHead, isReference, referenceIfCut } from "./stored-record.ts";

/** A key with its stored record. */
export interface LocatedRecord {
  readonly key: Uint8Array;
  readonly record: Uint8Array;
}

/** Returns the whole record for the head of a key's record, wherever its value is stored. */
export function wholeRecord(view: KeyValueView, { key, record }: LocatedRecord): Uint8Array {
  if (!isReference(record) || changeOf(record) !== null) {
    return recordOf(view, record);
  }
  const start = historyKey(key, decodeHead(record).modRevision + 1);
  const [row] = view.scan({ start, end: historyKeyAfter(key), limit: 1 });
  if (row === undefined) {
    throw corruptRow("a record is missing from the history");
  }
  return row.value;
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
  view: SingleRows,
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

/** Returns the head of the record that `key` had at `revision`; null if it did not exist then. */
export function headValidAt(
  view: KeyValueView,
  at: { readonly key: Uint8Array; readonly revision: number },
): Uint8Array | null {
  const newest = nextLinkedHead(view, at);
  return newest === null ? null : olderHead(view, newest, at.revision);
}

/**
 * Returns the head of the first record in the HISTORY table that was replaced after `revision`, or
 * else that of the key's latest record. The record at `revision` is found from there.
 */
export function nextLinkedHead(
  view: KeyValueView,
  { key, revision }: { readonly key: Uint8Array; readonly revision: number },
): Uint8Array | null {
  const [replaced] = view.scan({
    start: historyKey(key, revision + 1),
    end: historyKeyAfter(key),
    limit: 1,
    areHeadsEnough: true,
  });
  return replaced === undefined
    ? view.get(latestKey(key))
    : referenceIfCut(replaced.value, replaced.tailBytes);
}

/**
 * Returns the head of the record that a key had at `revision`. It starts at a newer record of the
 * key, and follows each record back to the one that it replaced. Returns null if the key did not
 * exist then.
 */
export function olderHead(
  view: KeyValueView,
  newest: Uint8Array,
  revision: number,
): Uint8Array | null {
  const { modRevision, createRevision } = decodeHead(newest);
  if (modRevision <= revision) {
    return newest;
  }
  let next = createRevision > revision ? null : changeOf(newest);
  while (next !== null) {
    const change = changeHeadAt(view, next);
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

/** Like `replacedRecord`, but returns only the record's head. */
export function replacedHead(view: KeyValueView, change: ChangeHead): Uint8Array | null {
  if (change.replaced !== null) {
    return recordIn(changeHeadAt(view, change.replaced));
  }
  const row = change.hasHistory ? getHead(view, historyKey(change.key, change.revision)) : null;
  return row === null ? null : referenceIfCut(row.value, row.tailBytes);
}

/**
 * Reads the put or deletion at a position in the revision history; null if compaction has removed
 * it.
 */
export function findChange(
  view: Pick<KeyValueView, "get">,
  position: ChangePosition,
): ChangeRow | null {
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
export function findChangeHead(view: KeyValueView, position: ChangePosition): ChangeRow | null {
  const key = changeKey(position);
  const row = getHead(view, key);
  if (row === null) {
    return null;
  }
  const change = decodeChange({ key, value: row.value });
  return row.tailBytes === undefined
    ? change
    : { ...change, record: referenceIfCut(recordIn(change), row.tailBytes) };
}

/**
 * Reads the put or deletion at a position in the revision history, without reading a large value.
 * It throws if the change is missing.
 */
export function changeHeadAt(view: KeyValueView, position: ChangePosition): ChangeRow {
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
