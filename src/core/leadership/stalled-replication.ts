import type { RaftStatus } from "../../raft/index.ts";
import type { Logger } from "../../utils/logger.ts";
import type { RaftCore } from "../raft-core.ts";

/** How many election timeouts a leader may fail to get any entry to any voter. */
const STALLED_TIMEOUTS_MAX = 3;

export interface StalledReplicationDependencies {
  readonly core: Pick<RaftCore, "isLeader" | "status" | "stepDown">;
  readonly storage: { appliedIndex(): number; lastIndex(): number };
  readonly logger: Logger;
}

/**
 * Makes a leader step down whose heartbeats arrive but whose entries do not, as happens when its
 * network loses large packets. Its heartbeats would otherwise keep the others from electing a
 * leader that can commit. A transfer is no way out, because it needs a follower with the whole log.
 */
export class StalledReplication {
  readonly #electionTicks: number;
  readonly #dependencies: StalledReplicationDependencies;
  #progress = 0;
  #stalledTicks = 0;

  constructor(
    options: { readonly electionTicks: number },
    dependencies: StalledReplicationDependencies,
  ) {
    this.#electionTicks = options.electionTicks;
    this.#dependencies = dependencies;
  }

  /** Must be called in the run loop, so that time spent waiting for the own disk does not count. */
  tick(): void {
    const { core, storage, logger } = this.#dependencies;
    const isWaiting = core.isLeader() && storage.lastIndex() > storage.appliedIndex();
    const acknowledged = isWaiting ? acknowledgedByOthers(core.status()) : null;
    // A leader that is working through a backlog of committed entries has nothing to send.
    const progress = acknowledged === null ? null : acknowledged + storage.appliedIndex();
    this.#stalledTicks = progress === this.#progress ? this.#stalledTicks + 1 : 0;
    this.#progress = progress ?? 0;
    if (this.#stalledTicks >= STALLED_TIMEOUTS_MAX * this.#electionTicks) {
      this.#stalledTicks = 0;
      logger.warn("stepping down, because the followers answer heartbeats but receive no entries");
      core.stepDown();
    }
  }
}

/**
 * Returns the sum of the indexes that the other voters have acknowledged. Returns null if they
 * could not do without this leader, because too few respond or have the cluster's state.
 */
function acknowledgedByOthers({ id, progress, confState }: RaftStatus): number | null {
  const others = (progress ?? []).filter(
    (peer) =>
      peer.id !== id &&
      peer.recentActive &&
      peer.state !== "snapshot" &&
      confState.voters.includes(peer.id),
  );
  return 2 * others.length > confState.voters.length
    ? others.reduce((sum, { match }) => sum + match, 0)
    : null;
}
