import type { Scrub } from "../../api/integrity/integrity-port.ts";
import type { CheckSteps, StoreChecks } from "../../storage/store-checks.ts";
import type { Clock } from "../../utils/clock.ts";
import { paced } from "./pacer.ts";
import { pause } from "../../utils/pause.ts";
import { RequestedRuns } from "./requested-runs.ts";
import type { ValueRepair } from "./value-repair.ts";

const POLL_MS = 50;
/**
 * At its end, a scrub (a full check of the stored data) waits this long for repairs that have
 * failed at their first attempt.
 */
const REPAIR_WAIT_MS = 10_000;

export interface ScrubberDependencies {
  readonly checks: Pick<StoreChecks, "scrub" | "prepareScrub">;
  readonly repair: Pick<ValueRepair, "isBusy" | "pending" | "retryAll">;
  readonly repairedCount: () => number;
  readonly storedBytes: () => number;
  readonly bytesPerSecond: () => number;
  /**
   * Called after each step of a scrub (a full check of the stored data) with the number of bytes
   * that it has read.
   */
  readonly read: (bytes: number) => void;
  readonly finished: (scrub: Scrub) => void;
  /**
   * Called with an error that has ended a scrub (a full check of the stored data), before that
   * scrub is reported as failed.
   */
  readonly failed: (error: unknown) => void;
  readonly clock: Clock;
  readonly unixSeconds: () => number;
}

/** Reads all data of the store in short steps, so that damage is found before it is needed. */
export class Scrubber {
  readonly #dependencies: ScrubberDependencies;
  readonly #scrubs: RequestedRuns;
  readonly #preparations: RequestedRuns;
  #progress = { startedAtSeconds: 0, bytesRead: 0, repairedBefore: 0 };

  constructor(dependencies: ScrubberDependencies) {
    this.#dependencies = dependencies;
    const { checks, failed } = dependencies;
    this.#scrubs = new RequestedRuns({ run: (ids, signal) => this.#scrub(ids, signal), failed });
    this.#preparations = new RequestedRuns({
      run: (_ids, signal) => this.#read(checks.prepareScrub(), signal, () => undefined),
      failed,
    });
  }

  get running(): Scrub | null {
    const { ids } = this.#scrubs;
    return ids === null ? null : this.#describe(ids);
  }

  /**
   * Starts a scrub (a full check of the stored data). `id` identifies the request, and is null for
   * a scheduled scrub.
   */
  start(id: string | null): void {
    if (this.#scrubs.ids === null) {
      this.#resetProgress();
    }
    this.#scrubs.start(id);
  }

  /**
   * Resolves when the running scrub (a full check of the stored data) has ended, or when a request
   * has restarted it.
   */
  async whenScrubEnds(): Promise<void> {
    await this.#scrubs.whenRunEnds();
  }

  /**
   * Records the checksums of new data files, so that later scrubs (full checks of the stored data)
   * can verify them. Call it every few seconds.
   */
  prepare(): void {
    this.#preparations.start(null);
  }

  async close(): Promise<void> {
    await Promise.all([this.#scrubs.close(), this.#preparations.close()]);
  }

  async #scrub(ids: readonly string[], signal: AbortSignal): Promise<void> {
    const { checks, repair, read, finished, failed, unixSeconds } = this.#dependencies;
    this.#resetProgress();
    let isComplete = false;
    try {
      await this.#read(checks.scrub(), signal, (bytes) => {
        this.#progress.bytesRead += bytes;
        read(bytes);
      });
      isComplete = true;
    } catch (error) {
      signal.throwIfAborted();
      failed(error);
    }
    await this.#waitForRepairs(signal);
    const scrub = this.#describe(ids);
    finished({
      ...scrub,
      finishedAtSeconds: unixSeconds(),
      bytesExpected: isComplete ? scrub.bytesRead : scrub.bytesExpected,
      passed: isComplete && repair.pending.size === 0,
    });
  }

  async #read(
    steps: CheckSteps,
    signal: AbortSignal,
    read: (bytes: number) => void,
  ): Promise<void> {
    const options = { ...this.#dependencies, signal, bytesOf: (bytes: number) => bytes };
    for await (const bytes of paced(steps, options)) {
      read(bytes);
    }
  }

  async #waitForRepairs(signal: AbortSignal): Promise<void> {
    const { repair, clock } = this.#dependencies;
    const isWorthWaiting = (): boolean =>
      [...repair.pending.values()].some(
        ({ isLost, foundAtMs }) => !isLost && clock.now() - foundAtMs < REPAIR_WAIT_MS,
      );
    // Damaged values that were found earlier are tried again, since they may have been deleted
    // meanwhile, or a peer with a good copy may be back.
    repair.retryAll();
    while (repair.isBusy || isWorthWaiting()) {
      await pause(POLL_MS, signal, clock);
      signal.throwIfAborted();
    }
    signal.throwIfAborted();
  }

  #resetProgress(): void {
    const { unixSeconds, repairedCount } = this.#dependencies;
    this.#progress = {
      startedAtSeconds: unixSeconds(),
      bytesRead: 0,
      repairedBefore: repairedCount(),
    };
  }

  #describe(ids: readonly string[]): Scrub {
    const { repair, repairedCount, storedBytes } = this.#dependencies;
    const { startedAtSeconds, bytesRead, repairedBefore } = this.#progress;
    return {
      ids,
      startedAtSeconds,
      finishedAtSeconds: 0,
      bytesRead,
      bytesExpected: Math.max(bytesRead, storedBytes()),
      damagedValues: repairedCount() - repairedBefore + repair.pending.size,
      passed: false,
    };
  }
}
