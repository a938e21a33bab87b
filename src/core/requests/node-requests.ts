import type { LogIndex, NodeId, Term } from "../../raft/index.ts";
import type { CommandResult } from "../../state-machine/types.ts";
import type { MemberAddress } from "../../storage/types.ts";
import type { Premise } from "./premise.ts";

/**
 * The options of any request to a node. `deadlineMs` is an absolute time on the scale of the
 * clock's `now()`.
 */
export interface RequestOptions {
  readonly deadlineMs: number;
  readonly signal?: AbortSignal | undefined;
  /**
   * Identifies the client, for example by the address of its connection. On a nearly full volume,
   * the small writes of different clients are accepted round-robin.
   */
  readonly client?: string | undefined;
  /**
   * True if the caller can turn to another member. A proposal or read then fails as soon as
   * `NodeStatus.serving` is `refusing`, instead of waiting until its deadline. Default false.
   */
  readonly failsFast?: boolean | undefined;
  /**
   * Is called if a proposal has failed with OUTCOME_UNKNOWN, and this node later applies it after
   * all. The node cannot tell that if it receives the entry as part of a snapshot. The callback
   * runs in the run loop, and must not throw.
   */
  readonly onLateResult?: ((result: CommandResult) => void) | undefined;
  /**
   * Is called just before a proposal resolves, with the time that this node's state machine took
   * for each command of the same batch. That time is in ticks, and excludes writes to the disk. The
   * callback runs in the run loop, and must not throw.
   */
  readonly onApplied?: ((ticks: number) => void) | undefined;
  /** The proposal fails with NOT_LEADER or PROPOSAL_DROPPED unless this is known to hold. */
  readonly premise?: Premise | undefined;
  /** @internal True if the member has built the entry itself, so it skips `prepareProposal`. */
  readonly isPrepared?: boolean | undefined;
}

/** The options of a request that has a default timeout. */
export interface CallOptions extends Partial<RequestOptions> {
  /** How long the request may take. If `deadlineMs` is given too, the earlier end counts. */
  readonly timeoutMs?: number | undefined;
}

export interface ProposalResult {
  readonly index: LogIndex;
  readonly term: Term;
  readonly result: CommandResult;
}

/**
 * Membership calls are fenced: they fail unless `configurationIndex` is still the log index of the
 * current configuration.
 */
export interface MembershipCall extends RequestOptions {
  readonly configurationIndex: LogIndex;
}

export interface AddLearnerRequest extends MembershipCall {
  readonly member: MemberAddress;
}

export interface AddPeerRequest extends MembershipCall {
  readonly nodeId: NodeId;
  /**
   * The voter that is removed in the same configuration change that promotes the new voter, or null
   * if none is removed.
   */
  readonly replacesNodeId: NodeId | null;
}

export interface RemovePeerRequest extends MembershipCall {
  readonly nodeId: NodeId;
}

export interface TransferLeadershipRequest extends RequestOptions {
  /** The node that should lead. Null chooses the connected voter with the longest log. */
  readonly nodeId: NodeId | null;
  /**
   * The index of the configuration on which the caller planned the transfer. If it is null or
   * omitted, any configuration is accepted.
   */
  readonly configurationIndex?: LogIndex | null;
}

/** A hash of the whole applied state. It is equal on all members at the same index. */
export interface StateHash {
  readonly index: LogIndex;
  /** The SHA-256 digest of the state. */
  readonly hash: Uint8Array;
}
