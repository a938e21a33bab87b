import { isSuspended, type MemberStatus } from "../crd/api-types.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { PodObservation, VolumeObservation } from "../facts/host.ts";
import { isSelf } from "./assess.ts";
import { isStoppedByDamage } from "./damage.ts";
import { assignedPods } from "./identity.ts";
import type { OrdinalFacts } from "./ordinals.ts";

/** A claim that somebody has deleted. Kubernetes keeps its data only as long as its pod exists. */
export interface DeletedClaim {
  readonly volume: VolumeObservation;
  readonly pod: PodObservation;
}

/**
 * Returns the deleted claims of the members, including a member that is being added. While the
 * members are unknown, any claim may be a member's.
 */
export function deletedClaims({
  observation: { cluster, pods, volumes },
  assessment: { members },
}: OrdinalFacts): readonly DeletedClaim[] {
  const operation = cluster.status?.operation;
  const isNeeded = (ordinal: number): boolean =>
    members.length === 0 ||
    members.some((member) => member.ordinal === ordinal) ||
    (operation?.type === "AddMember" && operation.ordinal === ordinal);
  return pods
    .filter(({ pod }) => !pod.terminating && isNeeded(pod.ordinal))
    .flatMap(({ pod }) => {
      const volume = volumes.find(({ ordinal }) => ordinal === pod.ordinal);
      return volume?.terminating === true && volume.claim?.isUnused !== true
        ? [{ volume, pod }]
        : [];
    });
}

/**
 * Whether a majority of these voters would still have their data after their pods have stopped.
 * Only a voter that responds counts, because the claim of a silent one may be a new, empty one.
 */
export function hasIntactMajority(
  observation: ClusterObservation,
  voters: readonly MemberStatus[],
): boolean {
  const intact = assignedPods(observation).filter(
    ({ pod, node }) =>
      node.divergence === undefined &&
      !isStoppedByDamage(node) &&
      observation.volumes.some(
        ({ ordinal, terminating }) => ordinal === pod.ordinal && !terminating,
      ),
  );
  const keeping = voters.filter((voter) => intact.some(({ node }) => isSelf(node, voter)));
  return keeping.length > voters.length / 2;
}

/** Returns the names of the pods that keep deleted claims which the cluster cannot spare. */
export function indispensablePods(facts: OrdinalFacts): readonly string[] {
  const names = deletedClaims(facts).map(({ pod }) => pod.name);
  const voters = facts.assessment.members.filter(({ role }) => role === "Voter");
  return names.length > 0 && hasIntactMajority(facts.observation, voters) ? [] : names;
}

/**
 * Returns the observation as if the cluster were not suspended, if suspending it would destroy data
 * that it cannot spare. The operator then keeps repairing the cluster, which the rescue of a
 * deleted claim depends on. Returns null if no suspension has to wait.
 */
export function withSuspensionPostponed(facts: OrdinalFacts): ClusterObservation | null {
  const { observation, assessment } = facts;
  const { cluster, workload } = observation;
  if (!isSuspended(cluster.spec) || workload?.size === 0 || indispensablePods(facts).length === 0) {
    return null;
  }
  const replicas = cluster.spec.replicas || Math.max(1, assessment.quorum.voters);
  const spec = { ...cluster.spec, suspend: false, replicas };
  return { ...observation, cluster: { ...cluster, spec } };
}
