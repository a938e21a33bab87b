import { activeRestore } from "../crd/restore.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { whyTooOld } from "../facts/old-members.ts";
import { blockedBy, type MembershipDecision } from "../members/decision.ts";
import { type PlanFacts, planFacts } from "../members/membership-view.ts";
import { decideMembership } from "../members/membership.ts";
import { type Move, planMove } from "../members/move.ts";
import { type ConditionVerdicts, judgeConditions } from "./conditions.ts";
import { withSuspensionPostponed } from "../members/deleted-claims.ts";

interface Circumstances {
  readonly nowMs: number;
  /**
   * Whether a member may be moved to another Kubernetes node. It is false while Kubernetes refuses
   * an action of the operator or the eviction of a pod.
   */
  readonly mayMove: boolean;
  /** True if the observation comes from verdicts that have already postponed a suspension. */
  readonly isSuspensionPostponed?: boolean;
}

/**
 * The conclusions that the operator draws from one observation of a cluster. Its next action and
 * the resource's status are based on them.
 */
export interface Verdicts extends PlanFacts, Circumstances {
  readonly membership: MembershipDecision;
  /** True if deleted claims hold up a suspension. `observation` then has a spec without it. */
  readonly isSuspensionPostponed: boolean;
  /** The next step of moving a member to another Kubernetes node, or null if there is none. */
  readonly move: Move | null;
  /**
   * The resource's status conditions as they would be if Kubernetes had refused none of the
   * operator's actions. The operator plans from these, because conditions that show such a failure
   * would make it reconcile, and retry the refused action, every few seconds.
   */
  readonly conditions: ConditionVerdicts;
}

/**
 * Draws the conclusions from an observation of a cluster: the next membership change, the next move
 * of a member to another Kubernetes node, and the status conditions. It has no side effects.
 */
export function judge(
  observation: ClusterObservation,
  { nowMs, mayMove, isSuspensionPostponed = false }: Circumstances,
): Verdicts {
  const members = planFacts(observation, nowMs);
  const running = withSuspensionPostponed(members);
  if (running !== null) {
    return judge(running, { nowMs, mayMove, isSuspensionPostponed: true });
  }
  // A restore in place relies on knowing all pods of the old cluster, so none is added or removed.
  const isFrozen = activeRestore(observation.cluster) !== null;
  const due: MembershipDecision = isFrozen ? { kind: "idle" } : decideMembership(members);
  const tooOld = whyTooOld(observation);
  const membership =
    tooOld !== null && "message" in due
      ? blockedBy("MembersTooOld", `no member is added, removed or replaced, because ${tooOld}`)
      : due;
  const isIdle = !isFrozen && !observation.cluster.spec.paused && membership.kind === "idle";
  const move = isIdle && mayMove && tooOld === null ? planMove(members) : null;
  const facts = { ...members, mayMove, isSuspensionPostponed, membership, move };
  return { ...facts, conditions: judgeConditions({ ...facts, failure: null }) };
}
