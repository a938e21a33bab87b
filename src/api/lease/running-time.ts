import type { Clock } from "../../utils/clock.ts";

interface RunningTimeDependencies {
  readonly clock: Pick<Clock, "now">;
  /** Returns true if something keeps clients from renewing their leases at the moment. */
  readonly isStalled: () => boolean;
}

/**
 * Measures the time in which clients could renew their leases, in milliseconds. It never runs
 * faster than the clock. A pause of the process (by a signal, a frozen virtual machine or a blocked
 * event loop) counts as at most `stepMaxMs`, and a stall does not count once it has been noticed.
 */
export class RunningTime {
  readonly #stepMaxMs: number;
  readonly #dependencies: RunningTimeDependencies;
  #countedMs = 0;
  #countedAtMs: number;
  #isStalled = false;

  /**
   * The owner must call this object's `count()` method at intervals shorter than `stepMaxMs`,
   * because a longer interval is taken for a pause of the process.
   */
  constructor(
    { stepMaxMs }: { readonly stepMaxMs: number },
    dependencies: RunningTimeDependencies,
  ) {
    this.#stepMaxMs = stepMaxMs;
    this.#dependencies = dependencies;
    this.#countedAtMs = dependencies.clock.now();
  }

  now(): number {
    const stepMs = this.#isStalled ? 0 : this.#dependencies.clock.now() - this.#countedAtMs;
    return this.#countedMs + Math.min(this.#stepMaxMs, stepMs);
  }

  count(): void {
    this.#countedMs = this.now();
    this.#countedAtMs = this.#dependencies.clock.now();
    this.#isStalled = this.#dependencies.isStalled();
  }
}
