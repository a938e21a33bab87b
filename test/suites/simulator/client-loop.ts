import type { Random } from "../../support/random.ts";
import type { Simulation } from "./simulation.ts";

const IDLE_TICKS = 5;

/** One program that asks one thing after another; it thinks between two. */
export class ClientLoop {
  readonly number: number;
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #request: () => Promise<void>;
  #isStopped = false;
  #isBusy = false;

  constructor(
    options: { readonly number: number },
    dependencies: {
      readonly simulation: Simulation;
      readonly random: Random;
      readonly request: () => Promise<void>;
    },
  ) {
    this.number = options.number;
    this.#simulation = dependencies.simulation;
    this.#random = dependencies.random;
    this.#request = dependencies.request;
  }

  /** True while a request has no end. */
  get isBusy(): boolean {
    return this.#isBusy;
  }

  start(): void {
    const { world, options, lives } = this.#simulation;
    // Nobody is there to ask: looking all the time would use up the run.
    const idleUs = lives.length === 0 ? options.tickMs * 1000 * IDLE_TICKS : 0;
    world.schedule(idleUs + this.#random.exponential(options.clients.thinkMeanUs), () => {
      if (this.#isStopped) {
        return;
      }
      if (this.#simulation.lives.length === 0) {
        this.start();
      } else {
        this.#isBusy = true;
        this.#request().then(
          () => {
            this.#isBusy = false;
            this.start();
          },
          (error: unknown) => {
            world.violate("client-understands", `client ${this.number} failed: ${String(error)}`);
          },
        );
      }
    });
  }

  /** After the request that it is in. */
  stop(): void {
    this.#isStopped = true;
  }
}
