import type { ClusterObservation } from "../facts/ask.ts";
import type { Assessment } from "../members/assess.ts";
import type { StepFailure } from "./step-failure.ts";
import type { Move } from "../members/move.ts";
import type { MembershipDecision } from "../members/decision.ts";
import type { Condition, ConditionType, RaftCluster } from "../crd/api-types.ts";
import { type ClusterReasons, copied, type CopiedReason } from "../crd/reasons.ts";
import type { Verdict } from "./transients.ts";

/** What the operator knows about a cluster, as the input for computing its status conditions. */
export interface ConditionFacts {
  readonly observation: ClusterObservation;
  readonly assessment: Assessment;
  readonly membership: MembershipDecision;
  /** The next step of moving a member to another Kubernetes node, or null if there is none. */
  readonly move: Move | null;
  readonly nowMs: number;
  /** True if the spec asks for a suspension that has to wait because of deleted claims. */
  readonly isSuspensionPostponed: boolean;
  /** The operator's refused action that the status conditions should report, if any. */
  readonly failure: StepFailure | null;
}

/** The statuses and reasons that a condition may have, all of which the manual explains. */
export type VerdictOf<Type extends ConditionType> =
  | {
      [Status in keyof ClusterReasons[Type]]: Verdict<
        Status,
        ClusterReasons[Type][Status] | CopiedReason
      >;
    }[keyof ClusterReasons[Type]]
  | Verdict<Condition["status"], CopiedReason>;

/** Returns the verdict that leaves a stored condition as it is. */
export function kept({
  status,
  reason,
  message,
}: Condition): Verdict<Condition["status"], CopiedReason> {
  return { status, reason: copied(reason), message };
}

export const yes = <const Reason>(reason: Reason, message: string): Verdict<"True", Reason> => ({
  status: "True",
  reason,
  message,
});
export const no = <const Reason>(reason: Reason, message: string): Verdict<"False", Reason> => ({
  status: "False",
  reason,
  message,
});
export const unknown = <const Reason>(
  reason: Reason,
  message: string,
): Verdict<"Unknown", Reason> => ({
  status: "Unknown",
  reason,
  message,
});

/** Returns the status condition of this type that the resource currently has. */
export function conditionOf({ status }: RaftCluster, type: ConditionType): Condition | undefined {
  return status?.conditions?.find((condition) => condition.type === type);
}
