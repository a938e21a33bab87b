import { FairQueue } from "../fairness/fair-queue.ts";
import type { Party } from "../fairness/party.ts";
import { yieldToIo } from "../utils/clock.ts";
import { NumberMap } from "../utils/number-map.ts";

/** The calls that one party may begin from its bursts in one iteration of the event loop. */
export const CALLS_A_TURN = 16;

interface Allowance {
  readonly party: Party;
  calls: number;
}

/**
 * Spreads bursts of new calls over iterations of the event loop. One read from a socket can hold a
 * thousand calls, and beginning all of them at once would stall the other users for 100 ms or more.
 * A party's connections share one allowance, and take turns in using it. A request on a stream
 * counts like a call.
 */
export class CallTurns {
  readonly #yieldToIo: () => Promise<void>;
  /** What is left in this iteration, for each party that has begun a call in it or is waiting. */
  readonly #allowances = new NumberMap<Allowance>();
  readonly #waiters = new FairQueue<() => void>();
  #isScheduled = false;

  constructor(dependencies: { readonly yieldToIo: () => Promise<void> } = { yieldToIo }) {
    this.#yieldToIo = dependencies.yieldToIo;
  }

  /**
   * Counts a call that has begun, and returns true if its connection may continue to read.
   * Otherwise `resume` is called in a later iteration.
   */
  mayContinue(party: Party, resume: () => void): boolean {
    let allowance = this.#allowances.get(party.id);
    if (allowance === undefined) {
      allowance = { party, calls: CALLS_A_TURN };
      this.#allowances.set(party.id, allowance);
    }
    this.#schedule();
    allowance.calls -= 1;
    if (allowance.calls <= 0) {
      this.#waiters.push(party, resume);
    }
    return allowance.calls > 0;
  }

  #schedule(): void {
    if (!this.#isScheduled) {
      this.#isScheduled = true;
      void this.#yieldToIo().then(() => this.#nextTurn());
    }
  }

  #nextTurn(): void {
    this.#isScheduled = false;
    for (const allowance of this.#allowances.values()) {
      const { party } = allowance;
      if (this.#waiters.sizeOf(party) === 0) {
        this.#allowances.delete(party.id);
        continue;
      }
      this.#schedule();
      allowance.calls = CALLS_A_TURN;
      // A connection stops after the headers of a call, so resuming it runs at least that call.
      for (let resumed = 0; resumed < CALLS_A_TURN && allowance.calls > 0; resumed += 1) {
        this.#waiters.shiftOf(party)?.();
      }
    }
  }
}
