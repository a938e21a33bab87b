import type { MemberDivergence } from "../api/process-control.ts";

/**
 * Why a member is withdrawn from service. Two causes can hold at once: its data differs from the
 * majority's, and its cluster was replaced in a disaster recovery.
 */
export interface Withdrawal {
  /** The most recent reason why the member was taken out of service, as it is shown to users. */
  readonly sentence: string;
  /** Where the member's log or state differs from the majority's, or null if it does not. */
  readonly divergence: MemberDivergence | null;
  /** True while the member's cluster is known to have been replaced by a new cluster. */
  readonly isAbandoned: boolean;
}

/**
 * What a new reason for taking a member out of service adds to the earlier reasons: that its data
 * has diverged, or that its cluster was replaced.
 */
export interface WithdrawalCause {
  readonly divergence?: MemberDivergence;
  readonly isAbandoned?: true;
  /** The member only pauses, and is about to restart as the first one of a new cluster. */
  readonly isRecovering?: true;
}

/**
 * Whether a node process may serve, and whether it is ending. The state only moves to the right:
 *
 *     active --> withdrawn --> stopping --> restarting     (any step can be skipped)
 *
 * No transition removes a withdrawal, so a withdrawn member never serves again in this process.
 */
export type ProcessState =
  /**
   * The process serves as soon as its volume belongs to a cluster and its Raft node has started.
   */
  | { readonly kind: "active" }
  /** The process serves neither clients nor peers, only its admin port. */
  | { readonly kind: "withdrawn"; readonly withdrawal: Withdrawal }
  | EndingState;

/**
 * The process shuts down. Unless it was taken out of service before, it still answers requests
 * while it does.
 */
interface EndingState {
  /** "restarting" means that the node is to be started again after the shutdown. */
  readonly kind: "stopping" | "restarting";
  readonly withdrawal: Withdrawal | null;
}

export type Ending = EndingState["kind"];

export function isEnding(state: ProcessState): state is EndingState {
  return state.kind === "stopping" || state.kind === "restarting";
}

/**
 * Returns why the member was taken out of service, also during a shutdown, or null if it was not.
 */
export function withdrawalOf(state: ProcessState): Withdrawal | null {
  return state.kind === "active" ? null : state.withdrawal;
}

/**
 * Takes the member out of service. `sentence` replaces any earlier reason shown to users, but an
 * earlier finding that its data has diverged or its cluster was replaced is kept. A shutdown that
 * has begun continues.
 */
export function toWithdrawn(
  state: ProcessState,
  sentence: string,
  cause: WithdrawalCause = {},
): ProcessState {
  const earlier = withdrawalOf(state);
  const withdrawal = {
    sentence,
    divergence: cause.divergence ?? earlier?.divergence ?? null,
    isAbandoned: cause.isAbandoned ?? earlier?.isAbandoned ?? false,
  };
  return isEnding(state) ? { kind: state.kind, withdrawal } : { kind: "withdrawn", withdrawal };
}

/**
 * Clears the record that this member's cluster was replaced by a new one in a disaster recovery,
 * for when the cluster was not replaced after all. A member that was taken out of service stays out
 * of service.
 */
export function withoutAbandonment(state: ProcessState): ProcessState {
  return state.kind === "active" || state.withdrawal === null
    ? state
    : { kind: state.kind, withdrawal: { ...state.withdrawal, isAbandoned: false } };
}

/**
 * Returns the state of a process that is shutting down, either to stop or to restart. If both are
 * requested, the process restarts, whichever request came first.
 */
export function toEnding(state: ProcessState, ending: Ending): ProcessState {
  return {
    kind: state.kind === "restarting" ? "restarting" : ending,
    withdrawal: withdrawalOf(state),
  };
}
