import { createFaults, pause } from "../../faults.ts";
import type { Feature } from "../feature.ts";
import type { Stage } from "../stage.ts";

/**
 * The names of faults in faults.ts. A cut log makes a member that was down need a snapshot. It
 * comes first because it needs a leader.
 */
const KINDS = ["cut log", "kill leader", "kill one", "kill all"];

/** Kills members with SIGKILL and starts them again: each kind of kill once, then by weight. */
export function kills(stage: Stage): Feature {
  const random = stage.random("kills");
  const faults = createFaults({ kills: 0, leaderKills: 0 })
    .filter(({ name }) => KINDS.includes(name))
    .sort((left, right) => KINDS.indexOf(left.name) - KINDS.indexOf(right.name))
    .map((fault) => ({ fault, done: stage.tally.required(`faults of the kind "${fault.name}"`) }));
  return {
    isDisruptive: true,
    run: async (signal) => {
      while (!signal.aborted) {
        await pause(random.between(2000, 10_000), signal);
        await stage.serially(signal, async () => {
          const due = faults.filter(({ done }) => done.count === 0);
          const drawn = random.weighted(faults.map((one) => [one.fault.weight, one] as const));
          for (const { fault, done } of due.length > 0 ? due.slice(0, 2) : [drawn]) {
            const what = await fault.run({
              cluster: stage.cluster,
              random: (bound) => random.below(bound),
              signal,
            });
            if (what !== null) {
              done.add();
              stage.say(what);
            }
          }
        });
      }
    },
  };
}
