import type { Progress, ProgressStatus } from "./progress.ts";
import type { Raft } from "./raft.ts";
import type { RoleName } from "./ready.ts";
import type { ConfState, LogIndex, NodeId, Term } from "./types.ts";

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
