import type { KeyValueView } from "../../../model/key-value.ts";
import { toByteString } from "../../bytes.ts";
import {
  type KeyBounds,
  type StringBounds,
  toKeyBounds,
  toStringBounds,
} from "../rows/key-bounds.ts";
import type { LargeDeletions } from "../rows/large-deletions.ts";
import { keyOfLatest, latestBounds } from "../rows/layout.ts";
import { rowBytes } from "../rows/pages.ts";
import type { LocatedRecord } from "../rows/records-at.ts";
import { BlockKeys, positionOf } from "./block-keys.ts";
import { type BlockOfRange, KeyBlocks, KeyBlocksBuilder, UNKNOWN } from "./key-blocks.ts";

/**
 * Keys are counted in blocks of consecutive keys, and this is the usual number of keys in a block.
 * A block with more than twice as many is split.
 */
export const BLOCK_KEYS = 512;
/**
 * Keys are counted in blocks of consecutive keys. Above this many blocks, the blocks are made
 * larger, so that their memory use is bounded.
 */
const BLOCKS_MAX = 16_384;

/**
 * How many blocks (runs of consecutive keys of the usual size) one step of background key counting
 * reads. It is enough to keep pace with clients that write new keys all the time.
 */
const BLOCKS_PER_STEP = 2;
const STEP_BYTES_MAX = 1024 * 1024;

/** The state of the store that a `KeyCounts` object describes. */
export interface CountedState {
  readonly view: KeyValueView;
  readonly deletions: LargeDeletions;
}

/**
 * Holds the number of current keys in each block of neighbouring keys, so that a large range is
 * counted without being read. It lives in memory: a node begins with a single block that it has not
 * counted, and `countNext` counts and divides it step by step.
 *
 * After a range deletion, the rows that still await background removal do not count. So the blocks
 * of the range are known to be empty at once, and are not read.
 *
 * The counts of an object never change, so it always belongs to one state of the store.
 */
export class KeyCounts {
  static readonly NONE: KeyCounts = new KeyCounts(KeyBlocks.UNCOUNTED);

  readonly #blocks: KeyBlocks;
  /** The cached keys of some of the counted blocks (runs of consecutive keys). */
  readonly #keys: BlockKeys;

  private constructor(blocks: KeyBlocks, keys: BlockKeys = new BlockKeys()) {
    this.#blocks = blocks;
    this.#keys = keys;
  }

  /**
   * Returns the number of keys within `bounds` that is known from the counts in memory, and the
   * remaining ranges, whose rows must be read to count them.
   */
  within(bounds: KeyBounds): { readonly counted: number; readonly left: readonly KeyBounds[] } {
    const left: StringBounds[] = [];
    let counted = 0;
    for (const block of this.#blocks.within(toStringBounds(bounds))) {
      const count = this.#knownCount(block);
      if (count === null) {
        appendRange(left, block.part);
      } else {
        counted += count;
      }
    }
    return { counted, left: left.map(toKeyBounds) };
  }

  /**
   * Returns the number of rows in the part of a block (a run of consecutive keys) that a range
   * covers; null if the rows have to be read to find out.
   */
  #knownCount({ count, isWhole, part, start }: BlockOfRange): number | null {
    const isKnown = count === 0 || (isWhole && count !== UNKNOWN);
    return isKnown ? count : this.#keys.count(start, part);
  }

  /**
   * Keys are counted in blocks (runs of consecutive keys), and counting only a part of a block
   * requires the list of its keys. This returns the counted blocks that `bounds` cover only partly
   * and whose keys are not cached yet. Read their keys and pass them to the method `learn`, so that
   * the method `within` can count those parts too.
   */
  partsWithin(bounds: KeyBounds): readonly KeyBounds[] {
    const parts: KeyBounds[] = [];
    for (const { count, isWhole, start, end } of this.#blocks.within(toStringBounds(bounds))) {
      if (!isWhole && count > 0 && count <= 2 * BLOCK_KEYS && !this.#keys.has(start)) {
        parts.push(toKeyBounds({ start, end }));
      }
    }
    return parts;
  }

  /**
   * Caches the sorted keys of a whole block (a run of consecutive keys). This only makes later
   * calls faster.
   */
  learn({ start }: KeyBounds, keys: readonly Uint8Array[]): void {
    this.#keys.learn(toByteString(start), keys.map(toByteString));
  }

  /**
   * Returns up to `limit` cached keys from the start of the range, taken only from its first block
   * (a run of consecutive keys that are cached together). `keys` is null if that block's keys are
   * not cached. `next` is the key at which to continue, or null at the end of the range.
   */
  keysWithin(
    { start, end }: StringBounds,
    limit: number,
  ): { readonly keys: readonly string[] | null; readonly next: string | null } {
    const block = this.#blocks.at(this.#blocks.indexOf(start));
    const endsWithin = end === null || (block.end !== null && block.end < end);
    const nextBlock = endsWithin ? block.end : null;
    const kept = this.#keys.of(block.start);
    if (kept === null) {
      return { keys: null, next: nextBlock };
    }
    const first = positionOf(start, kept);
    const last = end === null ? kept.length : positionOf(end, kept);
    return last - first <= limit
      ? { keys: kept.slice(first, last), next: nextBlock }
      : { keys: kept.slice(first, first + limit), next: kept[first + limit] ?? null };
  }

  /**
   * Records that a list request needs the keys of the block (a run of consecutive keys) that
   * contains `start`. Returns the block if all its keys should be read now; then call `learn` or
   * `dismiss`.
   */
  requestBlock(start: string): KeyBounds | null {
    const block = this.#blocks.at(this.#blocks.indexOf(start));
    const isSmall = block.count <= 2 * BLOCK_KEYS;
    return isSmall && this.#keys.noteRequest(block.start) ? toKeyBounds(block) : null;
  }

  /**
   * Marks a key range that `requestBlock` returned as too large to cache, so that it is not
   * returned again soon.
   */
  dismiss({ start }: KeyBounds): void {
    this.#keys.dismiss(toByteString(start));
  }

  /**
   * Returns the parts of `bounds` that may have rows, leaving out the key ranges that are known to
   * be empty.
   */
  occupied(bounds: KeyBounds): readonly KeyBounds[] {
    const occupied: StringBounds[] = [];
    for (const { count, part } of this.#blocks.within(toStringBounds(bounds))) {
      if (count !== 0) {
        appendRange(occupied, part);
      }
    }
    return occupied.map(toKeyBounds);
  }

  /** Returns the key counts after all keys within `bounds` were deleted. */
  cleared(bounds: KeyBounds): KeyCounts {
    return new KeyCounts(this.#blocks.cleared(toStringBounds(bounds)));
  }

  /**
   * Returns the key counts after rows were added and removed. Each element of `moves` is a key with
   * 1 if its row was added, -1 if it was removed, or 0 if neither.
   */
  with(moves: Iterable<readonly [string, number]>): KeyCounts {
    const { starts } = this.#blocks;
    const movedKeys: [string, string, number][] = [];
    let counts: number[] | null = null;
    for (const [key, by] of moves) {
      const index = this.#blocks.indexOf(key);
      counts ??= this.#blocks.counts.slice();
      counts[index] = (counts[index] ?? UNKNOWN) + by;
      const start = starts[index] ?? "";
      if (this.#keys.has(start)) {
        movedKeys.push([start, key, by]);
      }
    }
    return counts === null
      ? this
      : new KeyCounts(new KeyBlocks(starts, counts), this.#keys.with(movedKeys));
  }

  /**
   * Does one step of background key counting: counts or splits one block (a run of consecutive
   * keys), or merges small blocks. Returns the new counts, or null if there is nothing left to do.
   *
   * @param state must be the state of the store that these counts describe.
   */
  countNext(state: CountedState, blockKeys: number): KeyCounts | null {
    const countMax = this.#countMax(blockKeys);
    const index = this.#blocks.counts.findIndex((count) => count > 2 * countMax);
    if (index !== -1) {
      return this.#countFirstRows(state, { index, countMax, blockKeys });
    }
    // Do not merge blocks (runs of consecutive keys) while a deleted range is still being removed
    // in the background: its blocks count few keys but still have many rows.
    const joined = state.deletions.ranges.length === 0 ? this.#blocks.joined(countMax) : null;
    return joined === null ? null : new KeyCounts(joined);
  }

  /**
   * Does one step of counting the keys within `bounds`, and returns the new counts. Returns null if
   * all of those keys are already counted.
   */
  countNextWithin(
    bounds: KeyBounds,
    state: CountedState & { readonly blockKeys: number },
  ): KeyCounts | null {
    const { start, end } = toStringBounds(bounds);
    const divided = new KeyCounts(this.#blocks.dividedAt(start), this.#keys);
    const { starts, counts } = divided.#blocks;
    const index = counts.indexOf(UNKNOWN, divided.#blocks.indexOf(start));
    if (index === -1 || (end !== null && (starts[index] ?? "") >= end)) {
      return null;
    }
    const { blockKeys } = state;
    const countMax = divided.#countMax(blockKeys);
    return divided.#countFirstRows(state, { index, countMax, blockKeys });
  }

  /**
   * Returns the number of rows up to which adjacent blocks (runs of consecutive keys) are merged. A
   * block with more than twice as many rows is split.
   */
  #countMax(blockKeys: number): number {
    const { counts } = this.#blocks;
    const known = counts.reduce((sum, count) => sum + (count === UNKNOWN ? 0 : count), 0);
    return Math.max(blockKeys, Math.ceil(known / BLOCKS_MAX));
  }

  #countFirstRows(state: CountedState, step: CountStep): KeyCounts {
    const { starts } = this.#blocks;
    return new KeyCounts(
      countFirstRows(this.#blocks, state, step),
      this.#keys.without([starts[step.index - 1], starts[step.index]]),
    );
  }
}

interface CountStep {
  /**
   * The index of the block (a run of consecutive keys) to work on, which is either uncounted or too
   * large.
   */
  readonly index: number;
  readonly countMax: number;
  readonly blockKeys: number;
}

/**
 * Reads the first rows of a block (a run of consecutive keys) and splits them off, in parts of half
 * the usual block size. Each part joins the preceding block if there is room, or becomes a new
 * block. If the whole block was read, its last rows stay in it, and its count is then known.
 */
function countFirstRows(
  blocks: KeyBlocks,
  { view, deletions }: CountedState,
  { index, countMax, blockKeys }: CountStep,
): KeyBlocks {
  const block = blocks.at(index);
  const { rows, isWhole } = readFirstRows(view, block, BLOCKS_PER_STEP * blockKeys);
  const partRows = Math.ceil(blockKeys / 2);
  const movedRows = isWhole ? rows.length - partRows : rows.length;
  const result = new KeyBlocksBuilder(blocks, index);
  let { start } = block;
  let count = isWhole ? countable(rows, deletions) : block.count;
  for (let first = 0; first < movedRows; first += partRows) {
    const part = rows.slice(first, first + partRows);
    const partCount = countable(part, deletions);
    // The keys just counted are normally merged into the preceding block (a run of consecutive
    // keys) if it has room. That is avoided if they are mixed with leftover rows of deleted keys:
    // those rows are not counted, so the merged block would look small but could take long to read.
    if (partCount === part.length || blocks.counts.length > BLOCKS_MAX) {
      result.addOrJoin(start, { count: partCount, countMax });
    } else {
      result.add(start, partCount);
    }
    count -= partCount;
    start = `${toByteString(part.at(-1)?.key ?? new Uint8Array(0))}\0`;
  }
  result.add(start, count);
  return result.finish(index + 1);
}

function readFirstRows(
  view: KeyValueView,
  block: StringBounds,
  limit: number,
): { readonly rows: readonly LocatedRecord[]; readonly isWhole: boolean } {
  const bytesMax = STEP_BYTES_MAX;
  const page = view.scan({ ...latestBounds(toKeyBounds(block)), limit, bytesMax });
  return {
    rows: page.map(({ key, value }) => ({ key: keyOfLatest(key), record: value })),
    isWhole: page.length < limit && rowBytes(page) < bytesMax,
  };
}

/** Appends `range` to `ranges`, or extends the last element if `range` directly follows it. */
function appendRange(ranges: StringBounds[], range: StringBounds): void {
  const last = ranges.at(-1);
  if (last?.end === range.start) {
    ranges[ranges.length - 1] = { start: last.start, end: range.end };
  } else {
    ranges.push(range);
  }
}

/**
 * Returns how many records of a page count as keys for `KeyCounts`: all except the leftover rows of
 * a deleted range that is still being removed in the background.
 */
export function countable(page: readonly LocatedRecord[], deletions: LargeDeletions): number {
  return deletions.ranges.length === 0
    ? page.length
    : page.filter(({ key, record }) => deletions.rangeOf(key, record) === null).length;
}
