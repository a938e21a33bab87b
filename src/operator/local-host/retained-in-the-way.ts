import type { RaftCluster } from "../crd/api-types.ts";
import { activeRestore } from "../crd/restore.ts";
import type { VolumeObservation } from "../facts/host.ts";

/**
 * Whether a scale-up needs the ordinal of this retained volume, which no process uses. A removed
 * member never comes back, and the new one needs an empty volume. `size` is that of the workload.
 */
export function isInTheWay(
  { ordinal, uid }: Pick<VolumeObservation, "ordinal" | "uid">,
  cluster: RaftCluster,
  size: number | undefined,
): boolean {
  const { spec, status = {} } = cluster;
  const { operation, upcomingPods, members = [], abandoned } = status;
  if (operation?.type !== "AddMember" || spec.storage.retentionPolicy.whenScaled !== "Retain") {
    return false;
  }
  if (ordinal === operation.ordinal) {
    const { storeID, volumeUID, staleVolumeUID } = operation;
    return uid === staleVolumeUID || (uid === volumeUID && storeID === undefined);
  }
  // The next process starts early only if its ordinal has no volume.
  const isNext = ordinal === size && ordinal > operation.ordinal && ordinal < spec.replicas;
  return (
    isNext &&
    upcomingPods !== undefined &&
    activeRestore(cluster) === null &&
    [...upcomingPods, ...members, ...(abandoned?.volumes ?? [])].every(
      (other) => other.ordinal !== ordinal,
    )
  );
}
