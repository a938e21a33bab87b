import type { RaftNode } from "../../node.ts";
import type { RowAdministration } from "../../state-machine/row-inspection.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { LeaderChore } from "./leader-chore.ts";

const POLL_INTERVAL_MS = 100;
const PAUSE_MS = 2000;
const STEP_TIMEOUT_MS = 10_000;

export interface IndexBuildingDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "propose">;
  readonly administration: Pick<RowAdministration, "indexStep">;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Lets the leader propose the steps that build and delete the indexes of a row machine. Only one
 * is in flight, so a client's command waits for one step at most. The position is part of the
 * state, so a new leader continues where the last one has stopped.
 */
export function buildIndexes(dependencies: IndexBuildingDependencies): Disposable {
  const { node, administration, clock, logger } = dependencies;
  const proposeAll = async (): Promise<void> => {
    for (let step = administration.indexStep(); step !== null && node.isLeader();) {
      const deadlineMs = clock.now() + STEP_TIMEOUT_MS;
      await node.propose(step, { deadlineMs, client: "indexes", isPrepared: true });
      step = administration.indexStep();
    }
  };
  return new LeaderChore(
    {
      pollIntervalMs: POLL_INTERVAL_MS,
      pauseMs: PAUSE_MS,
      poll: () => (administration.indexStep() === null ? null : proposeAll),
      logFailure: (err) => logger.warn("the build of an index is delayed", { err }),
    },
    dependencies,
  );
}
