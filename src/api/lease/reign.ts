import type { Term } from "../../raft/types.ts";
import type { ClosedKeyspaces } from "../../state-machine/kv/auth/closed-keyspaces.ts";
import type { LeaseId, NumberedLease } from "../../state-machine/kv/commands/operations.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { Lease } from "../../state-machine/kv/rows/lease-rows.ts";
import {
  type CheckpointedTimer,
  Checkpointer,
  type CheckpointerDependencies,
  type CheckpointerOptions,
} from "./checkpointer.ts";
import { type Expiring, ExpiryQueue } from "./expiry-queue.ts";

/** The least time by which the expiry of a lease in a closed keyspace is postponed. */
const CLOSED_MIN_MS = 500;

export interface LeaseQuestion {
  readonly id: LeaseId;
  /** True to renew the lease, and false to only ask for its remaining time. */
  readonly isRenewal: boolean;
}

/**
 * The remaining time of a lease in milliseconds. "unknown" means that the lease does not exist, or
 * cannot be renewed any more. "ending" means that the caller must ask again, because a log entry
 * that expires the lease or moves its checkpoint is in flight.
 */
export type LeaseTime = number | "unknown" | "ending";

type LeaseTimer = Expiring & CheckpointedTimer;

/** The timers of all leases, as the leader keeps them during one term. */
export class Reign {
  readonly term: Term;
  readonly checkpointer: Checkpointer;
  readonly #entryLeasesMax: number;
  readonly #extraMs: number;
  readonly #leases: ReturnType<KvStateMachine["leases"]>;
  #sinceMs: number;
  /**
   * A new leader creates the timers of existing leases gradually. This iterates over the leases
   * that it has not reached yet. Their TTL counts from the start of this leadership, unless they
   * have a checkpoint.
   */
  readonly #others: Iterator<readonly [LeaseId, Lease]>;
  readonly #timers = new Map<LeaseId, LeaseTimer>();
  readonly #queue = new ExpiryQueue<LeaseTimer>();
  /**
   * Expired leases in a proposed log entry whose outcome is not known yet. They cannot be renewed,
   * because the entry may still revoke them.
   */
  readonly #ending = new Map<LeaseId, LeaseTimer>();

  constructor(
    { term, entryLeasesMax, extraMs }: CheckpointerOptions & { readonly extraMs: number },
    dependencies: CheckpointerDependencies,
  ) {
    const leases = dependencies.machine.leases();
    this.term = term;
    this.checkpointer = new Checkpointer({ term, entryLeasesMax }, dependencies);
    this.#entryLeasesMax = entryLeasesMax;
    this.#extraMs = extraMs;
    this.#leases = leases;
    this.#sinceMs = dependencies.time.now() + extraMs;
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
    this.#start(createTimer(id, facts));
  }

  #start(timer: LeaseTimer): void {
    this.#timers.set(timer.id, timer);
    this.#queue.add(timer);
    this.checkpointer.add(timer);
  }

  delete(id: LeaseId): void {
    const timer = this.#timers.get(id);
    if (timer === undefined) {
      return;
    }
    this.#timers.delete(id);
    this.checkpointer.delete(timer);
    if (!this.#ending.delete(id)) {
      this.#queue.delete(timer);
    }
  }

  /** Restarts the timers of the leases whose renewal has arrived but is not confirmed yet. */
  postpone(questions: readonly LeaseQuestion[], nowMs: number): void {
    for (const { id, isRenewal } of questions) {
      const timer = isRenewal && this.#isRenewable(id) ? this.#timers.get(id) : undefined;
      if (timer !== undefined) {
        timer.expiresMs = Math.max(timer.expiresMs, nowMs + timer.ttlMs);
      }
    }
  }

  answer({ id, isRenewal }: LeaseQuestion, nowMs: number): LeaseTime {
    const timer = this.#timerOf(id);
    if (timer === null || (isRenewal && !this.#isRenewable(id))) {
      return "unknown";
    }
    if (this.#ending.has(id)) {
      return "ending";
    }
    if (isRenewal) {
      timer.expiresMs = Math.max(timer.expiresMs, nowMs + timer.ttlMs);
      return this.checkpointer.covers(timer) ? timer.ttlMs : "ending";
    }
    return Math.max(0, timer.expiresMs - nowMs);
  }

  /** Returns the timers of the leases whose renewal needs a later checkpoint. */
  uncovered(questions: readonly LeaseQuestion[]): readonly CheckpointedTimer[] {
    return questions
      .flatMap(({ id }) => (this.#ending.has(id) ? [] : (this.#timers.get(id) ?? [])))
      .filter((timer) => !this.checkpointer.covers(timer));
  }

  /**
   * Returns the next expired leases to revoke. Leases whose revocation was already proposed, with
   * an unknown outcome, are returned again before any others.
   */
  nextExpired(nowMs: number, closed: ClosedKeyspaces | null): readonly NumberedLease[] {
    while (this.#ending.size === 0) {
      const expired = this.#queue.take({ nowMs, max: this.#entryLeasesMax });
      if (expired.length === 0) {
        break;
      }
      for (const timer of expired) {
        if (closed?.hasLease(this.#leases.get(timer.id)) || this.#leases.isMarkInUse(timer.id)) {
          timer.expiresMs = nowMs + Math.max(timer.ttlMs, CLOSED_MIN_MS);
          this.#queue.add(timer);
        } else {
          this.#ending.set(timer.id, timer);
        }
      }
    }
    return Array.from(this.#ending.values());
  }

  /** Gives the leases of these keyspaces their full time to live, counted from `fromMs`. */
  renewAll(keyspaces: ClosedKeyspaces, fromMs: number): void {
    this.#sinceMs = fromMs;
    for (const timer of this.#timers.values()) {
      if (keyspaces.hasLease(this.#leases.get(timer.id))) {
        timer.expiresMs = Math.max(timer.expiresMs, fromMs + timer.ttlMs);
        this.checkpointer.add(timer);
      }
    }
  }

  #isRenewable(id: LeaseId): boolean {
    const lease = this.#leases.get(id);
    return lease !== null && !this.#leases.precedesLoss(lease);
  }

  #timerOf(id: LeaseId): LeaseTimer | null {
    const lease = this.#leases.get(id);
    if (lease !== null && !this.#timers.has(id)) {
      const timer = createTimer(id, { lease, nowMs: this.#sinceMs });
      const savedMs = Math.max(this.#sinceMs, this.checkpointer.endOf(timer) + this.#extraMs);
      timer.expiresMs = Math.min(timer.expiresMs, savedMs);
      this.#start(timer);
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
  return { id, number, ttlMs, expiresMs, queuedMs: expiresMs, isGone: false, isProposed: false };
}
