import type { Random } from "../../../support/random.ts";
import type { SimProcess } from "../node.ts";
import type { Simulation } from "../simulation.ts";

/**
 * Takes one step of a rolling upgrade while members come and go. As in a StatefulSet, every process
 * that starts from now on has version 2, so no new member joins with rules that are too old.
 *
 * @returns The processes that must restart now: one old member, and all old spares.
 */
export function continueRollout(simulation: Simulation, random: Random): readonly SimProcess[] {
  const { processes, configurations, definition } = simulation;
  // A new cluster takes the version of any founder, since all founders must have the same module.
  if (definition?.hasBegun !== true) {
    return [];
  }
  const { voters, votersOutgoing, learners } = configurations.latest.confState;
  const isMember = ({ nodeId }: SimProcess): boolean =>
    nodeId !== null && [...voters, ...votersOutgoing, ...learners].includes(nodeId);
  for (const process of processes) {
    process.version = 2;
  }
  const old = processes.filter(({ life }) => life?.version === 1);
  return [...random.take(old.filter(isMember), 1), ...old.filter((process) => !isMember(process))];
}
