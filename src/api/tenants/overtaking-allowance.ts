import type { Clock } from "../../utils/clock.ts";
import { TokenBucket } from "../../utils/token-bucket.ts";

/** The fraction of a user's rate that its small calls may use. Its large calls keep the rest. */
const RATE_SHARE = 2 / 3;

/**
 * Bounds the small calls that overtake a user's queue. Half of the allowance is a reserve for reads
 * that would otherwise be refused, so that a flow of writes cannot crowd out a health check.
 */
export class OvertakingAllowance {
  readonly #perSecond: number;
  readonly #runningMax: number;
  readonly #credit: TokenBucket;
  #running = 0;

  constructor(
    user: { readonly rate: number; readonly runningMax: number },
    clock: Pick<Clock, "now">,
  ) {
    this.#perSecond = user.rate * RATE_SHARE;
    this.#runningMax = user.runningMax;
    // No debt is forgiven, so a response that is larger than expected cannot evade the limit.
    this.#credit = new TokenBucket({ perSecond: this.#perSecond, debtMax: Infinity }, clock);
  }

  /** Admits a call that counts as `calls`, or returns false. An admitted call must `leave`. */
  tryEnter(calls: number, { mayUseReserve }: { readonly mayUseReserve: boolean }): boolean {
    const kept = mayUseReserve ? 0 : 1 / 2;
    const hasCredit = this.#credit.refill() > kept * this.#perSecond;
    if (!hasCredit || this.#running >= (1 - kept) * this.#runningMax) {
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
