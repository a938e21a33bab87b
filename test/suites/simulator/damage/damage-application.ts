import { KvStateMachine } from "../../../../src/state-machine/kv/kv-state-machine.ts";
import { type Application, createKvApplication } from "../application.ts";
import type { SimOptions } from "../options.ts";

/** The default state machine, which waits for the repair of damaged values. */
export function createDamageApplication(options: SimOptions): Application {
  return {
    ...createKvApplication(options),
    createStateMachine: (life, { store }) =>
      new KvStateMachine(
        {
          cacheBytesMax: options.cacheBytesMax,
          // Only the newer layout has large values. One member begins with the older one.
          mayStoreOnce: () => life.process.place !== 2 || life.number > 1,
          latestValueBytesMax: 1,
        },
        { store, repairs: life.integrity?.repair ?? null, yieldToIo: () => life.sleep(1) },
      ),
  };
}
