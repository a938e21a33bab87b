import { strandingSentence } from "../facts/placement.ts";
import { findProblems } from "./degraded.ts";
import { hadDiverged } from "../crd/retention.ts";
import { LASTING_BLOCK_REASONS } from "../crd/reasons.ts";
import { volumeGrowth } from "./volume-growth.ts";
import { isRestarting } from "./restarting.ts";
import { rolloutVerdict } from "./rollout.ts";
import { deletionSentence, overduePods } from "./silence.ts";
import type { Verdict } from "./transients.ts";
import { type ConditionFacts, no, unknown, yes, type VerdictOf } from "./verdict.ts";
import { lastingOutageSentence } from "./lasting-outage.ts";
import { appUserVerdict, whyLoginImpossible } from "./founding.ts";

export function scaleBlockedVerdict({
  observation,
  assessment,
  membership,
  failure,
}: ConditionFacts): VerdictOf<"ScaleBlocked"> {
  const { replicas } = observation.cluster.spec;
  if (failure?.blocksScaling === true) {
    return yes("RefusedByLeader", `${failure.step}: ${failure.message}`);
  }
  if (membership.kind === "blocked") {
    return yes(membership.reason, membership.message);
  }
  if (membership.kind === "leaderUnknown") {
    return unknown("LeaderUnknown", "there is no leader, and only a leader can change the members");
  }
  return assessment.identity.kind === "established" || replicas === 1
    ? no("NotBlocked", "spec.replicas can be reached")
    : unknown("NotInitialized", "the cluster starts with one member; others are added to it");
}

export function degradedVerdict(facts: ConditionFacts): VerdictOf<"Degraded"> {
  const { observation, assessment, failure } = facts;
  const { unhealthy } = assessment;
  if (observation.cluster.metadata.deletionTimestamp !== undefined && failure === null) {
    // The operator does not ask the nodes while the cluster is being deleted. So if the status
    // already records that a member's data has diverged from the majority's, that record is kept,
    // because it is what prevents the deletion of the volumes.
    return hadDiverged(observation.cluster)
      ? yes(
          "MemberDiverged",
          "a member had diverged: no volume is deleted, regardless of the retention policy",
        )
      : no("Deleting", deletionSentence(facts));
  }
  const [worst, ...others] = findProblems(facts);
  if (worst !== undefined) {
    // A deleted claim is named beside any other problem, whose usual remedy is to delete a pod. So
    // are old members, because the operator does not repair those.
    const shown = [
      worst,
      ...others.filter(({ reason }) => reason === "ClaimDeleted" || reason === "MembersTooOld"),
    ];
    return yes(worst.reason, shown.map(({ message }) => message).join("; "));
  }
  // A new pod counts as restarting for a while, even if a lasting fault has hit it since.
  const restarting = unhealthy
    .filter((name) => isRestarting(facts, name))
    .map((name) => {
      const reason = assessment.members.find(({ podName }) => podName === name)?.notReadyReason;
      return reason === undefined ? name : `${name} (${reason})`;
    });
  return restarting.length > 0
    ? no("MemberRestarting", `being restarted: ${restarting.join(", ")}`)
    : no("AllMembersHealthy", "no member is known to be unhealthy");
}

/**
 * Computes the status condition Stalled, which is True if the cluster needs human action. The
 * message describes the most serious such problem.
 */
export function stalledVerdict({
  facts,
  available,
  scaleBlocked,
}: {
  readonly facts: ConditionFacts;
  readonly available: Verdict;
  readonly scaleBlocked: Verdict;
}): VerdictOf<"Stalled"> {
  if (facts.observation.cluster.metadata.deletionTimestamp !== undefined) {
    return stalledDeletionVerdict(facts);
  }
  const problem = findProblems(facts).find(({ needsPerson }) => needsPerson);
  if (
    problem !== undefined &&
    problem.reason !== "MembersUnhealthy" &&
    problem.reason !== "ClaimDeleted" &&
    problem.reason !== "AuthNotEnforced"
  ) {
    return yes(problem.reason, problem.message);
  }
  // A pod that is stuck terminating is reported in the status condition Stalled, with the command
  // that helps. The condition Degraded only says that its member is unhealthy.
  const overdue = overduePods(facts);
  if (overdue !== "") {
    return yes("PodStuckTerminating", overdue);
  }
  const whyPodIsMissing = facts.observation.workload?.whyPodIsMissing ?? null;
  if (whyPodIsMissing !== null) {
    return yes("PodRefused", whyPodIsMissing);
  }
  const outage = lastingOutageSentence(facts, available);
  if (outage !== null) {
    return yes(available.status === "Unknown" ? "AdminUnreachable" : "QuorumLost", outage);
  }
  const rollout = rolloutVerdict(facts.observation.cluster);
  if (rollout?.reason === "CanaryFailed") {
    return yes(rollout.reason, rollout.message);
  }
  const growth = volumeGrowth(facts.observation);
  if (growth?.needsPerson === true) {
    return yes("VolumesNotGrowing", growth.message);
  }
  const stranding = strandingSentence(facts.observation);
  if (stranding !== null) {
    return yes("RestartWouldStrandPod", stranding);
  }
  const lasting = LASTING_BLOCK_REASONS.find((reason) => reason === scaleBlocked.reason);
  if (scaleBlocked.status === "True" && lasting !== undefined) {
    return yes(lasting, scaleBlocked.message);
  }
  const noLogin = whyLoginImpossible(facts.observation);
  if (noLogin !== null) {
    return yes("LoginImpossible", noLogin);
  }
  const noSecret = facts.observation.awaitedUser?.problem && appUserVerdict(facts.observation);
  if (noSecret) {
    return yes("AppSecretMissing", noSecret.message);
  }
  // A deleted claim comes last, because the other problems stand in the way of its rescue.
  return problem?.reason === "ClaimDeleted"
    ? yes(problem.reason, problem.message)
    : no("NotStalled", "nothing needs human action");
}

function stalledDeletionVerdict(facts: ConditionFacts): VerdictOf<"Stalled"> {
  const { failure } = facts;
  if (failure?.needsPerson === true) {
    return yes("StepFailed", `${failure.step}: ${failure.message}`);
  }
  return overduePods(facts) === ""
    ? no("Deleting", "the resource is being deleted")
    : yes("PodStuckTerminating", deletionSentence(facts));
}
