import type { LogIndex, NodeId } from "../raft/types.ts";

/** Why a request to a node failed, with the facts that the caller needs to react. */
export type RaftErrorDetail =
  | { readonly code: "STORAGE" }
  | { readonly code: "TRANSPORT" }
  /**
   * The Raft algorithm refused the request: for example, a configuration change is already pending,
   * or the configuration is not the one that the caller planned on.
   */
  | {
      readonly code: "RAFT";
      readonly reason:
        | "confChangeRefused"
        | "configurationChanged"
        | "wouldLoseQuorum"
        | "learnerBehind"
        | "notAMember"
        | "idReused"
        /** The address or the volume belongs to another member. */
        | "memberConflict"
        /**
         * The request is invalid in any configuration, because it names a member without an address
         * or without a volume id, or an address at which another node answers.
         */
        | "invalidMember"
        | "transferRefused";
    }
  /** The state machine refused the command, or failed. */
  | { readonly code: "STATE_MACHINE"; readonly rejection: string }
  | { readonly code: "NOT_LEADER"; readonly leader: NodeId | null }
  /**
   * The proposal was never appended, or another entry replaced it, so it is safe to propose again.
   * The reasons `expired` and `cancelled` mean that the deadline passed, or the caller's signal
   * fired, before the proposal was appended.
   */
  | {
      readonly code: "PROPOSAL_DROPPED";
      readonly reason: ProposalDropReason;
    }
  /**
   * The deadline passed or the node stopped after the proposal may have been appended, so it may
   * still commit.
   */
  | { readonly code: "OUTCOME_UNKNOWN"; readonly index: LogIndex | null }
  | { readonly code: "STOPPED" };

export type ProposalDropReason =
  | "noLeader"
  /** A leader is known, but this member cannot serve. Only requests with `failsFast` get this. */
  | "cannotServe"
  | "queueFull"
  | "tooLarge"
  /** Proposals are refused until disk space is freed. */
  | "noSpace"
  | "transferring"
  | "overwritten"
  | "expired"
  | "cancelled";

export type RaftErrorCode = RaftErrorDetail["code"];

export class RaftError extends Error {
  override readonly name = "RaftError";
  readonly detail: RaftErrorDetail;

  constructor(message: string, detail: RaftErrorDetail, options?: ErrorOptions) {
    super(message, options);
    this.detail = detail;
  }

  get code(): RaftErrorCode {
    return this.detail.code;
  }
}

/** A request had no effect, because this member cannot serve. */
export class RefusalError extends RaftError {
  constructor(cause: string, reason: "noLeader" | "cannotServe") {
    super(`this member cannot serve, so use another one: ${cause}`, {
      code: "PROPOSAL_DROPPED",
      reason,
    });
  }
}
