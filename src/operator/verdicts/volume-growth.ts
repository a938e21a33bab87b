import type { VolumeObservation } from "../facts/host.ts";
import { isSuspended } from "../crd/api-types.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { isOutdated } from "../members/volume-change.ts";

export interface VolumeGrowth {
  /**
   * A sentence that says which volumes are still smaller than their claims request, and why if that
   * is known.
   */
  readonly message: string;
  /** True if the storage driver refuses to grow at least one of the volumes. */
  readonly isRefused: boolean;
  readonly needsPerson: boolean;
}

/**
 * Describes the members' volumes that still have to grow, or returns null if there are none. In a
 * suspended cluster, a volume does not count if only its file system has to grow, which happens
 * with the next pod.
 */
export function volumeGrowth(observation: ClusterObservation): VolumeGrowth | null {
  const { spec } = observation.cluster;
  const growing = volumesOfMembers(observation).filter(
    ({ bytes, requestedBytes, growsWithNextPod }) =>
      (bytes ?? 0) < (requestedBytes ?? 0) && !(growsWithNextPod && isSuspended(spec)),
  );
  if (growing.length === 0) {
    return null;
  }
  const problems = growing.flatMap(({ name, growthProblem }) =>
    growthProblem === null ? [] : [{ name, ...growthProblem }],
  );
  if (problems.length === 0) {
    const names = growing.map(({ name }) => name).join(", ");
    const message = `waiting for volumes to grow to the size that their claims request: ${names}`;
    return { message, isRefused: false, needsPerson: false };
  }
  const advice = isSuspended(spec)
    ? ""
    : "; if the driver grows only volumes that no pod uses, set spec.suspend, wait until the condition UpToDate is True, and unset spec.suspend again";
  return {
    message: `${problems.map(({ name, message }) => `${name} does not grow: ${message}`).join("; ")}${advice}`,
    isRefused: true,
    needsPerson: problems.some(({ needsPerson }) => needsPerson),
  };
}

/**
 * Returns the volumes of the pods that exist, since other volumes may belong to members that were
 * removed. A suspended cluster has no pods, so the members in its status are used instead. Volumes
 * that are to be replaced instead of expanded are left out.
 */
export function volumesOfMembers({
  cluster: { spec, status },
  volumes,
  pods,
}: ClusterObservation): readonly VolumeObservation[] {
  const ordinals = new Set([
    ...pods.map(({ pod }) => pod.ordinal),
    ...(isSuspended(spec) ? (status?.members ?? []).map(({ ordinal }) => ordinal) : []),
  ]);
  const change = status?.replacements?.volumeChange;
  const isExpanded = (volume: VolumeObservation): boolean =>
    spec.storage.resizePolicy !== "Replace" &&
    (change === undefined || !isOutdated(volume, change));
  return volumes
    .filter(
      ({ ordinal, terminating, bytes }) => !terminating && bytes !== null && ordinals.has(ordinal),
    )
    .filter(isExpanded);
}
