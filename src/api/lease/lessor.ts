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

/** How late an expired lease may be noticed, as in etcd. */
const LOOK_INTERVAL_MS = 500;
/** A longer pause between two looks does not count as time of a lease. */
const STEP_MAX_MS: number = 2 * LOOK_INTERVAL_MS;
/** Leases that a new leader begins to count at each look, so that none takes long. */
const BEGUN_MAX = 10_000;
/** Leases that one entry ends. If they have many keys, it ends fewer. */
const EXPIRED_MAX = 1000;
const EXPIRE_TIMEOUT_MS = 10_000;

export interface LeaseQuestion {
  readonly id: LeaseId;
  /** True: the lease gets its full time again. */
  readonly isRenewal: boolean;
}

/**
 * What a lease has left, in milliseconds. "ending": the entry that ends it is on its way, so only a
 * later question can be answered.
 */
export type LeaseTime = number | "unknown" | "ending";

export interface LessorOptions {
  readonly electionTimeoutMs: number;
}

export interface LessorDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "position" | "propose" | "read" | "status">;
  readonly machine: Pick<KvStateMachine, "leases">;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Counts the time of the leases while this node leads, and ends those whose time has run out by an
 * entry of the log. Renewals are not part of the log. Therefore a new leader gives every lease its
 * full time again, and the entry has no effect in a later term than the one it was counted in.
 */
export class Lessor implements Disposable {
  readonly #options: LessorOptions;
  readonly #dependencies: LessorDependencies;
  readonly #time: RunningTime;
  readonly #timer: Disposable;
  readonly #listening: Disposable;
  /** Null while this node does not lead. */
  #reign: Reign | null = null;
  #isExpiring = false;

  constructor(options: LessorOptions, dependencies: LessorDependencies) {
    const { clock, machine } = dependencies;
    this.#options = options;
    this.#dependencies = dependencies;
    this.#time = new RunningTime({ stepMaxMs: STEP_MAX_MS }, dependencies);
    this.#timer = clock.every(LOOK_INTERVAL_MS, () => this.#look());
    this.#listening = machine.leases().observe({
      granted: (id, lease) => this.#reign?.add(id, { lease, nowMs: this.#time.now() }),
      revoked: (id) => this.#reign?.delete(id),
      replaced: () => {
        this.#reign = null;
      },
    });
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]();
    this.#listening[Symbol.dispose]();
    this.#reign = null;
  }

  /**
   * One answer for each question, in order.
   *
   * @throws RaftError NOT_LEADER if this node does not certainly lead, and what `read` throws.
   */
  async answer(
    questions: readonly LeaseQuestion[],
    options: { readonly deadlineMs: number },
  ): Promise<readonly LeaseTime[]> {
    const { node } = this.#dependencies;
    const { term } = node.position();
    if (node.isLeader()) {
      // A majority confirms that there is no later leader yet, who may have ended the leases. Such
      // a leader will count from its election, which is after this moment.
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
        // A client may count from an answer of the last leader that came a little later.
        extraMs: this.#options.electionTimeoutMs,
      });
    }
    return this.#reign;
  }

  async #expire(reign: Reign): Promise<void> {
    const { node, clock, logger } = this.#dependencies;
    this.#isExpiring = true;
    try {
      while (this.#reign === reign) {
        const leases = reign.nextExpired(this.#time.now());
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
      // The next look tries again. A fatal error stops the node by itself.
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

/** The leases as the leader of one term counts them. */
class Reign {
  readonly term: Term;
  readonly #leases: ReturnType<KvStateMachine["leases"]>;
  readonly #sinceMs: number;
  /** Those that still have no timer. They have their full time since the reign began. */
  readonly #others: Iterator<readonly [LeaseId, Lease]>;
  readonly #timers = new Map<LeaseId, LeaseTimer>();
  readonly #queue = new ExpiryQueue<LeaseTimer>();
  /**
   * Expired, and in an entry whose outcome is not known yet. They cannot be renewed, since the
   * entry may still end them.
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

  /** Gives up to `max` more leases their timer. */
  begin(max: number): void {
    for (let count = 0; count < max; count += 1) {
      const next = this.#others.next();
      if (next.done === true) {
        return;
      }
      this.#timerOf(next.value[0]);
    }
  }

  /** In place of a lease that had the same id. */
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

  /** The leases to end next: first those whose entry has an unknown outcome. */
  nextExpired(nowMs: number): readonly NumberedLease[] {
    if (this.#ending.size === 0) {
      for (const timer of this.#queue.take({ nowMs, max: EXPIRED_MAX })) {
        this.#ending.set(timer.id, timer);
      }
    }
    return Array.from(this.#ending.values());
  }

  #timerOf(id: LeaseId): LeaseTimer | null {
    const lease = this.#leases.get(id);
    if (lease !== null && !this.#timers.has(id)) {
      this.add(id, { lease, nowMs: this.#sinceMs });
    }
    return this.#timers.get(id) ?? null;
  }

  /** The entry is settled: it has ended what is gone now, and will end nothing else. */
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
