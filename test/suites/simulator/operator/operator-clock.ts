import { rfc3339 } from "../../../../src/operator/crd/rfc3339.ts";
import type { Simulation } from "../simulation.ts";

/** What an operator waits before it looks again at what is under way, in its own time. */
export const LOOK_MS = 2000;
const EPOCH_MS = 1_700_000_000_000;

/** The time of operators, and of the objects that they read. */
export class OperatorClock {
  /** Simulated microseconds in a millisecond of an operator's time. */
  readonly usPerMs: number;
  readonly #simulation: Simulation;

  constructor(
    options: { readonly ticksPerLook: number },
    dependencies: { readonly simulation: Simulation },
  ) {
    this.#simulation = dependencies.simulation;
    const tickUs = dependencies.simulation.options.tickMs * 1000;
    this.usPerMs = (options.ticksPerLook * tickUs) / LOOK_MS;
  }

  get unixMs(): number {
    return this.#toUnixMs(this.#simulation.world.nowUs);
  }

  /** RFC 3339. */
  timeAt(atUs: number): string {
    return rfc3339(this.#toUnixMs(atUs));
  }

  #toUnixMs(atUs: number): number {
    return EPOCH_MS + Math.floor(atUs / this.usPerMs);
  }
}
