import type { Random } from "../../../support/random.ts";
import type { Life, SimProcess } from "../node.ts";
import type { Simulation } from "../simulation.ts";

const START_MS = Date.UTC(2030, 0, 1);
const ERRORS_MS = [0, 20, 300, 5000, 3_600_000];

/** The wall clock of each place. They are wrong by different amounts, and stay so after faults. */
export class WallClocks {
  readonly #simulation: Simulation;
  readonly #errorsMs = new Map<number, number>();
  /** No clock has ever been further behind or ahead than this. */
  #leastErrorMs = 0;
  #mostErrorMs = 0;

  constructor(dependencies: { readonly simulation: Simulation }) {
    this.#simulation = dependencies.simulation;
  }

  /** No clock has shown an earlier time. */
  get earliestMs(): number {
    return Math.floor(START_MS + this.#leastErrorMs);
  }

  /** The cluster's time cannot be later, even if it has run on by a fast monotonic clock. */
  get latestMs(): number {
    const { world, options } = this.#simulation;
    const rate = 1 + options.clockDriftPercent / 100;
    return Math.ceil(START_MS + this.#mostErrorMs + (world.nowUs / 1000) * rate);
  }

  /** Returns the wall clock of a new process. Some processes learn the time only after a while. */
  of(life: Life): () => number | Promise<number> {
    const { world, options } = this.#simulation;
    const { place } = life.process;
    const random = world.random(`wall-clock-${place}-${life.number}`);
    if (!this.#errorsMs.has(place)) {
      this.#setError(place, random);
    }
    const read = (): number =>
      Math.floor(START_MS + world.nowUs / 1000 + (this.#errorsMs.get(place) ?? 0));
    const learn = async (): Promise<number> => {
      await life.sleep(random.exponential(options.tickMs * 5000));
      learning = null;
      return read();
    };
    let learning: Promise<number> | null = random.chance(20) ? learn() : null;
    return () => learning ?? read();
  }

  jump({ place }: SimProcess, random: Random): string {
    return `the clock of place ${place} is wrong by ${this.#setError(place, random)} ms`;
  }

  #setError(place: number, random: Random): number {
    const errorMs = Math.round(random.pick(ERRORS_MS) * (2 * random.unit() - 1));
    this.#errorsMs.set(place, errorMs);
    this.#leastErrorMs = Math.min(this.#leastErrorMs, errorMs);
    this.#mostErrorMs = Math.max(this.#mostErrorMs, errorMs);
    return errorMs;
  }
}
