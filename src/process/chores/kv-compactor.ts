import { RaftError } from "../../core/errors.ts";
import type { RaftNode } from "../../node.ts";
import { encodeCalled, encodeKvCommand } from "../../state-machine/kv/commands/command.ts";
import { type HistoryBounds, HistoryWindow } from "../../state-machine/kv/history-window.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { FIRST_REVISION } from "../../state-machine/kv/rows/stored-state.ts";
import { ANONYMOUS, CLUSTER } from "../../model/caller.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";

const LOOK_INTERVAL_MS = 1000;
const COMPACT_TIMEOUT_MS = 10_000;
/** After a refusal, for example while a member runs an older release. */
const PAUSE_MS = 30_000;
/**
 * The most revisions of one compaction. A long history goes in steps, each after the rows of the
 * last one are removed, so that clients hardly notice. More than a cluster writes in that time.
 */
const STEP_REVISIONS_MAX = 200_000;

export interface KvCompactorDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "propose">;
  readonly machine: Pick<KvStateMachine, "auth" | "compaction" | "settledRevision">;
  /** Asked each time, because it can change while the node runs. */
  readonly bounds: () => HistoryBounds;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Compacts the history that is out of bounds, on all members: while this node leads, it proposes
 * what a client's `Compact` does. `KvSweeper` then removes the rows.
 */
export class KvCompactor implements Disposable {
  readonly #dependencies: KvCompactorDependencies;
  readonly #window = new HistoryWindow();
  readonly #timer: Disposable;
  #isCompacting = false;
  #pausedUntilMs = -Infinity;
  /** The last refusal, so that each is logged once. */
  #loggedRefusal: string | null = null;

  constructor(dependencies: KvCompactorDependencies) {
    this.#dependencies = dependencies;
    this.#timer = dependencies.clock.every(LOOK_INTERVAL_MS, () => this.#look());
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]();
  }

  #look(): void {
    const { node, machine, bounds, clock } = this.#dependencies;
    const atMs = clock.now();
    // Also while another node leads: it may be this one's turn at any time.
    const beyond = this.#window.look({ atMs, revision: machine.settledRevision() }, bounds());
    const { revision, isSwept } = machine.compaction();
    const compacted = Math.max(revision, FIRST_REVISION);
    if (
      beyond > compacted &&
      isSwept &&
      !this.#isCompacting &&
      atMs >= this.#pausedUntilMs &&
      node.isLeader()
    ) {
      void this.#compact(Math.min(beyond, compacted + STEP_REVISIONS_MAX));
    }
  }

  async #compact(revision: number): Promise<void> {
    const { node, machine, clock, logger } = this.#dependencies;
    this.#isCompacting = true;
    // Clients may propose the same, so it needs a caller where these must be users.
    const caller = machine.auth.state.mode === "Off" ? ANONYMOUS : CLUSTER;
    const command = encodeCalled(caller, encodeKvCommand({ type: "compact", revision }));
    try {
      await node.propose(command, { deadlineMs: clock.now() + COMPACT_TIMEOUT_MS });
      logger.debug("old history is compacted", { revision });
      this.#loggedRefusal = null;
    } catch (err) {
      this.#pausedUntilMs = clock.now() + PAUSE_MS;
      this.#logRefusal(err);
    } finally {
      this.#isCompacting = false;
    }
  }

  /** A fatal error stops the node by itself. */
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
