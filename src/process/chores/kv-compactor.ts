import { RaftError } from "../../core/errors.ts";
import type { RaftNode } from "../../node.ts";
import { encodeCalled, encodeKvCommand } from "../../state-machine/kv/commands/command.ts";
import { type HistoryBounds, HistoryWindow } from "../../state-machine/kv/history-window.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { FIRST_REVISION } from "../../state-machine/kv/rows/stored-state.ts";
import { ANONYMOUS, CLUSTER } from "../../model/caller.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { type ChoreProposal, LeaderChore } from "./leader-chore.ts";

const POLL_INTERVAL_MS = 1000;
/**
 * How long to wait after a refused compaction, for example because a member runs an older release.
 */
const PAUSE_MS = 30_000;
/**
 * The most revisions that one compaction covers. A long history is compacted in steps, each after
 * the rows of the previous step are removed, so that clients hardly notice. A step covers more
 * revisions than a cluster writes in that time.
 */
const STEP_REVISIONS_MAX = 200_000;

export interface KvCompactorDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "propose">;
  readonly machine: Pick<KvStateMachine, "auth" | "compaction" | "settledRevision">;
  /**
   * Returns the limits on how many old revisions are kept, and for how long. It is a function
   * because they can change at run time.
   */
  readonly bounds: () => HistoryBounds;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Compacts the key history automatically when it exceeds its limits. While this node is the leader,
 * it proposes the same command as a client's `Compact`, so all members compact. `KvSweeper` then
 * removes the rows.
 */
export class KvCompactor implements Disposable {
  readonly #dependencies: KvCompactorDependencies;
  readonly #window = new HistoryWindow();
  readonly #chore: LeaderChore;
  /**
   * The message of the last refused compaction that was logged, so that a repeated refusal is
   * logged once.
   */
  #loggedRefusal: string | null = null;

  constructor(dependencies: KvCompactorDependencies) {
    this.#dependencies = dependencies;
    this.#chore = new LeaderChore(
      {
        pollIntervalMs: POLL_INTERVAL_MS,
        pauseMs: PAUSE_MS,
        poll: (atMs) => this.#poll(atMs),
        logFailure: (err) => this.#logRefusal(err),
      },
      dependencies,
    );
  }

  [Symbol.dispose](): void {
    this.#chore[Symbol.dispose]();
  }

  #poll(atMs: number): ChoreProposal | null {
    const { machine, bounds } = this.#dependencies;
    const beyond = this.#window.look({ atMs, revision: machine.settledRevision() }, bounds());
    const { revision, isSwept } = machine.compaction();
    const compacted = Math.max(revision, FIRST_REVISION);
    return beyond > compacted && isSwept
      ? (call) => this.#compact(Math.min(beyond, compacted + STEP_REVISIONS_MAX), call)
      : null;
  }

  async #compact(revision: number, call: { readonly deadlineMs: number }): Promise<void> {
    const { node, machine, logger } = this.#dependencies;
    // With authentication on, a Compact command must name its caller, so it is proposed under the
    // cluster's own internal identity.
    const caller = machine.auth.state.mode === "Off" ? ANONYMOUS : CLUSTER;
    await node.propose(encodeCalled(caller, encodeKvCommand({ type: "compact", revision })), call);
    logger.debug("old history is compacted", { revision });
    this.#loggedRefusal = null;
  }

  #logRefusal(err: unknown): void {
    const { logger } = this.#dependencies;
    const isUsual = err instanceof RaftError;
    const message = isUsual ? err.message : String(err);
    if (message !== this.#loggedRefusal) {
      this.#loggedRefusal = message;
      logger[isUsual ? "info" : "error"]("old history cannot be compacted yet", { err });
    }
  }
}
