import { type KeyValue, type KeyValueView, postponeTails } from "../../../model/key-value.ts";
import { scanPages } from "../rows/pages.ts";

/**
 * Reads the rows of a snapshot in steps that each take a limited amount of work, however large the
 * store is. A step yields the next rows, which may be none, or a read of large values that the
 * caller must await before the next step.
 */
export type RowSteps<Result = void> = Generator<readonly KeyValue[] | Promise<void>, Result, void>;

/**
 * Runs `read`, and returns its result once the large values in it have been loaded. Other threads
 * load them if the disk is slow, so `read` itself must neither access nor copy them.
 */
export function* withTails<Result>(view: KeyValueView, read: () => Result): RowSteps<Result> {
  const { result, readTails } = postponeTails(view, read);
  const reading = readTails();
  if (reading !== null) {
    yield reading;
  }
  return result;
}

/**
 * Returns the next page from `pages` once the large values in it have been loaded from their
 * separate files; null after the last page.
 */
export function* nextPage<Page>(
  view: KeyValueView,
  pages: Iterator<Page, void>,
): RowSteps<Page | null> {
  const step = yield* withTails(view, () => pages.next());
  return step.done === true ? null : step.value;
}

/**
 * Yields rows for a snapshot exactly as this member stores them, without converting their layout.
 * It covers the tables from `start` to `end` (exclusive), where a table is identified by the first
 * byte of its row keys.
 */
export function* storedRowSteps(
  view: KeyValueView,
  tables: { readonly start: number; readonly end: number | null } = { start: 0, end: null },
): RowSteps {
  const end = tables.end === null ? null : Uint8Array.of(tables.end);
  const pages = scanPages(view, { start: Uint8Array.of(tables.start), end, mayShareMemory: true });
  let previous: readonly KeyValue[] | null = null;
  for (;;) {
    const { result: step, readTails } = postponeTails(view, () => pages.next());
    // Start loading the large values of the page just scanned, so that the disk reads them while
    // the previous page of the snapshot is sent.
    const reading = readTails();
    // The read of large values may fail before it is awaited, so avoid an unhandled rejection. The
    // caller still gets the error when the promise is yielded to it, unless it stops first.
    reading?.catch(() => undefined);
    if (previous !== null) {
      yield previous;
    }
    if (step.done === true) {
      return;
    }
    // A page without pending reads is passed on at once. Rows that are kept for longer survive
    // garbage collections, which then have to copy them.
    previous = reading === null ? null : step.value;
    yield reading ?? step.value;
  }
}
