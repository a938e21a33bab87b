import { placeIn, sortSteps } from "../../state-machine/kv/reading/sort-steps.ts";

/** The approximate heap memory of one key in a `CreationOrder`, not counting its characters. */
const KEY_OVERHEAD_BYTES = 128;

export interface QueuedKey {
  /** The stored key as a byte string. */
  readonly key: string;
  readonly createRevision: number;
}

/**
 * Knows which of a set of keys was created first. Adding the newest key, deleting any key and
 * finding the oldest take amortized time that does not grow noticeably with the number of keys.
 */
export class CreationOrder {
  readonly #keys = new Map<string, QueuedKey>();
  /** The keys from `#start` on, oldest first. Deleted keys stay until they outweigh the others. */
  #sorted: QueuedKey[] = [];
  #start = 0;
  #liveBytes = 0;
  #deletedBytes = 0;

  /** An upper bound of the memory in use, which allows for the deleted keys. */
  get bytes(): number {
    return 2 * this.#liveBytes;
  }

  get first(): QueuedKey | null {
    for (; this.#start < this.#sorted.length; this.#start += 1) {
      const queued = this.#sorted[this.#start];
      if (queued !== undefined && this.#exists(queued)) {
        return queued;
      }
    }
    return null;
  }

  createRevisionOf(key: string): number | null {
    return this.#keys.get(key)?.createRevision ?? null;
  }

  /** Adds one of the initial keys, which come in any order. Run `sort` after the last one. */
  load(queued: QueuedKey): void {
    this.#remember(queued);
    this.#sorted.push(queued);
  }

  *sort(): Generator<void, void, void> {
    this.#sorted = yield* sortSteps(this.#sorted, byCreation);
  }

  put(queued: QueuedKey): void {
    if (this.createRevisionOf(queued.key) !== queued.createRevision) {
      this.delete(queued.key);
      this.#remember(queued);
      const at = placeIn(this.#sorted, queued, byCreation);
      this.#sorted.splice(at, 0, queued);
      this.#start = Math.min(this.#start, at);
    }
  }

  delete(key: string): void {
    if (!this.#keys.delete(key)) {
      return;
    }
    this.#liveBytes -= bytesOf(key);
    this.#deletedBytes += bytesOf(key);
    if (this.#deletedBytes > this.#liveBytes) {
      this.#sorted = this.#sorted.filter((queued) => this.#exists(queued));
      this.#start = 0;
      this.#deletedBytes = 0;
    }
  }

  #remember(queued: QueuedKey): void {
    this.#keys.set(queued.key, queued);
    this.#liveBytes += bytesOf(queued.key);
  }

  #exists(queued: QueuedKey): boolean {
    return this.#keys.get(queued.key) === queued;
  }
}

function bytesOf(key: string): number {
  return KEY_OVERHEAD_BYTES + key.length;
}

/** Keys that one transaction has created are ordered by name, as a sorted range orders them. */
function byCreation(left: QueuedKey, right: QueuedKey): number {
  return (
    left.createRevision - right.createRevision ||
    Number(left.key > right.key) - Number(left.key < right.key)
  );
}
