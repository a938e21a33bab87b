import type { ConditionFacts } from "./verdict.ts";
import { historyBoundsOf, isBounded } from "../crd/compaction.ts";
import { DEGRADED_REASONS, type DegradedReason } from "../crd/reasons.ts";
import { divergedSentence } from "../members/diverged.ts";
import { type PodObservation, RAN_WELL_MS } from "../facts/host.ts";
import type { ClusterObservation, ObservedPod } from "../facts/ask.ts";
import {
  hasTooManyDamagedVoters,
  noGoodCopySentence,
  permanentDamageSentence,
} from "./data-intact.ts";
import { whyOpen } from "./member-auth.ts";
import { isRestarting } from "./restarting.ts";
import { nameWithSilence } from "./silence.ts";
import { deletedClaimsSentence } from "./deleted-claims.ts";
import { whyTooOld } from "../facts/old-members.ts";
import { whyStuckOnOldMembers } from "./members-too-old.ts";
import { missingSecretsSentence } from "./missing-secrets.ts";

interface Finding {
  readonly message: string;
  /**
   * True if the problem needs human action, because it ends neither by itself nor through a change
   * that the operator is making. The status condition Stalled then reports it.
   */
  readonly needsPerson: boolean;
}

interface Problem extends Finding {
  readonly reason: DegradedReason;
}

/** An unready pod with at least this many restarts counts as crash-looping, not as slow. */
const CRASH_LOOP_RESTARTS = 5;

/**
 * For each reason of the status condition Degraded, the function that detects the problem and says
 * whether it needs a person.
 */
const FINDERS: Readonly<Record<DegradedReason, (facts: ConditionFacts) => Finding | null>> = {
  SecretMissing: ({ observation }) => {
    const message = missingSecretsSentence(observation);
    return message === null ? null : { message, needsPerson: true };
  },
  IdentityMismatch: ({ assessment: { identity } }) =>
    identity.kind === "mismatch" ? { message: identity.message, needsPerson: true } : null,
  VolumeLost: ({ assessment: { identity } }) =>
    identity.kind === "volumeLost" ? { message: identity.message, needsPerson: true } : null,
  BackupsExist: ({ failure }) =>
    failure?.progress === "BackupsExist" ? { message: failure.message, needsPerson: true } : null,
  MemberDiverged: ({ observation }) => {
    const message = divergedSentence(observation);
    return message === "" ? null : { message, needsPerson: true };
  },
  // The operator normally replaces a permanently damaged member by itself, so this problem only
  // asks for human action if too many voters are damaged for that. If the replacement is blocked
  // for another reason, the status condition ScaleBlocked decides whether a person has to act.
  MemberDamaged: (facts) => {
    const message = permanentDamageSentence(facts);
    return message === null ? null : { message, needsPerson: hasTooManyDamagedVoters(facts) };
  },
  NoGoodCopy: (facts) => {
    const message = noGoodCopySentence(facts);
    return message === null ? null : { message, needsPerson: true };
  },
  StepFailed: ({ failure }) =>
    failure === null || failure.blocksScaling || failure.progress !== undefined
      ? null
      : { message: `${failure.step}: ${failure.message}`, needsPerson: failure.needsPerson },
  MemberCrashLooping: findCrashLoops,
  VolumesFull: findFullVolumes,
  MembersUnhealthy: findUnhealthy,
  ClaimDeleted: (facts) => {
    const message = deletedClaimsSentence(facts);
    return message === null ? null : { message, needsPerson: true };
  },
  // The cluster is not Stalled, because deployment tools would roll back the upgrade that helps.
  AuthNotEnforced: ({ observation }) => {
    const message = whyOpen(observation);
    return message === null ? null : { message, needsPerson: false };
  },
  MembersTooOld: findMembersTooOld,
};

/** Returns all problems of the cluster's members, with the most serious first. */
export function findProblems(facts: ConditionFacts): readonly Problem[] {
  return DEGRADED_REASONS.flatMap((reason) => {
    const finding = FINDERS[reason](facts);
    return finding === null ? [] : [{ reason, ...finding }];
  });
}

/** A change of the members that waits for the upgrade needs a person, unless pods are replaced. */
function findMembersTooOld(facts: ConditionFacts): Finding | null {
  const { observation, membership } = facts;
  const stuck = whyStuckOnOldMembers(facts);
  if (stuck !== null) {
    return { message: stuck, needsPerson: true };
  }
  const message = whyTooOld(observation);
  if (message === null) {
    return null;
  }
  const isRolling = observation.pods.some(({ pod }) => isToBeReplaced(observation, pod));
  return membership.kind === "blocked" && !isRolling
    ? { message: membership.message, needsPerson: true }
    : { message, needsPerson: false };
}

/**
 * Finds pods that are in a crash loop. A pod that is about to be replaced because the spec has
 * changed does not count as needing a person. Otherwise, deployment tools that wait for the cluster
 * would abort the very change that fixes it.
 */
function findCrashLoops({ observation, nowMs }: ConditionFacts): Finding | null {
  const looping = observation.pods.filter(
    ({ pod }) =>
      !pod.ready &&
      !pod.terminating &&
      pod.restarts >= CRASH_LOOP_RESTARTS &&
      (pod.runsSince === null || nowMs - Date.parse(pod.runsSince) < RAN_WELL_MS),
  );
  if (looping.length === 0) {
    return null;
  }
  const which = looping.map(({ pod }) => `${pod.name} (${pod.problem ?? "not ready"})`).join(", ");
  return {
    message: `these pods restart repeatedly: ${which}`,
    needsPerson: looping.some(({ pod }) => !isToBeReplaced(observation, pod)),
  };
}

/**
 * Finds nodes that lack disk space. A person only has to act if such a node is ready and no change
 * is in progress: an unready node may lack space only until the leader has sent it the state, and a
 * change of pods or members may end the shortage too.
 */
function findFullVolumes({ observation, membership }: ConditionFacts): Finding | null {
  const full = observation.pods.flatMap(({ pod, report }) => {
    const { shortage, ready } = shortageOf(report);
    return shortage === "" ? [] : [{ message: `${pod.name}: ${shortage}`, ready }];
  });
  const isUnderWay =
    membership.kind === "act" ||
    membership.kind === "wait" ||
    observation.pods.some(({ pod }) => isToBeReplaced(observation, pod));
  return full.length === 0
    ? null
    : {
        message: `${full.map(({ message }) => message).join("; ")}; ${historyAdvice(observation)}`,
        needsPerson: !isUnderWay && full.some(({ ready }) => ready),
      };
}

/** Returns advice on keeping less key history, which is the usual cause of a full volume. */
function historyAdvice({ cluster }: ClusterObservation): string {
  return isBounded(historyBoundsOf(cluster))
    ? "set spec.compaction to keep less history"
    : "all history is kept: set spec.compaction to remove old history";
}

function shortageOf(report: ObservedPod["report"]): {
  readonly shortage: string;
  readonly ready: boolean;
} {
  return report.kind === "answered" && report.status.state === "Assigned"
    ? { shortage: report.status.spaceShortage, ready: report.status.ready }
    : { shortage: "", ready: false };
}

/**
 * Finds unhealthy voters that are not just restarting. They do not need a person, because members
 * usually come back. If a pod cannot, the status condition Stalled reports that with its own
 * reason.
 */
function findUnhealthy(facts: ConditionFacts): Finding | null {
  const { observation, assessment } = facts;
  const { unhealthy, quorum } = assessment;
  const areRestarting =
    unhealthy.every((name) => isRestarting(facts, name)) &&
    (quorum.healthyVoters >= quorum.required || quorum.voters === 1);
  return unhealthy.length === 0 ||
    areRestarting ||
    observation.cluster.status?.operation?.type === "Bootstrap"
    ? null
    : {
        message: `not healthy: ${unhealthy.map((name) => nameWithReason(facts, name)).join(", ")}`,
        needsPerson: false,
      };
}

/**
 * Returns the pod's name with the reason why it is unhealthy. The pod's problem is shown even if
 * its node responds, because a node in a crash loop may respond between two crashes.
 */
function nameWithReason(facts: ConditionFacts, name: string): string {
  const found = facts.observation.pods.find(({ pod }) => pod.name === name);
  if (found?.report.kind !== "answered") {
    return nameWithSilence(facts, name);
  }
  const member = facts.assessment.members.find(({ podName }) => podName === name);
  const reasons = [member?.notReadyReason, found.pod.problem].flatMap((reason) => reason ?? []);
  return reasons.length === 0 ? name : `${name} (${reasons.join("; ")})`;
}

/** Whether a rolling update is going to replace this pod. */
export function isToBeReplaced({ cluster }: ClusterObservation, pod: PodObservation): boolean {
  return !cluster.spec.paused && !pod.upToDate && pod.outdatedBy === "spec";
}
