import type { MemberStatus } from "../crd/api-types.ts";
import { isSuspended } from "../crd/api-types.ts";
import { activeRestore } from "../crd/restore.ts";
import { fallsShort } from "../members/assess.ts";
import { discoverySize } from "../members/identity.ts";
import { majorityOf, type PlanFacts } from "../members/membership-view.ts";
import { isMemberless } from "../members/memberless.ts";
import { lowestNeededOrdinal, rangeOf } from "../members/ordinals.ts";
import { podsDuring } from "../members/restore-places.ts";
import { incomingOrdinals, neededOrdinals } from "../members/needed-ordinals.ts";

/**
 * Returns the size of the StatefulSet, which is the highest ordinal that needs a pod, plus one.
 * Each member needs a pod, and so do the members that are being added or come next. The size only
 * shrinks while there is a leader with a healthy quorum, and never below a member's ordinal. This
 * also corrects a StatefulSet that somebody has scaled by hand.
 */
export function workloadSize(facts: PlanFacts): number {
  const { observation } = facts;
  const { cluster, workload } = observation;
  const { operation, clusterID, upcomingPods = [] } = cluster.status ?? {};
  if (isSuspended(cluster.spec)) {
    return 0;
  }
  const restore = activeRestore(cluster);
  if (restore !== null) {
    return podsDuring(restore, observation).size;
  }
  if (clusterID === undefined) {
    return discoverySize(observation);
  }
  if (operation?.type === "Bootstrap") {
    return Math.max(discoverySize(observation), operation.ordinal + 1);
  }
  const ordinals = [
    ...neededOrdinals(facts),
    ...upcomingPods.flatMap(({ ordinal, cancelled }) => (cancelled === true ? [] : [ordinal])),
  ];
  const size =
    ordinals.length === 0
      ? discoverySize({ ...observation, workload: null })
      : Math.max(1, ...ordinals.map((ordinal) => ordinal + 1));
  return mayShrink(facts) ? size : Math.max(size, workload?.size ?? 0);
}

/**
 * Returns the lowest ordinal that needs a pod, or undefined unless the cluster was recovered from
 * quorum loss. Raising it stops pods, so it is only raised while there is a leader with a healthy
 * quorum, or while the cluster has no pods.
 */
export function workloadFirstOrdinal(facts: PlanFacts): number | undefined {
  const { cluster, workload, pods } = facts.observation;
  const { abandoned } = cluster.status ?? {};
  if (abandoned === undefined) {
    return undefined;
  }
  if (isSuspended(cluster.spec)) {
    return 0;
  }
  const restore = activeRestore(cluster);
  if (restore !== null) {
    return podsDuring(restore, facts.observation).firstOrdinal;
  }
  const incoming = incomingOrdinals(facts);
  const first = Math.min(lowestNeededOrdinal(facts), ...incoming.filter((ordinal) => ordinal >= 0));
  if (mayShrink(facts) || workload?.size === 0) {
    return first;
  }
  // A new StatefulSet adopts the pods that the last one has left, and must not stop them either.
  const present =
    workload === null
      ? pods.filter(({ pod }) => !pod.terminating).map(({ pod }) => pod.ordinal)
      : [workload.firstOrdinal ?? 0];
  return Math.min(first, ...present);
}

function mayShrink({ view, assessment }: PlanFacts): boolean {
  const { healthyVoters, required } = assessment.quorum;
  return view !== null && view.isSettled && healthyVoters >= required;
}

/**
 * Returns `minAvailable` for the PodDisruptionBudget, which is how many pods must stay available
 * during a drain: all except those that the quorum can spare.
 *
 * While a member is added or removed, there is one pod more than there are voters. Kubernetes
 * counts a learner's pod as available, so a drain could evict one voter too many. Until the extra
 * pod is gone, the number of spare pods is therefore computed from the smaller of the voter sets
 * before and after the change. A voter that cannot vote now, but whose pod Kubernetes counts as
 * available, uses up one of the spare pods. If the voters are unknown, no pod can be spared.
 */
export function minAvailable(facts: PlanFacts, size: number): number {
  const { observation, assessment } = facts;
  const { operation } = observation.cluster.status ?? {};
  const pods = observation.pods.filter(({ pod }) => !pod.terminating);
  const staying = assessment.members.filter(
    ({ role, nodeID }) =>
      role === "Voter" && !(operation?.type === "RemoveMember" && operation.nodeID === nodeID),
  );
  const lost = staying.filter(
    (voter) => isReplaced(voter, facts) || isFailingUnnoticed(voter, facts),
  ).length;
  const spare = Math.max(0, staying.length - majorityOf(staying.length) - lost);
  // The PodDisruptionBudget must not demand pods that run no Raft member, because they never become
  // ready. The following lines therefore subtract them, except for a pod that has lost its member
  // but that Kubernetes still reports as ready.
  const all = [...new Set([...rangeOf(0, size), ...pods.map(({ pod }) => pod.ordinal)])];
  const isReady = (ordinal: number): boolean =>
    observation.pods.some(({ pod }) => pod.ordinal === ordinal && pod.ready && !pod.terminating);
  const idle = all.filter((ordinal) => isMemberless(ordinal, facts) && !isReady(ordinal)).length;
  return Math.max(1, all.length - spare - idle);
}

/**
 * Whether this voter has lost its volume and is being replaced by another member. The resource's
 * status normally records the replacement. If the status was wiped, the only sign of it is a
 * learner with the same pod ordinal as the voter.
 */
function isReplaced(voter: MemberStatus, { observation, assessment }: PlanFacts): boolean {
  const { operation } = observation.cluster.status ?? {};
  return (
    (operation?.type === "ReplaceMember" && operation.replacesNodeID === voter.nodeID) ||
    assessment.members.some(({ role, ordinal }) => role === "Learner" && ordinal === voter.ordinal)
  );
}

/**
 * Whether this voter's pod is reported as ready although the leader does not see the voter keep up,
 * or although neither the leader nor the operator hears from it. The readiness probe takes several
 * seconds to fail, and Kubernetes takes up to a minute to notice that a Kubernetes node is cut off.
 *
 * Once the pod is unready, Kubernetes itself stops counting it. Counting it here too would keep a
 * drain from evicting that very pod.
 */
function isFailingUnnoticed(voter: MemberStatus, { observation, assessment }: PlanFacts): boolean {
  const { leader } = assessment;
  const seen = observation.pods.find(
    ({ pod }) => pod.ordinal === voter.ordinal && pod.ready && !pod.terminating,
  );
  const known = leader?.node.members.find(({ nodeId }) => String(nodeId) === voter.nodeID);
  const isCutOff = seen?.report.kind === "unreachable" && known?.recentlyActive === false;
  return seen !== undefined && (isCutOff || fallsShort(voter, leader));
}
