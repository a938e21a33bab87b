import { isSuspended, type RaftCluster, type RaftClusterStatus } from "../crd/api-types.ts";
import { copiedCluster } from "../crd/cluster-record.ts";
import {
  claimOrdinal,
  RESTORED_ANNOTATION,
  RESTORED_FOR_ANNOTATION,
  RESTORED_FROM_ANNOTATION,
} from "../crd/names.ts";
import { clusterIdsIn } from "../crd/retention.ts";
import { recordOn } from "./secret-record.ts";
import type { Claim, Secret } from "../kube-runtime/kube-types.ts";

/**
 * Returns the cluster ids on a Secret that an earlier RaftCluster has left to this new one, or null
 * for any other Secret. A cluster that is in service never loses its credentials.
 */
export function inheritedBy(cluster: RaftCluster, secret: Secret): readonly string[] | null {
  const record = recordOn(secret);
  const isNew = clusterIdsIn(cluster.status).length === 0;
  return isNew && record !== null && record.resourceUid !== cluster.metadata.uid
    ? record.retained.clusterIDs
    : null;
}

interface Facts {
  readonly cluster: RaftCluster;
  /** The status that the cluster has, or is about to get. */
  readonly status: RaftClusterStatus | undefined;
  readonly claims: readonly Claim[];
}

/**
 * Decides whether a RaftCluster may use a Secret with a CA or the admin token. That is undecided
 * until its volumes have been read, which needs pods that already have these credentials. A
 * Secret is `unproven` if a backup of unknown origin was restored. It is then used, because the
 * owner can still rotate it, whereas nobody could bring it back.
 */
export function useOf(
  secret: Secret,
  { cluster, status, claims }: Facts,
): "use" | "unproven" | "replace" | "undecided" {
  const inherited = inheritedBy(cluster, secret);
  const ids = clusterIdsIn(status);
  if (inherited === null || ids.some((id) => inherited.includes(id))) {
    return "use";
  }
  const { uid, name } = cluster.metadata;
  const volumes = claims
    .map(({ metadata }) => metadata)
    .filter((claim) => claimOrdinal(name, claim.name) !== null);
  // Only a finished restore counts, so that a mistyped path destroys no CA.
  const restored = volumes.find(
    ({ annotations }) => annotations?.[RESTORED_FOR_ANNOTATION] === uid,
  );
  const path = restored?.annotations?.[RESTORED_ANNOTATION];
  if (path !== undefined) {
    const origin = restored?.annotations?.[RESTORED_FROM_ANNOTATION];
    if (origin !== undefined) {
      return inherited.includes(origin) ? "use" : "replace";
    }
    // The operator stores each backup in a folder that is named after the cluster's id.
    return path.split("/").some((part) => inherited.includes(part)) ? "use" : "unproven";
  }
  const startsEmpty =
    volumes.length === 0 &&
    cluster.spec.bootstrap?.restore === undefined &&
    !isSuspended(cluster.spec) &&
    copiedCluster(cluster) === null;
  return ids.length > 0 || startsEmpty ? "replace" : "undecided";
}
