import { pause } from "../../faults.ts";
import type { Feature } from "../feature.ts";
import { replaceVolume, untilWhole } from "../operator.ts";
import type { Stage } from "../stage.ts";

/** A member loses its volume. Other faults go on while a new member receives the state. */
export function lostVolumes(stage: Stage): Feature {
  const { cluster } = stage;
  const random = stage.random("lost volumes");
  const lost = stage.tally.required("volumes lost");
  return {
    isDisruptive: true,
    run: async (signal) => {
      await pause(random.between(3000, 15_000), signal);
      while (!signal.aborted) {
        await stage.serially(signal, async () => {
          await untilWhole(stage);
          const place = random.pick(cluster.places);
          await replaceVolume(stage, place);
          lost.add();
          stage.say(`place ${place} has lost its volume`);
        });
        await pause(random.between(40_000, 90_000), signal);
      }
    },
  };
}
