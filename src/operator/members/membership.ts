import { assertNever } from "../../utils/assert.ts";
import { blockedBy, waitIn } from "./decision.ts";
import type { MembershipDecision } from "./decision.ts";
import { continueGuardedReplacement, startGuardedReplacement } from "./guarded-replacement.ts";
import { correctMovedAddress, removeLearner } from "./learner.ts";
import type { MembershipView, PlanFacts } from "./membership-view.ts";
import {
  continueReplacement,
  lostMembers,
  resumeReplacement,
  startReplacement,
} from "./replace.ts";
import { continueRemoval, startRemoval, victimOf } from "./scale-in.ts";
import { continueAddition, resumeAddition, startAddition } from "./scale-out.ts";
import { keepsClientsOut } from "../crd/admission.ts";
import { whyExtraMemberStays } from "./spread.ts";
import { clearCancelledPods } from "./upcoming-pods.ts";

/**
 * Decides the next step of changing the members. Only one membership change runs at a time: the
 * current one is completed or undone before another begins. A step that adds, promotes or removes a
 * member is a call to the leader, which proposes it as a Raft ConfChange.
 */
export function decideMembership(facts: PlanFacts): MembershipDecision {
  const { view } = facts;
  if (view === null) {
    return withoutView(facts);
  }
  const decision = withCleanUp(decide(view), clearCancelledPods(view, facts));
  // A new member would serve clients at once, because its empty volume is never barred.
  if (decision.kind !== "idle" && keepsClientsOut(facts.observation.admission)) {
    return waitIn(null, "the members are changed once the clients have been admitted");
  }
  return decision.kind === "act" && !view.isSettled
    ? waitIn(decision.phase, `${decision.message}; waiting until the leader's member list is final`)
    : decision;
}

/** Cancelled pods hold up no other change, but the cluster is not at rest until they are gone. */
function withCleanUp(
  change: MembershipDecision,
  cleanUp: MembershipDecision | null,
): MembershipDecision {
  const isDue = change.kind === "idle" || (change.kind !== "act" && cleanUp?.kind === "act");
  return isDue ? (cleanUp ?? change) : change;
}

function withoutView({ observation, assessment }: PlanFacts): MembershipDecision {
  const { status, spec } = observation.cluster;
  const isDue =
    (status?.operation !== undefined && status.operation.type !== "Bootstrap") ||
    assessment.quorum.voters !== spec.replicas;
  return assessment.identity.kind === "established" && assessment.leader === null && isDue
    ? { kind: "leaderUnknown" }
    : { kind: "idle" };
}

function decide(view: MembershipView): MembershipDecision {
  const { operation, leader } = view;
  if (leader.joint) {
    return waitIn("Promoting", "waiting until the change of the configuration is complete");
  }
  const stray = view.learners.find(({ nodeID }) => nodeID !== operation?.nodeID);
  if (operation !== null && stray !== undefined) {
    return removeLearner(
      view,
      stray,
      `node ${stray.nodeID} is not part of the current operation, which is about node ${operation.nodeID}`,
    );
  }
  switch (operation?.type) {
    case "AddMember":
      return continueAddition(view, operation);
    case "RemoveMember":
      return operation.scrub === undefined
        ? continueRemoval(view, operation)
        : continueGuardedReplacement(view, operation, operation.scrub);
    case "ReplaceMember":
      return continueReplacement(view, operation);
    case undefined:
      return startNextChange(view);
    default:
      return assertNever(operation);
  }
}

function startNextChange(view: MembershipView): MembershipDecision {
  const [learner] = view.learners;
  const moved = correctMovedAddress(view);
  if (moved !== null) {
    return moved;
  }
  const lost = lostMembers(view);
  if (learner !== undefined) {
    const rival = view.voters.find(({ ordinal }) => ordinal === learner.ordinal);
    return rival === undefined
      ? resumeAddition(view, learner)
      : resumeReplacement(view, rival, learner);
  }
  const surplus = view.voters.length - view.target;
  const victim = surplus > 0 ? victimOf(view) : null;
  // A member that has lost its volume is normally replaced, but not if it is the one that scaling
  // in is about to remove anyway.
  const [toReplace] = lost.filter(({ nodeID }) => nodeID !== victim?.nodeID);
  if (toReplace !== undefined) {
    return startReplacement(view, toReplace);
  }
  const replacement = startGuardedReplacement(view);
  if (replacement?.kind === "act") {
    return replacement;
  }
  if (replacement !== null && view.permanentlyDamagedVoters.length > 0) {
    return replacement;
  }
  // A replacement that is blocked does not hold up scaling, which may be what it is waiting for.
  const scaling =
    victim === null
      ? startGrowth(view)
      : (whyExtraMemberStays(view, victim) ?? startRemoval(view, victim));
  const isScrubbing = victim !== null && scaling.kind === "wait";
  return scaling.kind === "act" || isScrubbing ? scaling : (replacement ?? scaling);
}

/** Adds a member if the cluster lacks one, or needs an extra one for a change of its volumes. */
function startGrowth(view: MembershipView): MembershipDecision {
  const { voters, spec, volumeChange } = view;
  if (voters.length >= view.target) {
    const refusal = volumeChange?.refusal ?? null;
    return refusal === null
      ? { kind: "idle" }
      : blockedBy("ReplacementRefused", `the volumes are not replaced, because ${refusal}`);
  }
  if (view.hasCanary && !view.lacksThirdVoter) {
    return waitIn(null, "no member is added until the new pod template has passed its test");
  }
  return volumeChange?.isTemplateCurrent === false && voters.length >= spec.replicas
    ? waitIn(null, "waiting until the StatefulSet creates claims as spec.storage says")
    : startAddition(view);
}
