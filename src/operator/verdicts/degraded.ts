import type { ConditionFacts } from "./verdict.ts";
import { historyBoundsOf, isBounded } from "../crd/compaction.ts";
import { divergedSentence } from "../members/diverged.ts";
import { type PodObservation, RAN_WELL_MS } from "../facts/host.ts";
import type { ClusterObservation, ObservedPod } from "../facts/ask.ts";
import {
  hasTooManyDamagedVoters,
  noGoodCopySentence,
  permanentDamageSentence,
} from "./data-intact.ts";
import { isRestarting } from "./restarting.ts";
import { nameWithSilence } from "./silence.ts";

/** The worst first. */
export const DEGRADED_REASONS = [
  "IdentityMismatch",
  "VolumeLost",
  "MemberDiverged",
  "MemberDamaged",
  "NoGoodCopy",
  "StepFailed",
  "MemberCrashLooping",
  "VolumesFull",
  "MembersUnhealthy",
] as const;

export type DegradedReason = (typeof DEGRADED_REASONS)[number];

interface Finding {
  readonly message: string;
  /** It ends neither by itself nor by a change in progress: the cluster is stalled. */
  readonly needsPerson: boolean;
}

interface Problem extends Finding {
  readonly reason: DegradedReason;
}

/** An unready pod with at least this many restarts counts as crash-looping, not as slow. */
const CRASH_LOOP_RESTARTS = 5;

/** How each reason is found, and whether it then waits for a person. */
const FINDERS: Readonly<Record<DegradedReason, (facts: ConditionFacts) => Finding | null>> = {
  IdentityMismatch: ({ assessment: { identity } }) =>
    identity.kind === "mismatch" ? { message: identity.message, needsPerson: true } : null,
  VolumeLost: ({ assessment: { identity } }) =>
    identity.kind === "volumeLost" ? { message: identity.message, needsPerson: true } : null,
  MemberDiverged: ({ observation }) => {
    const message = divergedSentence(observation);
    return message === "" ? null : { message, needsPerson: true };
  },
  // Where the replacement is only blocked, ScaleBlocked decides whether that needs a person.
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
};

/** All problems of the members, the worst first. */
export function findProblems(facts: ConditionFacts): readonly Problem[] {
  return DEGRADED_REASONS.flatMap((reason) => {
    const finding = FINDERS[reason](facts);
    return finding === null ? [] : [{ reason, ...finding }];
  });
}

/**
 * A pod that is about to be replaced for a corrected spec does not need human action: tools that
 * wait would give up that very correction.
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
 * A node that is not ready may lack disk space only until the leader has sent it the state. While
 * pods or members are being changed, the shortage may end with that, so nobody has to act yet.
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

/** Old history is the usual reason for a full volume. */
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
    ? { shortage: report.status.spaceShortage ?? "", ready: report.status.ready }
    : { shortage: "", ready: false };
}

/** Members usually come back. If a pod cannot, `Stalled` reports that with its own reason. */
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

/** A node in a crash loop may answer between two crashes without being ready. */
function nameWithReason(facts: ConditionFacts, name: string): string {
  const found = facts.observation.pods.find(({ pod }) => pod.name === name);
  return found?.report.kind === "answered" && found.pod.problem !== null
    ? `${name} (${found.pod.problem})`
    : nameWithSilence(facts, name);
}

function isToBeReplaced({ cluster }: ClusterObservation, pod: PodObservation): boolean {
  return !cluster.spec.paused && !pod.upToDate && pod.outdatedBy === "spec";
}
