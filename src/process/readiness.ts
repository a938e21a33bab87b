import type { ReadinessResult } from "../api/process-control.ts";
import type { IncomingSnapshot, NodeStatus } from "../node.ts";
import { assertNever } from "../utils/assert.ts";
import type { Clock } from "../utils/clock.ts";

/** What is known about a running node in order to decide whether it is ready for client traffic. */
export interface ReadinessFacts {
  readonly nodeId: number;
  readonly leader: number | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /**
   * The members of the committed and applied configuration, voters and learners. Empty until a
   * leader has sent one.
   */
  readonly memberIds: readonly number[];
  /**
   * Says which peer refuses this node's connection, and why. It is null if no peer does, or while a
   * leader is known.
   */
  readonly refusal: string | null;
  readonly incomingSnapshot: IncomingSnapshot | null;
  /** True if the applied state was deleted to free space for an incoming snapshot. */
  readonly isStateMissing: boolean;
  /** How long the current write to disk has taken so far. */
  readonly turnMs: number;
  /** Why damaged data keeps this node from serving. It is missing or null if nothing does. */
  readonly damage?: string | null;
}

export type NodeCondition =
  | { readonly kind: "unassigned" }
  | { readonly kind: "starting" }
  | { readonly kind: "stopping" }
  /** The member no longer serves in this process. `sentence` gives the reason. */
  | { readonly kind: "withdrawn"; readonly sentence: string }
  | { readonly kind: "running"; readonly facts: ReadinessFacts };

/**
 * Extracts from a running node's status what is needed to decide whether it is ready for client
 * traffic.
 */
export function runningCondition(status: NodeStatus, damage: string | null = null): NodeCondition {
  const { nodeId, leader, commit, applied, confState, refusal, turnMs } = status;
  return {
    kind: "running",
    facts: {
      nodeId,
      leader,
      commitIndex: commit,
      appliedIndex: applied,
      memberIds: [...confState.voters, ...confState.learners, ...confState.votersOutgoing],
      refusal,
      incomingSnapshot: status.incomingSnapshot,
      isStateMissing: status.isStateMissing,
      turnMs,
      damage,
    },
  };
}

export interface ReadinessOptions {
  /**
   * How long a node stays ready without a leader. It is two election timeouts, so that an ordinary
   * change of leader does not make a pod unready.
   */
  readonly leaderlessMaxMs: number;
  /**
   * A node is unready while a disk write takes longer than this. By then, the other members would
   * elect another leader.
   */
  readonly turnMaxMs: number;
  /** A node is unready while it has more than this many committed entries still to apply. */
  readonly applyLagEntriesMax: number;
}

/** Decides whether this node should receive client traffic. */
export class Readiness {
  readonly #options: ReadinessOptions;
  readonly #clock: Clock;
  readonly #condition: () => NodeCondition;
  /** When a leader was last known; null if none was since the start. */
  #leaderSeenAtMs: number | null = null;
  readonly #startedAtMs: number;

  constructor(
    options: ReadinessOptions,
    dependencies: { readonly clock: Clock; readonly condition: () => NodeCondition },
  ) {
    this.#options = options;
    this.#clock = dependencies.clock;
    this.#condition = dependencies.condition;
    this.#startedAtMs = this.#clock.now();
  }

  /** The time since a leader was last known; since the start if none was. */
  leaderlessMs(): number {
    this.check();
    return this.#clock.now() - (this.#leaderSeenAtMs ?? this.#startedAtMs);
  }

  /**
   * Returns whether the node is ready, or why not. It must be called several times in each election
   * timeout, because it also measures the time without a leader.
   */
  check(): ReadinessResult {
    const condition = this.#condition();
    switch (condition.kind) {
      case "unassigned":
        return notReady("this node has no identity yet: it waits for Bootstrap or Join");
      case "starting":
        return notReady("this node is starting");
      case "stopping":
        return notReady("this node is stopping");
      case "withdrawn":
        return notReady(condition.sentence);
      case "running":
        return this.#resultWhileRunning(condition.facts);
      default:
        return assertNever(condition);
    }
  }

  #resultWhileRunning(facts: ReadinessFacts): ReadinessResult {
    const now = this.#clock.now();
    if (facts.leader !== null) {
      this.#leaderSeenAtMs = now;
    }
    const { nodeId, memberIds } = facts;
    if (memberIds.length > 0 && !memberIds.includes(nodeId)) {
      return notReady(
        `node ${nodeId} is not in the committed configuration: it was removed, and its id is never used again`,
      );
    }
    if (typeof facts.damage === "string") {
      return notReady(facts.damage);
    }
    if (facts.turnMs > this.#options.turnMaxMs) {
      return notReady(
        `the disk has not finished a write for ${Math.round(facts.turnMs)} ms, ${this.#options.turnMaxMs} ms are allowed`,
      );
    }
    const refusal = facts.refusal === null ? "" : `; ${facts.refusal}`;
    if (this.#leaderSeenAtMs === null) {
      return notReady(`no leader has been seen since the start${refusal}`);
    }
    const leaderlessMs = now - this.#leaderSeenAtMs;
    if (leaderlessMs > this.#options.leaderlessMaxMs) {
      return notReady(
        `no leader for ${Math.round(leaderlessMs)} ms, ${this.#options.leaderlessMaxMs} ms are allowed${refusal}`,
      );
    }
    if (memberIds.length === 0) {
      return notReady(waitsForConfiguration(facts));
    }
    if (facts.isStateMissing) {
      return notReady(waitsForState(facts));
    }
    const lag = facts.commitIndex - facts.appliedIndex;
    if (lag > this.#options.applyLagEntriesMax) {
      return notReady(
        `applied index ${facts.appliedIndex} is ${lag} entries behind the commit index, ${this.#options.applyLagEntriesMax} are allowed`,
      );
    }
    return { ready: true };
  }
}

function waitsForState({ nodeId, incomingSnapshot }: ReadinessFacts): string {
  const progress =
    incomingSnapshot === null
      ? "waits for its leader to send it"
      : `has received ${incomingSnapshot.bytesReceived} bytes of the new state`;
  return `node ${nodeId} has deleted its outdated state, because the volume has no space for the new one beside it, and ${progress}`;
}

function waitsForConfiguration({ nodeId, incomingSnapshot }: ReadinessFacts): string {
  if (incomingSnapshot === null) {
    return `node ${nodeId} waits for the cluster's configuration from its leader`;
  }
  const { from, index, bytesReceived } = incomingSnapshot;
  return `node ${nodeId} has no configuration yet: it is being sent the state of index ${index} by node ${from}, ${bytesReceived} bytes have come`;
}

function notReady(reason: string): ReadinessResult {
  return { ready: false, reason };
}
