/**
 * Deleted items stay in the expiry queue's binary heap until it is rebuilt. It is rebuilt only when
 * it holds at least this many of them.
 */
const GONE_MIN = 1024;

/** An item with an expiry time, which may be postponed at any moment. */
export interface Expiring {
  expiresMs: number;
  /**
   * The time by which the expiry queue orders this item. The queue copies it from `expiresMs`, and
   * it lags behind when the expiry is postponed.
   */
  queuedMs: number;
  /** The queue sets this when the item is deleted. The item may stay in the heap for a while. */
  isGone: boolean;
}

/**
 * A binary heap that returns expired items in order of time. Postponing an item costs nothing,
 * because its position is corrected only when it reaches the top. So leases that are constantly
 * renewed are cheap.
 */
export class ExpiryQueue<Item extends Expiring> {
  #heap: Item[] = [];
  #goneCount = 0;

  /** The number of items in the heap, including deleted items that have not been removed yet. */
  get size(): number {
    return this.#heap.length;
  }

  add(item: Item): void {
    item.queuedMs = item.expiresMs;
    this.#heap.push(item);
    this.#raise(this.#heap.length - 1);
  }

  /** Marks an item as deleted. The item must be in the queue. */
  delete(item: Item): void {
    item.isGone = true;
    this.#goneCount += 1;
    if (this.#goneCount >= GONE_MIN && this.#goneCount * 2 > this.#heap.length) {
      this.#heap = this.#heap.filter(({ isGone }) => !isGone);
      // A sorted array is a valid heap.
      this.#heap.sort((left, right) => left.queuedMs - right.queuedMs);
      this.#goneCount = 0;
    }
  }

  /** Removes and returns up to `max` expired items, earliest first. */
  take({ nowMs, max }: { readonly nowMs: number; readonly max: number }): readonly Item[] {
    const expired: Item[] = [];
    while (expired.length < max) {
      const [first] = this.#heap;
      if (first === undefined || first.queuedMs > nowMs) {
        break;
      }
      if (first.isGone) {
        this.#goneCount -= 1;
        this.#removeFirst();
      } else if (first.expiresMs > nowMs) {
        first.queuedMs = first.expiresMs;
        this.#lower(0);
      } else {
        this.#removeFirst();
        expired.push(first);
      }
    }
    return expired;
  }

  #removeFirst(): void {
    const last = this.#heap.pop();
    if (last !== undefined && this.#heap.length > 0) {
      this.#heap[0] = last;
      this.#lower(0);
    }
  }

  #raise(from: number): void {
    let at = from;
    while (at > 0) {
      const above = (at - 1) >> 1;
      if (!this.#swapIfEarlier(at, above)) {
        return;
      }
      at = above;
    }
  }

  #lower(from: number): void {
    let at = from;
    for (;;) {
      const left = 2 * at + 1;
      const next = this.#queuedMs(left + 1) < this.#queuedMs(left) ? left + 1 : left;
      if (!this.#swapIfEarlier(next, at)) {
        return;
      }
      at = next;
    }
  }

  #swapIfEarlier(below: number, above: number): boolean {
    const lower = this.#heap[below];
    const upper = this.#heap[above];
    if (lower === undefined || upper === undefined || lower.queuedMs >= upper.queuedMs) {
      return false;
    }
    this.#heap[above] = lower;
    this.#heap[below] = upper;
    return true;
  }

  #queuedMs(at: number): number {
    return this.#heap[at]?.queuedMs ?? Number.POSITIVE_INFINITY;
  }
}
