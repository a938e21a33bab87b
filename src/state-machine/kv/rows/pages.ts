import type { KeyValue, KeyValueView, ScanRange } from "../../../model/key-value.ts";

/**
 * The most rows in a page. The number is small enough to limit memory if the store ignores the byte
 * limit, and large enough to make the cost of each call negligible.
 */
export const PAGE_ROWS_MAX = 256;
export const PAGE_BYTES_MAX: number = 1024 * 1024;

/**
 * All rows from `start` to `end` (exclusive) in key order, in pages of limited size. `view` must
 * stay open until the last page.
 */
export function* scanPages(
  view: KeyValueView,
  bounds: Pick<ScanRange, "start" | "end" | "areHeadsEnough" | "mayShareMemory">,
  /** A hint of how many rows the caller needs. It limits the size of the first page. */
  expected: number = PAGE_ROWS_MAX,
): Generator<readonly KeyValue[], void, void> {
  let start = bounds.start;
  let limit = Math.min(expected, PAGE_ROWS_MAX);
  for (;;) {
    const page = view.scan({
      ...bounds,
      start,
      limit,
      bytesMax: PAGE_BYTES_MAX,
    });
    const last = page.at(-1);
    if (last === undefined) {
      return;
    }
    yield page;
    const bytes = rowBytes(page);
    if (page.length < limit && bytes < PAGE_BYTES_MAX) {
      return;
    }
    start = new Uint8Array(last.key.length + 1);
    start.set(last.key);
    // Set the next page's row limit to the number of rows that probably fit its byte limit, judging
    // by this page. The store reads ahead up to the row limit, so a higher one would make it read
    // rows only to discard them.
    limit = Math.min(PAGE_ROWS_MAX, Math.ceil((page.length * PAGE_BYTES_MAX) / Math.max(1, bytes)));
  }
}

/** Returns the size of a page in the same way as the store computes it for `bytesMax`. */
export function rowBytes(page: readonly KeyValue[]): number {
  let bytes = 0;
  for (const row of page) {
    bytes += row.key.length + row.value.length;
  }
  return bytes;
}

/**
 * Runs a generator that yields between its steps to its end synchronously, and returns its result.
 */
export function runAtOnce<Answer>(steps: Generator<void, Answer, void>): Answer {
  for (;;) {
    const step = steps.next();
    if (step.done === true) {
      return step.value;
    }
  }
}
