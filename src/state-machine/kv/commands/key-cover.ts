/** A range of keys as byte strings. `start` is inclusive and `end` is exclusive. */
export interface KeyInterval {
  readonly start: string;
  readonly end: string;
}

/**
 * A union of key ranges with fast lookup. A transaction may have thousands of deletions and puts,
 * too many to compare pairwise.
 */
export class KeyCover {
  /** The starts and ends of the intervals, alternating. The intervals are sorted and disjoint. */
  readonly #bounds: string[] = [];

  has(key: string): boolean {
    return this.#countUpTo(key) % 2 === 1;
  }

  add({ start, end }: KeyInterval): void {
    if (start >= end) {
      return;
    }
    const from = this.#countBefore(start);
    const to = this.#countUpTo(end);
    // When a new interval is merged into the set, its start and end are stored only if they lie
    // outside all existing intervals. An even position in the list of starts and ends means
    // outside.
    const bounds = [...(from % 2 === 0 ? [start] : []), ...(to % 2 === 0 ? [end] : [])];
    this.#bounds.splice(from, to - from, ...bounds);
  }

  #countUpTo(key: string): number {
    return this.#count((bound) => bound <= key);
  }

  #countBefore(key: string): number {
    return this.#count((bound) => bound < key);
  }

  /**
   * Returns how many of the sorted starts and ends of the key ranges satisfy `isBelow`, by binary
   * search.
   */
  #count(isBelow: (bound: string) => boolean): number {
    let low = 0;
    let high = this.#bounds.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isBelow(this.#bounds[middle] ?? "")) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
