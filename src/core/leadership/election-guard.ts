import { hasQuorum, type Message, type NodeId } from "../../raft/index.ts";
import type { Storage } from "../../storage/types.ts";
import type { PeerContact, Transport } from "../../transport/types.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import type { RaftCore } from "../raft-core.ts";

/**
 * How many election timeouts a member must have been without a leader before a recovery may move it
 * to a new cluster.
 */
export const RECOVERY_ELECTIONS_MIN = 10;
/**
 * After this many election timeouts without a leader, the node suspects that a disaster recovery
 * has replaced its cluster with a new one. A recovery requires its member to have been without a
 * leader for longer (RECOVERY_ELECTIONS_MIN), but that member may have lost the leader earlier than
 * this node did.
 */
const LEADERLESS_ELECTIONS = 5;
/**
 * A node that has had no leader for a long time, or was not running, first tries to reach all
 * members before it takes part in an election, because one of them may report that a disaster
 * recovery has replaced the cluster. It waits for unreachable members for at least this many
 * election timeouts, and for at least WAIT_ATTEMPTS connection attempts.
 */
const WAIT_ELECTIONS = 5;
const WAIT_ATTEMPTS = 2;
/**
 * How long a node without a leader delays elections when one of its peers now belongs to another
 * cluster, which may mean that a disaster recovery has replaced this cluster. A peer normally says
 * so in the `raft-abandoned` gRPC trailer. If its release does not send that trailer, the node
 * finds out only from the list of replaced clusters, which Kubernetes takes up to 100 seconds to
 * update.
 */
const WAIT_ELSEWHERE_MS = 120_000;

const ELECTION_MESSAGES: ReadonlySet<Message["type"]> = new Set([
  "requestVote",
  "requestVoteResponse",
  "requestPreVote",
  "requestPreVoteResponse",
  "timeoutNow",
]);

export interface ElectionGuardOptions {
  readonly nodeId: NodeId;
  readonly electionTicks: number;
  readonly tickMs: number;
}

export interface ElectionGuardDependencies {
  readonly core: Pick<RaftCore, "status" | "tick" | "campaignIfAlone">;
  readonly storage: Pick<Storage, "initialState" | "memberBook">;
  readonly transport: Transport;
  readonly clock: Pick<Clock, "now">;
  readonly logger: Logger;
}

/**
 * Keeps the members of a replaced cluster from electing a leader and serving when they return.
 * While a member was without a leader, or was not running, a recovery may have started a new
 * cluster from one of the other members.
 *
 * So the node takes part in an election only after it has reached all other members, or has reached
 * a quorum and waited some time for the rest. A recovered member that is reached refuses the
 * connection and says why, and this node then withdraws. Hearing from a leader ends the wait at
 * once, because it shows that the cluster is still running.
 *
 * The node may have missed a membership change, and then sees no quorum although there is one. So
 * vote requests from a candidate that is ahead of this node count as having reached a quorum.
 */
export class ElectionGuard {
  readonly #options: ElectionGuardOptions;
  readonly #dependencies: ElectionGuardDependencies;
  readonly #leaderlessMs: number;
  readonly #waitMs: number;
  #observedAtMs: number;
  /** When this node last knew a leader. */
  #leaderAtMs = Number.NEGATIVE_INFINITY;
  /** The time since which this node has been connected to a quorum, or null while it is not. */
  #quorumSinceMs: number | null = null;
  /**
   * The time of the last vote request from a candidate whose log is ahead of this node's applied
   * index. This node may have missed a membership change, so such a request counts as having
   * reached a quorum.
   */
  #askedAtMs = Number.NEGATIVE_INFINITY;
  #isHeld = false;

  constructor(options: ElectionGuardOptions, dependencies: ElectionGuardDependencies) {
    const electionMs = options.electionTicks * options.tickMs;
    this.#options = options;
    this.#dependencies = dependencies;
    this.#leaderlessMs = LEADERLESS_ELECTIONS * electionMs;
    this.#waitMs = Math.max(
      WAIT_ELECTIONS * electionMs,
      WAIT_ATTEMPTS * (dependencies.transport.attemptMs ?? 0),
    );
    this.#observedAtMs = dependencies.clock.now();
  }

  /** True while this node must not take part in elections. */
  get isHeld(): boolean {
    return this.#isHeld;
  }

  /**
   * Decides for the first time whether this node may take part in elections. It is called once,
   * before the run loop's first iteration.
   */
  start(): void {
    this.#observedAtMs = this.#dependencies.clock.now();
    this.#decide();
    if (!this.#isHeld) {
      this.#dependencies.core.campaignIfAlone();
    }
  }

  /**
   * Detects that the process, its machine or its disk was paused for several election timeouts. The
   * node's belief about the leader is then outdated, so it drops the leader and reconnects to its
   * peers. It is called at the start of each turn of the run loop, before anything is stepped.
   */
  observe(): void {
    const { core, clock, transport, storage, logger } = this.#dependencies;
    const nowMs = clock.now();
    const pausedMs = nowMs - this.#observedAtMs;
    this.#observedAtMs = nowMs;
    if (pausedMs < this.#leaderlessMs || transport.contactOf === undefined) {
      return;
    }
    logger.warn(
      "this node was paused or blocked for several election timeouts, and reconnects to its peers",
      { pausedMs },
    );
    // The process was paused, so the Raft algorithm has missed ticks and still believes in the old
    // leader. Replay the ticks until it knows no leader; a leader without a quorum then steps down.
    for (let left = 3 * this.#options.electionTicks; left > 0; left -= 1) {
      if (core.status().leader === null) {
        break;
      }
      core.tick();
    }
    for (const { nodeId } of storage.memberBook().members) {
      transport.redial?.(nodeId);
    }
    this.#quorumSinceMs = null;
    this.#isHeld = core.status().leader === null;
  }

  /**
   * Decides on each tick whether elections are suspended. Returns false if the tick must be
   * withheld from the Raft algorithm, because it could start an election.
   */
  tick(): boolean {
    const wasHeld = this.#isHeld;
    this.#decide();
    if (wasHeld && !this.#isHeld) {
      this.#dependencies.core.campaignIfAlone();
    }
    return !this.#isHeld;
  }

  /**
   * Returns false if the message must be dropped because it belongs to an election, and this node
   * has suspended elections while it checks whether a disaster recovery has replaced its cluster.
   */
  admits(message: Message): boolean {
    const { core, clock } = this.#dependencies;
    const isRequest = message.type === "requestVote" || message.type === "requestPreVote";
    if (isRequest && message.index > core.status().applied) {
      this.#askedAtMs = clock.now();
    }
    return !this.#isHeld || !ELECTION_MESSAGES.has(message.type);
  }

  #decide(): void {
    const { core, clock, storage, transport, logger } = this.#dependencies;
    const nowMs = clock.now();
    if (core.status().leader !== null) {
      this.#leaderAtMs = nowMs;
    }
    if (nowMs - this.#leaderAtMs < this.#leaderlessMs || transport.contactOf === undefined) {
      this.#isHeld = false;
      this.#quorumSinceMs = null;
      return;
    }
    const contacts = new Map<NodeId, PeerContact>();
    for (const { nodeId } of storage.memberBook().members) {
      if (nodeId !== this.#options.nodeId) {
        contacts.set(nodeId, transport.contactOf(nodeId));
      }
    }
    const missing = [...contacts].filter(([, contact]) => contact !== "member");
    const wasHeld = this.#isHeld;
    this.#isHeld = missing.length > 0 && !this.#hasWaited(contacts, nowMs);
    if (this.#isHeld !== wasHeld) {
      logger.info(
        this.#isHeld
          ? "elections are suspended while this node tries to reach the other members, because a recovery may have replaced the cluster"
          : "elections are no longer suspended",
        { missing: missing.map(([nodeId]) => nodeId) },
      );
    }
  }

  #hasWaited(contacts: ReadonlyMap<NodeId, PeerContact>, nowMs: number): boolean {
    const { storage, transport } = this.#dependencies;
    const isHere = (nodeId: NodeId): boolean =>
      nodeId === this.#options.nodeId || contacts.get(nodeId) === "member";
    const isAsked = nowMs - this.#askedAtMs < this.#leaderlessMs;
    if (!isAsked && !hasQuorum(storage.initialState().confState, isHere)) {
      this.#quorumSinceMs = null;
      return false;
    }
    if (this.#quorumSinceMs === null) {
      this.#quorumSinceMs = nowMs;
      // This node has just regained contact with a quorum, so the network has probably come back.
      // Reconnect to the members that are still unreachable now, because the next regular attempt
      // may be seconds away.
      for (const [nodeId, contact] of contacts) {
        if (contact !== "member") {
          transport.redial?.(nodeId);
        }
      }
    }
    const isElsewhere = [...contacts.values()].includes("elsewhere");
    return nowMs - this.#quorumSinceMs >= (isElsewhere ? WAIT_ELSEWHERE_MS : this.#waitMs);
  }
}
