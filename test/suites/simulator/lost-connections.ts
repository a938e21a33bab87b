import type { NodeId } from "../../../src/raft/index.ts";
import type { Random } from "../../support/random.ts";
import type { Check } from "./checks/check.ts";
import type { Life } from "./node.ts";
import type { Simulation } from "./simulation.ts";

/** How many crashes end the connections. In the others, the machine dies with the process. */
const NOTICED_PERCENT = 75;
/** How many faults come with a false alarm about the leader. */
const FALSE_ALARM_PERCENT = 20;

/**
 * Tells members that a peer's connections have ended, as the real transport does: rightly after a
 * crash, and wrongly about a leader that lives. Half of the seeds of every profile have such
 * reports, so that the other half still depend on the election timeout alone.
 */
export class LostConnections implements Check {
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #isOn: boolean;

  constructor(dependencies: { readonly simulation: Simulation }) {
    this.#simulation = dependencies.simulation;
    this.#random = dependencies.simulation.world.random("lost-connections");
    this.#isOn = this.#random.chance(50);
  }

  crashed({ nodeId }: Life): void {
    if (this.#isOn && nodeId !== null && this.#random.chance(NOTICED_PERCENT)) {
      this.#simulation.coverage.add("crashesNoticed");
      for (const life of this.#simulation.lives) {
        this.#report(life, nodeId, this.#random);
      }
    }
  }

  /** Returns a description of the false alarm, or null if there is none this time. */
  raiseFalseAlarm(random: Random): string | null {
    const { leader, lives, network, coverage, options } = this.#simulation;
    const nodeId = leader?.nodeId ?? null;
    if (!this.#isOn || leader === null || nodeId === null || !random.chance(FALSE_ALARM_PERCENT)) {
      return null;
    }
    const percent = random.pick([40, 100]);
    const misled = lives.filter((life) => life !== leader && random.chance(percent));
    // The leader's next message ends the alarm, so it is sometimes held up for a while.
    const silenceUs = options.tickMs * 1000 * random.pick([0, 1, 4]);
    for (const life of misled) {
      network.clog({ from: leader.process.place, to: life.process.place }, silenceUs);
      this.#report(life, nodeId, random);
    }
    coverage.add("falseAlarms");
    return `node ${nodeId} seems gone to nodes ${misled.map((life) => life.nodeId).join(", ")}`;
  }

  #report(life: Life, nodeId: NodeId, random: Random): void {
    const delayUs = random.exponential(this.#simulation.options.tickMs * random.pick([50, 1000]));
    // A peer of release 0.7.0 does not say whether it has restarted, so it never limits the alarms.
    const tellsRun = random.chance(50);
    if (life.nodeId !== nodeId) {
      life.schedule(delayUs, () => life.parts?.transport.lose(nodeId, { tellsRun }));
    }
  }
}
