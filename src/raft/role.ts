import { Progress } from "./progress.ts";
import type { RaftConfig } from "./config.ts";
import type { AckedIndexes } from "./quorum.ts";
import { ReadQueue } from "./read-queue.ts";
import type { LogIndex, NodeId } from "./types.ts";

/** A node's role, with the state that it needs in that role. `Raft` has the transitions. */
export type Role = FollowerRole | PreCandidateRole | CandidateRole | LeaderRole;

export interface FollowerRole {
  readonly name: "follower";
  leader: NodeId | null;
  /**
   * The lowest index at which this follower has asked its leader for a snapshot, as in raft-rs; 0
   * if it has asked for none.
   */
  requestedSnapshot: LogIndex;
  /** The index up to which this follower's log is known to agree with the leader's log. */
  agreedTo: LogIndex;
  /**
   * The lowest index at which this follower has committed an entry that is known to differ from the
   * leader's; null if there is none. This can happen only after volumes were restored from old
   * copies.
   */
  contradictedAt: LogIndex | null;
  /**
   * The number of heartbeats received since this follower found that its committed entries differ
   * from the leader's log.
   */
  heartbeatsContradicted: number;
}

/**
 * The role of a node that asks whether it would win an election, without raising the term (thesis
 * 9.6).
 */
export interface PreCandidateRole {
  readonly name: "preCandidate";
  readonly votes: Map<NodeId, boolean>;
}

export interface CandidateRole {
  readonly name: "candidate";
  readonly votes: Map<NodeId, boolean>;
}

export class LeaderRole {
  readonly name = "leader";
  /**
   * The replication progress of all members, including this node. It is in ascending order of ids,
   * so that the order of outgoing messages does not depend on the order in which members were
   * added.
   */
  progress: Map<NodeId, Progress> = new Map();
  /** No configuration change is proposed while one at or below this index may be unapplied. */
  pendingConfIndex: LogIndex;
  /** Payload bytes of the entries that were proposed in this term and are not applied. */
  uncommittedBytes = 0;
  transferee: NodeId | null = null;
  readonly reads: ReadQueue;
  readonly matchIndexes: AckedIndexes = {
    ackedIndex: (id) => this.progress.get(id)?.match,
  };
  readonly ackedReads: AckedIndexes = {
    ackedIndex: (id) => this.progress.get(id)?.ackedRead,
  };

  constructor(pendingConfIndex: LogIndex, config: RaftConfig) {
    this.pendingConfIndex = pendingConfIndex;
    this.reads = new ReadQueue(config.maxPendingReads);
  }

  /**
   * Updates the leader's replication progress after a configuration change. It keeps the progress
   * of members that stay, and forgets that of members that were removed, even if the same change
   * added them again. New members are probed from the index `change.next`.
   */
  track(
    members: readonly NodeId[],
    change: {
      readonly dropped: ReadonlySet<NodeId>;
      readonly learners: readonly NodeId[];
      readonly next: LogIndex;
      readonly config: RaftConfig;
    },
  ): void {
    const { config, dropped, learners } = change;
    const tracked = new Map<NodeId, Progress>();
    for (const id of members) {
      const isLearner = learners.includes(id);
      const known = dropped.has(id) ? undefined : this.progress.get(id);
      if (known === undefined) {
        // A new member counts as active; otherwise the next quorum check could depose the leader
        // before the member has responded once.
        tracked.set(
          id,
          new Progress({
            match: 0,
            next: Math.max(change.next, 1),
            isLearner,
            recentActive: true,
            maxInflightMessages: config.maxInflightMessages,
            maxInflightBytes: config.maxInflightBytes,
          }),
        );
      } else {
        known.isLearner = isLearner;
        tracked.set(id, known);
      }
    }
    this.progress = tracked;
  }
}
