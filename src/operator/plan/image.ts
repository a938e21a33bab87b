import { copiedCluster } from "../crd/cluster-record.ts";
import { withSpecInForce } from "../crd/rollout.ts";
import type { ClusterObservation, ObservedPod } from "../facts/ask.ts";

/**
 * Returns the image that the pods should have. The running image takes precedence over this
 * operator's default, so that an upgrade of the operator restarts no node. The status only lacks an
 * image if `spec.image` was removed before that image ever ran, and then the default is used.
 */
export function wantedImage(
  { cluster, workload, pods }: ClusterObservation,
  defaultImage: string,
): string {
  const { spec, status } = withSpecInForce(cluster);
  // A status that was lost or never written has the CRD's default of -1.
  const isTakenBack = (status?.observedGeneration ?? -1) >= 0 && !pods.some(provesImage);
  const running = status?.image ?? (isTakenBack ? null : workload?.image);
  return spec.image ?? running ?? copiedCluster(cluster)?.image ?? defaultImage;
}

/**
 * Returns the image to record in the status, which is used if `spec.image` is removed later. It
 * is the image of the proven template. Without one, an image from the spec is recorded once a node
 * has run it, because it may be impossible to pull.
 */
export function recordedImage(
  { cluster, pods }: ClusterObservation,
  wanted: string,
): string | undefined {
  const { rollout, image } = cluster.status ?? {};
  if (rollout?.proven !== undefined || (rollout?.phase !== undefined && image !== undefined)) {
    return rollout.proven?.image ?? image;
  }
  const isProven = cluster.spec.image === undefined || pods.some(provesImage);
  return isProven ? wanted : image;
}

/**
 * Whether this pod shows that the wanted container image works: it was created with that image, and
 * its node is ready or responds.
 */
function provesImage({ pod, report }: ObservedPod): boolean {
  const hasImage = pod.upToDate || pod.outdatedBy !== "spec";
  return hasImage && (pod.ready || report.kind === "answered");
}
