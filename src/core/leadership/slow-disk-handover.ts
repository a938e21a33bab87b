import type { LogIndex, Message, NodeId, Term } from "../../raft/index.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import type { NodeMetrics } from "../node-metrics.ts";
import type { RaftCore } from "../raft-core.ts";

/** A sync that is faster than this is not worth a change of leader, whatever the followers take. */
const SLOW_SYNC_MS = 50;
/** How many times faster the followers must be, although their time includes the network. */
const SLOWER_BY = 4;
/** By how many the slow syncs must outnumber the others. */
const SLOW_SYNCS_MIN = 8;
/** How long the slow syncs must have outnumbered the others, so that a hiccup moves nothing. */
const SLOW_FOR_MS = 5000;
/**
 * A member hands over at most once in this time. If the slowness follows the leadership, it thus
 * moves once around the cluster and then rests.
 */
const REST_MS = 10 * 60_000;
const RETRY_MS = 30_000;

export interface SlowDiskHandoverDependencies {
  readonly core: Pick<RaftCore, "isLeader" | "term" | "status">;
  /** Transfers the leadership, and resolves once the other member leads. */
  readonly transfer: (to: NodeId) => Promise<unknown>;
  readonly clock: Pick<Clock, "now">;
  readonly logger: Logger;
  readonly metrics: Pick<NodeMetrics, "slowDiskHandoversTotal">;
}

/** One write of entries to this member's log, with its sync. */
export interface LogSync {
  readonly lastIndex: LogIndex;
  readonly startMs: number;
  readonly endMs: number;
}

/**
 * Hands the leadership over if this leader's disk stays much slower than its followers' disks,
 * because every call waits for the leader's syncs. A leader sends entries just before it writes
 * them, so the followers' acknowledgements time their disks on the same data. If all disks are
 * slow, or all members are overloaded, the acknowledgements are late too, and nothing happens.
 */
export class SlowDiskHandover {
  readonly #dependencies: SlowDiskHandoverDependencies;
  /** The highest index that each follower has acknowledged in this term, and when. */
  readonly #acknowledged = new Map<NodeId, { index: LogIndex; atMs: number }>();
  #term: Term = 0;
  /** The slow syncs minus the others, since `#slowSinceMs`. It is never negative. */
  #excess = 0;
  #slowSinceMs = 0;
  #restsUntilMs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: SlowDiskHandoverDependencies) {
    this.#dependencies = dependencies;
  }

  /** Must see each message from a peer when it arrives, before it waits for the run loop. */
  received(message: Message): void {
    if (message.type !== "appendResponse" || message.reject || message.term !== this.#term) {
      return;
    }
    const { from, index } = message;
    if (index > (this.#acknowledged.get(from)?.index ?? 0)) {
      this.#acknowledged.set(from, { index, atMs: this.#dependencies.clock.now() });
    }
  }

  synced(sync: LogSync): void {
    const { core } = this.#dependencies;
    if (core.term() !== this.#term) {
      this.#term = core.term();
      this.#acknowledged.clear();
      this.#excess = 0;
    }
    const isSlow = sync.endMs - sync.startMs >= SLOW_SYNC_MS && core.isLeader();
    const faster = isSlow ? this.#findFaster(sync) : null;
    if (faster === null) {
      this.#excess = Math.max(0, this.#excess - 1);
      return;
    }
    if (this.#excess === 0) {
      this.#slowSinceMs = sync.startMs;
    }
    // The cap lets a disk that has recovered be trusted again after a few syncs.
    this.#excess = Math.min(2 * SLOW_SYNCS_MIN, this.#excess + 1);
    const isLasting =
      this.#excess >= SLOW_SYNCS_MIN && sync.endMs - this.#slowSinceMs >= SLOW_FOR_MS;
    if (isLasting && sync.endMs >= this.#restsUntilMs) {
      void this.#handOver(faster, sync);
    }
  }

  /**
   * Returns the fastest follower, if the much faster ones are a majority. Otherwise writes would
   * wait for a slow disk under any leader.
   */
  #findFaster({ lastIndex, startMs, endMs }: LogSync): NodeId | null {
    const { voters } = this.#dependencies.core.status().confState;
    const latestMs = startMs + (endMs - startMs) / SLOWER_BY;
    const faster = [...this.#acknowledged]
      .filter(
        ([id, { index, atMs }]) => voters.includes(id) && index >= lastIndex && atMs <= latestMs,
      )
      .toSorted(([, left], [, right]) => left.atMs - right.atMs);
    return 2 * faster.length > voters.length ? (faster[0]?.[0] ?? null) : null;
  }

  async #handOver(to: NodeId, { startMs, endMs }: LogSync): Promise<void> {
    const { transfer, logger, metrics, clock } = this.#dependencies;
    this.#restsUntilMs = endMs + REST_MS;
    logger.warn("handing the leadership over, because this disk is much slower than the others", {
      to,
      syncMs: Math.round(endMs - startMs),
    });
    try {
      await transfer(to);
      metrics.slowDiskHandoversTotal.inc();
    } catch (err) {
      this.#restsUntilMs = clock.now() + RETRY_MS;
      logger.warn("leadership was not handed over", { err });
    }
  }
}
