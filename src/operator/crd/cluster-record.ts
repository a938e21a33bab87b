import { listAt, textAt } from "../../utils/json.ts";
import type { ClusterEvent, RaftCluster } from "./api-types.ts";
import { ownCredentials, secretsOf } from "./credential-secrets.ts";
import { claimName, rotationSecretName } from "./names.ts";
import { originalOf } from "./record.ts";
import { activeRotation } from "./rotation.ts";
import { hashOf } from "./template-hash.ts";

/** What a copy of a RaftCluster needs to find its cluster again. */
export type ClusterRecord = {
  readonly clusterID: string;
  readonly image?: string;
  /** The hash of `spec.bootstrap.restore`, if that is set. */
  readonly restore?: string;
  readonly secrets: readonly string[];
  readonly claims: readonly string[];
};

export const NOT_RESTORED: ClusterEvent = {
  type: "Normal",
  reason: "RestoreSkipped",
  action: "Adopt",
  message:
    "nothing was restored from spec.bootstrap.restore, because the cluster has already begun, and continues on its volumes; to go back to a backup, use kubectl raft restore",
};

export const SECRETS_NOT_FOUND: ClusterEvent = {
  type: "Warning",
  reason: "SecretsNotFound",
  action: "Adopt",
  message:
    "the Secrets that this cluster had before were not found, so it uses other CAs and another admin token: give the clients their new Secrets, or put the old ones back with kubectl replace",
};

export function restoreHashOf({ spec }: RaftCluster): string | undefined {
  return spec.bootstrap?.restore && hashOf(spec.bootstrap.restore);
}

/** Returns the record that a resource should have, or null until its cluster has members. */
export function clusterRecordOf(cluster: RaftCluster): ClusterRecord | null {
  const { name } = cluster.metadata;
  const { clusterID, image, members = [] } = cluster.status ?? {};
  const restore = restoreHashOf(cluster);
  const ordinals = new Set(members.map(({ ordinal }) => ordinal).filter((ordinal) => ordinal >= 0));
  if (clusterID === undefined || ordinals.size === 0) {
    return null;
  }
  return {
    clusterID,
    ...(image === undefined ? {} : { image }),
    ...(restore === undefined ? {} : { restore }),
    secrets: [
      ...secretsOf(cluster, ownCredentials(cluster)),
      ...(activeRotation(cluster) === null ? [] : [rotationSecretName(name)]),
    ],
    claims: [...ordinals].sort((one, other) => one - other).map((at) => claimName(name, at)),
  };
}

/**
 * Returns the record of a copy that has not adopted its cluster yet, and otherwise null. A copy
 * that was given another `spec.bootstrap.restore` is meant to begin anew from that backup.
 */
export function copiedCluster(cluster: RaftCluster): ClusterRecord | null {
  const record = cluster.status?.clusterID === undefined ? originalOf(cluster) : null;
  const [clusterID, image] = [textAt(record, "clusterID"), textAt(record, "image")];
  const wanted = restoreHashOf(cluster);
  if (clusterID === null || (wanted !== undefined && wanted !== textAt(record, "restore"))) {
    return null;
  }
  const names = (field: string): readonly string[] =>
    listAt(record, field).filter((name) => typeof name === "string");
  return {
    clusterID,
    ...(image === null ? {} : { image }),
    secrets: names("secrets"),
    claims: names("claims"),
  };
}
