import type { RaftNode } from "../../node.ts";
import type { Clock } from "../../utils/clock.ts";

const PROPOSAL_TIMEOUT_MS = 10_000;

/** Makes one proposal with the given deadline, and logs its success. */
export type ChoreProposal = (call: { readonly deadlineMs: number }) => Promise<void>;

export interface LeaderChoreOptions {
  readonly pollIntervalMs: number;
  /** How long nothing is proposed after a proposal has failed. */
  readonly pauseMs: number;
  /**
   * Returns the proposal that is due, or null. It is called at every interval on every member, so
   * that a follower has its observations ready when it becomes the leader.
   */
  readonly poll: (atMs: number) => ChoreProposal | null;
  /** Logs a failed proposal. Nothing more is needed, since a fatal error stops the node anyway. */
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
