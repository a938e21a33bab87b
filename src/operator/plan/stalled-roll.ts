import type { PodObservation } from "../facts/host.ts";
import { majorityOf, type PlanFacts } from "../members/membership-view.ts";

/**
 * How long a cluster must have been unavailable, and how old its absent voters' pods must be,
 * before a rolling update stops waiting for them. An election or a normal start takes far less.
 */
const STALL_PATIENCE_MS = 120_000;

/**
 * Whether a rolling update may restart a running voter although other voters are down, because the
 * cluster has long had no leader and the pods with the old spec may be the cause. The old pods may
 * be unable to elect a leader, or may leave no room for a new pod, for example by their
 * anti-affinity or their share of a quota. A restart keeps the volume, and so loses no data.
 *
 * It is false if restarts cannot bring a quorum back, as when the new image does not exist or a
 * volume is lost. The running voters are then kept for stale reads and for a recovery.
 */
export function isRollStalled(
  facts: PlanFacts,
  voters: { readonly count: number; readonly able: ReadonlySet<string> },
): boolean {
  const { observation, assessment, nowMs } = facts;
  if (!hasLongHadNoLeader(facts)) {
    return false;
  }
  const absent = assessment.members
    .filter(({ role, podName }) => role === "Voter" && !voters.able.has(podName))
    .map(({ podName }) => observation.pods.find(({ pod }) => pod.name === podName)?.pod);
  const isCreationRefused = (observation.workload?.whyPodIsMissing ?? null) !== null;
  const hasHadTime = (pod: PodObservation | undefined): boolean =>
    pod === undefined ? isCreationRefused : isLongAgo(pod.createdAt, nowMs);
  const withoutRoom = absent.filter((pod) => pod === undefined || isKeptOutByPods(pod));
  return (
    absent.every(hasHadTime) && voters.able.size + withoutRoom.length >= majorityOf(voters.count)
  );
}

/**
 * Whether the scheduler blames an anti-affinity rule, which a restart of the other pods can lift. A
 * restart does not help a pod that is too large, or whose volume is on a lost Kubernetes node.
 */
function isKeptOutByPods({ problem }: PodObservation): boolean {
  return /^Unschedulable.*anti-affinity/.test(problem ?? "") && !/volume/i.test(problem ?? "");
}

/** Whether the cluster has long been unavailable, and shows no sign of a leader. */
export function hasLongHadNoLeader(facts: PlanFacts): boolean {
  const conditions = facts.observation.cluster.status?.conditions;
  const available = conditions?.find(({ type }) => type === "Available");
  return (
    !mayHaveLeader(facts) &&
    available !== undefined &&
    available.status !== "True" &&
    isLongAgo(available.lastTransitionTime, facts.nowMs)
  );
}

function isLongAgo(time: string | null, nowMs: number): boolean {
  return time === null || nowMs - Date.parse(time) >= STALL_PATIENCE_MS;
}

/** A leader that the operator cannot reach still shows in ready pods and in its followers. */
function mayHaveLeader({ observation, assessment }: PlanFacts): boolean {
  return (
    assessment.leader !== null ||
    observation.pods.some(
      ({ pod, report }) =>
        pod.ready ||
        (report.kind === "answered" &&
          report.status.state === "Assigned" &&
          report.status.leaderId !== null),
    )
  );
}
