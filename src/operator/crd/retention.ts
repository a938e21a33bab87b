import type { TlsPolicy } from "../../tls/policy.ts";
import type { AuthMode, RaftCluster, RaftClusterStatus, RotationStatus } from "./api-types.ts";
import { activeRotation } from "./rotation.ts";

/** Who may connect. The volumes know that too, so this is only needed once they are lost. */
export interface RetainedAccess {
  readonly authMode?: AuthMode;
  readonly tls?: Pick<TlsPolicy, "client" | "clientCertificates">;
}

/** What is kept of a cluster's status, so that a later RaftCluster on its volumes can continue. */
export interface RetainedStatus
  extends Pick<RaftClusterStatus, "compaction" | "metricsKey" | "abandoned" | "rotation"> {
  /** Every id that the cluster has had. A recovery or a restore gives it a new one. */
  readonly clusterIDs: readonly string[];
  readonly access?: RetainedAccess;
}

/**
 * Whether the volumes, the CAs and the admin token outlive the RaftCluster. A protected cluster
 * keeps them too, since it can only be deleted by a way that the protection does not cover, such as
 * the deletion of the CRD.
 */
export function retainsVolumes(cluster: RaftCluster): boolean {
  const { storage, deletionProtection } = cluster.spec;
  return (
    storage.retentionPolicy.whenDeleted === "Retain" ||
    deletionProtection === true ||
    hadDiverged(cluster)
  );
}

/**
 * Whether a member's data had diverged from the majority's when the deletion of the cluster began;
 * nodes are not asked any more by then. If so, all volumes are kept whatever the retention policy
 * says, because only the user can tell which one holds data that no other has.
 */
export function hadDiverged({ status }: RaftCluster): boolean {
  return (
    status?.conditions?.some(
      ({ type, status: value, reason }) =>
        type === "Degraded" && value === "True" && reason === "MemberDiverged",
    ) === true
  );
}

/** Returns all cluster ids that a status names, with the one that is in service last. */
export function clusterIdsIn(status: RaftClusterStatus | undefined): readonly string[] {
  const { abandoned, recovery, clusterID } = status ?? {};
  const ids = [
    ...(abandoned?.clusterIDs ?? []),
    recovery?.clusterID,
    recovery?.abandonedClusterID,
    clusterID,
  ];
  return distinct(ids.filter((id) => id !== undefined));
}

/** Returns what to keep of a status. Whatever it lacks is taken from what was kept `before`. */
export function retainedOf(
  status: RaftClusterStatus | undefined,
  before?: RetainedStatus,
): RetainedStatus {
  const { compaction = before?.compaction, abandoned = before?.abandoned } = status ?? {};
  const metricsKey = status?.metricsKey ?? before?.metricsKey;
  const rotation = status?.rotation ? lastingPart(status.rotation) : before?.rotation;
  const policy = status?.tls?.policy;
  const access = {
    ...before?.access,
    ...(status?.auth && { authMode: status.auth.mode }),
    ...(policy && {
      tls: { client: policy.client, clientCertificates: policy.clientCertificates },
    }),
  };
  return {
    clusterIDs: distinct([...(before?.clusterIDs ?? []), ...clusterIdsIn(status)]),
    ...(Object.keys(access).length === 0 ? {} : { access }),
    ...(compaction === undefined ? {} : { compaction }),
    ...(metricsKey === undefined ? {} : { metricsKey }),
    ...(abandoned === undefined ? {} : { abandoned }),
    ...(rotation === undefined ? {} : { rotation }),
  };
}

/** Leaves out what changes within a phase, so that the record is written once for each phase. */
function lastingPart(rotation: RotationStatus): RotationStatus {
  const { continuesAt: _deadline, unfinished = [], ...rest } = rotation;
  const isActive = activeRotation({ status: { rotation } }) !== null;
  const message = isActive ? "the rotation of the earlier RaftCluster continues" : rest.message;
  return { ...rest, unfinished, message };
}

/** Returns the rotation of the credentials that a resource has taken over, if there was one. */
export function retainedRotationFor(
  retained: RetainedStatus | undefined,
  status: RaftClusterStatus | undefined,
): RotationStatus | undefined {
  const isOwn = clusterIdsIn(status).some((id) => retained?.clusterIDs.includes(id));
  return isOwn ? retained?.rotation : undefined;
}

/** Returns the status fields that were kept for the cluster with this id, which may be none. */
export function retainedFor(
  retained: RetainedStatus | undefined,
  clusterId: string,
): Omit<RetainedStatus, "clusterIDs" | "access" | "rotation"> {
  const { clusterIDs = [], access: _noField, rotation: _resumed, ...fields } = retained ?? {};
  return clusterIDs.includes(clusterId) ? fields : {};
}

export function retainedAccessFor(
  retained: RetainedStatus | undefined,
  clusterId: string | undefined,
): RetainedAccess {
  return retained?.clusterIDs.some((id) => id === clusterId) === true
    ? (retained.access ?? {})
    : {};
}

/** Keeps the last occurrence of each id. */
function distinct(ids: readonly string[]): readonly string[] {
  return ids.filter((id, at) => ids.lastIndexOf(id) === at);
}
