import type { RaftNode } from "../../node.ts";
import type { NodeId } from "../../raft/index.ts";
import type { RulesVersions } from "../../state-machine/types.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { LeaderChore } from "./leader-chore.ts";

const POLL_INTERVAL_MS = 200;

export interface RulesSwitchDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "propose" | "status">;
  readonly rules: RulesVersions;
  /**
   * Returns the newest version of the user's state machine code that a peer supports, or null if
   * the peer is not connected.
   */
  readonly knownBy: (nodeId: NodeId) => number | null;
  /** Returns the bytes to propose for the switch to a version, or null to wait. */
  readonly encode?: (version: number) => Uint8Array | null;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Switches the cluster to the newest version of the user's state machine code that all members
 * support, including learners. The leader proposes the switch. It waits for disconnected members,
 * because they may return with older code.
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

  #knownByAll(): number {
    const { node, rules, knownBy } = this.#dependencies;
    const { nodeId, memberBook } = node.status();
    return Math.min(
      ...memberBook.members.map((member) =>
        member.nodeId === nodeId ? rules.known : (knownBy(member.nodeId) ?? 0),
      ),
    );
  }

  async #switch(call: { readonly deadlineMs: number }): Promise<void> {
    const { node, rules, logger, encode = (next) => rules.switchTo(next) } = this.#dependencies;
    const version = this.#knownByAll();
    const proposal = version > rules.used() ? encode(version) : null;
    if (proposal !== null) {
      await node.propose(proposal, call);
      logger.info("all members use a new version of the state machine's rules", { version });
    }
  }
}
