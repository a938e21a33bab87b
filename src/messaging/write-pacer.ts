import type { Clock } from "../utils/clock.ts";

/** The longest time that a write waits for others. */
const WAIT_MS_MAX = 20;
/**
 * A shortage of CPU time begins and ends at these mean delays of the ticks. An idle process has
 * about 0.5 ms. The second limit is lower, because pacing itself shortens the delay.
 */
const SHORT_ABOVE_MS = 1.5;
const SHORT_UNTIL_MS = 0.8;
/** Longer delays count as this much, because one pause for a garbage collection is no shortage. */
const DELAY_MS_MAX = 10;
/** Each tick has this weight in the mean delay. */
const TICK_WEIGHT = 1 / 16;

const WINDOW_MS = 2000;
/** Writes are paced only if at least this many connections have written in the last window. */
const CLIENTS_MIN = 16;
/** A client that writes more often in a window probably waits for each response to send more. */
const WRITES_PER_CLIENT_MAX = 20;
const CLIENTS_MAX = 4096;

/**
 * Lets the writes of many independent clients share a batch while the leader is short of CPU time.
 * A batch costs each member two turns and a sync, however small it is. Such clients do not write
 * less often if they get their responses later, so waiting a moment costs them no throughput.
 * Reads are never delayed. Pacing stops while one of the leader's own clients writes rapidly.
 */
export class WritePacer {
  readonly #clock: Clock;
  readonly #wake: () => void;
  /** The number of writes of each connection in the current window. */
  readonly #writes = new Map<string, number>();
  #windowEndMs = 0;
  #hasBusyClient = false;
  #areIndependent = false;
  #meanDelayMs = 0;
  #isShort = false;
  #isHolding = false;

  constructor(dependencies: { readonly clock: Clock; readonly wake: () => void }) {
    this.#clock = dependencies.clock;
    this.#wake = dependencies.wake;
  }

  /** True while new proposals must stay in their queues. `wake` is called when that ends. */
  get isHolding(): boolean {
    return this.#isHolding;
  }

  /** Counts a write that a client has sent to this member. */
  proposedBy(client: string): void {
    if (this.#hasBusyClient || this.#writes.size >= CLIENTS_MAX) {
      return;
    }
    const writes = (this.#writes.get(client) ?? 0) + 1;
    this.#writes.set(client, writes);
    if (writes > WRITES_PER_CLIENT_MAX) {
      this.#hasBusyClient = true;
      this.#areIndependent = false;
    }
  }

  /** A late tick shows that the process was busy, throttled or waiting for a core. */
  ticked(delayMs: number): void {
    this.#meanDelayMs += (Math.min(delayMs, DELAY_MS_MAX) - this.#meanDelayMs) * TICK_WEIGHT;
    this.#isShort = this.#meanDelayMs > (this.#isShort ? SHORT_UNTIL_MS : SHORT_ABOVE_MS);
    const nowMs = this.#clock.now();
    if (nowMs >= this.#windowEndMs) {
      this.#areIndependent = !this.#hasBusyClient && this.#writes.size >= CLIENTS_MIN;
      this.#windowEndMs = nowMs + WINDOW_MS;
      this.#hasBusyClient = false;
      this.#writes.clear();
    }
  }

  /** Is called when the leader has appended a batch. Returns true if a pause begins. */
  appended(): boolean {
    const isDue = this.#areIndependent && this.#isShort && !this.#isHolding;
    if (isDue) {
      this.#isHolding = true;
      this.#clock.after(WAIT_MS_MAX, () => {
        this.#isHolding = false;
        this.#wake();
      });
    }
    return isDue;
  }
}
