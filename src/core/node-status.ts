import type { ConfState, LogIndex, NodeId, ProgressStatus, RoleName, Term } from "../raft/index.ts";
import type { MemberBook } from "../storage/types.ts";
import type { FormatStatus } from "./members/format-agreement.ts";
import type { Serving } from "./serving-watch.ts";
import type { IncomingSnapshot } from "./snapshots/incoming-snapshots.ts";

/** The part of a NodeStatus that is cheap to read. */
export type NodePosition = Pick<NodeStatus, "nodeId" | "clusterId" | "term">;

/**
 * The status of one node at one moment. Only `memberBook` and `applied` are sure to survive a
 * restart.
 */
export interface NodeStatus {
  readonly nodeId: NodeId;
  readonly clusterId: string;
  readonly role: RoleName;
  readonly leader: NodeId | null;
  readonly term: Term;
  readonly commit: LogIndex;
  /** The last index that is applied to the state machine and on disk. */
  readonly applied: LogIndex;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly confState: ConfState;
  readonly memberBook: MemberBook;
  /** The replication progress of each member; null unless this node leads. */
  readonly progress: readonly ProgressStatus[] | null;
  readonly leadTransferee: NodeId | null;
  /**
   * True on a leader whose log contains a membership change that is not in force yet, or may
   * contain one because the leader was just elected. `confState` is not final then.
   */
  readonly isChangePending: boolean;
  /** The snapshot that a peer is sending to this node; null if there is none. */
  readonly incomingSnapshot: IncomingSnapshot | null;
  /**
   * True if this node has deleted its applied state and waits for a snapshot. It serves nothing
   * meanwhile.
   */
  readonly isStateMissing: boolean;
  /**
   * Says which peer refuses this node's connection, and why. It is null if no peer does, or while a
   * leader is known.
   */
  readonly refusal: string | null;
  /** Whether this node can serve requests that need the leader, and why not. */
  readonly serving: Serving;
  readonly formats: FormatStatus;
  readonly pendingProposals: number;
  readonly pendingProposalBytes: number;
  readonly pendingReads: number;
  readonly inboxMessages: number;
  readonly missedTicks: number;
  /**
   * How long the run loop's current iteration has lasted, which is mostly time spent writing.
   * Meanwhile this node answers nobody and, as a leader, sends no heartbeats.
   */
  readonly turnMs: number;
}
