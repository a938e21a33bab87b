import { firstIndex } from "../../../utils/first-index.ts";

/**
 * The memory limit for all cached keys, which is enough for lists of 40,000 to 100,000 keys. If the
 * cache held only some of the blocks that clients list repeatedly, each block would be evicted
 * before its next use.
 */
const BYTES_MAX: number = 4 * 1024 * 1024;
/** The keys of a block are not cached if they need more memory than this. */
const BLOCK_BYTES_MAX: number = 192 * 1024;
/**
 * The memory that a cached key needs besides its characters: the string header and an array slot.
 */
const KEY_OVERHEAD_BYTES = 32;
/** The maximum number of cached blocks. Each cached block adds to the cost of writing a new key. */
const BLOCKS_MAX = 256;
/**
 * How many requested blocks are remembered. With a higher number, ranges that are seldom listed
 * would be read as whole blocks too.
 */
const REQUESTS_MAX = 32;

/**
 * Caches the keys of the blocks (see `KeyBlocks`) in which ranges begin or end. Counting part of a
 * block requires its keys, and reading them takes longer than everything else that a short list
 * needs.
 */
export class BlockKeys {
  /**
   * The keys of each block, by the block's start, in the order in which the blocks were read. The
   * value is null if the keys were too large to cache.
   */
  readonly #blocks: Map<string, readonly string[] | null>;
  /** The blocks that lists have requested, by their start. */
  readonly #requests: Map<string, "once" | "dismissed">;

  constructor(
    blocks: Iterable<readonly [string, readonly string[] | null]> = [],
    requests: Iterable<readonly [string, "once" | "dismissed"]> = [],
  ) {
    this.#blocks = new Map(blocks);
    this.#requests = new Map(requests);
  }

  /** True if the block's keys have been read, even if they were too large to be kept. */
  has(blockStart: string): boolean {
    return this.#blocks.has(blockStart);
  }

  /** Returns all keys of a block; null if they are not cached. */
  of(blockStart: string): readonly string[] | null {
    return this.#blocks.get(blockStart) ?? null;
  }

  /**
   * Notes that a list needs the block's keys. Returns true if they should be read now: they never
   * were, and this is the second request. A range that is listed only once, or is very long, is not
   * worth reading whole blocks.
   */
  noteRequest(blockStart: string): boolean {
    if (this.has(blockStart)) {
      return false;
    }
    const earlier = this.#requests.get(blockStart);
    if (earlier === "once") {
      this.#requests.delete(blockStart);
    } else if (earlier === undefined) {
      this.#requests.set(blockStart, "once");
      dropOldest(this.#requests, REQUESTS_MAX);
    }
    return earlier === "once";
  }

  /**
   * Makes `noteRequest` return false for this block, until newer requests evict the block's entry.
   */
  dismiss(blockStart: string): void {
    this.#requests.set(blockStart, "dismissed");
    dropOldest(this.#requests, REQUESTS_MAX);
  }

  /**
   * Returns a copy without the keys of the given blocks. Use it when the bounds of blocks change.
   */
  without(blockStarts: readonly (string | undefined)[]): BlockKeys {
    const others = [...this.#blocks].filter(([start]) => !blockStarts.includes(start));
    return new BlockKeys(others, this.#requests);
  }

  /** Counts a block's keys from `start` to `end` (exclusive); null if its keys are not cached. */
  count(
    blockStart: string,
    { start, end }: { readonly start: string; readonly end: string | null },
  ): number | null {
    const keys = this.#blocks.get(blockStart) ?? null;
    if (keys === null) {
      return null;
    }
    return (end === null ? keys.length : positionOf(end, keys)) - positionOf(start, keys);
  }

  learn(blockStart: string, keys: readonly string[]): void {
    this.#blocks.set(blockStart, keysBytes(keys) <= BLOCK_BYTES_MAX ? keys : null);
    dropOldest(this.#blocks, BLOCKS_MAX);
    let bytes = 0;
    for (const [start, kept] of [...this.#blocks].toReversed()) {
      bytes += keysBytes(kept ?? []);
      if (bytes > BYTES_MAX) {
        this.#blocks.delete(start);
      }
    }
  }

  /**
   * Returns the cache after keys were added or removed. Each move is a block's start, a key, and a
   * number that is positive for an addition and negative for a removal. The result is always a new
   * object, because `learn` applies only to the rows of one state.
   */
  with(moves: Iterable<readonly [string, string, number]>): BlockKeys {
    const changed = new Map<string, string[]>();
    for (const [blockStart, key, by] of moves) {
      const keys = changed.get(blockStart) ?? this.#blocks.get(blockStart)?.slice();
      if (keys !== undefined) {
        changed.set(blockStart, keys);
        if (by > 0) {
          keys.splice(positionOf(key, keys), 0, key);
        } else if (by < 0) {
          keys.splice(positionOf(key, keys), 1);
        }
      }
    }
    return new BlockKeys([...this.#blocks, ...changed], this.#requests);
  }
}

function keysBytes(keys: readonly string[]): number {
  return keys.reduce((sum, key) => sum + key.length + KEY_OVERHEAD_BYTES, 0);
}

function dropOldest(blocks: Map<string, unknown>, countMax: number): void {
  for (const first of blocks.keys()) {
    if (blocks.size <= countMax) {
      break;
    }
    blocks.delete(first);
  }
}

/** Returns the number of keys before `key` in a sorted list. */
export function positionOf(key: string, keys: readonly string[]): number {
  return firstIndex(keys, (other) => other >= key);
}
