import type { Clock } from "../../utils/clock.ts";

/**
 * Measures the time that this process has been running, in milliseconds. While the process is
 * paused (by a signal, a frozen virtual machine or a blocked event loop), clients cannot renew
 * their leases, so such a pause counts as at most `stepMaxMs`.
 */
export class RunningTime {
  readonly #stepMaxMs: number;
  readonly #clock: Pick<Clock, "now">;
  #countedMs = 0;
  #countedAtMs: number;

  /**
   * The owner must call this object's `count()` method at intervals shorter than `stepMaxMs`,
   * because a longer gap is taken for a pause of the process.
   */
  constructor(
    { stepMaxMs }: { readonly stepMaxMs: number },
    { clock }: { readonly clock: Pick<Clock, "now"> },
  ) {
    this.#stepMaxMs = stepMaxMs;
    this.#clock = clock;
    this.#countedAtMs = clock.now();
  }

  now(): number {
    return this.#countedMs + Math.min(this.#stepMaxMs, this.#clock.now() - this.#countedAtMs);
  }

  count(): void {
    this.#countedMs = this.now();
    this.#countedAtMs = this.#clock.now();
  }
}
