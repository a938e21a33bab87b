import type { Random } from "../../support/random.ts";
import type { Check } from "./checks/check.ts";
import type { Life, SimProcess } from "./node.ts";
import type { Simulation } from "./simulation.ts";

/**
 * The moments for which an ambush waits. Most goes wrong at these moments, and random faults seldom
 * hit them.
 */
export const OCCASIONS = ["election", "configurationChange"] as const;

export type Occasion = (typeof OCCASIONS)[number];

interface Laid {
  readonly occasion: Occasion;
  readonly random: Random;
  readonly strike: (process: SimProcess) => void;
  blowsLeft: number;
}

/**
 * Attacks leaders right after their election, or during a membership change, several times in a
 * row. So logs diverge as in figure 8 of the Raft paper, and elections happen between two
 * configurations.
 */
export class Ambushes implements Check {
  readonly #simulation: Simulation;
  #laid: Laid[] = [];
  #isOver = false;
  /** By term: when its leader, having survived the last blow, gets the next one. */
  readonly #nextBlowUs = new Map<number, number>();

  constructor(dependencies: { readonly simulation: Simulation }) {
    this.#simulation = dependencies.simulation;
  }

  lay(ambush: {
    readonly occasion: Occasion;
    readonly blows: number;
    readonly random: Random;
    readonly strike: (process: SimProcess) => void;
  }): void {
    this.#laid.push({ ...ambush, blowsLeft: ambush.blows });
  }

  /** Attacks that are still waiting never happen. */
  end(): void {
    this.#isOver = true;
    this.#laid = [];
  }

  stepped(life: Life): void {
    if (this.#laid.length === 0 || life.parts?.node.isLeader() !== true) {
      return;
    }
    const { world, options } = this.#simulation;
    const { term } = life.parts.node.position();
    if (world.nowUs < (this.#nextBlowUs.get(term) ?? 0)) {
      return;
    }
    const laid = this.#laid.find(
      ({ occasion }) => occasion === "election" || this.#simulation.isConfigurationOpen,
    );
    if (laid === undefined) {
      return;
    }
    laid.blowsLeft -= 1;
    if (laid.blowsLeft === 0) {
      this.#laid = this.#laid.filter((other) => other !== laid);
    }
    const { network, disk, tickMs, raft } = options;
    const electionUs = tickMs * 1000 * (raft.electionTicks ?? 10);
    this.#nextBlowUs.set(term, world.nowUs + 2 * electionUs);
    // Some of its first messages arrive, others do not.
    const roundUs = 2 * (network.delayLeastUs + network.delayMeanUs) + disk.syncMeanUs;
    world.schedule(laid.random.exponential(2 * roundUs), () => {
      if (!this.#isOver && life.process.life === life) {
        laid.strike(life.process);
      }
    });
  }
}
