import type { KeyRange } from "../../utils/range-tree.ts";
import { asBuffer } from "../bytes.ts";
import { rangeOf, rowKey } from "./row-layout.ts";
import type { ReadableRows, RowBounds } from "./types.ts";

/** Returns a stored key as a byte string, which compares like the bytes. */
export function byteString(key: Uint8Array): string {
  return asBuffer(key).toString("latin1");
}

/** Records the ranges of keys on which the result of a query depends. */
export class ReadRanges {
  readonly #ranges: { start: string; end: string }[] = [];

  /** Returns rows that read from `rows`, and record what is read. */
  record(rows: ReadableRows): ReadableRows {
    return {
      get: (key) => {
        const start = byteString(rowKey(key));
        this.#ranges.push({ start, end: `${start}\0` });
        return rows.get(key);
      },
      entries: (bounds) => this.#entries(rows, bounds),
    };
  }

  /**
   * Returns at most `countMax` ranges that cover all reads. If there are more, neighbours are
   * joined, so that the query may also run again after changes to rows between them.
   */
  cover(countMax: number): readonly KeyRange[] {
    const ranges: { start: string; end: string }[] = [];
    for (const range of this.#ranges.toSorted((left, right) => compare(left.start, right.start))) {
      const last = ranges.at(-1);
      if (last !== undefined && range.start <= last.end) {
        last.end = range.end > last.end ? range.end : last.end;
      } else if (range.start < range.end) {
        ranges.push({ ...range });
      }
    }
    const step = Math.ceil(ranges.length / countMax);
    return ranges.flatMap(({ start, end }, at) =>
      at % step === 0
        ? [{ start, end: ranges[Math.min(at + step, ranges.length) - 1]?.end ?? end }]
        : [],
    );
  }

  /** An iteration that stops early does not depend on the rows that it has not reached. */
  *#entries(rows: ReadableRows, bounds: RowBounds = {}): IterableIterator<[string, unknown]> {
    const whole = rangeOf(bounds);
    const [start, end] = [byteString(whole.start), byteString(whole.end)];
    const read = bounds.reverse === true ? { start: end, end } : { start, end: start };
    this.#ranges.push(read);
    for (const entry of rows.entries(bounds)) {
      const key = byteString(rowKey(entry[0]));
      if (bounds.reverse === true) {
        read.start = key;
      } else {
        read.end = `${key}\0`;
      }
      yield entry;
    }
    [read.start, read.end] = [start, end];
  }
}

function compare(left: string, right: string): number {
  return left < right ? -1 : Number(left > right);
}
