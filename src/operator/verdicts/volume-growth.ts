import type { VolumeObservation } from "../facts/host.ts";
import { isSuspended } from "../crd/api-types.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { bytesOf } from "../crd/volume-size.ts";
import { volumesOfMembers } from "../members/volume-goal.ts";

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
 * with the next pod. By default, neither does growth that no change of the spec has caused.
 */
export function volumeGrowth(
  observation: ClusterObservation,
  volumes: readonly VolumeObservation[] = volumesOfMembers(observation).filter(
    (volume) => !hasSpecifiedSize(observation, volume),
  ),
): VolumeGrowth | null {
  const { spec } = observation.cluster;
  const growing = volumes.filter(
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

/** Whether a volume that may grow by itself is as large as `spec.storage.size` already. */
export function hasSpecifiedSize(
  { cluster }: ClusterObservation,
  { bytes }: VolumeObservation,
): boolean {
  const { size, growUpTo } = cluster.spec.storage;
  return growUpTo !== undefined && (bytes ?? 0) >= bytesOf(size);
}
