import type { RaftNode } from "../../node.ts";
import type { NodeId } from "../../raft/index.ts";
import type { RulesVersions } from "../../state-machine/types.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { newestUpTo, NO_RULES_LIMIT, type RulesLimit } from "../hosting/rules-choice.ts";
import { LeaderChore } from "./leader-chore.ts";

const POLL_INTERVAL_MS = 200;

export interface RulesSwitchDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "propose" | "status">;
  readonly rules: RulesVersions;
  /** The version that this member announces, if its own limit keeps that below `rules.known`. */
  readonly announced?: number;
  /** Returns the version that a peer announces, or null if the peer is not connected. */
  readonly knownBy: (nodeId: NodeId) => number | null;
  readonly rulesLimit?: (() => RulesLimit) | undefined;
  /** Returns the bytes to propose for the switch to a version, or null to wait. */
  readonly encode?: (version: number) => Uint8Array | null;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Lets the leader switch the cluster to a new version of the user's state machine code, once all
 * members announce the same one, including learners. The lowest of several would not do, because a
 * later module may have skipped it. A disconnected member may return with older code, so it counts.
 */
export class RulesSwitch implements Disposable {
  readonly #dependencies: RulesSwitchDependencies;
  readonly #chore: LeaderChore;

  constructor(dependencies: RulesSwitchDependencies) {
    this.#dependencies = dependencies;
    const { rules, logger } = dependencies;
    this.#chore = new LeaderChore(
      {
        pollIntervalMs: POLL_INTERVAL_MS,
        pauseMs: 0,
        poll: () => (rules.known > 1 ? (call) => this.#switch(call) : null),
        logFailure: (err) => logger.warn("the state machine's rules are not switched yet", { err }),
      },
      dependencies,
    );
  }

  [Symbol.dispose](): void {
    this.#chore[Symbol.dispose]();
  }

  /** Returns 0 while no switch is allowed. */
  #agreedVersion(): number {
    const { node, rules, knownBy, rulesLimit, announced = rules.known } = this.#dependencies;
    const { version: limit, isHeld } = rulesLimit?.() ?? NO_RULES_LIMIT;
    const { nodeId, memberBook } = node.status();
    const peers = memberBook.members.filter((member) => member.nodeId !== nodeId);
    const isAgreed = peers.every((peer) => knownBy(peer.nodeId) === announced);
    return isAgreed && !isHeld ? newestUpTo(rules, Math.min(announced, limit)) : 0;
  }

  async #switch(call: { readonly deadlineMs: number }): Promise<void> {
    const { node, rules, logger, encode = (next) => rules.switchTo(next) } = this.#dependencies;
    const version = this.#agreedVersion();
    const proposal = version > rules.used() ? encode(version) : null;
    if (proposal !== null) {
      await node.propose(proposal, { ...call, isPrepared: true });
      logger.info("all members use a new version of the state machine's rules", { version });
    }
  }
}
