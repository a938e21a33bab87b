import { activeRestore } from "../crd/restore.ts";
import type { ObservedPod } from "../facts/ask.ts";
import { isUnschedulable, silentMachineSentence } from "../facts/placement.ts";
import { isToBeReplaced } from "./degraded.ts";
import { isRestarting } from "./restarting.ts";
import type { Verdict } from "./transients.ts";
import { type ConditionFacts, conditionOf } from "./verdict.ts";

/** How long an unexplained outage may last. Attaching a volume can take six minutes. */
const OUTAGE_PATIENCE_MS = 600_000;
/** Matches the kubelet's reasons for a container that it cannot start at all. */
const CANNOT_START = /ErrImage|ImagePullBackOff|InvalidImageName|CreateContainer\w*Error/;
/** The reasons of the condition Available which mean that no working majority is known. */
const OUTAGE_REASONS: ReadonlySet<string> = new Set(["QuorumLost", "NoLeader", "AdminUnreachable"]);

/** Explains a known or possible outage that is unlikely to end by itself, or returns null. */
export function lastingOutageSentence(facts: ConditionFacts, available: Verdict): string | null {
  const { cluster, pods } = facts.observation;
  const { members, quorum } = facts.assessment;
  const isHandled = activeRestore(cluster) !== null || cluster.status?.recovery !== undefined;
  if (!OUTAGE_REASONS.has(available.reason) || isHandled) {
    return null;
  }
  const voters = pods.filter(({ pod }) =>
    members.some(({ role, ordinal }) => role === "Voter" && ordinal === pod.ordinal),
  );
  const stuck = voters.filter((seen) => isStuck(facts, seen));
  return quorum.voters - stuck.length < quorum.required || hasLasted(facts, voters)
    ? `${available.message}; bring a majority of the members back, and delete no volume; if they are down and their volumes are gone for good, begin a new cluster with kubectl raft recover`
    : null;
}

/** Keeps the condition Stalled from saying that all is well in an outage that may still end. */
export function withOutage(stalled: Verdict, available: Verdict): Verdict {
  return stalled.reason === "NotStalled" && OUTAGE_REASONS.has(available.reason)
    ? { ...stalled, message: `the cluster may still recover by itself: ${available.message}` }
    : stalled;
}

/** Whether a voter's pod has an obstacle that neither time nor a rolling update removes. */
function isStuck(facts: ConditionFacts, { pod, report }: ObservedPod): boolean {
  const { observation } = facts;
  if (report.kind === "answered") {
    return report.status.state === "Unassigned";
  }
  const cannotStart = isUnschedulable(pod) || CANNOT_START.test(pod.problem ?? "");
  return (
    silentMachineSentence(observation, pod.machine) !== null ||
    (cannotStart && !isRestarting(facts, pod.name) && !isToBeReplaced(observation, pod))
  );
}

/**
 * The pods' age counts too, because a resumed cluster was unavailable while suspended. An outage
 * that has been reported does not start over when Available changes between False and Unknown.
 */
function hasLasted(
  { observation: { cluster }, nowMs }: ConditionFacts,
  voters: readonly ObservedPod[],
): boolean {
  const isLongAgo = (time: string | null): boolean =>
    time !== null && nowMs - Date.parse(time) >= OUTAGE_PATIENCE_MS;
  const before = conditionOf(cluster, "Available");
  const isReported = OUTAGE_REASONS.has(conditionOf(cluster, "Stalled")?.reason ?? "");
  return (
    before !== undefined &&
    before.status !== "True" &&
    (isReported || isLongAgo(before.lastTransitionTime)) &&
    voters.length > 0 &&
    voters.every(({ pod }) => isLongAgo(pod.createdAt))
  );
}
