import type { ClusterObservation } from "../facts/ask.ts";
import type { MembershipDecision } from "../members/decision.ts";
import { type PlanFacts, planFacts } from "../members/membership-view.ts";
import { decideMembership } from "../members/membership.ts";
import { type Move, planMove } from "../members/move.ts";
import { type ConditionVerdicts, judgeConditions } from "./conditions.ts";

interface Circumstances {
  readonly nowMs: number;
  /**
   * Whether a member may be moved to another Kubernetes node. It is false while the host refuses a
   * step or the eviction of a pod.
   */
  readonly mayMove: boolean;
}

/**
 * The conclusions that the operator draws from one observation of a cluster. The next step and the
 * status are based on them.
 */
export interface Verdicts extends PlanFacts, Circumstances {
  readonly membership: MembershipDecision;
  /** The next step of moving a member to another Kubernetes node, or null if there is none. */
  readonly move: Move | null;
  /**
   * The conditions as they would be without any step that the host has refused. A plan that saw
   * such failures would retry the steps every few seconds.
   */
  readonly conditions: ConditionVerdicts;
}

/**
 * Draws the conclusions from an observation: the next membership change, the next move of a member,
 * and the conditions. It has no side effects.
 */
export function judge(
  observation: ClusterObservation,
  { nowMs, mayMove }: Circumstances,
): Verdicts {
  const members = planFacts(observation, nowMs);
  const membership = decideMembership(members);
  const isIdle = !observation.cluster.spec.paused && membership.kind === "idle";
  const move = isIdle && mayMove ? planMove(members) : null;
  const facts = { ...members, mayMove, membership, move };
  return { ...facts, conditions: judgeConditions({ ...facts, failure: null }) };
}
