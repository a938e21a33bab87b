import { RaftError } from "../../core/errors.ts";
import type { RaftNode } from "../../node.ts";
import type { Term } from "../../raft/types.ts";
import { encodeKvCommand } from "../../state-machine/kv/commands/command.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { Lease } from "../../state-machine/kv/rows/lease-rows.ts";
import type { LeaseId, NumberedLease } from "../../state-machine/kv/commands/operations.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { type Expiring, ExpiryQueue } from "./expiry-queue.ts";
import { RunningTime } from "./running-time.ts";
import type { ClosedSpaces } from "../../state-machine/kv/auth/closed-spaces.ts";

/** How often the leader checks for expired leases. etcd uses the same interval. */
const LOOK_INTERVAL_MS = 500;
/**
 * The most time that leases lose between two of the leader's periodic checks for expired leases. If
 * the process was paused for longer, the rest of the pause does not count against the leases,
 * because clients could not renew them then.
 */
const STEP_MAX_MS: number = 2 * LOOK_INTERVAL_MS;
/**
 * No renewal is confirmed while the run loop waits for the disk, so only about this much of each
 * turn of the loop counts against the leases. Turns on a merely slow disk therefore count in full,
 * and even the slowest disk lets unrenewed leases expire.
 */
const TURN_MAX_MS = 1000;
/**
 * A new leader creates the timers of all existing leases gradually, during its periodic checks for
 * expired leases. Each check creates at most this many, so that it stays short.
 */
const BEGUN_MAX = 10_000;
/** The most expired leases in one log entry. If they have many keys, the entry revokes fewer. */
const EXPIRED_MAX = 1000;
const EXPIRE_TIMEOUT_MS = 10_000;

export interface LeaseQuestion {
  readonly id: LeaseId;
  /** True to renew the lease, and false to only ask for its remaining time. */
  readonly isRenewal: boolean;
}

/**
 * The remaining time of a lease in milliseconds. "unknown" means that the lease does not exist.
 * "ending" means that the log entry that expires it is in flight, so the caller must ask again.
 */
export type LeaseTime = number | "unknown" | "ending";

export interface LessorOptions {
  readonly electionTimeoutMs: number;
}

export interface LessorDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "position" | "propose" | "read" | "status">;
  readonly machine: Pick<KvStateMachine, "leases" | "auth">;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Tracks the remaining time of leases while this node is the leader, and proposes log entries that
 * revoke expired leases. Renewals are not written to the log. Therefore a new leader gives every
 * lease its full TTL again, and an expiry entry has no effect in a term later than the one in which
 * the lease expired.
 */
export class Lessor implements Disposable {
  readonly #options: LessorOptions;
  readonly #dependencies: LessorDependencies;
  readonly #time: RunningTime;
  readonly #timer: Disposable;
  readonly #listening: Disposable;
  readonly #followingGates: Disposable;
  /** The lease timers of the current term, or null while this node is not the leader. */
  #reign: Reign | null = null;
  #isExpiring = false;

  constructor(options: LessorOptions, dependencies: LessorDependencies) {
    const { clock, machine, node } = dependencies;
    this.#options = options;
    this.#dependencies = dependencies;
    this.#time = new RunningTime(
      { stepMaxMs: STEP_MAX_MS },
      { clock, isStalled: () => node.status().turnMs >= TURN_MAX_MS },
    );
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
      // Clients could not renew the leases of a closed space, which may have just been opened.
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
      // future leader restarts them at its own election, which is after this moment.
      await node.read(options);
    }
    const reign = this.#currentReign();
    if (reign === null || reign.term !== term) {
      throw new RaftError("this node does not lead, so it does not know the time of leases", {
        code: "NOT_LEADER",
        leader: node.status().leader,
      });
    }
    const nowMs = this.#time.now();
    return questions.map((question) => reign.answer(question, nowMs));
  }

  #look(): void {
    this.#time.count();
    const reign = this.#currentReign();
    reign?.begin(BEGUN_MAX);
    if (reign !== null && !this.#isExpiring) {
      void this.#expire(reign);
    }
  }

  #currentReign(): Reign | null {
    const { node, machine } = this.#dependencies;
    const { term } = node.position();
    if (!node.isLeader()) {
      this.#reign = null;
    } else if (this.#reign?.term !== term) {
      this.#reign = new Reign({
        term,
        leases: machine.leases(),
        nowMs: this.#time.now(),
        // A client may count its TTL from a response of the previous leader that arrived a little
        // later, so every lease gets extra time.
        extraMs: this.#options.electionTimeoutMs,
      });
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

interface LeaseTimer extends Expiring, NumberedLease {
  readonly ttlMs: number;
}

/** The timers of all leases, as the leader keeps them during one term. */
class Reign {
  readonly term: Term;
  readonly #leases: ReturnType<KvStateMachine["leases"]>;
  #sinceMs: number;
  /**
   * A new leader creates the timers of existing leases gradually. This iterates over the leases
   * that it has not reached yet. Their TTL counts from the start of this leadership.
   */
  readonly #others: Iterator<readonly [LeaseId, Lease]>;
  readonly #timers = new Map<LeaseId, LeaseTimer>();
  readonly #queue = new ExpiryQueue<LeaseTimer>();
  /**
   * Expired leases in a proposed log entry whose outcome is not known yet. They cannot be renewed,
   * because the entry may still revoke them.
   */
  readonly #ending = new Map<LeaseId, LeaseTimer>();

  constructor(facts: {
    readonly term: Term;
    readonly leases: ReturnType<KvStateMachine["leases"]>;
    readonly nowMs: number;
    readonly extraMs: number;
  }) {
    const { term, leases, nowMs, extraMs } = facts;
    this.term = term;
    this.#leases = leases;
    this.#sinceMs = nowMs + extraMs;
    this.#others = leases.entries()[Symbol.iterator]();
  }

  /**
   * Creates expiry timers for up to `max` more of the leases that existed when this node became the
   * leader.
   */
  begin(max: number): void {
    for (let count = 0; count < max; count += 1) {
      const next = this.#others.next();
      if (next.done === true) {
        return;
      }
      this.#timerOf(next.value[0]);
    }
  }

  /** Starts the timer of a lease, replacing any timer of an earlier lease with the same id. */
  add(id: LeaseId, facts: { readonly lease: Lease; readonly nowMs: number }): void {
    this.delete(id);
    const timer = createTimer(id, facts);
    this.#timers.set(id, timer);
    this.#queue.add(timer);
  }

  delete(id: LeaseId): void {
    const timer = this.#timers.get(id);
    this.#timers.delete(id);
    if (timer !== undefined && !this.#ending.delete(id)) {
      this.#queue.delete(timer);
    }
  }

  /** Restarts the timers of the leases whose renewal has arrived but is not confirmed yet. */
  postpone(questions: readonly LeaseQuestion[], nowMs: number): void {
    for (const { id, isRenewal } of questions) {
      const timer = isRenewal ? this.#timers.get(id) : undefined;
      if (timer !== undefined) {
        timer.expiresMs = Math.max(timer.expiresMs, nowMs + timer.ttlMs);
      }
    }
  }

  answer({ id, isRenewal }: LeaseQuestion, nowMs: number): LeaseTime {
    const timer = this.#timerOf(id);
    if (timer === null) {
      return "unknown";
    }
    if (this.#ending.has(id)) {
      return "ending";
    }
    if (isRenewal) {
      timer.expiresMs = Math.max(timer.expiresMs, nowMs + timer.ttlMs);
      return timer.ttlMs;
    }
    return Math.max(0, timer.expiresMs - nowMs);
  }

  /**
   * Returns the next expired leases to revoke. Leases whose revocation was already proposed, with
   * an unknown outcome, are returned again before any others.
   */
  nextExpired(nowMs: number, closed: ClosedSpaces | null): readonly NumberedLease[] {
    while (this.#ending.size === 0) {
      const expired = this.#queue.take({ nowMs, max: EXPIRED_MAX });
      if (expired.length === 0) {
        break;
      }
      for (const timer of expired) {
        if (closed?.hasLease(this.#leases.get(timer.id))) {
          timer.expiresMs = nowMs + Math.max(timer.ttlMs, LOOK_INTERVAL_MS);
          this.#queue.add(timer);
        } else {
          this.#ending.set(timer.id, timer);
        }
      }
    }
    return Array.from(this.#ending.values());
  }

  /** Gives the leases of these spaces their full time to live, counted from `fromMs`. */
  renewAll(spaces: ClosedSpaces, fromMs: number): void {
    this.#sinceMs = fromMs;
    for (const timer of this.#timers.values()) {
      if (spaces.hasLease(this.#leases.get(timer.id))) {
        timer.expiresMs = Math.max(timer.expiresMs, fromMs + timer.ttlMs);
      }
    }
  }

  #timerOf(id: LeaseId): LeaseTimer | null {
    const lease = this.#leases.get(id);
    if (lease !== null && !this.#timers.has(id)) {
      this.add(id, { lease, nowMs: this.#sinceMs });
    }
    return this.#timers.get(id) ?? null;
  }

  /**
   * Called once the outcome of a log entry that revokes expired leases is known. Puts the leases
   * that the entry did not revoke back into the expiry queue.
   */
  keepOthers(): void {
    for (const timer of this.#ending.values()) {
      this.#queue.add(timer);
    }
    this.#ending.clear();
  }
}

function createTimer(
  id: LeaseId,
  { lease, nowMs }: { readonly lease: Lease; readonly nowMs: number },
): LeaseTimer {
  const { number, ttl } = lease;
  const ttlMs = ttl * 1000;
  const expiresMs = nowMs + ttlMs;
  return { id, number, ttlMs, expiresMs, queuedMs: expiresMs, isGone: false };
}
