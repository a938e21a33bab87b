import type { KeyRange } from "../../utils/range-tree.ts";
import { asBuffer } from "../bytes.ts";
import type { RawRows } from "./draft-rows.ts";
import { rangeOf, rowKey, type RawRange } from "./row-layout.ts";
import type { ReadableRows } from "./types.ts";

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
        this.#addKey(rowKey(key));
        return rows.get(key);
      },
      entries: (bounds = {}) =>
        this.#follow(rows.entries(bounds), {
          range: rangeOf(bounds),
          reverse: bounds.reverse === true,
          keyOf: ([key]) => rowKey(key),
        }),
    };
  }

  /** Does the same for the rows of indexes. */
  recordRaw(rows: RawRows): RawRows {
    return {
      getRaw: (key) => {
        this.#addKey(key);
        return rows.getRaw(key);
      },
      scan: (range, reverse) =>
        this.#follow(rows.scan(range, reverse), {
          range,
          reverse,
          keyOf: ({ key }) => key,
        }),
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

  #addKey(key: Uint8Array): void {
    const start = byteString(key);
    this.#ranges.push({ start, end: `${start}\0` });
  }

  /** An iteration that stops early does not depend on the rows that it has not reached. */
  *#follow<Row>(
    rows: Iterable<Row>,
    iteration: {
      readonly range: RawRange;
      readonly reverse: boolean;
      readonly keyOf: (row: Row) => Uint8Array;
    },
  ): Generator<Row, void, void> {
    const { range, reverse, keyOf } = iteration;
    const [start, end] = [byteString(range.start), byteString(range.end)];
    const read = reverse ? { start: end, end } : { start, end: start };
    this.#ranges.push(read);
    for (const row of rows) {
      const key = byteString(keyOf(row));
      if (reverse) {
        read.start = key;
      } else {
        read.end = `${key}\0`;
      }
      yield row;
    }
    [read.start, read.end] = [start, end];
  }
}

function compare(left: string, right: string): number {
  return left < right ? -1 : Number(left > right);
}
