import { nextSweep } from "../../api/kv/large-deletions.ts";
import { isShared } from "../../api/tenants/work-share.ts";
import { RaftError } from "../../core/errors.ts";
import type { RaftNode } from "../../node.ts";
import { encodeKvCommand } from "../../state-machine/kv/commands/command.ts";
import type { KvSweepCommand } from "../../state-machine/kv/commands/operations.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { SWEEP_CHANGES_MAX } from "../../state-machine/kv/writing/sweep.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import type { ReaderWait } from "../holds/reader-wait.ts";

/**
 * How often to check for old rows that must be removed. Such work arises after a compaction or a
 * change of leader.
 */
const POLL_INTERVAL_MS = 500;
const SWEEP_TIMEOUT_MS = 10_000;
/**
 * While clients write, each sweep (a log entry that removes a batch of old rows) waits for this
 * many changes by clients, because sweeps without a pause took two fifths of the clients'
 * throughput. A sweep removes twice as many changes, so the history still shrinks.
 */
const PAUSE_CHANGES: number = SWEEP_CHANGES_MAX / 2;
const PAUSE_MAX_MS = 1000;
const PAUSE_STEP_MS = 10;
/**
 * The sweeps stop this many sweeps before a hold. One that is meant for a large deletion removes
 * history if another has finished that deletion first, and must not pass the hold either.
 */
const SWEEPS_BEFORE_HOLD = 3;

export interface KvSweeperDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "propose">;
  readonly machine: Pick<
    KvStateMachine,
    | "auth"
    | "canSweepBefore"
    | "changeCount"
    | "compaction"
    | "observeDeletions"
    | "revision"
    | "settledRevision"
  >;
  /** Makes the sweeps wait for archivers and mirrors that are behind. */
  readonly readers?: Pick<ReaderWait, "preparation" | "sweepLimit"> | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Removes old revisions after a compaction, and the keys of large deletions, on all members. While
 * this node leads, it proposes one sweep after another. A sweep is a small log entry that removes
 * one batch of rows and queues with the clients' entries. The progress is part of the state, so a
 * new leader continues where the last one stopped.
 */
export class KvSweeper implements Disposable {
  readonly #dependencies: KvSweeperDependencies;
  readonly #timer: Disposable;
  readonly #listening: Disposable;
  #isSweeping = false;
  #pause: Disposable | null = null;
  #isDisposed = false;
  /** The progress and the limit for which the sweeps were last found to be too close to a hold. */
  #heldAt = "";

  constructor(dependencies: KvSweeperDependencies) {
    this.#dependencies = dependencies;
    const { clock, machine } = dependencies;
    this.#timer = clock.every(POLL_INTERVAL_MS, () => this.#poll());
    // A large range delete is carried out in background batches, and watches of that range get no
    // events until all batches are written. So the first batch is started as soon as such a delete
    // is applied, and not at the next tick of the timer.
    this.#listening = machine.observeDeletions(() => this.#poll());
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]();
    this.#listening[Symbol.dispose]();
    this.#pause?.[Symbol.dispose]();
    this.#isDisposed = true;
  }

  #poll(): void {
    if (!this.#isSweeping && this.#pause === null && this.#isDue) {
      void this.#sweep();
    }
  }

  get #isDue(): boolean {
    const { node, machine } = this.#dependencies;
    return !this.#isDisposed && node.isLeader() && !machine.compaction().isSwept;
  }

  #isHeld(): boolean {
    const { machine, readers } = this.#dependencies;
    const compaction = machine.compaction();
    const limit = readers?.sweepLimit(compaction) ?? Infinity;
    if (this.#isUrgent || limit >= compaction.revision) {
      return false;
    }
    const at = `${compaction.sweptRevision} ${limit}`;
    if (at !== this.#heldAt && !machine.canSweepBefore(limit, SWEEPS_BEFORE_HOLD)) {
      this.#heldAt = at;
    }
    return at === this.#heldAt;
  }

  /**
   * True while a large range delete is still being carried out in batches. Watches wait for these
   * batches, so they pause only to leave time for other users.
   */
  get #isUrgent(): boolean {
    const { machine } = this.#dependencies;
    return machine.settledRevision() < machine.revision();
  }

  /**
   * Delays the next sweep (the removal of one batch of compacted rows), so that sweeps leave
   * throughput to clients. The pause ends once clients have made `PAUSE_CHANGES` changes to keys,
   * or after `PAUSE_MAX_MS`. `changeCount` is the number of changes that the state machine had
   * counted before the last sweep.
   */
  #beginPause(changeCount: number): void {
    const { machine, clock } = this.#dependencies;
    const untilMs = clock.now() + PAUSE_MAX_MS;
    this.#pause = clock.every(PAUSE_STEP_MS, () => {
      const changes = machine.changeCount() - changeCount;
      if (this.#isUrgent || changes >= PAUSE_CHANGES || clock.now() >= untilMs) {
        this.#pause?.[Symbol.dispose]();
        this.#pause = null;
        this.#poll();
      }
    });
  }

  /**
   * Waits for as long as the last step of a large deletion took, so that one user's deletion takes
   * at most half of the members' time.
   */
  #rest(stepMs: number): void {
    this.#pause = this.#dependencies.clock.after(Math.min(stepMs, PAUSE_MAX_MS), () => {
      this.#pause = null;
      this.#poll();
    });
  }

  async #sweep(): Promise<void> {
    const { node, machine, readers, clock, logger } = this.#dependencies;
    const propose = async (command: KvSweepCommand): Promise<unknown> =>
      await node.propose(encodeKvCommand(command), { deadlineMs: clock.now() + SWEEP_TIMEOUT_MS });
    this.#isSweeping = true;
    try {
      while (this.#isDue) {
        const preparation = this.#isUrgent ? null : (readers?.preparation() ?? null);
        if (preparation !== null) {
          await preparation();
        }
        if (!this.#isDue || this.#isHeld()) {
          return;
        }
        const changeCount = machine.changeCount();
        const startMs = clock.now();
        await (this.#isUrgent ? propose(nextSweep(machine)) : propose({ type: "sweep" }));
        if (this.#isDue && !this.#isUrgent && machine.changeCount() > changeCount) {
          this.#beginPause(changeCount);
          return;
        }
        if (this.#isDue && this.#isUrgent && isShared(machine.auth.state)) {
          this.#rest(clock.now() - startMs);
          return;
        }
      }
    } catch (err) {
      // A failed proposal to remove old rows is only logged, because the periodic timer proposes it
      // again. A fatal error stops the node anyway.
      const isUsual = err instanceof RaftError;
      logger[isUsual ? "debug" : "error"]("removing old rows failed and will be retried", { err });
    } finally {
      this.#isSweeping = false;
    }
  }
}
