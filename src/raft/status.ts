import type { Progress } from "./progress.ts";
import type { Raft } from "./raft.ts";
import type { RoleName } from "./ready.ts";
import type { ConfState, LogIndex, NodeId, Term } from "./types.ts";

/**
 * How a member has failed to keep up with its leader for several election timeouts: it has not
 * responded (`silent`), it has stored none of the entries that it lacks (`stalled`), or it stores
 * entries but still lacks some that were committed that long ago (`behind`).
 */
export type Shortfall = "silent" | "stalled" | "behind";

/** What a leader knows of one member. */
export interface ProgressStatus {
  readonly id: NodeId;
  readonly state: "probe" | "replicate" | "snapshot";
  /** The highest log index that the leader knows this member to have stored durably. */
  readonly match: LogIndex;
  /** The index of the next log entry that the leader will send to this member. */
  readonly next: LogIndex;
  /** Entries that the member lacks: the leader's last index minus `match`. */
  readonly lag: number;
  readonly isLearner: boolean;
  readonly isPaused: boolean;
  /**
   * True if the member has responded since the last quorum check, which is at most two election
   * timeouts ago.
   */
  readonly recentActive: boolean;
  /**
   * The index of the snapshot that is being sent to the member; null unless the state is
   * `snapshot`.
   */
  readonly pendingSnapshot: LogIndex | null;
  readonly inflightMessages: number;
  readonly isInflightFull: boolean;
  /**
   * Why the member does not keep up with the leader, or absent if it does. This takes a history to
   * judge, so the algorithm never sets it, and the node that drives the algorithm does.
   */
  readonly shortfall?: Shortfall;
}

export interface RaftStatus {
  readonly id: NodeId;
  readonly term: Term;
  readonly vote: NodeId | null;
  readonly commit: LogIndex;
  readonly applied: LogIndex;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly leader: NodeId | null;
  readonly role: RoleName;
  readonly confState: ConfState;
  /**
   * The replication progress of all members, including this node, in ascending order of ids; null
   * unless this node leads.
   */
  readonly progress: readonly ProgressStatus[] | null;
  /**
   * A configuration change at or below this index may still be unapplied; 0 unless this node leads.
   */
  readonly pendingConfIndex: LogIndex;
  readonly leadTransferee: NodeId | null;
  /** Payload bytes proposed and not applied; 0 unless this node leads. */
  readonly uncommittedBytes: number;
}

export function describeStatus(raft: Raft): RaftStatus {
  const { log, role } = raft;
  const lastIndex = log.lastIndex();
  const isLeader = role.name === "leader";
  return {
    id: raft.id,
    term: raft.term,
    vote: raft.vote,
    commit: log.committed,
    applied: log.applied,
    firstIndex: log.firstIndex(),
    lastIndex,
    leader: raft.leader,
    role: role.name,
    confState: raft.confState,
    progress: isLeader
      ? [...role.progress].map(([id, progress]) => describePeer(id, progress, lastIndex))
      : null,
    pendingConfIndex: isLeader ? role.pendingConfIndex : 0,
    leadTransferee: isLeader ? role.transferee : null,
    uncommittedBytes: isLeader ? role.uncommittedBytes : 0,
  };
}

function describePeer(id: NodeId, progress: Progress, lastIndex: LogIndex): ProgressStatus {
  const { state, match } = progress;
  return {
    id,
    state: state.name,
    match,
    next: progress.next,
    lag: Math.max(0, lastIndex - match),
    isLearner: progress.isLearner,
    isPaused: progress.isPaused(),
    recentActive: progress.recentActive,
    pendingSnapshot: state.name === "snapshot" ? state.pendingIndex : null,
    inflightMessages: progress.inflights.count,
    isInflightFull: progress.inflights.isFull(),
  };
}
