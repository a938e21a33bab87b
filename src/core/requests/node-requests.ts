import type { LogIndex, NodeId, Term } from "../../raft/index.ts";
import type { CommandResult } from "../../state-machine/types.ts";
import type { MemberAddress } from "../../storage/types.ts";

/** `deadlineMs` is an absolute time on the scale of the clock's `now()`. */
export interface RequestOptions {
  readonly deadlineMs: number;
  readonly signal?: AbortSignal;
  /**
   * Who asks, for example the address of its connection. On a full volume, small writes of
   * different clients take turns.
   */
  readonly client?: string | undefined;
}

export interface ProposalResult {
  readonly index: LogIndex;
  readonly term: Term;
  readonly result: CommandResult;
}

/**
 * Membership calls are fenced: they fail unless `configurationIndex` is still that of the current
 * member book.
 */
export interface MembershipCall extends RequestOptions {
  readonly configurationIndex: LogIndex;
}

export interface AddLearnerRequest extends MembershipCall {
  readonly member: MemberAddress;
}

export interface AddPeerRequest extends MembershipCall {
  readonly nodeId: NodeId;
  /** The voter that is removed in the same change, or null. */
  readonly replacesNodeId: NodeId | null;
}

export interface RemovePeerRequest extends MembershipCall {
  readonly nodeId: NodeId;
}

export interface TransferLeadershipRequest extends RequestOptions {
  /** Null: the connected voter with the longest log. */
  readonly nodeId: NodeId | null;
  /** The configuration that the caller planned on. Null or left out: any. */
  readonly configurationIndex?: LogIndex | null;
}

/** A hash of the whole applied state. It is equal on all members at the same index. */
export interface StateHash {
  readonly index: LogIndex;
  /** SHA-256. */
  readonly hash: Uint8Array;
}
