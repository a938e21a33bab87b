const WINDOW_MS = 3000;
const BUCKET_MS = 250;

/**
 * Counts acknowledged writes: their number, their rate, and the longest time without one. It keeps
 * only a few seconds of data.
 */
export class WriteMeter {
  #acknowledged = 0;
  #longestPauseMs = 0;
  #longestSinceMarkMs = 0;
  #lastMs: number | null = null;
  #firstMs: number | null = null;
  #buckets: { readonly startMs: number; count: number }[] = [];

  get acknowledged(): number {
    return this.#acknowledged;
  }

  /** Time of the last acknowledged write; null before the first. */
  get lastMs(): number | null {
    return this.#lastMs;
  }

  /** The longest time between two acknowledged writes that has ended since `mark` was called. */
  get longestSinceMarkMs(): number {
    return this.#longestSinceMarkMs;
  }

  mark(): void {
    this.#longestSinceMarkMs = 0;
  }

  count(nowMs: number): void {
    this.#longestSinceMarkMs = Math.max(this.#longestSinceMarkMs, nowMs - (this.#lastMs ?? nowMs));
    this.#longestPauseMs = this.longestPauseMs(nowMs);
    this.#lastMs = nowMs;
    this.#firstMs ??= nowMs;
    this.#acknowledged += 1;
    const startMs = Math.floor(nowMs / BUCKET_MS) * BUCKET_MS;
    const newest = this.#buckets.at(-1);
    if (newest?.startMs === startMs) {
      newest.count += 1;
    } else {
      this.#buckets = [...this.#recent(nowMs), { startMs, count: 1 }];
    }
  }

  /** The longest time between two acknowledged writes, including the time since the last one. */
  longestPauseMs(nowMs: number): number {
    return Math.max(this.#longestPauseMs, this.#lastMs === null ? 0 : nowMs - this.#lastMs);
  }

  /** Returns the average number of acknowledged writes per second over the last three seconds. */
  perSecond(nowMs: number): number {
    const total = this.#recent(nowMs).reduce((sum, { count }) => sum + count, 0);
    const sinceMs = Math.max(BUCKET_MS, Math.min(WINDOW_MS, nowMs - (this.#firstMs ?? nowMs)));
    return (total * 1000) / sinceMs;
  }

  #recent(nowMs: number): { readonly startMs: number; count: number }[] {
    return this.#buckets.filter(({ startMs }) => nowMs - startMs <= WINDOW_MS);
  }
}
