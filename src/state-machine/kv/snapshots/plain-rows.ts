import type { KeyValue, KeyValueView } from "../../../utils/key-value.ts";
import { compareBytes, fromByteString, toByteString } from "../../bytes.ts";
import {
  type ChangeHead,
  changeKey,
  type ChangePosition,
  changeValue,
  decodeChange,
  isAfter,
} from "../rows/change-rows.ts";
import { ALL_KEYS } from "../rows/key-bounds.ts";
import {
  decodeHistoryKey,
  historyKey,
  latestKey,
  REVISION_KEY,
  TABLE_CHANGES,
  TABLE_HISTORY,
  TABLE_LATEST,
} from "../rows/layout.ts";
import { PAGE_ROWS_MAX, scanPages } from "../rows/pages.ts";
import { changeAt, changeHeadAt, recordIn, recordOf } from "../rows/record-rows.ts";
import { latestRows, type LocatedRecord } from "../rows/records-at.ts";
import { isReference, changeOf, plainRecord } from "../rows/stored-record.ts";
import {
  encodeRevision,
  storedCompaction,
  storedRevision,
  storesOnce,
} from "../rows/stored-state.ts";

/** Limits for finding the keys that have changed since the last compaction. */
const CHANGED_KEYS_BYTES_MAX: number = 4 * 1024 * 1024;
const KEY_OVERHEAD_BYTES = 64;
const CHANGES_MAX = 1_000_000;

/** Null: many rows were read that gave none, so the caller should let other work run. */
type WithPauses<Item, Result = void> = Generator<Item | null, Result, void>;

/**
 * All rows in the layout of the first release, in key order. They are the same on all members,
 * whichever layout each one has, so snapshots consist of them.
 */
export function* plainRows(view: KeyValueView): WithPauses<KeyValue> {
  if (!storesOnce(view)) {
    yield* scanRows(view, { start: 0, end: null });
    return;
  }
  const { next } = storedCompaction(view);
  for (const row of scanRows(view, { start: 0, end: TABLE_LATEST })) {
    const isRevision = compareBytes(row.key, REVISION_KEY) === 0;
    yield isRevision ? { ...row, value: encodeRevision(storedRevision(view)) } : row;
  }
  for (const { key, value } of scanRows(view, { start: TABLE_LATEST, end: TABLE_HISTORY })) {
    yield { key, value: plainRecord(recordOf(view, value)) };
  }
  yield* plainHistory(view, next);
  for (const page of unsweptChanges(view, next)) {
    for (const row of page) {
      const change = decodeChange(row);
      yield { key: row.key, value: changeValue(change.kind, change.key) };
    }
  }
  yield* scanRows(view, { start: TABLE_CHANGES + 1, end: null });
}

function* scanRows(
  view: KeyValueView,
  tables: { readonly start: number; readonly end: number | null },
): Generator<KeyValue, void, void> {
  const end = tables.end === null ? null : Uint8Array.of(tables.end);
  for (const page of scanPages(view, { start: Uint8Array.of(tables.start), end })) {
    yield* page;
  }
}

/** In pages, without large values. A swept change has a row only for its record. */
function unsweptChanges(view: KeyValueView, next: ChangePosition): Iterable<readonly KeyValue[]> {
  const end = Uint8Array.of(TABLE_CHANGES + 1);
  return scanPages(view, { start: changeKey(next), end, areHeadsEnough: true });
}

/**
 * The latest rows in key order, at least those with an unswept change. A receiver gives up if a
 * snapshot is silent for long, so all rows are read only if very many keys have changed.
 */
function* changedRows(view: KeyValueView, next: ChangePosition): WithPauses<LocatedRecord> {
  const keys = yield* changedKeys(view, next);
  if (keys === null) {
    for (const page of latestRows(view, ALL_KEYS)) {
      yield* page;
      yield null;
    }
    return;
  }
  for (const [at, keyString] of keys.entries()) {
    const key = fromByteString(keyString);
    const record = view.get(latestKey(key));
    if (record !== null) {
      yield { key, record };
    }
    if ((at + 1) % PAGE_ROWS_MAX === 0) {
      yield null;
    }
  }
}

/** As sorted byte strings; null if there are too many. */
function* changedKeys(
  view: KeyValueView,
  next: ChangePosition,
): WithPauses<never, readonly string[] | null> {
  const keys = new Set<string>();
  let bytes = 0;
  let changes = 0;
  for (const page of unsweptChanges(view, next)) {
    if (changes > 0) {
      yield null;
    }
    changes += page.length;
    for (const row of page) {
      const key = toByteString(decodeChange(row).key);
      bytes += keys.has(key) ? 0 : key.length + KEY_OVERHEAD_BYTES;
      keys.add(key);
    }
    if (bytes > CHANGED_KEYS_BYTES_MAX || changes > CHANGES_MAX) {
      return null;
    }
  }
  return [...keys].sort();
}

/** A row for each replaced record, by key and by the revision at which it was replaced. */
function* plainHistory(view: KeyValueView, next: ChangePosition): WithPauses<KeyValue> {
  const links = scanRows(view, { start: TABLE_HISTORY, end: TABLE_CHANGES });
  let link = links.next().value ?? null;
  for (const latest of changedRows(view, next)) {
    if (latest === null) {
      yield null;
      continue;
    }
    const { key, record } = latest;
    while (link !== null && compareBytes(decodeHistoryKey(link.key).key, key) <= 0) {
      yield* rowsOfLink(view, link, next);
      link = links.next().value ?? null;
    }
    const position = changeOf(record);
    if (position !== null && !isAfter(next, position)) {
      yield* replacedRows(view, key, replacedBy(changeHeadAt(view, position), next));
    }
  }
  while (link !== null) {
    yield* rowsOfLink(view, link, next);
    link = links.next().value ?? null;
  }
}

function* rowsOfLink(
  view: KeyValueView,
  { key, value }: KeyValue,
  next: ChangePosition,
): Generator<KeyValue, void, void> {
  const position = isReference(value) ? changeOf(value) : null;
  if (position === null) {
    yield { key, value };
  } else {
    const { key: keyBytes, until } = decodeHistoryKey(key);
    yield* replacedRows(view, keyBytes, { until, position, next });
  }
}

/** A replaced record that has no row in HISTORY. */
interface Replaced {
  readonly until: number;
  readonly position: ChangePosition;
  /** The next change to sweep. */
  readonly next: ChangePosition;
}

/** Null if the change has replaced no record, or the replaced one is in HISTORY or swept. */
function replacedBy(change: ChangeHead, next: ChangePosition): Replaced | null {
  const { revision: until, replaced: position } = change;
  return position === null || change.hasHistory || isAfter(next, change)
    ? null
    : { until, position, next };
}

/**
 * The rows of a replaced record and of those before it, the oldest first. Meanwhile only their
 * positions are kept, because the records may be large.
 */
function* replacedRows(
  view: KeyValueView,
  key: Uint8Array,
  newest: Replaced | null,
): Generator<KeyValue, void, void> {
  const found: Replaced[] = [];
  for (let replaced = newest; replaced !== null; ) {
    found.push(replaced);
    replaced = replacedBy(changeHeadAt(view, replaced.position), replaced.next);
  }
  for (const { until, position } of found.toReversed()) {
    yield { key: historyKey(key, until), value: plainRecord(recordIn(changeAt(view, position))) };
  }
}
