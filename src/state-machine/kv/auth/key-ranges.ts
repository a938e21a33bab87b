import { firstIndex } from "../../../utils/first-index.ts";
import type { StringBounds } from "../rows/key-bounds.ts";

/**
 * A set of keys, as ranges of byte strings that are sorted and neither overlap nor touch. So a
 * request that several adjacent ranges cover together lies within a single one.
 */
export class KeyRanges {
  static readonly NONE: KeyRanges = new KeyRanges([]);
  static readonly ALL: KeyRanges = new KeyRanges([{ start: "", end: null }]);

  readonly #ranges: readonly StringBounds[];

  private constructor(ranges: readonly StringBounds[]) {
    this.#ranges = ranges;
  }

  static of(ranges: readonly StringBounds[]): KeyRanges {
    const merged: { start: string; end: string | null }[] = [];
    for (const { start, end } of ranges.toSorted((left, right) => order(left.start, right.start))) {
      const last = merged.at(-1);
      if (last === undefined || (last.end !== null && last.end < start)) {
        merged.push({ start, end });
      } else if (last.end !== null && (end === null || end > last.end)) {
        last.end = end;
      }
    }
    return new KeyRanges(merged);
  }

  /** Returns the keys that are in either set. */
  with(other: KeyRanges): KeyRanges {
    return KeyRanges.of([...this.#ranges, ...other.#ranges]);
  }

  /** Returns the set of all keys that are not in this set. */
  complement(): KeyRanges {
    const starts = ["", ...this.#ranges.map(({ end }) => end)];
    return new KeyRanges(
      starts.flatMap((start, at) => {
        const end = this.#ranges[at]?.start ?? null;
        return start === null || start === end ? [] : [{ start, end }];
      }),
    );
  }

  /** The range that contains `key`; null if none does. */
  around(key: string): StringBounds | null {
    const next = firstIndex(this.#ranges, ({ start }) => start > key);
    const range = this.#ranges[next - 1];
    return range === undefined || (range.end !== null && range.end <= key) ? null : range;
  }

  /**
   * Returns whether this set of keys contains every key from `start` to `end`. As in etcd, an empty
   * range counts as covered if its start key is in the set.
   */
  covers({ start, end }: StringBounds): boolean {
    const range = this.around(start);
    return range !== null && (range.end === null || (end !== null && end <= range.end));
  }
}

function order(left: string, right: string): number {
  return left < right ? -1 : Number(left > right);
}
