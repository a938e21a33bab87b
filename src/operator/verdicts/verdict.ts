import type { ClusterObservation } from "../facts/ask.ts";
import type { Assessment } from "../members/assess.ts";
import type { StepFailure } from "./step-failure.ts";
import type { Move } from "../members/move.ts";
import type { MembershipDecision } from "../members/decision.ts";
import type { Condition, ConditionType, RaftCluster } from "../crd/api-types.ts";
import type { Verdict } from "./transients.ts";

/** What the operator knows about a cluster, as the input for computing its status conditions. */
export interface ConditionFacts {
  readonly observation: ClusterObservation;
  readonly assessment: Assessment;
  readonly membership: MembershipDecision;
  /** The next step of moving a member to another Kubernetes node, or null if there is none. */
  readonly move: Move | null;
  readonly nowMs: number;
  /** The operator's refused action that the status conditions should report, if any. */
  readonly failure: StepFailure | null;
}

export const yes = (reason: string, message: string): Verdict => ({
  status: "True",
  reason,
  message,
});
export const no = (reason: string, message: string): Verdict => ({
  status: "False",
  reason,
  message,
});
export const unknown = (reason: string, message: string): Verdict => ({
  status: "Unknown",
  reason,
  message,
});

/** Returns the status condition of this type that the resource currently has. */
export function conditionOf({ status }: RaftCluster, type: ConditionType): Condition | undefined {
  return status?.conditions?.find((condition) => condition.type === type);
}
