import type { AbandonedStatus } from "../crd/api-types.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { Assessment } from "./assess.ts";

export interface OrdinalFacts {
  readonly observation: ClusterObservation;
  readonly assessment: Assessment;
}

/**
 * Returns the pod ordinals of the volumes that still exist from earlier clusters, which were
 * replaced after losing their quorum.
 */
export function abandonedOrdinals({ cluster, volumes }: ClusterObservation): readonly number[] {
  const uids = new Set(cluster.status?.abandoned?.volumes.map(({ uid }) => uid));
  return volumes.filter(({ uid }) => uids.has(uid)).map(({ ordinal }) => ordinal);
}

/**
 * Finds the abandoned volumes again when a cluster is adopted, because a restore of the namespace
 * gives each claim a new uid. A claim of a listed name counts unless it is empty or a member's.
 */
export function withPresentVolumes(
  { clusterIDs, volumes: listed }: AbandonedStatus,
  { observation, assessment }: OrdinalFacts,
): AbandonedStatus {
  const volumes = observation.volumes.filter(({ name, uid, ordinal }) => {
    const { report } = observation.pods.find(({ pod }) => pod.ordinal === ordinal) ?? {};
    const node = report?.kind === "answered" ? report.status : null;
    if (listed.some((one) => one.uid === uid)) {
      return true;
    }
    if (node?.state === "Assigned") {
      return clusterIDs.includes(node.clusterId);
    }
    const isMembers = assessment.members.some((member) => member.ordinal === ordinal);
    const mayHaveData = node === null || node.holdsClients === true;
    return mayHaveData && !isMembers && listed.some((one) => one.name === name);
  });
  return { clusterIDs, volumes: volumes.map(({ name, uid, ordinal }) => ({ name, uid, ordinal })) };
}

/**
 * The pod ordinals that the members should have, in ascending order. They are 0 to `spec.replicas`
 * - 1, unless a recovery from quorum loss has left old volumes there that must not be used.
 *
 * A StatefulSet runs a pod for every ordinal of one range. To have no pods without a member, the
 * members therefore need a range without such old volumes. Among these ranges, the one with the
 * most members is chosen, so that the fewest have to be replaced. For example, if demo-1 survives
 * and the volumes of demo-0 and demo-2 are kept, three members get the ordinals 3, 4 and 5.
 *
 * Where the pods must begin at ordinal 0, the members get the lowest ordinals that are free.
 */
export function wantedOrdinals({ observation, assessment }: OrdinalFacts): readonly number[] {
  const { replicas } = observation.cluster.spec;
  const abandoned = abandonedOrdinals(observation);
  const isFree = (ordinal: number): boolean => !abandoned.includes(ordinal);
  if (!maySkipOrdinals(observation)) {
    return rangeOf(0, replicas + abandoned.length)
      .filter(isFree)
      .slice(0, replicas);
  }
  const taken = assessment.members.map(({ ordinal }) => ordinal);
  const membersIn = (range: readonly number[]): number =>
    range.filter((ordinal) => taken.includes(ordinal)).length;
  return rangeOf(0, Math.max(-1, ...taken, ...abandoned) + 2)
    .map((first) => rangeOf(first, replicas))
    .filter((range) => range.every(isFree))
    .reduce((best, range) => (membersIn(range) > membersIn(best) ? range : best));
}

/** Returns the ordinal of the extra member that a cluster has while its volumes are replaced. */
export function extraOrdinal(facts: OrdinalFacts): number {
  const abandoned = abandonedOrdinals(facts.observation);
  let ordinal = Math.max(-1, ...wantedOrdinals(facts)) + 1;
  while (abandoned.includes(ordinal)) {
    ordinal += 1;
  }
  return ordinal;
}

/** Returns the lowest ordinal that needs a pod, not counting a member that is being added. */
export function lowestNeededOrdinal(facts: OrdinalFacts): number {
  const { observation, assessment } = facts;
  const taken = assessment.members.map(({ ordinal }) => ordinal).filter((ordinal) => ordinal >= 0);
  return maySkipOrdinals(observation) && taken.length > 0
    ? Math.min(...taken, ...wantedOrdinals(facts), ...ordinalsToRead(observation))
    : 0;
}

/**
 * Returns the ordinals of old volumes, left by a recovery from quorum loss, that get a pod because
 * the user wants to read them.
 */
export function ordinalsToRead(observation: ClusterObservation): readonly number[] {
  return observation.cluster.spec.membership.runAbandonedMembers === true
    ? abandonedOrdinals(observation)
    : [];
}

/**
 * Whether the pods may begin at an ordinal above 0. Only a cluster that was recovered from quorum
 * loss does that, and only once the platform has shown that it supports a first ordinal. While
 * the StatefulSet is being recreated, the status remembers what the last one has shown.
 */
export function maySkipOrdinals({ cluster, workload }: ClusterObservation): boolean {
  const { abandoned, supportsStartOrdinal = false } = cluster.status ?? {};
  const isSupported = workload === null ? supportsStartOrdinal : workload.firstOrdinal !== null;
  return abandoned !== undefined && isSupported;
}

/** Returns `length` consecutive ordinals, beginning with `first`. */
export function rangeOf(first: number, length: number): readonly number[] {
  return Array.from({ length }, (_, offset) => first + offset);
}
