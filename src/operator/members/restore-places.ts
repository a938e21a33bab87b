import type { RestoreStatus } from "../crd/api-types.ts";
import { isAbandoned } from "../facts/abandoned-clusters.ts";
import type { NodeStatus } from "../admin/admin-client.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { isStoppedByDamage } from "./damage.ts";
import { rangeOf } from "./ordinals.ts";

/** The ordinals from `firstOrdinal` to `size` - 1, which have pods. */
export type PodRange = Pick<RestoreStatus, "firstOrdinal" | "size">;

/**
 * Chooses the ordinal of a restore's new volume, so that all members of the new cluster find free
 * ordinals in a row. It adjoins the present pods if possible, because a StatefulSet would create
 * pods for the ordinals in between. Lower ordinals are preferred, to keep the names short.
 */
export function restoreOrdinal(
  { cluster, pods, volumes }: ClusterObservation,
  { firstOrdinal, size }: PodRange,
): number {
  const { replicas } = cluster.spec;
  const taken = new Set([...volumes, ...pods.map(({ pod }) => pod)].map(({ ordinal }) => ordinal));
  const areFree = (first: number): boolean =>
    first >= 0 && rangeOf(first, replicas).every((ordinal) => !taken.has(ordinal));
  if (areFree(firstOrdinal - replicas)) {
    return firstOrdinal - 1;
  }
  let ordinal = size;
  while (!areFree(ordinal)) {
    ordinal += 1;
  }
  return ordinal;
}

/**
 * Returns the pods that run during a restore. The members do not change meanwhile, so these are the
 * pods from before, and the new one while it is needed.
 */
export function podsDuring(restore: RestoreStatus, observation: ClusterObservation): PodRange {
  const { phase, firstOrdinal, size, ordinal } = restore;
  if (phase === "Restoring" || phase === "Undoing") {
    return { firstOrdinal, size };
  }
  return endsProcesses(restore, observation)
    ? { firstOrdinal: 0, size: 0 }
    : { firstOrdinal: Math.min(firstOrdinal, ordinal), size: Math.max(size, ordinal + 1) };
}

/** A local host stops all processes at the switch, once their users have been read a last time. */
export function endsProcesses(
  { phase, access }: RestoreStatus,
  { setsVolumesAside }: ClusterObservation,
): boolean {
  return phase === "Stopping" && setsVolumesAside && (!access || access.isFinal === true);
}

/** Returns the pods that respond, and have not reported that they serve nobody any more. */
export function servingPods({ pods }: ClusterObservation): readonly string[] {
  return pods
    .filter(({ report }) => report.kind === "answered" && !hasStopped(report.status))
    .map(({ pod }) => pod.name);
}

function hasStopped(node: NodeStatus): boolean {
  return (
    node.state === "Unassigned" ||
    isAbandoned(node) ||
    node.divergence !== undefined ||
    isStoppedByDamage(node)
  );
}
