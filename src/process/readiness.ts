import type { ReadinessResult } from "../api/process-control.ts";
import type { IncomingSnapshot, RaftNode, Serving } from "../node.ts";
import { assertNever } from "../utils/assert.ts";
import type { Clock } from "../utils/clock.ts";

/** What is known about a running node in order to decide whether it is ready for client traffic. */
export interface ReadinessFacts {
  readonly nodeId: number;
  readonly leader: number | null;
  readonly serving: Serving;
  /**
   * The members of the committed and applied configuration, voters and learners. Empty until a
   * leader has sent one.
   */
  readonly memberIds: readonly number[];
  readonly incomingSnapshot: IncomingSnapshot | null;
  /** True if the applied state was deleted to free space for an incoming snapshot. */
  readonly isStateMissing: boolean;
  /** Why damaged data keeps this node from serving. It is missing or null if nothing does. */
  readonly damage?: string | null;
  /** Why the node keeps its client port closed although it could serve, if it does. */
  readonly bar?: string | null;
}

export type NodeCondition =
  | { readonly kind: "unassigned" }
  | { readonly kind: "starting" }
  | { readonly kind: "stopping" }
  /** The member no longer serves in this process. `sentence` gives the reason. */
  | { readonly kind: "withdrawn"; readonly sentence: string }
  | { readonly kind: "running"; readonly facts: ReadinessFacts };

/** Asks a running node for the facts that decide whether it is ready for client traffic. */
export function runningCondition(
  node: Pick<RaftNode, "leadership" | "appliedState">,
  damage: string | null = null,
  bar: string | null = null,
): NodeCondition {
  const { nodeId, leader, serving } = node.leadership();
  const { confState, incomingSnapshot, isStateMissing } = node.appliedState();
  return {
    kind: "running",
    facts: {
      nodeId,
      leader,
      serving,
      memberIds: [...confState.voters, ...confState.learners, ...confState.votersOutgoing],
      incomingSnapshot,
      isStateMissing,
      damage,
      bar,
    },
  };
}

/**
 * Decides whether this node should receive client traffic: it must be a running member with intact
 * data, and its node must be able to serve.
 */
export class Readiness {
  readonly #clock: Clock;
  readonly #condition: () => NodeCondition;
  /** When a leader was last known; null if none was since the start. */
  #leaderSeenAtMs: number | null = null;
  readonly #startedAtMs: number;

  constructor(dependencies: { readonly clock: Clock; readonly condition: () => NodeCondition }) {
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
    if (facts.leader !== null) {
      this.#leaderSeenAtMs = this.#clock.now();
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
    const { serving } = facts;
    if (serving.kind !== "serving" && facts.leader === null) {
      return notReady(serving.reason);
    }
    // Missing data explains why a node that has a leader cannot serve, so it is named first.
    if (memberIds.length === 0) {
      return notReady(waitsForConfiguration(facts));
    }
    if (facts.isStateMissing) {
      return notReady(waitsForState(facts));
    }
    if (serving.kind !== "serving") {
      return notReady(serving.reason);
    }
    // The bar is named last, so that the operator can tell that nothing else is wrong.
    return typeof facts.bar === "string" ? notReady(facts.bar) : { ready: true };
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
