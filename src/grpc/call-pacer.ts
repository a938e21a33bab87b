import { FairQueue } from "../fairness/fair-queue.ts";
import type { Party } from "../fairness/party.ts";
import { yieldToIo } from "../utils/clock.ts";
import { IterationAllowance } from "../utils/iteration-allowance.ts";
import { CALLS_PER_ITERATION } from "./limits.ts";

/**
 * Spreads bursts of new calls over iterations of the event loop. One read from a socket can hold a
 * thousand calls, and beginning all of them at once would stall the other users for 100 ms or more.
 * A party's connections share one allowance, and use it round-robin. A request on a stream
 * counts like a call.
 */
export class CallPacer {
  readonly #calls: IterationAllowance;
  readonly #waiters = new FairQueue<() => void>();

  constructor(dependencies: { readonly yieldToIo: () => Promise<void> } = { yieldToIo }) {
    this.#calls = new IterationAllowance(
      { unitsPerOwner: CALLS_PER_ITERATION },
      { ...dependencies, onRenewed: () => this.#resume() },
    );
  }

  /**
   * Counts a call that has begun, and returns true if its connection may continue to read.
   * Otherwise `resume` is called in a later iteration.
   */
  mayContinue(party: Party, resume: () => void): boolean {
    this.#calls.spend(1, party);
    const isUsedUp = this.#calls.isUsedUpBy(party);
    if (isUsedUp) {
      this.#waiters.push(party, resume);
    }
    return !isUsedUp;
  }

  #resume(): void {
    for (const party of this.#waiters.listOwners()) {
      // A connection that keeps waiting needs another iteration, even if no call begins now.
      void this.#calls.renewal();
      // A connection stops after the headers of a call, so resuming it runs at least that call.
      for (let left = CALLS_PER_ITERATION; left > 0 && !this.#calls.isUsedUpBy(party); left -= 1) {
        this.#waiters.shiftOf(party)?.();
      }
    }
  }
}
