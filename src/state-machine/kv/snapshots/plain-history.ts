import { type KeyValue, type KeyValueView, postponeTails } from "../../../model/key-value.ts";
import { compareBytes } from "../../bytes.ts";
import {
  type ChangeHead,
  changeKey,
  type ChangePosition,
  decodeChange,
  isAfter,
} from "../rows/change-rows.ts";
import { decodeHistoryKey, historyKey, TABLE_CHANGES, TABLE_HISTORY } from "../rows/layout.ts";
import { PAGE_BYTES_MAX, scanPages } from "../rows/pages.ts";
import { changeAt, changeHeadAt, recordIn } from "../rows/record-rows.ts";
import { changeOf, isReference, plainRecord } from "../rows/stored-record.ts";
import type { OverwrittenKey, OverwrittenKeys } from "./overwritten-keys.ts";
import { nextPage, type RowSteps, withTails } from "./row-steps.ts";

/**
 * Each record of a key points to the one that it replaced, which forms a chain of limited length.
 * To write the history into a snapshot, this many chains are followed together, with batched reads.
 */
const CHAINS_MAX = 64;
/**
 * The most overwritten records that are read in one step while the history is written into a
 * snapshot.
 */
const RECORDS_MAX = 256;

/**
 * An overwritten record that has no row in the HISTORY table, because it is stored in the CHANGES
 * table with the put that wrote it.
 */
interface Replaced {
  readonly kind: "replaced";
  readonly key: Uint8Array;
  readonly until: number;
  readonly position: ChangePosition;
  /**
   * The size of the row that stores this overwritten record. If the size is not known, the byte
   * limit of a whole page of rows is assumed.
   */
  readonly bytes: number;
}

/**
 * A row of the HISTORY table (the overwritten records) that contains the record itself, instead of
 * a reference to where it is stored.
 */
interface PlainRow {
  readonly kind: "row";
  readonly row: KeyValue;
}

/** A chain of records of one key, each of which points to the record that it replaced. */
interface Chain {
  readonly kind: "chain";
  readonly key: Uint8Array;
  /**
   * The key's overwritten records that have been found so far, newest first. Only their positions
   * are kept, because records may be large.
   */
  readonly found: Replaced[];
  /**
   * The next record to read while a key's versions are followed backwards; null once the oldest is
   * reached. `until` is the revision that replaced that record, or null if it is the key's current
   * record, which is not part of the history.
   */
  pending: { readonly position: ChangePosition; readonly until: number | null } | null;
}

/**
 * Yields the rows of the HISTORY table (the overwritten records) as the first release would store
 * them, whichever row layout this member uses. There is one row for each replaced record, ordered
 * by key and by the revision at which it was replaced. `next` is the position in the revision
 * history at which the cleanup after compaction continues.
 */
export function* plainHistorySteps(
  view: KeyValueView,
  { overwritten, next }: { readonly overwritten: OverwrittenKeys; readonly next: ChangePosition },
): RowSteps {
  const bounds = { start: Uint8Array.of(TABLE_HISTORY), end: Uint8Array.of(TABLE_CHANGES) };
  const links = new Cursor(view, scanPages(view, bounds));
  const latest = new Cursor(view, overwritten.pages());
  let group: (PlainRow | Chain)[] = [];
  let groupBytes = 0;
  for (;;) {
    const link = links.head ?? (yield* links.read());
    const key = latest.head ?? (yield* latest.read());
    if (link !== null && (key === null || isBefore(link, key))) {
      group.push(startOfLink(link));
      groupBytes += link.key.length + link.value.length;
      links.advance();
    } else if (key === null) {
      break;
    } else {
      const pending = { position: key.position, until: null };
      group.push({ kind: "chain", key: key.key, found: [], pending });
      groupBytes += key.key.length;
      latest.advance();
    }
    if (group.length >= CHAINS_MAX || groupBytes >= PAGE_BYTES_MAX) {
      yield* groupSteps(view, group, next);
      group = [];
      groupBytes = 0;
    }
  }
  yield* groupSteps(view, group, next);
}

/**
 * A snapshot merges two sources of overwritten records: the rows of the HISTORY table, and the
 * records that are reached by following pointers back from a key's latest record. This returns true
 * if the HISTORY row `link` comes before the records of the second kind for `key`. For the same key
 * it does, because the key's HISTORY rows are older than those records.
 */
function isBefore(link: KeyValue, { key }: OverwrittenKey): boolean {
  return compareBytes(decodeHistoryKey(link.key).key, key) <= 0;
}

function startOfLink(row: KeyValue): PlainRow | Chain {
  const position = isReference(row.value) ? changeOf(row.value) : null;
  if (position === null) {
    return { kind: "row", row };
  }
  const { key, until } = decodeHistoryKey(row.key);
  return { kind: "chain", key, found: [], pending: { position, until } };
}

function* groupSteps(
  view: KeyValueView,
  group: readonly (PlainRow | Chain)[],
  next: ChangePosition,
): RowSteps {
  let open = group.filter((start) => start.kind === "chain");
  while (open.length > 0) {
    followOnce(view, open, next);
    open = open.filter(({ pending }) => pending !== null);
    yield [];
  }
  const all = group.flatMap((start): readonly (PlainRow | Replaced)[] =>
    start.kind === "row" ? [start] : start.found.toReversed(),
  );
  let part: (PlainRow | Replaced)[] = [];
  let partBytes = 0;
  for (const [at, one] of all.entries()) {
    part.push(one);
    partBytes += one.kind === "replaced" ? one.bytes : 0;
    if (at === all.length - 1 || part.length >= RECORDS_MAX || partBytes >= PAGE_BYTES_MAX) {
      yield* readRecords(view, part);
      part = [];
      partBytes = 0;
    }
  }
}

/**
 * Follows each chain (a key's records, each pointing to the one it replaced) one record further
 * back, with one batched read for all chains.
 */
function followOnce(view: KeyValueView, chains: readonly Chain[], next: ChangePosition): void {
  const steps = chains.flatMap((chain) =>
    chain.pending === null
      ? []
      : [{ chain, ...chain.pending, key: changeKey(chain.pending.position) }],
  );
  const request = { keys: steps.map(({ key }) => key), bytesMax: PAGE_BYTES_MAX };
  // Only the pointer from each record to its predecessor is needed here. So reading the large
  // values from their files is postponed, and then never done.
  const values = postponeTails(view, () => view.getWrittenOnce?.(request)).result;
  for (const [at, { chain, position, until, key }] of steps.entries()) {
    const value = values?.[at] ?? null;
    const change = value === null ? changeHeadAt(view, position) : decodeChange({ key, value });
    if (until !== null) {
      const bytes = value?.length ?? PAGE_BYTES_MAX;
      chain.found.push({ kind: "replaced", key: chain.key, until, position, bytes });
    }
    chain.pending = replacedBy(change, next);
  }
}

/**
 * Returns the position of the record that `change` replaced, as the next step back through a key's
 * versions. Returns null if there is no such record, if it is in the HISTORY table, or if the
 * cleanup after compaction, which has reached the position `next`, has removed it.
 */
function replacedBy(change: ChangeHead, next: ChangePosition): Chain["pending"] {
  const { revision: until, replaced: position } = change;
  return position === null || change.hasHistory || isAfter(next, change)
    ? null
    : { position, until };
}

function* readRecords(view: KeyValueView, part: readonly (PlainRow | Replaced)[]): RowSteps {
  const keys = part.flatMap((one) => (one.kind === "row" ? [] : [changeKey(one.position)]));
  const rows = yield* withTails(view, () => {
    const request = { keys, bytesMax: Number.MAX_SAFE_INTEGER };
    const values = keys.length === 0 ? [] : view.getWrittenOnce?.(request);
    let at = -1;
    return part.map((one): KeyValue => {
      if (one.kind === "row") {
        return one.row;
      }
      at += 1;
      const [key, value = null] = [keys[at], values?.[at]];
      // The batched read uses the live store, from which compaction may have removed a row since
      // the snapshot began. Such a row is read from the snapshot's point-in-time view instead.
      const change =
        key === undefined || value === null
          ? changeAt(view, one.position)
          : decodeChange({ key, value });
      return { key: historyKey(one.key, one.until), value: recordIn(change) };
    });
  });
  yield rows.map(({ key, value }) => ({ key, value: plainRecord(value) }));
}

/** A cursor that returns the items of a sequence of pages one at a time. */
class Cursor<Item> {
  readonly #view: KeyValueView;
  readonly #pages: Iterator<readonly Item[], void>;
  /** The page of items that this cursor is in; null after the last page. */
  #page: readonly Item[] | null = [];
  #at = 0;

  constructor(view: KeyValueView, pages: Iterator<readonly Item[], void>) {
    this.#view = view;
    this.#pages = pages;
  }

  /**
   * The item at this cursor's position; null if the current page of items is used up, so that the
   * method `read` has to fetch the next page.
   */
  get head(): Item | null {
    return this.#page?.[this.#at] ?? null;
  }

  advance(): void {
    this.#at += 1;
  }

  /**
   * Moves this cursor on through its pages until one has an item, and returns that item; null if
   * there are no more items.
   */
  *read(): RowSteps<Item | null> {
    while (this.#page !== null && this.head === null) {
      this.#page = yield* nextPage(this.#view, this.#pages);
      this.#at = 0;
      if (this.#page !== null) {
        yield [];
      }
    }
    return this.head;
  }
}
