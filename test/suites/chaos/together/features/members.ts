import { checkNodes, compareStates } from "../../checks.ts";
import { pause } from "../../faults.ts";
import type { Feature } from "../feature.ts";
import { untilWhole } from "../operator.ts";
import { OwnerClient } from "../owner-client.ts";
import { at, readState, unlessInterrupted } from "../readers.ts";
import type { Stage } from "../stage.ts";
import { VALUE_BYTES_MAX } from "../values.ts";

const STEP_MS = 500;

/**
 * Plays the operator, and checks that no node ends by itself. At the end, every member must start
 * once more, accept writes, and hold exactly the state that the history gives.
 */
export function members(stage: Stage): Feature {
  const { cluster } = stage;
  return {
    serve: async (signal) => {
      while (!signal.aborted) {
        checkNodes(cluster);
        await stage.keepMembers();
        await pause(STEP_MS, signal);
      }
    },
    finish: async () => {
      await Promise.all(cluster.places.map(async (place) => await cluster.kill(place)));
      await Promise.all(cluster.places.map(async (place) => await cluster.startNode(place)));
      await untilWhole(stage);
      using client = new OwnerClient(stage, stage.random("members"));
      await client.mustPut("last", VALUE_BYTES_MAX);
      for (const place of cluster.places) {
        const state = await stage.until(`place ${place} lists all keys`, async () => {
          return await unlessInterrupted(stage, "a last read", readState(at(stage, place)));
        });
        await stage.checkState(`the state of place ${place}`, state);
      }
      const { index, hash } = await compareStates(cluster);
      checkNodes(cluster);
      stage.say(`all members start, and hold the same at index ${index}: ${hash.slice(0, 16)}`);
    },
  };
}
