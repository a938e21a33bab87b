import type { Clock } from "./clock.ts";

export interface TokenBucketOptions {
  /** The tokens that the bucket earns each second. It holds at most this many, and begins full. */
  readonly perSecond: number;
  /** The most tokens that `spend` may leave owing. The default is 0. */
  readonly debtMax?: number;
}

/** Limits a rate of work, and allows a burst of one second's work. */
export class TokenBucket {
  readonly #perSecond: number;
  readonly #debtMax: number;
  readonly #clock: Pick<Clock, "now">;
  #tokens: number;
  #filledAtMs: number;

  constructor({ perSecond, debtMax = 0 }: TokenBucketOptions, clock: Pick<Clock, "now">) {
    this.#perSecond = perSecond;
    this.#debtMax = debtMax;
    this.#clock = clock;
    this.#tokens = perSecond;
    this.#filledAtMs = clock.now();
  }

  /** The time that it takes to earn the debt, as of the last refill. It is negative without one. */
  get debtMs(): number {
    return (-1000 * this.#tokens) / this.#perSecond;
  }

  /** Adds the tokens that were earned since the last refill, and returns the balance. */
  refill(): number {
    const nowMs = this.#clock.now();
    const earned = (this.#perSecond * (nowMs - this.#filledAtMs)) / 1000;
    this.#tokens = Math.min(this.#perSecond, this.#tokens + earned);
    this.#filledAtMs = nowMs;
    return this.#tokens;
  }

  /** Charges work that is done in any case, and returns the balance from before. */
  spend(tokens: number): number {
    const before = this.refill();
    this.#tokens = Math.max(before - tokens, -this.#debtMax);
    return before;
  }

  /**
   * Charges work, and returns false if the tokens did not cover it. The clock is read only when
   * they run out, so an idle bucket can allow two bursts in a row.
   */
  spendLazily(tokens: number): boolean {
    this.#tokens = (this.#tokens < tokens ? this.refill() : this.#tokens) - tokens;
    return this.#tokens >= 0;
  }
}
