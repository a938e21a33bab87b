import { provenImage } from "../crd/rollout.ts";
import { FINALIZER, isSuspensionInEffect, type RaftCluster } from "../crd/api-types.ts";
import { hasCustomMachine, onlyForKeys } from "../crd/custom-machine.ts";
import type { MirrorObstacle } from "../crd/reasons.ts";
import { originalOf } from "../crd/record.ts";
import type { MirrorTarget } from "./mirror-deployment.ts";
import type { MirrorReport } from "./mirror-report.ts";
import { isPromoted, type RaftMirror } from "./raft-mirror.ts";

export type TargetVerdict =
  | { readonly kind: "usable"; readonly target: MirrorTarget }
  /** The mirror must have no pod, and `report` says why. */
  | { readonly kind: "blocked"; readonly report: MirrorReport };

/** Decides whether a mirror may run. `mirrors` are all RaftMirrors of its namespace. */
export function judgeTarget(
  mirror: RaftMirror,
  {
    cluster,
    mirrors,
  }: { readonly cluster: RaftCluster | null; readonly mirrors: readonly RaftMirror[] },
): TargetVerdict {
  const name = `RaftCluster ${mirror.spec.clusterName}`;
  if (cluster === null || cluster.metadata.deletionTimestamp !== undefined) {
    return blocked(
      "ClusterNotFound",
      `${name} does not exist in this namespace, or is being deleted: create it, or delete this RaftMirror`,
    );
  }
  if (hasCustomMachine(cluster)) {
    return blocked("NotSupported", `${onlyForKeys(cluster, "mirrors")}: delete this RaftMirror`);
  }
  const rival = rivalOf(mirror, mirrors);
  if (rival !== undefined) {
    const { tenant } = rival.spec;
    const what = tenant === undefined ? `all of ${name}` : `the tenant ${tenant} of ${name}`;
    return blocked(
      "TargetTaken",
      `RaftMirror ${rival.metadata.name} already has ${what} as its target: delete one of the two RaftMirrors`,
    );
  }
  return judgeCluster(mirror, cluster);
}

function judgeCluster(mirror: RaftMirror, cluster: RaftCluster): TargetVerdict {
  const { metadata, status: { clusterID, conditions = [] } = {} } = cluster;
  const name = `RaftCluster ${metadata.name}`;
  if (isSuspensionInEffect(cluster)) {
    return blocked(
      "ClusterSuspended",
      `${name} is suspended: the mirror continues when the cluster is resumed`,
    );
  }
  const image = provenImage(cluster);
  const isReady = conditions.some(
    ({ type, status, reason }) =>
      type === "Ready" && (status === "True" || reason === "RolloutQueued"),
  );
  // Only the first start waits for all members. Later, a quorum is enough.
  if (image === undefined || clusterID === undefined || !(isReady || hasStarted(mirror))) {
    return blocked(
      "ClusterNotReady",
      `waiting until ${name} is ready: see kubectl describe raft ${metadata.name} --namespace ${metadata.namespace}`,
    );
  }
  // A new cluster knows nothing of the promotion, so the pod would fill it with outdated data.
  if (isPromoted(mirror) && mirror.status?.clusterID !== clusterID) {
    return blocked(
      "ClusterReplaced",
      `${name} is no longer the cluster that this mirror has promoted: make sure that no client uses the old source, and delete this RaftMirror`,
    );
  }
  return { kind: "usable", target: { cluster, image } };
}

function blocked(reason: MirrorObstacle, message: string): TargetVerdict {
  return { kind: "blocked", report: { reason, message } };
}

/**
 * Whether the mirror may have a pod. It gets the finalizer just before its first Deployment, and
 * the Deployment of a copy may have been restored along with it.
 */
export function hasStarted(mirror: RaftMirror): boolean {
  return mirror.metadata.finalizers?.includes(FINALIZER) === true || originalOf(mirror) !== null;
}

/**
 * Finds the mirror that keeps this one from its target. Mirrors that have started come first, and
 * then the older ones. A mirror that has to wait itself holds up no other.
 */
function rivalOf(mirror: RaftMirror, mirrors: readonly RaftMirror[]): RaftMirror | undefined {
  const earlier = mirrors
    .filter((other) => other.metadata.uid !== mirror.metadata.uid && rankOf(other) < rankOf(mirror))
    .sort((left, right) => (rankOf(left) < rankOf(right) ? -1 : 1));
  const admitted: RaftMirror[] = [];
  for (const other of earlier) {
    if (!admitted.some((one) => shareTarget(one, other))) {
      admitted.push(other);
    }
  }
  return admitted.find((one) => shareTarget(one, mirror));
}

function rankOf(mirror: RaftMirror): string {
  const { creationTimestamp = "", name } = mirror.metadata;
  return `${hasStarted(mirror) ? 0 : 1} ${creationTimestamp} ${name}`;
}

/** A whole cluster includes its tenants, which stops mattering once either mirror is promoted. */
function shareTarget(left: RaftMirror, right: RaftMirror): boolean {
  const both = [left, right];
  const isNested = both.some(({ spec }) => spec.tenant === undefined) && !both.some(isPromoted);
  return (
    left.spec.clusterName === right.spec.clusterName &&
    (left.spec.tenant === right.spec.tenant || isNested)
  );
}
