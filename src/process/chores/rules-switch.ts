import type { RaftNode } from "../../node.ts";
import type { NodeId } from "../../raft/index.ts";
import type { RulesVersions } from "../../state-machine/types.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";

const LOOK_INTERVAL_MS = 250;
const SWITCH_TIMEOUT_MS = 10_000;

export interface RulesSwitchDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "propose" | "status">;
  readonly rules: RulesVersions;
  /** The newest version that a peer knows; null if it is not connected. */
  readonly knownBy: (nodeId: NodeId) => number | null;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Switches the state machine to the newest version of its rules that every member knows, including
 * learners: while this node leads, it proposes the command for it. A member that is not connected
 * may return with older code, so it is waited for.
 */
export class RulesSwitch implements Disposable {
  readonly #dependencies: RulesSwitchDependencies;
  readonly #timer: Disposable;
  #isSwitching = false;

  constructor(dependencies: RulesSwitchDependencies) {
    this.#dependencies = dependencies;
    this.#timer = dependencies.clock.every(LOOK_INTERVAL_MS, () => this.#look());
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]();
  }

  #look(): void {
    const { node, rules } = this.#dependencies;
    if (!this.#isSwitching && rules.known > 1 && node.isLeader()) {
      void this.#switch();
    }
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

  async #switch(): Promise<void> {
    const { node, rules, clock, logger } = this.#dependencies;
    this.#isSwitching = true;
    try {
      const version = this.#knownByAll();
      if (version > rules.used()) {
        const deadlineMs = clock.now() + SWITCH_TIMEOUT_MS;
        await node.propose(rules.switchTo(version), { deadlineMs });
        logger.info("all members use a new version of the state machine's rules", { version });
      }
    } catch (err) {
      // A fatal error stops the node by itself; after any other, the next look tries again.
      logger.warn("the state machine's rules are not switched yet", { err });
    } finally {
      this.#isSwitching = false;
    }
  }
}
