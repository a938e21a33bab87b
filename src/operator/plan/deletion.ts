import { FINALIZER } from "../crd/api-types.ts";
import { retainsVolumes } from "../crd/retention.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { Step } from "./step.ts";

/**
 * Returns the next step of deleting a cluster, or the reason to wait. It does not depend on any of
 * the cluster's nodes, because a namespace with a dead cluster must be deletable.
 */
export function planDeletion(observation: ClusterObservation): Step | "Deleting" | "NotOurs" {
  const { cluster, workload, pods, volumes } = observation;
  if (cluster.metadata.finalizers?.includes(FINALIZER) !== true) {
    return "NotOurs";
  }
  if (observation.orphaned) {
    return { kind: "removeFinalizer" };
  }
  const isLeft = workload !== null && !workload.terminating;
  if (isLeft || pods.some(({ pod }) => !pod.terminating)) {
    return { kind: "deleteWorkload" };
  }
  if (workload !== null || pods.length > 0) {
    return "Deleting";
  }
  if (!retainsVolumes(cluster) && volumes.length > 0) {
    const volume = volumes.find(({ terminating }) => !terminating);
    return volume === undefined
      ? "Deleting"
      : {
          kind: "deleteVolume",
          ordinal: volume.ordinal,
          uid: volume.uid,
          name: volume.name,
          because: "storage.retentionPolicy.whenDeleted is Delete",
        };
  }
  return { kind: "removeFinalizer" };
}
