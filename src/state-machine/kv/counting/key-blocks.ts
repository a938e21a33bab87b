import { firstIndex } from "../../../utils/first-index.ts";
import type { StringBounds } from "../rows/key-bounds.ts";

/**
 * The key count of a block (a run of consecutive keys) that has not been counted yet. It is
 * infinite, so that any sum that includes it is unknown too.
 */
export const UNKNOWN: number = Number.POSITIVE_INFINITY;

export interface KeyBlock extends StringBounds {
  /**
   * The number of stored keys in this block (a run of consecutive keys), or UNKNOWN if they are not
   * counted yet.
   */
  readonly count: number;
}

/** A block (a run of consecutive keys) that overlaps a requested key range. */
export interface BlockOfRange extends KeyBlock {
  /** The intersection of the requested key range and this block of consecutive keys. */
  readonly part: StringBounds;
  /** True if the requested key range contains this whole block of consecutive keys. */
  readonly isWhole: boolean;
}

/**
 * Keys are counted in blocks (runs of consecutive keys). An empty block is normally not merged with
 * a non-empty one, whose readers would then have to skip its tombstones. Above this many blocks, it
 * is merged with any neighbour, so that memory use is bounded.
 */
const SEPARATE_BLOCKS_MAX = 32_768;

/**
 * An immutable partition of all keys into blocks of adjacent keys, with the number of rows in
 * each block.
 */
export class KeyBlocks {
  static readonly UNCOUNTED: KeyBlocks = new KeyBlocks([""], [UNKNOWN]);

  /**
   * The first possible key of each block (a run of consecutive keys), as byte strings in order.
   * Every key is in one block.
   */
  readonly starts: readonly string[];
  readonly counts: readonly number[];

  constructor(starts: readonly string[], counts: readonly number[]) {
    this.starts = starts;
    this.counts = counts;
  }

  at(index: number): KeyBlock {
    return {
      start: this.starts[index] ?? "",
      end: this.starts[index + 1] ?? null,
      count: this.counts[index] ?? UNKNOWN,
    };
  }

  /** Returns the index of the block (a run of consecutive keys) that contains `key`. */
  indexOf(key: string): number {
    return firstIndex(this.starts, (start) => start > key) - 1;
  }

  /** Yields the blocks (runs of consecutive keys) that overlap the key range, in order. */
  *within({ start, end }: StringBounds): Generator<BlockOfRange, void, void> {
    for (let index = this.indexOf(start); index < this.starts.length; index += 1) {
      const blockStart = this.starts[index] ?? "";
      const blockEnd = this.starts[index + 1] ?? null;
      if (end !== null && blockStart >= end) {
        break;
      }
      const endsWithin = end === null || (blockEnd !== null && blockEnd <= end);
      yield {
        start: blockStart,
        end: blockEnd,
        count: this.counts[index] ?? UNKNOWN,
        isWhole: blockStart >= start && endsWithin,
        part: {
          start: blockStart > start ? blockStart : start,
          end: endsWithin ? blockEnd : end,
        },
      };
    }
  }

  /**
   * Returns the blocks (runs of consecutive keys) after all keys of a range were deleted. The
   * range's blocks become empty but are kept, so that new keys in the range are found without
   * reading all of it. A block that is only partly in the range is split at the range's boundary,
   * and the part outside has to be counted again.
   */
  cleared(range: StringBounds): KeyBlocks {
    const first = this.indexOf(range.start);
    const blocks = new KeyBlocksBuilder(this, first);
    let next = first;
    for (const { start, end, count, part } of this.within(range)) {
      const outside = count === 0 ? 0 : UNKNOWN;
      if (start < part.start) {
        blocks.add(start, outside);
      }
      blocks.add(part.start, 0);
      if (part.end !== null && part.end !== end) {
        blocks.add(part.end, outside);
      }
      next += 1;
    }
    return blocks.finish(next);
  }

  /**
   * Splits the block (a run of consecutive keys) that contains `key` at that key, unless the
   * block's keys are already counted or it begins there.
   */
  dividedAt(key: string): KeyBlocks {
    const index = this.indexOf(key);
    if (this.counts[index] !== UNKNOWN || this.starts[index] === key) {
      return this;
    }
    return new KeyBlocks(
      this.starts.toSpliced(index + 1, 0, key),
      this.counts.toSpliced(index + 1, 0, UNKNOWN),
    );
  }

  /**
   * Merges adjacent blocks (runs of consecutive keys) that deletions have left small, up to
   * `countMax` rows each. Returns null unless that more than halves the number of blocks.
   */
  joined(countMax: number): KeyBlocks | null {
    const blocks = new KeyBlocksBuilder(this, 0);
    for (const [index, count] of this.counts.entries()) {
      blocks.addOrJoin(this.starts[index] ?? "", { count, countMax });
    }
    const joined = blocks.finish(this.counts.length);
    return 2 * joined.counts.length < this.counts.length ? joined : null;
  }
}

/** Builds a copy of a `KeyBlocks` in which a run of adjacent blocks is replaced by new blocks. */
export class KeyBlocksBuilder {
  readonly #source: KeyBlocks;
  readonly #starts: string[];
  readonly #counts: number[];

  /** Starts a copy of the partition `source`, with its blocks before `index`. */
  constructor(source: KeyBlocks, index: number) {
    this.#source = source;
    this.#starts = source.starts.slice(0, index);
    this.#counts = source.counts.slice(0, index);
  }

  add(start: string, count: number): void {
    this.#starts.push(start);
    this.#counts.push(count);
  }

  /**
   * Appends a block (a run of consecutive keys), or joins it to the last one if both together have
   * at most `countMax` rows. An empty block stays apart from one with rows: it may be full of
   * tombstones, which a reader of the neighbouring keys would have to cross, because blocks are
   * read as a whole.
   */
  addOrJoin(
    start: string,
    { count, countMax }: { readonly count: number; readonly countMax: number },
  ): void {
    const last = this.#counts.at(-1) ?? UNKNOWN;
    const joined = last + count;
    const staysApart =
      (last === 0) !== (count === 0) && this.#source.counts.length <= SEPARATE_BLOCKS_MAX;
    if (joined <= countMax && !staysApart) {
      this.#counts[this.#counts.length - 1] = joined;
    } else {
      this.add(start, count);
    }
  }

  /**
   * Appends the remaining blocks (runs of consecutive keys) of the `KeyBlocks` that is being
   * copied, from `index` on, and returns the finished copy.
   */
  finish(index: number): KeyBlocks {
    return new KeyBlocks(
      [...this.#starts, ...this.#source.starts.slice(index)],
      [...this.#counts, ...this.#source.counts.slice(index)],
    );
  }
}
