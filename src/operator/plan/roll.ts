import { restartReasonOf } from "../facts/ask-pod.ts";
import { assertNever } from "../../utils/assert.ts";
import type { PodObservation } from "../facts/host.ts";
import type { ObservedPod } from "../facts/ask.ts";
import { overduePodSentence } from "../facts/overdue-pod.ts";
import { fallsShort } from "../members/assess.ts";
import { isStoppedByDamage } from "../members/damage.ts";
import { isMemberless } from "../members/memberless.ts";
import { knowsMembers, majorityOf, type PlanFacts } from "../members/membership-view.ts";
import { transferFrom } from "../members/scale-in.ts";
import { hasLongHadNoLeader, isRollStalled } from "./stalled-roll.ts";
import { podsWith, voterPods } from "./canary.ts";
import { hasCertificates } from "../crd/api-types.ts";
import { askedSettings, currentRollout, provenSettings } from "../crd/rollout.ts";
import type { Step } from "./step.ts";
import { indispensablePods } from "../members/deleted-claims.ts";
import { findOldMembers, isUpgradeStopped } from "../facts/old-members.ts";

/**
 * The roles that a pod can have in a rolling update, ordered by how much the cluster loses when the
 * pod restarts, least first. An `idle` pod has no vote. A `lagging` pod has a vote, but does not
 * keep up with the leader. A `sick` pod has a vote, but does not pass its readiness probe.
 */
const STANDINGS = ["idle", "lagging", "sick", "voting", "leading"] as const;

type Standing = (typeof STANDINGS)[number];

interface Voters {
  /**
   * The number of voters in the cluster, including those that do not respond. If the membership is
   * not known for certain, this is an upper bound.
   */
  readonly count: number;
  /** Names of the pods whose nodes can vote now. */
  readonly able: ReadonlySet<string>;
  /** Names of the pods whose nodes can vote, but that the leader does not see keep up. */
  readonly lagging: ReadonlySet<string>;
}

/**
 * Returns the step that restarts the next pod of a rolling update, or null. Pods are restarted one
 * at a time, because the spec has changed or because their node asks for a restart.
 * - A pod without a vote is restarted at once, because everything else may be waiting for it.
 * - A voter that does not keep up or is unready comes next, because the new spec may fix it. The
 *   others that keep up must be enough for a quorum. If there is no leader, or if the voter itself
 *   does not keep up, it is also enough that all others are able to vote.
 * - An unready voter is also restarted if the cluster has long had no leader, and waiting for the
 *   other voters could last forever. See `isRollStalled`.
 * - A ready voter is restarted only while every other member is ready and no membership change is
 *   in progress. The leader is last, after it has handed leadership over.
 * - A single voter is restarted too: whoever changes the spec accepts the short outage.
 * - A pod that can vote is left alone if its successor could not be scheduled.
 * - A pod whose claim is being deleted is left alone unless a majority has intact claims.
 * - A pod that can vote waits for the canary of a rollout. See `isHeldByRollout`.
 * - Members before release 0.7.0 are left alone while they are the quorum that newer pods refuse.
 *
 * Only a ready voter is evicted instead of deleted, and only where the quorum can spare one.
 * Disruption budgets refuse the eviction of unready pods while others are unready too, and the new
 * spec may be what repairs them.
 */
export function planRoll(facts: PlanFacts): Step | null {
  const { observation, assessment } = facts;
  const { leader } = assessment;
  // A pod on a dead Kubernetes node never finishes terminating. A cluster without a leader cannot
  // wait for it, because the new spec may be what gives the other voters a quorum again.
  const isGivenUp = (pod: PodObservation): boolean =>
    overduePodSentence(pod, facts.nowMs) !== null && hasLongHadNoLeader(facts);
  const isUnderWay = observation.pods.some(
    ({ pod }) => pod.terminating && !isMemberless(pod.ordinal, facts) && !isGivenUp(pod),
  );
  // The rolling update restarts no pod while another is still terminating. The exception is a
  // failed canary that is down, because the quorum may depend on it until the other pod is back.
  const isTakenBack = currentRollout(observation.cluster)?.phase === "TakenBack";
  // With the old template in the StatefulSet, a pod would come back unchanged, again and again.
  if ((isUnderWay && !isTakenBack) || observation.workload?.upToDate !== true) {
    return null;
  }
  const voters = findVoters(facts, observation.workload.size);
  const standingOf = ({ name, uid, ready }: PodObservation): Standing => {
    if (!voters.able.has(name)) {
      return "idle";
    }
    if (voters.lagging.has(name)) {
      return "lagging";
    }
    return leader?.pod.uid === uid ? "leading" : ready ? "voting" : "sick";
  };
  const indispensable = indispensablePods(facts);
  const oldMembers = findOldMembers(observation);
  const serving =
    oldMembers && isUpgradeStopped(oldMembers, assessment.members) ? oldMembers.old : [];
  const [next] = observation.pods
    .filter(({ pod }) => !serving.includes(pod))
    .map(({ pod, report }) => ({ pod, ownReason: restartReasonOf(report) }))
    .filter(({ pod, ownReason }) => !pod.terminating && (isOutdated(pod) || ownReason !== ""))
    // A node that restarts inside its pod keeps the claim.
    .filter(({ pod }) => !(isOutdated(pod) && indispensable.includes(pod.name)))
    .map((due) => ({ ...due, standing: standingOf(due.pod) }))
    .filter(({ pod, standing }) => standing === "idle" || pod.whyStrandedByRestart === undefined)
    .filter(({ standing }) => standing === "idle" || !isUnderWay)
    .filter((due) => !(isOutdated(due.pod) && isHeldByRollout(due, facts)))
    .sort((left, right) => STANDINGS.indexOf(left.standing) - STANDINGS.indexOf(right.standing));
  if (next === undefined || !mayGo(next, voters, facts)) {
    return null;
  }
  const { pod, standing, ownReason } = next;
  if (!isOutdated(pod)) {
    const node = { podName: pod.name, adminAddress: pod.adminAddress };
    return { kind: "restartNode", node, because: ownReason };
  }
  const view = standing === "leading" ? facts.view : null;
  return {
    kind: "deletePod",
    ordinal: pod.ordinal,
    uid: pod.uid,
    podName: pod.name,
    reason: "RollingUpdate",
    because: "the spec changed after it was created",
    evict:
      pod.ready &&
      (standing === "voting" || standing === "leading") &&
      voters.count > majorityOf(voters.count),
    handOver: view === null ? null : transferFrom(view, String(view.leader.nodeId)),
  };
}

function isOutdated({ upToDate, outdatedBy }: PodObservation): boolean {
  return !upToDate && outdatedBy === "spec";
}

/** Whether the state of the rollout keeps the present template from another pod. */
function isHeldByRollout(
  { pod, standing }: { readonly pod: PodObservation; readonly standing: Standing },
  facts: PlanFacts,
): boolean {
  const { cluster } = facts.observation;
  const phase = currentRollout(cluster)?.phase;
  if (phase === "Canary") {
    const voters = voterPods(facts);
    const proven = podsWith(provenSettings(cluster), voters);
    const hasCanary = podsWith(askedSettings(cluster), voters).length > 0;
    // If the spec has changed during a test, the earlier canary becomes the next one.
    const hasEarlierCanary = proven.includes(pod) && proven.length < voters.length;
    return standing !== "idle" && (hasCanary || hasEarlierCanary);
  }
  // The template of a waiting cluster is the proven one, except that it gets certificates at once.
  const isUnproven = cluster.status?.rollout?.proven?.hasCertificates !== hasCertificates(cluster);
  return phase === "Held" || (phase === "Queued" && isUnproven);
}

function mayGo(
  { pod, standing }: { readonly pod: PodObservation; readonly standing: Standing },
  voters: Voters,
  facts: PlanFacts,
): boolean {
  const { observation, assessment } = facts;
  const areAllAble = voters.able.size === voters.count;
  const keepingUp = voters.able.size - voters.lagging.size;
  const { leader, members } = assessment;
  if (voters.count === 1) {
    return true;
  }
  switch (standing) {
    case "idle":
      return true;
    case "lagging":
      return keepingUp >= majorityOf(voters.count) || areAllAble;
    case "sick":
      return (
        keepingUp - 1 >= majorityOf(voters.count) ||
        (leader === null && areAllAble) ||
        isRollStalled(facts, voters)
      );
    case "voting":
    case "leading": {
      const { spec, status } = observation.cluster;
      const operation = status?.operation;
      // Between the two halves of a replacement, two voters are left, and both are needed.
      const lacksThirdVoter = voters.count === 2 && spec.replicas > 2;
      const isChanging =
        lacksThirdVoter || (operation !== undefined && operation.type !== "Bootstrap");
      return (
        // A change of old members waits for their upgrade, which therefore cannot wait for it.
        (!isChanging || findOldMembers(observation) !== null) &&
        members.length > 0 &&
        members.every(({ podName, ready }) => ready || podName === pod.name)
      );
    }
    default:
      return assertNever(standing);
  }
}

function findVoters({ observation, assessment }: PlanFacts, workloadSize: number): Voters {
  const { leader, members, quorum } = assessment;
  // A rolling update needs to know which pods are voters. That is only certain if there is a leader
  // whose member list is final. Otherwise, every node that has a node id is treated as a voter.
  const isKnown = leader !== null && knowsMembers(leader.node);
  const recorded = members.filter(({ role }) => role === "Voter");
  const isHeard = (nodeID: string): boolean =>
    leader?.node.members.some(
      ({ nodeId, recentlyActive }) => String(nodeId) === nodeID && recentlyActive,
    ) === true;
  const canVote = ({ pod, report }: ObservedPod): boolean => {
    if (report.kind === "unreachable") {
      return recorded.some(
        ({ podName, nodeID }) => podName === pod.name && (pod.ready || isHeard(nodeID)),
      );
    }
    const { status } = report;
    return (
      status.state === "Assigned" &&
      !status.stopping &&
      status.divergence === undefined &&
      !isStoppedByDamage(status) &&
      (!isKnown ||
        recorded.some(
          ({ nodeID, storeID }) => nodeID === String(status.nodeId) && storeID === status.storeId,
        ))
    );
  };
  const able = new Set(observation.pods.filter(canVote).map(({ pod }) => pod.name));
  const empty = observation.pods.filter(
    ({ report }) => report.kind === "answered" && report.status.state === "Unassigned",
  ).length;
  const expected = members.length > 0 ? quorum.voters : workloadSize - empty;
  const lagging = recorded
    .filter((member) => able.has(member.podName) && fallsShort(member, leader))
    .map(({ podName }) => podName);
  return { count: Math.max(expected, able.size), able, lagging: new Set(lagging) };
}
