import { firstIndex } from "../../../utils/first-index.ts";
import type { Loan, Loans } from "../../../utils/loans.ts";
import { toByteString } from "../../bytes.ts";
import { changedKeys } from "../counting/count-at.ts";
import {
  type KeyBounds,
  type StringBounds,
  toKeyBounds,
  toStringBounds,
} from "../rows/key-bounds.ts";
import type { LocatedRecord, PastRecords } from "../rows/records-at.ts";
import { freeRows, packedBytes, packRows, unpackRows } from "./packed-rows.ts";

/** The memory that a cached page needs for its objects on the heap. */
const PAGE_OVERHEAD_BYTES = 512;
/** A list goes through the bounds of all pages without a pause, so their number is limited. */
const PAGES_MAX = 8192;
/** To reuse older pages, a list reads at most one change for this many rows that it may save. */
const ROWS_PER_CHANGE = 4;
const CHANGES_MAX = 10_000;

type Rows = readonly LocatedRecord[];

/**
 * A page holds all rows from `start` to `end` (exclusive), as they are at each revision from
 * `since` to `until` (inclusive).
 */
interface Page {
  readonly start: string;
  readonly end: string;
  readonly since: number;
  until: number;
  readonly rowCount: number;
  readonly packed: Uint8Array<ArrayBuffer>;
  readonly borrowedBytes: number;
  /** The number of scans that had begun when this page was last used. */
  usedAt: number;
}

export interface RowsScan {
  readonly bounds: KeyBounds;
  readonly revision: number;
  /** Reads a part of `bounds` from the store, as it is at `revision`. */
  readonly read: (part: KeyBounds) => Iterable<Rows>;
}

/**
 * Caches the rows of long ranges, because fetching a row from the store costs more than everything
 * else in a list. A response is first measured and then sent, so it needs each row twice, and
 * clients often list the same range again.
 *
 * Writes do not touch this cache. Each page knows the revisions at which it is valid, and `renew`
 * extends them from the history. The memory is borrowed, so any page may be dropped at any time.
 */
export class ListedRows {
  readonly #loan: Loan;
  /** The pages in key order. They never overlap. */
  readonly #pages: Page[] = [];
  /** The same pages, the least recently used first. */
  readonly #byUse = new Set<Page>();
  #scanCount = 0;
  #isClosed = false;

  constructor(loans: Loans) {
    this.#loan = loans.open(() => this.#dropUsedBefore(Number.POSITIVE_INFINITY));
  }

  /** Yields the rows of a range in key order. A record may be only a reference. */
  *rows({ bounds, revision, read }: RowsScan): Generator<Rows, void, void> {
    this.#scanCount += 1;
    const scan = { revision, read, number: this.#scanCount };
    const range = toStringBounds(bounds);
    const { end } = range;
    let start: string | null = range.start;
    while (start !== null && (range.end === null || start < range.end)) {
      const page = this.#pageAt(start, revision);
      if (page === null) {
        const cached: Page | undefined = this.#overlapping({ start, end }).find((next) =>
          isValid(next, revision),
        );
        start = yield* this.#readUncached({ start, end: cached?.start ?? end }, scan);
      } else {
        this.#use(page);
        yield rowsWithin(page, { start, end });
        start = page.end;
      }
    }
  }

  /**
   * Makes the pages of a range valid up to the revision of `state` if none of their keys has
   * changed. It does nothing if the history is incomplete, or longer than the list is worth.
   */
  *renew(
    list: { readonly bounds: KeyBounds; readonly revision: number; readonly rowsMax: number },
    state: PastRecords & { readonly revision: number; readonly compactedRevision: number },
  ): Generator<void, void, void> {
    const { bounds } = list;
    const older = this.#overlapping(toStringBounds(bounds)).filter(
      ({ until }) => until < list.revision,
    );
    const rows = older.reduce((sum, { rowCount }) => sum + rowCount, 0);
    const changesMax = Math.min(CHANGES_MAX, Math.min(rows, list.rowsMax) / ROWS_PER_CHANGE);
    // The history lacks compacted changes, and some changes of each unfinished large deletion.
    const oldest = state.deletions.all.reduce(
      (newest, { revision }) => Math.max(newest, revision),
      Math.max(state.compactedRevision, state.revision - changesMax),
    );
    const pages = older.filter(({ until }) => until >= oldest);
    const [first, last] = [pages[0], pages.at(-1)];
    if (first === undefined || last === undefined) {
      return;
    }
    const changes = yield* changedKeys(state.view, {
      // The first and the last page may reach beyond the list's range.
      bounds: toKeyBounds({ start: first.start, end: last.end }),
      revision: Math.min(...pages.map(({ until }) => until)),
      changesMax,
    });
    if (changes === null) {
      return;
    }
    const changed = new Set([...changes.keys()].map((key) => pageWith(key, pages)));
    for (const page of pages.filter((page) => !changed.has(page))) {
      page.until = Math.max(page.until, state.revision);
    }
  }

  /** Drops all pages for good. Scans that are still running continue from the store. */
  close(): void {
    this.#isClosed = true;
    for (const page of this.#pages.toReversed()) {
      this.#drop(page);
    }
  }

  /** Reads rows that are not cached and caches them. Returns the key at which to continue. */
  *#readUncached(
    uncached: StringBounds,
    scan: Omit<RowsScan, "bounds"> & { readonly number: number },
  ): Generator<Rows, string | null, void> {
    let { start } = uncached;
    for (const rows of scan.read(toKeyBounds(uncached))) {
      const last = rows.at(-1);
      if (last !== undefined) {
        const end = `${toByteString(last.key)}\0`;
        this.#add(rows, { start, end, since: scan.revision }, scan.number);
        start = end;
      }
      yield rows;
      // Another list of the same range may have cached the next rows during the pause.
      if (this.#pageAt(start, scan.revision) !== null) {
        return start;
      }
    }
    return uncached.end;
  }

  #add(rows: Rows, place: Pick<Page, "start" | "end" | "since">, scanNumber: number): void {
    const { start, end, since } = place;
    const replaced = this.#overlapping(place);
    const bytes = packedBytes(rows);
    if (this.#isClosed || bytes === null || replaced.some(({ until }) => until > since)) {
      return;
    }
    for (const page of replaced) {
      this.#drop(page);
    }
    const borrowedBytes = bytes + start.length + end.length + PAGE_OVERHEAD_BYTES;
    while (this.#pages.length >= PAGES_MAX || !this.#loan.borrow(borrowedBytes)) {
      // A range that is larger than the cache keeps its beginning. If it evicted its own pages,
      // each would be gone before the next scan reached it.
      if (!this.#dropUsedBefore(scanNumber)) {
        return;
      }
    }
    const packed = packRows(rows, bytes);
    const rowCount = rows.length;
    const page = { start, end, since, until: since, rowCount, packed, borrowedBytes, usedAt: 0 };
    this.#pages.splice(indexAt(start, this.#pages), 0, page);
    this.#use(page);
  }

  #pageAt(key: string, revision: number): Page | null {
    const page = pageWith(key, this.#pages);
    return page !== null && isValid(page, revision) ? page : null;
  }

  #overlapping({ start, end }: StringBounds): readonly Page[] {
    const after = firstIndex(this.#pages, (page) => end !== null && page.start >= end);
    return this.#pages.slice(indexAt(start, this.#pages), after);
  }

  #use(page: Page): void {
    page.usedAt = this.#scanCount;
    this.#byUse.delete(page);
    this.#byUse.add(page);
  }

  /** Drops the least recently used page, unless it was used after the given scan began. */
  #dropUsedBefore(scanNumber: number): boolean {
    const [page] = this.#byUse;
    if (page === undefined || page.usedAt >= scanNumber) {
      return false;
    }
    this.#drop(page);
    return true;
  }

  #drop(page: Page): void {
    this.#pages.splice(indexAt(page.start, this.#pages), 1);
    this.#byUse.delete(page);
    this.#loan.repay(page.borrowedBytes);
    freeRows(page.packed);
  }
}

function isValid({ since, until }: Page, revision: number): boolean {
  return since <= revision && revision <= until;
}

/** Returns the index of the page that contains `key`, or else of the first page after it. */
function indexAt(key: string, pages: readonly Page[]): number {
  return firstIndex(pages, ({ end }) => end > key);
}

function pageWith(key: string, pages: readonly Page[]): Page | null {
  const page = pages[indexAt(key, pages)];
  return page !== undefined && page.start <= key ? page : null;
}

function rowsWithin(page: Page, { start, end }: StringBounds): Rows {
  const rows = unpackRows(page.packed);
  const positionOf = (bound: string): number =>
    firstIndex(rows, ({ key }) => toByteString(key) >= bound);
  return rows.slice(
    start > page.start ? positionOf(start) : 0,
    end !== null && end < page.end ? positionOf(end) : rows.length,
  );
}
