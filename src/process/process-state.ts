import type { MemberDivergence } from "../api/process-control.ts";

/** Why a member is withdrawn from service. A member can be both diverged and abandoned. */
export interface Withdrawal {
  /** The most recent reason, as users see it. */
  readonly sentence: string;
  /** Where the member's log or state differs from the majority's, or null if it does not. */
  readonly divergence: MemberDivergence | null;
  /** True while the member's cluster is known to have been replaced by a new cluster. */
  readonly isAbandoned: boolean;
}

/** The facts that a new reason for a withdrawal adds to the earlier ones. */
export interface WithdrawalCause {
  readonly divergence?: MemberDivergence;
  readonly isAbandoned?: true;
}

/**
 * Whether a node process may serve, and whether it is ending. The state only moves to the right:
 *
 *     active --> withdrawn --> stopping --> restarting     (any step can be skipped)
 *
 * No transition removes a withdrawal, so a withdrawn member never serves again in this process.
 */
export type ProcessState =
  /** The process serves as soon as it has an identity and its node has started. */
  | { readonly kind: "active" }
  /** The process serves neither clients nor peers, only its admin port. */
  | { readonly kind: "withdrawn"; readonly withdrawal: Withdrawal }
  | EndingState;

/** The process shuts down. Unless it is withdrawn, it still answers requests while it does. */
interface EndingState {
  /** "restarting" means that the node is to be started again after the shutdown. */
  readonly kind: "stopping" | "restarting";
  readonly withdrawal: Withdrawal | null;
}

export type Ending = EndingState["kind"];

export function isEnding(state: ProcessState): state is EndingState {
  return state.kind === "stopping" || state.kind === "restarting";
}

/** Returns why the member is withdrawn, also during a shutdown, or null if it is not withdrawn. */
export function withdrawalOf(state: ProcessState): Withdrawal | null {
  return state.kind === "active" ? null : state.withdrawal;
}

/**
 * Withdraws the member. The new sentence replaces an earlier one, but an earlier divergence or
 * abandonment is kept. A shutdown that has begun continues.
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

/** Records that the member's cluster is not abandoned after all. The member stays withdrawn. */
export function withoutAbandonment(state: ProcessState): ProcessState {
  return state.kind === "active" || state.withdrawal === null
    ? state
    : { kind: state.kind, withdrawal: { ...state.withdrawal, isAbandoned: false } };
}

/** Begins or continues the shutdown. A restart takes precedence over a stop, in either order. */
export function toEnding(state: ProcessState, ending: Ending): ProcessState {
  return {
    kind: state.kind === "restarting" ? "restarting" : ending,
    withdrawal: withdrawalOf(state),
  };
}
