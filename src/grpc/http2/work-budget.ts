import type { Clock } from "../../utils/clock.ts";

export interface WorkBudgetOptions {
  /** How many units of work are allowed each second. This is also the largest burst. */
  readonly unitsPerSecond: number;
}

/**
 * Limits the work that a connection can cause without making a call, by frames that cost the client
 * nothing (CVE-2019-9512 and similar, CVE-2023-44487). The clock is read only when the current
 * units are used up.
 */
export class WorkBudget {
  readonly #unitsPerSecond: number;
  readonly #clock: Clock;
  #units: number;
  #filledAtMs: number;

  constructor(options: WorkBudgetOptions, dependencies: { readonly clock: Clock }) {
    this.#unitsPerSecond = options.unitsPerSecond;
    this.#clock = dependencies.clock;
    this.#units = options.unitsPerSecond;
    this.#filledAtMs = this.#clock.now();
  }

  /**
   * Deducts `units` from the connection's rate limit for frame floods. Returns false if the limit
   * is exceeded.
   */
  spend(units: number): boolean {
    if (this.#units < units) {
      this.#fill();
    }
    this.#units -= units;
    return this.#units >= 0;
  }

  #fill(): void {
    const now = this.#clock.now();
    const gained = ((now - this.#filledAtMs) / 1000) * this.#unitsPerSecond;
    this.#units = Math.min(this.#unitsPerSecond, this.#units + gained);
    this.#filledAtMs = now;
  }
}
