import type { ConfState, Message, NodeId } from "../../raft/index.ts";
import type { Storage } from "../../storage/types.ts";
import type { PeerContact, Transport } from "../../transport/types.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import type { RaftCore } from "../raft-core.ts";

/** Elections that must have failed before a member may leave its cluster for a new one. */
export const RECOVERY_ELECTIONS_MIN = 10;
/** Fewer, because a survivor may have lost the leader earlier than this member. */
const LEADERLESS_ELECTIONS = 5;
/** How long members that are not reached are waited for, at least. */
const WAIT_ELECTIONS = 5;
const WAIT_ATTEMPTS = 2;
/**
 * How long a member that belongs to another cluster is waited for. If a release without
 * `raft-abandoned` runs there, only the list of abandoned clusters tells what that means, which
 * takes Kubernetes up to 100 seconds to renew.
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
 * Keeps members of a replaced cluster from serving when they return. While a member was without a
 * leader, or did not run, a new cluster may have begun with a survivor of its own. So it takes part
 * in an election only after all other members were reached, or could not be for some time although
 * a quorum was. A survivor that is reached refuses it and says why, and this node withdraws.
 *
 * A leader that is heard from ends this at once: the cluster has gone on.
 *
 * The node may have missed a change of the members, and see no quorum where there is one. So the
 * requests of a candidate that is ahead of it count as a quorum that is reached.
 */
export class ElectionGuard {
  readonly #options: ElectionGuardOptions;
  readonly #dependencies: ElectionGuardDependencies;
  readonly #leaderlessMs: number;
  readonly #waitMs: number;
  #observedAtMs: number;
  /** When a leader was last known. */
  #leaderAtMs = Number.NEGATIVE_INFINITY;
  /** Since when a quorum is connected; null if none is. */
  #quorumSinceMs: number | null = null;
  /** When a candidate that is ahead last asked for a vote. */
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

  /** Called once before the first turn. */
  start(): void {
    this.#observedAtMs = this.#dependencies.clock.now();
    this.#decide();
    if (!this.#isHeld) {
      this.#dependencies.core.campaignIfAlone();
    }
  }

  /**
   * Called at the start of each turn, before anything is stepped. If the process, its machine or
   * its disk stood still for so long, what a leader or its followers believe is outdated.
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
    // As if they had passed in time: a leader without its quorum steps down.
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

  /** Called with each tick; false if it must not reach the algorithm, which could campaign. */
  tick(): boolean {
    const wasHeld = this.#isHeld;
    this.#decide();
    if (wasHeld && !this.#isHeld) {
      this.#dependencies.core.campaignIfAlone();
    }
    return !this.#isHeld;
  }

  /** False for a message of an election that this node must not take part in yet. */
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
      // The network has probably just returned, and their next attempt may be seconds away.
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

function hasQuorum(
  { voters, votersOutgoing }: ConfState,
  isHere: (nodeId: NodeId) => boolean,
): boolean {
  return [voters, votersOutgoing].every(
    (half) => half.length === 0 || half.filter(isHere).length > half.length / 2,
  );
}
