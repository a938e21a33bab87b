import type { ConfState, LogIndex, NodeId, ProgressStatus, RoleName, Term } from "../raft/index.ts";
import type { MemberBook } from "../storage/types.ts";
import type { FormatStatus } from "./members/format-agreement.ts";
import type { IncomingSnapshot } from "./snapshots/incoming-snapshots.ts";

/** The part of a NodeStatus that is cheap to read. */
export type NodePosition = Pick<NodeStatus, "nodeId" | "clusterId" | "term">;

/**
 * The state of one node at one moment. Everything except `memberBook` and `applied` is volatile.
 */
export interface NodeStatus {
  readonly nodeId: NodeId;
  readonly clusterId: string;
  readonly role: RoleName;
  readonly leader: NodeId | null;
  readonly term: Term;
  readonly commit: LogIndex;
  /** Applied to the state machine and on disk. */
  readonly applied: LogIndex;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly confState: ConfState;
  readonly memberBook: MemberBook;
  /** Null unless this node leads. */
  readonly progress: readonly ProgressStatus[] | null;
  readonly leadTransferee: NodeId | null;
  /**
   * True on a leader whose log contains a membership change that is not in force yet, or may
   * contain one because the leader was just elected. `confState` is not final then.
   */
  readonly isChangePending: boolean;
  /** The snapshot that a peer is sending to this node; null if there is none. */
  readonly incomingSnapshot: IncomingSnapshot | null;
  /** This node has given up its applied state and waits for a snapshot: it serves nothing. */
  readonly isStateMissing: boolean;
  /** Which peer refuses this node, and why. Null if none does, or while there is a leader. */
  readonly refusal: string | null;
  readonly formats: FormatStatus;
  readonly pendingProposals: number;
  readonly pendingProposalBytes: number;
  readonly pendingReads: number;
  readonly inboxMessages: number;
  readonly missedTicks: number;
  /**
   * How long the current turn has been writing. Meanwhile this node answers nobody and, as a
   * leader, sends no heartbeats.
   */
  readonly turnMs: number;
}
