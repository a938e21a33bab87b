import type { RaftCore } from "../core/raft-core.ts";
import type { MessageOf } from "../raft/index.ts";
import { BoundedQueue } from "../utils/bounded-queue.ts";
import type { NodeMetrics } from "../core/node-metrics.ts";
import { messageBytes } from "./message-size.ts";

type Forwarded = MessageOf<"propose">;

export interface ForwardedProposalsOptions {
  readonly messagesMax: number;
  readonly bytesMax: number;
}

export interface ForwardedProposalsDependencies {
  readonly core: Pick<RaftCore, "receiveForwarded">;
  readonly metrics: NodeMetrics;
}

/**
 * Queues the proposals that other members forward to this leader. Raft has no response for a
 * proposal that the leader cannot append yet, so it waits here, in order, until the log accepts it
 * or leadership has been transferred. A proposal for a term other than the current one is dropped,
 * and its proposer notices that with the first entry of a higher term. A proposal beyond the
 * queue's limits is dropped too, and its proposer waits until its deadline.
 */
export class ForwardedProposals {
  readonly #core: Pick<RaftCore, "receiveForwarded">;
  readonly #metrics: NodeMetrics;
  readonly #waiting: BoundedQueue<Forwarded>;
  #isHeld = false;

  constructor(options: ForwardedProposalsOptions, dependencies: ForwardedProposalsDependencies) {
    this.#core = dependencies.core;
    this.#metrics = dependencies.metrics;
    this.#waiting = new BoundedQueue({
      itemsMax: options.messagesMax,
      bytesMax: options.bytesMax,
    });
  }

  /** True if a forwarded proposal waits and the run loop should try to append it. */
  get hasWork(): boolean {
    return !this.#isHeld && this.#waiting.size > 0;
  }

  /**
   * Lets the queued forwarded proposals be tried again after the Raft algorithm has refused one
   * (its log was full, or leadership was being transferred). It is called whenever the algorithm's
   * state has changed.
   */
  release(): void {
    this.#isHeld = false;
  }

  /** Queues a proposal for the next call of `routeWaiting`. */
  add(message: Forwarded): void {
    if (!this.#waiting.push(message, messageBytes(message))) {
      this.#metrics.messagesDroppedTotal.inc();
    }
  }

  /**
   * Appends as many of the queued forwarded proposals as the Raft algorithm accepts. After a
   * refusal, nothing is tried until the algorithm's state has changed, because each refusal would
   * be logged.
   */
  routeWaiting(): void {
    if (this.#isHeld) {
      return;
    }
    for (let next = this.#waiting.peek(); next !== undefined; next = this.#waiting.peek()) {
      if (!this.#step(next)) {
        return;
      }
      this.#waiting.shift();
    }
  }

  /**
   * Passes a forwarded proposal to the algorithm. Returns false if it cannot be appended yet and
   * must be tried again later.
   */
  #step(message: Forwarded): boolean {
    const result = this.#core.receiveForwarded(message);
    this.#isHeld =
      result.kind === "ignored" &&
      (result.reason === "logFull" || result.reason === "transferring");
    return !this.#isHeld;
  }
}
