import { rfc3339 } from "../../../../src/operator/crd/rfc3339.ts";
import type { Simulation } from "../simulation.ts";

const EPOCH_MS = 1_700_000_000_000;
const MINUTE_TICKS = 20;

/**
 * The time by which backups are made. It runs faster than an operator's own: a schedule has
 * minutes, and a run lasts seconds.
 */
export class Calendar {
  readonly #simulation: Simulation;
  readonly #usPerMs: number;

  constructor(dependencies: { readonly simulation: Simulation }) {
    this.#simulation = dependencies.simulation;
    this.#usPerMs = (dependencies.simulation.options.tickMs * 1000 * MINUTE_TICKS) / 60_000;
  }

  get nowMs(): number {
    return EPOCH_MS + Math.floor(this.#simulation.world.nowUs / this.#usPerMs);
  }

  /** RFC 3339. */
  get now(): string {
    return rfc3339(this.nowMs);
  }

  /** In simulated time. */
  toUs(ms: number): number {
    return ms * this.#usPerMs;
  }
}
