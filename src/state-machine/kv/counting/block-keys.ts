import { firstIndex } from "../../../utils/first-index.ts";

/**
 * The memory limit for all cached keys, which is enough for lists of 40,000 to 100,000 keys. Keys
 * are cached by block (a run of consecutive keys). If the cache held only some of the blocks that
 * clients list repeatedly, each block would be evicted before its next use.
 */
const BYTES_MAX: number = 4 * 1024 * 1024;
/**
 * The keys of a block (a run of consecutive keys) are not cached if they need more memory than
 * this.
 */
const BLOCK_BYTES_MAX: number = 192 * 1024;
/**
 * The memory that a cached key needs besides its characters: the string header and an array slot.
 */
const KEY_OVERHEAD_BYTES = 32;
/**
 * The maximum number of blocks (runs of consecutive keys) whose keys are cached in memory. It is
 * limited because each cached block makes writing a new key a little slower.
 */
const BLOCKS_MAX = 256;
/**
 * A block (a run of consecutive keys) is read into the key cache the second time that a list
 * request needs it. This is how many blocks are remembered as having been needed once. With a
 * higher number, ranges that are seldom listed would be read as whole blocks too.
 */
const REQUESTS_MAX = 32;

/**
 * Caches the keys of the blocks (runs of consecutive keys, see `KeyBlocks`) in which requested
 * ranges begin or end. Counting part of a block requires its keys, and reading them takes longer
 * than everything else that a short list request needs.
 */
export class BlockKeys {
  /**
   * The cached keys of each block (a run of consecutive keys), by the block's start key, in the
   * order in which the blocks were read. The value is null if the keys were too large to cache.
   */
  readonly #blocks: Map<string, readonly string[] | null>;
  /**
   * The blocks (runs of consecutive keys) that list requests have needed but that are not cached,
   * by their start key. A block marked "once" is cached on its next request, and one marked
   * "dismissed" is not.
   */
  readonly #requests: Map<string, "once" | "dismissed">;

  constructor(
    blocks: Iterable<readonly [string, readonly string[] | null]> = [],
    requests: Iterable<readonly [string, "once" | "dismissed"]> = [],
  ) {
    this.#blocks = new Map(blocks);
    this.#requests = new Map(requests);
  }

  /**
   * Returns true if the keys of the block (a run of consecutive keys) that starts at `blockStart`
   * have been read, even if they were too large to be cached.
   */
  has(blockStart: string): boolean {
    return this.#blocks.has(blockStart);
  }

  /**
   * Returns all keys of the block (a run of consecutive keys) that starts at `blockStart`; null if
   * they are not cached.
   */
  of(blockStart: string): readonly string[] | null {
    return this.#blocks.get(blockStart) ?? null;
  }

  /**
   * Records that a list request needs the keys of a block (a run of consecutive keys). Returns true
   * if they should be read now: they never were, and this is the second request. A range that is
   * listed only once, or is very long, is not worth reading whole blocks.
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
   * Keeps a block (a run of consecutive keys) from being read into the cache: `noteRequest` returns
   * false for it, until newer requests evict the block's entry.
   */
  dismiss(blockStart: string): void {
    this.#requests.set(blockStart, "dismissed");
    dropOldest(this.#requests, REQUESTS_MAX);
  }

  /**
   * Returns a copy of this cache without the keys of the given blocks (runs of consecutive keys).
   * Use it when the bounds of blocks change.
   */
  without(blockStarts: readonly (string | undefined)[]): BlockKeys {
    const others = [...this.#blocks].filter(([start]) => !blockStarts.includes(start));
    return new BlockKeys(others, this.#requests);
  }

  /**
   * Counts the keys from `start` to `end` (exclusive) within one block (a run of consecutive keys);
   * null if the block's keys are not cached.
   */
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
      bytes += kept === null ? 0 : keysBytes(kept);
      if (bytes > BYTES_MAX) {
        this.#blocks.delete(start);
      }
    }
  }

  /**
   * Returns this key cache after keys were added or removed. Each of `moves` is the start of a
   * block (a run of consecutive keys), a key, and a number that is positive for an addition and
   * negative for a removal. The result is always a new object, because keys that `learn` adds are
   * valid for only one state of the store.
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

/** The sizes of cached blocks are remembered, because all are added up for each new block. */
const knownBytes = new WeakMap<readonly string[], number>();

function keysBytes(keys: readonly string[]): number {
  const bytes =
    knownBytes.get(keys) ?? keys.reduce((sum, key) => sum + key.length + KEY_OVERHEAD_BYTES, 0);
  knownBytes.set(keys, bytes);
  return bytes;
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
