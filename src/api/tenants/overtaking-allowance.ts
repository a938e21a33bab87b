import type { Clock } from "../../utils/clock.ts";
import { TokenBucket } from "../../utils/token-bucket.ts";

/** The fraction of a user's rate that its small calls may use ahead of its queue. */
const RATE_SHARE = 1 / 4;
/** A response is charged only afterwards, and that of an old revision can be unexpectedly large. */
const RUNNING_MAX = 8;

/**
 * Bounds the small calls that overtake a user's queue. Half of the allowance is kept for calls that
 * would otherwise be refused, so that a flow of writes cannot crowd out a health check.
 */
export class OvertakingAllowance {
  readonly #perSecond: number;
  readonly #credit: TokenBucket;
  #running = 0;

  constructor(userRate: number, clock: Pick<Clock, "now">) {
    this.#perSecond = userRate * RATE_SHARE;
    // No debt is forgiven, because gets of large values could otherwise evade the user's limit.
    this.#credit = new TokenBucket({ perSecond: this.#perSecond, debtMax: Infinity }, clock);
  }

  /** Admits a call that counts as `calls`, or returns false. An admitted call must `leave`. */
  tryEnter(calls: number, { isLastChance }: { readonly isLastChance: boolean }): boolean {
    const kept = isLastChance ? 0 : 1 / 2;
    const hasCredit = this.#credit.refill() > kept * this.#perSecond;
    if (!hasCredit || this.#running >= (1 - kept) * RUNNING_MAX) {
      return false;
    }
    this.#running += 1;
    this.charge(calls);
    return true;
  }

  charge(calls: number): void {
    this.#credit.spend(calls);
  }

  leave(): void {
    this.#running -= 1;
  }
}
