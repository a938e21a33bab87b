import type { KeyValue } from "../../model/key-value.ts";
import { AFTER_ALL_KEYS, type KeyRange, RangeTree } from "../../utils/range-tree.ts";
import { byteString, type ReadRanges } from "./read-ranges.ts";
import { isQueriedKey, VERSION_KEY } from "./row-layout.ts";

/** A query gets the first of these numbers of ranges for which there is room. */
const RANGE_COUNTS = [1000, 4, 1];
/** The heap memory of one range in the tree, besides its keys. */
const RANGE_BYTES = 448;
/** The ranges of any query may take this much, because the limit on streams allows for it. */
const QUERY_BYTES_MIN = 2048;
const ALL_KEYS: readonly KeyRange[] = [{ start: "", end: AFTER_ALL_KEYS }];

/** One live query, as the index knows it. */
export interface Follower {
  readonly changed: () => void;
  ranges: readonly KeyRange[];
  /** True from the call of `changed` until the query has run again. */
  isStale: boolean;
}

/** Finds the live queries whose results a batch may have changed, without looking at the others. */
export class LiveQueries {
  readonly #followers = new Set<Follower>();
  readonly #tree = new RangeTree<Follower>();
  readonly #bytesMax: number;
  #bytes = 0;

  /** Once the ranges take `bytesMax`, further queries get fewer and wider ones. */
  constructor({ bytesMax }: { readonly bytesMax: number }) {
    this.#bytesMax = bytesMax;
  }

  add(changed: () => void): Follower {
    const follower: Follower = { changed, ranges: [], isStale: true };
    this.#followers.add(follower);
    return follower;
  }

  delete(follower: Follower): void {
    this.#setRanges(follower, []);
    this.#followers.delete(follower);
  }

  /** Remembers what a query has just read. */
  ran(follower: Follower, reads: ReadRanges): void {
    if (this.#followers.has(follower)) {
      const room = this.#bytesMax - this.#bytes + bytesOf(follower.ranges);
      this.#setRanges(follower, coverWithin(reads, Math.max(QUERY_BYTES_MIN, room)));
      follower.isStale = false;
    }
  }

  /** Takes note of the rows of a batch, once they are stored. */
  written(changes: readonly KeyValue[]): void {
    if (this.#followers.size === 0) {
      return;
    }
    for (const { key } of changes) {
      if (isQueriedKey(key)) {
        this.#tree.visit(byteString(key), notify);
      } else if (key.length === VERSION_KEY.length) {
        this.allChanged();
      }
    }
  }

  /** Is called when the whole state is replaced, and when another version of the rules begins. */
  allChanged(): void {
    for (const follower of this.#followers) {
      notify(follower);
    }
  }

  #setRanges(follower: Follower, ranges: readonly KeyRange[]): void {
    const isSame = (range: KeyRange, at: number): boolean =>
      range.start === ranges[at]?.start && range.end === ranges[at].end;
    if (follower.ranges.length === ranges.length && follower.ranges.every(isSame)) {
      return;
    }
    for (const range of follower.ranges) {
      this.#tree.delete(range, follower);
    }
    for (const range of ranges) {
      this.#tree.add(range, follower);
    }
    this.#bytes += bytesOf(ranges) - bytesOf(follower.ranges);
    follower.ranges = ranges;
  }
}

function coverWithin(reads: ReadRanges, bytesMax: number): readonly KeyRange[] {
  for (const count of RANGE_COUNTS) {
    const ranges = reads.cover(count);
    if (bytesOf(ranges) <= bytesMax) {
      return ranges;
    }
  }
  return ALL_KEYS;
}

function bytesOf(ranges: readonly KeyRange[]): number {
  return ranges.reduce((sum, { start, end }) => sum + RANGE_BYTES + start.length + end.length, 0);
}

function notify(follower: Follower): void {
  if (!follower.isStale) {
    follower.isStale = true;
    follower.changed();
  }
}
