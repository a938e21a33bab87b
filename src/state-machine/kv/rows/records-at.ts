import type { KeyValueView } from "../../../model/key-value.ts";
import { compareBytes } from "../../bytes.ts";
import { isEmpty, type KeyBounds } from "./key-bounds.ts";
import type { LargeDeletions } from "./large-deletions.ts";
import {
  corruptRow,
  decodeHistoryKey,
  historyBounds,
  historyKeyAfter,
  keyOfLatest,
  latestBounds,
} from "./layout.ts";
import { PAGE_BYTES_MAX, scanPages } from "./pages.ts";
import {
  followTogether,
  headValidAt,
  type LocatedRecord,
  olderHead,
  wholeRecord,
} from "./record-rows.ts";
import { decodeHead, isReference } from "./stored-record.ts";

export type { LocatedRecord };

/**
 * The number of keys that a read handles between two pauses when it has to look up each key
 * separately in the store, instead of scanning.
 */
export const SOUGHT_PAGE_KEYS = 64;

/**
 * What is needed to read past revisions: a view of the rows, and the deletions of very many keys
 * that those rows do not reflect yet.
 */
export interface PastRecords {
  readonly view: KeyValueView;
  readonly deletions: LargeDeletions;
}

/** The record of `key` at `revision`; null if the key did not exist then. */
export function recordAt(
  records: PastRecords,
  at: { readonly key: Uint8Array; readonly revision: number },
): Uint8Array | null {
  const record = headAt(records, at);
  return record === null ? null : wholeRecord(records.view, { key: at.key, record });
}

/** Like `recordAt`, but returns only the record's head. */
export function headAt(
  { view, deletions }: PastRecords,
  at: { readonly key: Uint8Array; readonly revision: number },
): Uint8Array | null {
  return recordIfValid(headValidAt(view, at), { ...at, deletions });
}

/**
 * Replaces the references (pointers to records that are stored elsewhere) in a page of rows with
 * the whole records, and yields those in pages.
 */
export function* recordsOf(
  view: KeyValueView,
  rows: readonly LocatedRecord[],
): Generator<readonly LocatedRecord[], void, void> {
  if (!rows.some(({ record }) => isReference(record))) {
    yield rows;
    return;
  }
  for (let at = 0; at < rows.length;) {
    // Rows may be references, which are short because they only point to a record. So one page of
    // rows may resolve to several pages of records, and only as many as fit into one page are
    // resolved at a time.
    const page = firstRecords(view, rows.slice(at));
    yield page;
    at += page.length;
  }
}

/**
 * Returns the whole records for the first few of `rows`, as many as fit into a page. Rows that are
 * only references to a record are resolved.
 */
function firstRecords(
  view: KeyValueView,
  rows: readonly LocatedRecord[],
): readonly LocatedRecord[] {
  const follow = followTogether(
    view,
    rows.map(({ record }) => record),
  );
  const page: LocatedRecord[] = [];
  let bytes = 0;
  for (const { key, record: row } of rows) {
    const followed = follow(row);
    if (followed === null) {
      throw corruptRow("a record is missing from its change");
    }
    const record = isReference(followed) ? wholeRecord(view, { key, record: row }) : followed;
    page.push({ key, record });
    bytes += key.length + record.length;
    if (bytes >= PAGE_BYTES_MAX) {
      break;
    }
  }
  return page;
}

/**
 * Yields the current records within `bounds` with a simple scan, for callers that need no value. A
 * record may be only a reference, which has the metadata and the location of the value. Deleted
 * keys whose rows still await background removal are included.
 */
export function* latestRows(
  view: KeyValueView,
  bounds: KeyBounds,
  expected?: number,
): Generator<readonly LocatedRecord[], void, void> {
  if (isEmpty(bounds)) {
    return;
  }
  for (const page of scanPages(view, latestBounds(bounds), expected)) {
    yield page.map((row) => ({ key: keyOfLatest(row.key), record: row.value }));
  }
}

/**
 * Yields the heads of the records within `bounds` at `revision`, in key order and in pages. It
 * merges the keys of the latest records with those that have a history. A key without a history
 * needs no seek.
 */
export function* recordsAt(
  records: PastRecords,
  { bounds, revision }: { readonly bounds: KeyBounds; readonly revision: number },
): Generator<readonly LocatedRecord[], void, void> {
  if (isEmpty(bounds)) {
    return;
  }
  const { view, deletions } = records;
  const latest = new LatestCursor(view, bounds);
  const history = new HistoryCursor(view, bounds);
  let page: LocatedRecord[] = [];
  for (let keys = 1; latest.head !== null || history.key !== null; keys += 1) {
    const order = compareHeads(latest.head?.key ?? null, history.key);
    if (latest.head !== null && order < 0) {
      // This key has no row in the HISTORY table (the overwritten records), so that table need not
      // be searched. Its record at the requested revision is its current one, or an older one that
      // the current one points back to.
      const { key, record } = latest.head;
      const older = olderHead(view, record, revision);
      addRecord(page, key, recordIfValid(older, { key, revision, deletions }));
    } else if (history.key !== null) {
      addRecord(page, history.key, headAt(records, { key: history.key, revision }));
    }
    if (order <= 0) {
      latest.advance();
    }
    if (order >= 0) {
      history.advance();
    }
    if (keys % SOUGHT_PAGE_KEYS === 0) {
      yield page;
      page = [];
    }
  }
  yield page;
}

function addRecord(page: LocatedRecord[], key: Uint8Array, record: Uint8Array | null): void {
  if (record !== null) {
    page.push({ key, record });
  }
}

/** Compares the next keys of two cursors. Null means that a cursor is exhausted, and sorts last. */
function compareHeads(left: Uint8Array | null, right: Uint8Array | null): number {
  if (left === null || right === null) {
    return Number(left === null) - Number(right === null);
  }
  return compareBytes(left, right);
}

/**
 * Returns the record if it was valid at `revision`. Returns null if it was written later, or if it
 * had been deleted by then as part of a large range or lease whose rows still await removal.
 */
function recordIfValid(
  record: Uint8Array | null,
  at: {
    readonly key: Uint8Array;
    readonly revision: number;
    readonly deletions: LargeDeletions;
  },
): Uint8Array | null {
  if (record === null || decodeHead(record).modRevision > at.revision) {
    return null;
  }
  const deletion = at.deletions.deletionOf(at.key, record);
  return deletion === null || deletion.revision > at.revision ? record : null;
}

/** A cursor over the rows of the latest records, in key order. */
class LatestCursor {
  readonly #pages: Generator<readonly LocatedRecord[], void, void>;
  #page: readonly LocatedRecord[] = [];
  #at = 0;
  #head: LocatedRecord | null = null;

  constructor(view: KeyValueView, bounds: KeyBounds) {
    this.#pages = latestRows(view, bounds);
    this.advance();
  }

  get head(): LocatedRecord | null {
    return this.#head;
  }

  advance(): void {
    if (this.#at >= this.#page.length) {
      this.#page = this.#pages.next().value ?? [];
      this.#at = 0;
    }
    this.#head = this.#page[this.#at] ?? null;
    this.#at += 1;
  }
}

/**
 * A cursor over the clients' keys that have rows in the HISTORY table (the overwritten records). It
 * seeks from key to key, so its cost does not depend on how often a key was overwritten.
 */
class HistoryCursor {
  readonly #view: KeyValueView;
  readonly #end: Uint8Array;
  #key: Uint8Array | null = null;

  constructor(view: KeyValueView, bounds: KeyBounds) {
    const { start, end } = historyBounds(bounds);
    this.#view = view;
    this.#end = end;
    this.#seek(start);
  }

  get key(): Uint8Array | null {
    return this.#key;
  }

  advance(): void {
    if (this.#key !== null) {
      this.#seek(historyKeyAfter(this.#key));
    }
  }

  #seek(start: Uint8Array): void {
    const [row] = this.#view.scan({ start, end: this.#end, limit: 1, areHeadsEnough: true });
    this.#key = row === undefined ? null : decodeHistoryKey(row.key).key;
  }
}
