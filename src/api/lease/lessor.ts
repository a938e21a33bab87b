import { RaftError } from "../../core/errors.ts";
import { FORMAT_VERSION_CHECKPOINTS } from "../../model/format-versions.ts";
import { WHOLE_KEYSPACE } from "../../model/keyspaces.ts";
import type { RaftNode } from "../../node.ts";
import { encodeKvCommand } from "../../state-machine/kv/commands/command.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { waitAtMost } from "../../utils/pause.ts";
import { LeaseClock } from "./lease-clock.ts";
import { type LeaseQuestion, type LeaseTime, Reign } from "./reign.ts";
import { RunningTime } from "./running-time.ts";

/** How often the leader checks for expired leases. etcd uses the same interval. */
const LOOK_INTERVAL_MS = 500;
/**
 * The most time that leases lose between two of the leader's periodic checks for expired leases. If
 * the process was paused for longer, the rest of the pause does not count against the leases,
 * because clients could not renew them then.
 */
const STEP_MAX_MS: number = 2 * LOOK_INTERVAL_MS;
/**
 * The leases stand still once one turn of the run loop has taken this long. No renewal is confirmed
 * while the loop waits that long for the disk, so the clients could not keep their leases. Shorter
 * turns count in full, so leases that nobody renews still expire on a slow disk.
 */
const TURN_MAX_MS = 1000;
/**
 * A new leader creates the timers of all existing leases gradually, during its periodic checks for
 * expired leases. Each check creates at most this many, so that it stays short.
 */
const BEGUN_MAX = 10_000;
/** The most leases in one log entry. If expired leases have many keys, the entry revokes fewer. */
const ENTRY_LEASES_MAX = 1000;
/** The most bytes that one lease takes in a log entry, with its share of the entry's header. */
const ENTRY_LEASE_BYTES = 40;
const EXPIRE_TIMEOUT_MS = 10_000;
const CATCH_UP_TIMEOUT_MS = 10_000;
/**
 * The longest that a batch of renewals waits for the checkpoints that some of them need. The others
 * are then answered, so that a slow or full disk does not hold up the renewals of short leases.
 */
const CHECKPOINT_WAIT_MS = 200;

export type { LeaseQuestion, LeaseTime } from "./reign.ts";

export interface LessorOptions {
  readonly electionTimeoutMs: number;
  /** The size of the largest log entry that this node may propose, if there is a limit. */
  readonly proposalBytesMax?: number;
}

export interface LessorDependencies {
  readonly node: Pick<
    RaftNode,
    "isLeader" | "leadership" | "position" | "propose" | "read" | "status"
  >;
  readonly machine: Pick<KvStateMachine, "leases" | "auth">;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns true while no client can renew a lease, because none has been admitted yet. */
  readonly areClientsBarred?: () => boolean;
}

/**
 * Tracks the remaining time of leases while this node is the leader, and proposes log entries that
 * revoke expired leases. Most renewals are not written to the log. Therefore a new leader gives a
 * lease its full TTL again unless the lease has a checkpoint, and an expiry entry has no effect in
 * a term later than the one in which the lease expired.
 */
export class Lessor implements Disposable {
  readonly #options: LessorOptions;
  readonly #dependencies: LessorDependencies;
  readonly #time: RunningTime;
  readonly #leaseClock: LeaseClock;
  readonly #timer: Disposable;
  readonly #listening: Disposable;
  readonly #followingGates: Disposable;
  /** The lease timers of the current term, or null while this node is not the leader. */
  #reign: Reign | null = null;
  #isExpiring = false;
  #isCatchingUp = false;

  constructor(options: LessorOptions, dependencies: LessorDependencies) {
    const { clock, machine, node } = dependencies;
    this.#options = options;
    this.#dependencies = dependencies;
    const isStalled = (): boolean => {
      const { leader, turnMs } = node.leadership();
      return leader === null || turnMs >= TURN_MAX_MS || dependencies.areClientsBarred?.() === true;
    };
    this.#time = new RunningTime({ stepMaxMs: STEP_MAX_MS }, { clock, isStalled });
    this.#leaseClock = new LeaseClock({ machine, time: this.#time });
    this.#timer = clock.every(LOOK_INTERVAL_MS, () => this.#look());
    this.#listening = machine.leases().observe({
      granted: (id, lease) => this.#reign?.add(id, { lease, nowMs: this.#time.now() }),
      revoked: (id) => this.#reign?.delete(id),
      replaced: () => {
        this.#reign = null;
      },
    });
    let { closed } = machine.auth.state;
    this.#followingGates = machine.auth.observe(() => {
      // Clients could not renew the leases of a closed keyspace, which may have just been opened.
      if (closed !== null) {
        this.#reign?.renewAll(closed, this.#time.now() + options.electionTimeoutMs);
      }
      ({ closed } = machine.auth.state);
    });
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]();
    this.#listening[Symbol.dispose]();
    this.#followingGates[Symbol.dispose]();
    this.#reign = null;
  }

  /**
   * Renews or looks up each lease in `questions`, and returns the remaining times in the same
   * order.
   *
   * @throws RaftError NOT_LEADER if this node cannot confirm that it leads, and what `read` throws.
   */
  async answer(
    questions: readonly LeaseQuestion[],
    options: { readonly deadlineMs: number },
  ): Promise<readonly LeaseTime[]> {
    const { node } = this.#dependencies;
    const { term } = node.position();
    if (node.isLeader()) {
      // A lease must not expire while its renewal waits for the read below, which takes long on a
      // slow disk. Postponing an expiry is safe even if this node has been deposed.
      this.#reign?.postpone(questions, this.#time.now());
      // Before reporting or renewing TTLs, confirm with a linearizable read that there is no newer
      // leader, which could have expired the leases. The reported TTLs then stay valid, because any
      // future leader restarts them at its own election, which is after this moment, or follows a
      // checkpoint that covers them.
      await node.read(options);
    }
    const reign = this.#currentReign();
    if (reign === null || reign.term !== term) {
      throw new RaftError("this node does not lead, so it does not know the time of leases", {
        code: "NOT_LEADER",
        leader: node.status().leader,
      });
    }
    reign.checkpointer.start();
    const nowMs = this.#time.now();
    const times = questions.map((question) => reign.answer(question, nowMs));
    return times.includes("ending") ? await this.#afterCheckpoints(reign, questions, times) : times;
  }

  /** Moves the checkpoints that keep renewals from being acknowledged, and answers those again. */
  async #afterCheckpoints(
    reign: Reign,
    questions: readonly LeaseQuestion[],
    times: readonly LeaseTime[],
  ): Promise<readonly LeaseTime[]> {
    const timers = reign.uncovered(questions.filter((_, at) => times[at] === "ending"));
    if (timers.length === 0) {
      return times;
    }
    await waitAtMost(
      CHECKPOINT_WAIT_MS,
      reign.checkpointer.extend(timers),
      this.#dependencies.clock,
    );
    if (this.#currentReign() !== reign) {
      return times;
    }
    const nowMs = this.#time.now();
    return questions.map((question, at) => {
      const time = times[at] ?? "ending";
      return time === "ending" ? reign.answer(question, nowMs) : time;
    });
  }

  #look(): void {
    const { node, machine } = this.#dependencies;
    this.#time.count();
    this.#leaseClock.look();
    const reign = this.#currentReign();
    if (reign === null) {
      return;
    }
    const isCheckpointDue =
      this.#leaseClock.isDue &&
      machine.auth.state.gateOf(WHOLE_KEYSPACE).state === "open" &&
      node.status().formats.used >= FORMAT_VERSION_CHECKPOINTS;
    if (
      !reign.checkpointer.isStarted &&
      (isCheckpointDue || machine.leases().checkpoints.size > 0)
    ) {
      void this.#catchUp(reign);
    } else {
      reign.begin(BEGUN_MAX);
      if (isCheckpointDue) {
        void reign.checkpointer.write();
      }
    }
    if (!this.#isExpiring) {
      void this.#expire(reign);
    }
  }

  /** Lets a new leader use the checkpoints once it has applied the entries of all earlier ones. */
  async #catchUp(reign: Reign): Promise<void> {
    const { node, clock, logger } = this.#dependencies;
    if (this.#isCatchingUp) {
      return;
    }
    this.#isCatchingUp = true;
    try {
      await node.read({ deadlineMs: clock.now() + CATCH_UP_TIMEOUT_MS });
      reign.checkpointer.start();
    } catch (err) {
      const level = err instanceof RaftError ? "debug" : "error";
      logger[level]("reading the lease checkpoints failed and will be retried", { err });
    } finally {
      this.#isCatchingUp = false;
    }
  }

  #currentReign(): Reign | null {
    const { node } = this.#dependencies;
    const { term } = node.position();
    if (!node.isLeader()) {
      this.#reign = null;
    } else if (this.#reign?.term !== term) {
      const { electionTimeoutMs, proposalBytesMax = Infinity } = this.#options;
      const fitting = Math.floor(proposalBytesMax / ENTRY_LEASE_BYTES);
      this.#reign = new Reign(
        // A client may count its TTL from a response of the previous leader that arrived a little
        // later, so every lease gets extra time.
        { term, extraMs: electionTimeoutMs, entryLeasesMax: Math.min(ENTRY_LEASES_MAX, fitting) },
        { ...this.#dependencies, time: this.#time, leaseClock: this.#leaseClock },
      );
    }
    return this.#reign;
  }

  async #expire(reign: Reign): Promise<void> {
    const { node, machine, clock, logger } = this.#dependencies;
    this.#isExpiring = true;
    try {
      while (this.#reign === reign) {
        const leases = reign.nextExpired(this.#time.now(), machine.auth.state.closed);
        if (leases.length === 0) {
          break;
        }
        const { term } = reign;
        const command = encodeKvCommand({ type: "leaseExpire", term, leases });
        const { result } = await node.propose(command, {
          deadlineMs: clock.now() + EXPIRE_TIMEOUT_MS,
        });
        if (result.kind === "rejected") {
          logger.info("expired leases were not revoked, because a newer leader has taken over", {
            reason: result.message,
          });
          break;
        }
        reign.keepOthers();
      }
    } catch (err) {
      const isUsual = err instanceof RaftError;
      if (!isUsual || err.code !== "OUTCOME_UNKNOWN") {
        reign.keepOthers();
      }
      // Revoking the expired leases failed. Logging is enough, because the next periodic check for
      // expired leases tries again, and after a fatal error the node stops by itself.
      logger[isUsual ? "debug" : "error"]("revoking expired leases failed and will be retried", {
        err,
      });
    } finally {
      this.#isExpiring = false;
    }
  }
}
