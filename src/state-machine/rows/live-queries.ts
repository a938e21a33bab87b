import type { KeyValue } from "../../model/key-value.ts";
import { type KeyRange, RangeTree } from "../../utils/range-tree.ts";
import { byteString, type ReadRanges } from "./read-ranges.ts";
import { isQueriedKey, VERSION_KEY } from "./row-layout.ts";

/** The most ranges that are remembered for one query, while all together have few enough. */
const QUERY_RANGES_MAX = 1000;
/** Beyond this many ranges of all queries, about 50 MB, each further one gets only a few. */
const RANGES_MAX = 200_000;
const QUERY_RANGES_MIN = 4;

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
  #rangeCount = 0;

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
      const others = this.#rangeCount - follower.ranges.length;
      const ranges = reads.cover(others < RANGES_MAX ? QUERY_RANGES_MAX : QUERY_RANGES_MIN);
      this.#setRanges(follower, ranges);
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
    this.#rangeCount += ranges.length - follower.ranges.length;
    follower.ranges = ranges;
  }
}

function notify(follower: Follower): void {
  if (!follower.isStale) {
    follower.isStale = true;
    follower.changed();
  }
}
