import { Buffer } from "node:buffer";
import { RaftError } from "../../core/errors.ts";
import { WHOLE_KEYSPACE } from "../../model/keyspaces.ts";
import type { RaftNode } from "../../node.ts";
import type { Term } from "../../raft/types.ts";
import type { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import { encodeKvCommand } from "../../state-machine/kv/commands/command.ts";
import type {
  KvLeaseCheckpointCommand,
  NumberedLease,
} from "../../state-machine/kv/commands/operations.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { Lease } from "../../state-machine/kv/rows/lease-rows.ts";
import { isLongLease } from "../../state-machine/kv/rows/leases.ts";
import type { Clock } from "../../utils/clock.ts";
import { crc32c } from "../../utils/crc32c.ts";
import { createDeferred } from "../../utils/deferred.ts";
import type { Logger } from "../../utils/logger.ts";
import type { LeaseClock } from "./lease-clock.ts";
import type { RunningTime } from "./running-time.ts";

/**
 * A renewal moves a checkpoint this much further than it has to, so that the renewals that follow
 * within this time need no log entry. An election can prolong the lease by as much.
 */
const SLACK_MS = 180_000;
const PROPOSAL_TIMEOUT_MS = 10_000;
/**
 * An opening combines how often the whole cluster and the lease's tenant have been closed or
 * opened. The tenant's count stays below this factor.
 */
const WHOLE_OPENING_FACTOR: number = 2 ** 24;

export interface CheckpointedTimer extends NumberedLease {
  readonly ttlMs: number;
  /** The running time at which the lease expires. */
  readonly expiresMs: number;
  /** True if this leader has proposed a checkpoint for the lease that may have entered the log. */
  isProposed: boolean;
}

export interface CheckpointerOptions {
  readonly term: Term;
  /** The most leases in one log entry. */
  readonly entryLeasesMax: number;
}

export interface CheckpointerDependencies {
  readonly node: Pick<RaftNode, "position" | "propose">;
  readonly machine: Pick<KvStateMachine, "leases" | "auth">;
  readonly clock: Pick<Clock, "now">;
  readonly time: Pick<RunningTime, "now">;
  readonly leaseClock: Pick<LeaseClock, "offsetMs">;
  readonly logger: Logger;
}

/**
 * Writes the checkpoints of long leases during one term. A checkpoint says when, on the lease
 * clock, a later leader may let the lease expire. It only ever moves forward, and a renewal is
 * acknowledged only when it is far enough. A lease that nobody renews needs just one checkpoint,
 * because it is the clock that moves.
 */
export class Checkpointer {
  readonly #options: CheckpointerOptions;
  /**
   * A recovery from a lost majority may lose the entry that moved a checkpoint. It gives the
   * cluster a new id, so adding this hash of the id to each opening voids all older checkpoints.
   */
  readonly #clusterHash: number;
  readonly #dependencies: CheckpointerDependencies;
  /** The lease clock minus the running time. It is null until `start` is called. */
  #offsetMs: number | null = null;
  /** This leader's last committed reading of the lease clock, and when it was proposed. */
  #committed: { readonly clockMs: number; readonly proposedMs: number } | null = null;
  /** The long leases that may have no checkpoint yet. */
  readonly #unsaved = new Set<CheckpointedTimer>();
  /** The leases whose renewal waits for a later checkpoint. */
  readonly #renewed = new Set<CheckpointedTimer>();
  #renewedWritten = createDeferred<void>();
  #isWriting = false;
  #tenantOpenings: { readonly of: AuthState; readonly byOwner: Map<number, number> } | null = null;

  constructor(options: CheckpointerOptions, dependencies: CheckpointerDependencies) {
    this.#options = options;
    this.#clusterHash = crc32c(Buffer.from(dependencies.node.position().clusterId));
    this.#dependencies = dependencies;
  }

  get isStarted(): boolean {
    return this.#offsetMs !== null;
  }

  /**
   * Takes over the lease clock. The caller must first have applied all entries of earlier leaders,
   * because one of them may move a checkpoint or set the clock back.
   */
  start(): void {
    this.#offsetMs ??= this.#dependencies.leaseClock.offsetMs();
  }

  /** Returns the running time at which a lease's checkpoint ends, or Infinity if it has none. */
  endOf(timer: NumberedLease): number {
    const endMs = this.#savedEnd(timer);
    return endMs === null || this.#offsetMs === null ? Infinity : endMs - this.#offsetMs;
  }

  /** Makes sure that one of the next log entries has a checkpoint for the lease, if it is long. */
  add(timer: CheckpointedTimer): void {
    if (isLong(timer)) {
      this.#unsaved.add(timer);
    }
  }

  delete(timer: CheckpointedTimer): void {
    this.#unsaved.delete(timer);
  }

  /** Returns true if no later leader can end the lease before its full TTL from now has passed. */
  covers(timer: CheckpointedTimer): boolean {
    if (!isLong(timer) || this.#openLease(timer) === null) {
      return true;
    }
    const endMs = this.#savedEnd(timer);
    if (endMs === null) {
      return !timer.isProposed;
    }
    if (this.#committed === null) {
      return false;
    }
    // The followers' lease clocks run on while this leader's stands still for a pause or a stall.
    // So the checkpoint is compared with the furthest that any of them can have come.
    const { clockMs, proposedMs } = this.#committed;
    return clockMs + (this.#dependencies.clock.now() - proposedMs) + timer.ttlMs <= endMs;
  }

  /**
   * Moves the checkpoints of renewed leases forward. Resolves when that has succeeded or failed,
   * which `covers` then tells.
   */
  async extend(timers: readonly CheckpointedTimer[]): Promise<void> {
    for (const timer of timers) {
      this.#renewed.add(timer);
    }
    const { promise } = this.#renewedWritten;
    void this.write();
    await promise;
  }

  /** Writes a reading of the lease clock and all checkpoints that are missing. It never rejects. */
  async write(): Promise<void> {
    if (this.#isWriting || this.#offsetMs === null) {
      return;
    }
    this.#isWriting = true;
    let hasMore = false;
    do {
      const written = await this.#writeEntry(this.#offsetMs);
      hasMore = written === this.#options.entryLeasesMax && this.#unsaved.size > 0;
    } while (hasMore || this.#renewed.size > 0);
    this.#isWriting = false;
  }

  /** Proposes one log entry, and returns how many checkpoints it has committed. */
  async #writeEntry(offsetMs: number): Promise<number> {
    const { node, clock, time, logger } = this.#dependencies;
    const { term, entryLeasesMax } = this.#options;
    const renewed = takeFrom(this.#renewed, entryLeasesMax, (timer) => !this.covers(timer));
    const unsaved = takeFrom(
      this.#unsaved,
      entryLeasesMax - renewed.length,
      (timer) => this.#savedEnd(timer) === null,
    );
    const waiting = this.#renewed.size === 0 ? this.#renewedWritten : null;
    this.#renewedWritten = waiting === null ? this.#renewedWritten : createDeferred<void>();
    const firstTime = unsaved.filter(({ isProposed }) => !isProposed);
    const proposedMs = clock.now();
    const clockMs = Math.floor(time.now() + offsetMs);
    const leases = [
      ...renewed.flatMap((timer) => this.#propose(timer, clockMs + timer.ttlMs + SLACK_MS)),
      ...unsaved.flatMap((timer) => this.#propose(timer, timer.expiresMs + offsetMs)),
    ];
    try {
      const { result } = await node.propose(
        encodeKvCommand({ type: "leaseCheckpoint", term, clockMs, leases }),
        { deadlineMs: proposedMs + PROPOSAL_TIMEOUT_MS },
      );
      if (result.kind === "rejected") {
        // A newer leader has taken over, and writes its own checkpoints.
        return 0;
      }
      this.#committed = { clockMs, proposedMs };
      return renewed.length + unsaved.length;
    } catch (err) {
      // The renewals are asked again by their members, and the lease clock is still due.
      unsaved.forEach((timer) => this.add(timer));
      if (err instanceof RaftError && err.code !== "OUTCOME_UNKNOWN") {
        // The entry is certainly not in the log, for example because the volume is full. Leases
        // without a checkpoint can then still be renewed.
        for (const timer of firstTime) {
          timer.isProposed = false;
        }
      }
      const level = err instanceof RaftError ? "debug" : "error";
      logger[level]("writing lease checkpoints failed and will be retried", { err });
      return 0;
    } finally {
      waiting?.resolve();
    }
  }

  /** Returns the checkpoint to propose for a lease, or none if the lease needs none. */
  #propose(timer: CheckpointedTimer, endMs: number): KvLeaseCheckpointCommand["leases"] {
    const lease = this.#openLease(timer);
    if (lease === null) {
      return [];
    }
    timer.isProposed = true;
    const { id, number } = timer;
    // A lease that was imported or copied may have a TTL whose milliseconds are no safe integer.
    const end = Math.min(Math.ceil(endMs), Number.MAX_SAFE_INTEGER);
    return [{ id, number, endMs: end, opening: this.#openingOf(lease) }];
  }

  /** Returns the end of a lease's committed checkpoint, or null if it has no valid one. */
  #savedEnd(timer: NumberedLease): number | null {
    const checkpoint = this.#dependencies.machine.leases().checkpoints.get(timer.id);
    const lease = checkpoint === null ? null : this.#openLease(timer);
    return lease !== null && checkpoint?.opening === this.#openingOf(lease)
      ? checkpoint.endMs
      : null;
  }

  /**
   * Returns null if the lease has ended or its keyspace is closed. A closed keyspace needs no
   * checkpoints, because its leases get their full TTL when it is opened.
   */
  #openLease({ id, number }: NumberedLease): Lease | null {
    const { machine } = this.#dependencies;
    const lease = machine.leases().get(id);
    return lease?.number === number && !machine.auth.state.closed?.hasLease(lease) ? lease : null;
  }

  #openingOf({ owner }: Lease): number {
    const { state } = this.#dependencies.machine.auth;
    if (this.#tenantOpenings?.of !== state) {
      const byOwner = new Map<number, number>();
      for (const [keyspace, { attempt }] of state.gates) {
        const tenant = state.tenants.get(keyspace);
        if (tenant !== undefined) {
          byOwner.set(tenant.secret, attempt);
        }
      }
      this.#tenantOpenings = { of: state, byOwner };
    }
    const ofTenant = owner === undefined ? 0 : (this.#tenantOpenings.byOwner.get(owner) ?? 0);
    return (
      this.#clusterHash + state.gateOf(WHOLE_KEYSPACE).attempt * WHOLE_OPENING_FACTOR + ofTenant
    );
  }
}

function isLong({ ttlMs }: CheckpointedTimer): boolean {
  return isLongLease({ ttl: ttlMs / 1000 });
}

/** Removes items from the set until `max` of them were needed, and returns those. */
function takeFrom<Item>(items: Set<Item>, max: number, isNeeded: (item: Item) => boolean): Item[] {
  const taken: Item[] = [];
  for (const item of items) {
    if (taken.length === max) {
      break;
    }
    items.delete(item);
    if (isNeeded(item)) {
      taken.push(item);
    }
  }
  return taken;
}
