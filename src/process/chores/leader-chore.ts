import type { RaftNode } from "../../node.ts";
import type { Clock } from "../../utils/clock.ts";

const PROPOSAL_TIMEOUT_MS = 10_000;

/**
 * A function that makes one Raft proposal for a periodic task of the leader, such as a compaction.
 * It uses the given deadline, and logs the proposal's success.
 */
export type ChoreProposal = (call: { readonly deadlineMs: number }) => Promise<void>;

export interface LeaderChoreOptions {
  readonly pollIntervalMs: number;
  /**
   * How long a periodic task of the leader waits after a failed Raft proposal before it proposes
   * again.
   */
  readonly pauseMs: number;
  /**
   * Returns the Raft proposal that a periodic task of the leader should make now, or null if none
   * is due. It is called at every polling interval on followers too, so that anything that the task
   * tracks over time is up to date when a follower becomes the leader.
   */
  readonly poll: (atMs: number) => ChoreProposal | null;
  /**
   * Logs a failed Raft proposal of a periodic task. No other handling is needed: the task is
   * retried after a pause, and a fatal error stops the node anyway.
   */
  readonly logFailure: (err: unknown) => void;
}

/**
 * Runs periodic work that only the leader may propose. A proposal that is due is made if this node
 * is the leader, the previous proposal has finished, and the pause after a failure has passed.
 */
export class LeaderChore implements Disposable {
  readonly #options: LeaderChoreOptions;
  readonly #node: Pick<RaftNode, "isLeader">;
  readonly #clock: Clock;
  readonly #timer: Disposable;
  #isProposing = false;
  #pausedUntilMs = -Infinity;

  constructor(
    options: LeaderChoreOptions,
    { node, clock }: { readonly node: Pick<RaftNode, "isLeader">; readonly clock: Clock },
  ) {
    this.#options = options;
    this.#node = node;
    this.#clock = clock;
    this.#timer = clock.every(options.pollIntervalMs, () => this.#poll());
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]();
  }

  #poll(): void {
    const atMs = this.#clock.now();
    const proposal = this.#options.poll(atMs);
    const isIdle = !this.#isProposing && atMs >= this.#pausedUntilMs;
    if (proposal !== null && isIdle && this.#node.isLeader()) {
      void this.#propose(proposal);
    }
  }

  async #propose(proposal: ChoreProposal): Promise<void> {
    this.#isProposing = true;
    try {
      await proposal({ deadlineMs: this.#clock.now() + PROPOSAL_TIMEOUT_MS });
    } catch (err) {
      this.#pausedUntilMs = this.#clock.now() + this.#options.pauseMs;
      this.#options.logFailure(err);
    } finally {
      this.#isProposing = false;
    }
  }
}
