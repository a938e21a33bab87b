import type { Clock } from "../../utils/clock.ts";
import { NumberMap } from "../../utils/number-map.ts";

/**
 * The shortest time between two ticks. Waking the process for each stream would cost more than the
 * stream's notification.
 */
export const TICK_MS = 50;
/** A tick may always serve this many streams, which takes about a millisecond. */
const STREAMS_MIN = 16;
/** A tick may serve this much more than its even share, so that late ticks leave no backlog. */
const HEADROOM = 1.25;

interface Entry {
  readonly key: number;
  readonly notify: () => void;
  dueMs: number;
}

/**
 * Times the periodic progress notifications of all watch streams with one timer. Streams that were
 * opened together, as after a restart, are spread over the interval, so that their notifications
 * do not hold up other calls. A stream's first notification may therefore be up to an interval
 * late, but none is ever early.
 */
export class ProgressTicker {
  readonly #intervalMs: number;
  readonly #clock: Clock;
  /** The streams in the order in which they are due. */
  readonly #entries = new NumberMap<Entry>();
  #timer: Disposable | null = null;

  constructor(intervalMs: number, clock: Clock) {
    this.#intervalMs = intervalMs;
    this.#clock = clock;
  }

  /** Calls `notify` once in every interval, until the result is disposed of. */
  add(notify: () => void): Disposable {
    const key = this.#entries.nextKey();
    this.#entries.set(key, { key, notify, dueMs: this.#clock.now() + this.#intervalMs });
    this.#schedule();
    return { [Symbol.dispose]: () => this.#remove(key) };
  }

  #remove(key: number): void {
    this.#entries.delete(key);
    if (this.#entries.size === 0) {
      this.#timer?.[Symbol.dispose]();
      this.#timer = null;
    }
  }

  #schedule(): void {
    const next = this.#entries.first();
    if (this.#timer === null && next !== undefined) {
      const delayMs = Math.max(TICK_MS, next.dueMs - this.#clock.now());
      this.#timer = this.#clock.after(delayMs, () => this.#tick());
    }
  }

  #tick(): void {
    this.#timer = null;
    const now = this.#clock.now();
    const share = Math.ceil((HEADROOM * this.#entries.size * TICK_MS) / this.#intervalMs);
    for (const entry of this.#entries.values(Math.max(STREAMS_MIN, share))) {
      if (entry.dueMs <= now && this.#entries.delete(entry.key)) {
        entry.dueMs = now + this.#intervalMs;
        this.#entries.set(entry.key, entry);
        entry.notify();
      }
    }
    this.#schedule();
  }
}
