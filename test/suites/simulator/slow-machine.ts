import type { StateMachine } from "../../../src/state-machine/types.ts";
import type { Life } from "./life.ts";
import type { Simulation } from "./simulation.ts";

/**
 * Lets simulated time pass in some batches of commands, until the faults end. The real state
 * machine then stops early, and its member postpones the other entries.
 */
export function slowDown(
  machine: StateMachine,
  { life, simulation }: { readonly life: Life; readonly simulation: Simulation },
): void {
  const { slowBatchPercent, tickMs } = simulation.options;
  if (slowBatchPercent === 0) {
    return;
  }
  const random = simulation.world.random(`batches-${life.process.place}-${life.number}`);
  const apply = machine.apply.bind(machine);
  machine.apply = async (commands, batch) => {
    if (!simulation.haveFaultsEnded && random.chance(slowBatchPercent)) {
      await life.sleep(1000 * tickMs * (0.5 + random.unit()));
    }
    const results = await apply(commands, batch);
    if (results.length < commands.length && batch.isTimeUp?.() === true) {
      simulation.coverage.add("batchesCutShort");
    }
    return results;
  };
}
