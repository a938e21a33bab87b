import type { Clock } from "../utils/clock.ts";
import type { Pending } from "../utils/pending.ts";

/**
 * Before a turn, the run loop yields to the event loop up to this many more times, so that further
 * proposals can arrive and share one fsync. It stops earlier if no new proposal has arrived.
 */
const GATHERINGS_MAX = 8;

/**
 * A proposal that shares a turn saves less time than this. On a saturated node, each iteration of
 * the event loop is so long that even a trickle of proposals adds one more, and waiting for these
 * would only delay the first ones, and the entries that are committed meanwhile.
 */
const WAIT_MS_PER_PROPOSAL = 1;

/** The loop may always wait this long, so that a short pause does not split a burst in two. */
const WAIT_MS_MIN = 10;

/**
 * While a node serves a lone client, its run loop yields only before one turn of this many. That
 * turn finds out whether other clients have come, and lets timers run even if all inputs come from
 * promises in the same process.
 */
const LONE_TURNS = 16;

export interface TurnPacerDependencies {
  readonly proposals: { readonly queuedCount: number; readonly pendingCount: number };
  readonly reads: { readonly pendingCount: number };
  readonly clock: Pick<Clock, "now">;
  readonly yieldToIo: () => Promise<void>;
}

/**
 * Decides how soon the run loop begins a turn after it has been woken. A turn costs almost the same
 * for one call as for several, so concurrent calls should share one. A lone call must not wait.
 */
export class TurnPacer {
  readonly #dependencies: TurnPacerDependencies;
  /** The number of consecutive turns before which at most one call was in progress. */
  #loneTurns = 0;

  constructor(dependencies: TurnPacerDependencies) {
    this.#dependencies = dependencies;
  }

  /** `hasSlept` is false if the loop found more work directly after its last turn. */
  beforeTurn(hasSlept: boolean): Pending {
    const { proposals, reads } = this.#dependencies;
    this.#loneTurns = proposals.pendingCount + reads.pendingCount > 1 ? 0 : this.#loneTurns + 1;
    const isLone = this.#loneTurns > LONE_TURNS && this.#loneTurns % LONE_TURNS !== 0;
    return hasSlept && isLone ? null : this.#gather();
  }

  /**
   * Yields to the event loop once, and then for as long as new proposals arrive quickly. Many
   * clients send at almost the same moment, because the last turn answered all of them at once.
   */
  async #gather(): Promise<void> {
    const { proposals, clock, yieldToIo } = this.#dependencies;
    const startMs = clock.now();
    await yieldToIo();
    let gathered = 1;
    for (let time = 0; time < GATHERINGS_MAX && proposals.queuedCount > gathered; time += 1) {
      gathered = proposals.queuedCount;
      if (clock.now() - startMs > WAIT_MS_MIN + gathered * WAIT_MS_PER_PROPOSAL) {
        return;
      }
      await yieldToIo();
    }
  }
}
