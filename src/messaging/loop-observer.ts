import type { LeadershipListeners } from "../core/leadership/leadership-listeners.ts";
import type { SlowDiskHandover } from "../core/leadership/slow-disk-handover.ts";
import type { NodeMetrics } from "../core/node-metrics.ts";
import type { RaftCore } from "../core/raft-core.ts";
import type { Proposals } from "../core/requests/proposals.ts";
import type { Reads } from "../core/requests/reads.ts";
import type { ServingWatch } from "../core/serving-watch.ts";
import type { Message, NodeId } from "../raft/index.ts";
import type { Storage } from "../storage/types.ts";
import type { Logger } from "../utils/logger.ts";

export interface LoopObserverDependencies {
  readonly core: RaftCore;
  readonly storage: Storage;
  readonly proposals: Pick<Proposals, "pendingCount">;
  readonly reads: Pick<Reads, "abandonRound">;
  readonly leadership: Pick<LeadershipListeners, "observe">;
  readonly serving: Pick<ServingWatch, "tick" | "observe" | "received" | "verdict">;
  readonly slowDisk: Pick<SlowDiskHandover, "received">;
  readonly inboxSize: () => number;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
}

/** Tells the watches, listeners and metrics what the run loop has done. It steps nothing. */
export class LoopObserver {
  readonly #dependencies: LoopObserverDependencies;
  readonly #countReceived: (type: Message["type"]) => void;
  #leader: NodeId | null = null;
  #missedTicks = 0;

  constructor(dependencies: LoopObserverDependencies) {
    this.#dependencies = dependencies;
    this.#countReceived = dependencies.metrics.messagesReceivedTotal.tallyBy("type");
    dependencies.metrics.observeWith(() => this.#setGauges());
  }

  /** Must see each message from a peer when it arrives, before it waits for the run loop. */
  received(message: Message): void {
    this.#countReceived(message.type);
    this.#dependencies.serving.received(message);
    this.#dependencies.slowDisk.received(message);
  }

  /** Is called by the tick timer and not by the loop, which stands still while a write hangs. */
  ticked(turnMs: number, missedTicks: number): void {
    const { metrics, serving } = this.#dependencies;
    serving.tick(turnMs);
    if (missedTicks > this.#missedTicks) {
      metrics.ticksMissedTotal.inc(missedTicks - this.#missedTicks);
      this.#missedTicks = missedTicks;
    }
  }

  /** Is called when an output has been processed completely. */
  finished(): void {
    const { core, leadership, serving } = this.#dependencies;
    const leader = core.leader();
    leadership.observe(leader, core.term());
    if (leader !== this.#leader) {
      this.#leaderChanged(leader);
    }
    serving.observe();
  }

  #leaderChanged(leader: NodeId | null): void {
    const { core, reads, metrics, logger } = this.#dependencies;
    this.#leader = leader;
    metrics.leaderChangesTotal.inc();
    if (leader !== null) {
      metrics.leadersFoundTotal.inc();
    }
    logger.info("the leader changed", { leader, term: core.term() });
    // A ReadIndex request that was sent to the old leader may never be answered. Give it up, so
    // that the waiting reads start a new one.
    reads.abandonRound();
  }

  #setGauges(): void {
    const { core, storage, proposals, serving, inboxSize, metrics } = this.#dependencies;
    metrics.inboxDepth.set(inboxSize());
    metrics.proposalsPending.set(proposals.pendingCount);
    metrics.term.set(core.term());
    metrics.commitIndex.set(core.commit());
    metrics.appliedIndex.set(storage.appliedIndex());
    metrics.logEntries.set(storage.lastIndex() + 1 - storage.firstIndex());
    metrics.logBytes.set(storage.logSizes().bytes);
    metrics.isLeader.set(core.isLeader() ? 1 : 0);
    metrics.hasLeader.set(core.leader() === null ? 0 : 1);
    metrics.canServe.set(serving.verdict.kind === "serving" ? 1 : 0);
  }
}
