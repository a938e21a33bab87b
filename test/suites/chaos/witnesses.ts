import { etcdserverpb } from "../../../src/gen/proto.js";
import { pause } from "./faults.ts";
import { checkLeases, type LeaseHistory } from "./lease-check.ts";
import { type LeaseResult, LeasingClients } from "./leasing.ts";
import { checkLocks, type LockAttempt } from "./lock-check.ts";
import { LockingClients, type LockResult } from "./locking.ts";
import { type ClientDependencies, RoamingClient } from "./roaming-client.ts";
import { ChaosViolation } from "./violation.ts";
import { checkWatches, type WatchHistory } from "./watch-check.ts";
import { WatchingClients, type WatchResult } from "./watching.ts";
import type { AcknowledgedWrite, WriteLog } from "./write-log.ts";

const COMPACT_EVERY_MS = 200;
const COMPACT_TIMEOUT_MS = 2000;
/**
 * What is compacted was the latest revision up to so many compactions ago. That changes now and
 * then, so that some watches can go on where they were, and others come too late.
 */
const LATE_MAX = 25;

export interface WitnessDependencies extends ClientDependencies {
  readonly writes: WriteLog;
}

export interface WitnessResult {
  readonly watches: WatchResult;
  readonly leases: LeaseResult;
  readonly locks: LockResult;
  readonly compactions: number;
}

/** Clients that watch, lease and lock beside those that write, while the history is compacted. */
export class Witnesses {
  readonly #dependencies: WitnessDependencies;
  readonly #watching: WatchingClients;
  readonly #leasing: LeasingClients;
  readonly #locking: LockingClients;
  #lockingRun: Promise<void> = Promise.resolve();
  readonly #compacting = new AbortController();
  #compactions = 0;
  #calmSinceMs = Infinity;
  #withinMs = Infinity;

  constructor(dependencies: WitnessDependencies) {
    this.#dependencies = dependencies;
    this.#watching = new WatchingClients(dependencies);
    this.#leasing = new LeasingClients(dependencies);
    this.#locking = new LockingClients(dependencies);
  }

  get result(): WitnessResult {
    return {
      watches: this.#watching.result,
      leases: this.#leasing.result,
      locks: this.#locking.result,
      compactions: this.#compactions,
    };
  }

  get histories(): {
    readonly watches: readonly WatchHistory[];
    readonly leases: readonly LeaseHistory[];
    readonly locks: readonly LockAttempt[];
    readonly writes: readonly AcknowledgedWrite[];
  } {
    return {
      watches: this.#watching.histories,
      leases: this.#leasing.histories,
      locks: this.#locking.attempts,
      writes: this.#dependencies.writes.writes,
    };
  }

  /** Resolves after `finish` or `stop`. */
  async run(): Promise<void> {
    this.#lockingRun = this.#locking.run();
    await Promise.all([
      this.#watching.run(),
      this.#leasing.run(),
      this.#lockingRun,
      this.#compact(),
    ]);
  }

  /**
   * The cluster is whole, and nobody else writes any more: every lease may end now, and every watch
   * is told the rest.
   *
   * @throws ChaosViolation when a watch is not told in time.
   */
  async finish({ withinMs }: { readonly withinMs: number }): Promise<void> {
    this.#calmSinceMs = performance.now();
    this.#withinMs = withinMs;
    this.#locking.stop();
    await this.#lockingRun;
    await this.#leasing.finish({ withinMs });
    this.#compacting.abort();
    await this.#watching.finish(this.#dependencies.writes.lastRevision, { withinMs });
  }

  async stop(): Promise<void> {
    this.#compacting.abort();
    this.#leasing.stop();
    this.#locking.stop();
    await this.#watching.stop();
  }

  /** @throws ChaosViolation when a watch, a lease or a lock was not what etcd promises. */
  check(): void {
    const { watches, leases, locks, writes } = this.histories;
    const violation = checkWatches(watches, writes);
    if (violation !== null) {
      throw new ChaosViolation(`watches are not ${violation.guarantee}: ${violation.message}`);
    }
    const wrong =
      checkLeases(leases, {
        calmSinceMs: this.#calmSinceMs,
        lateMsMax: this.#withinMs / 2,
      }) ?? checkLocks(locks);
    if (wrong !== null) {
      throw new ChaosViolation(wrong);
    }
  }

  async #compact(): Promise<void> {
    const { writes, random } = this.#dependencies;
    const { signal } = this.#compacting;
    const client = new RoamingClient({ timeoutMs: COMPACT_TIMEOUT_MS }, this.#dependencies);
    const revisions: number[] = [];
    let late = 0;
    let compacted = 0;
    while (!signal.aborted) {
      await pause(COMPACT_EVERY_MS, signal);
      revisions.push(writes.lastRevision);
      late = random(LATE_MAX) === 0 ? random(LATE_MAX) : late;
      const revision = revisions.at(-1 - late) ?? 0;
      if (revision > compacted) {
        const request = etcdserverpb.CompactionRequest.encode({ revision }).finish();
        const answer = await client.ask("/etcdserverpb.KV/Compact", request);
        if (answer.kind === "answered") {
          compacted = revision;
          this.#compactions += 1;
        }
      }
    }
    client.close();
  }
}
