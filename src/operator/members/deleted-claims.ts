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
 * Only a voter that responds counts, because the claim of a silent one may be a new, empty one. It
 * must also know the newest configuration, or it could wait for the votes of an older one forever.
 */
export function hasIntactMajority(
  observation: ClusterObservation,
  voters: readonly MemberStatus[],
): boolean {
  const responding = assignedPods(observation).filter(
    ({ node }) => node.divergence === undefined && voters.some((voter) => isSelf(node, voter)),
  );
  const intact = responding.filter(
    ({ pod, node }) =>
      responding.every(
        (other) => (other.node.configurationIndex ?? 0) <= (node.configurationIndex ?? 0),
      ) &&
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
  const { observation, assessment } = facts;
  const canSpareThem = (members: readonly MemberStatus[] = []): boolean =>
    hasIntactMajority(
      observation,
      members.filter(({ role }) => role === "Voter"),
    );
  // Once the pods have stopped, the operator knows only the voters that the status has recorded.
  const views = [assessment.members, observation.cluster.status?.members];
  return names.length > 0 && views.every(canSpareThem) ? [] : names;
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
  // `replicas: 0` names no size. A replacement passes through two voters, and must not end there.
  const { voters } = assessment.quorum;
  const replicas = cluster.spec.replicas || (voters > 1 ? Math.max(3, voters) : 1);
  const spec = { ...cluster.spec, suspend: false, replicas };
  return { ...observation, cluster: { ...cluster, spec } };
}
