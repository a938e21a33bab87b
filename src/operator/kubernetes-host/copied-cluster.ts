import { someNames } from "../../utils/some-names.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import { clusterRecordOf, copiedCluster } from "../crd/cluster-record.ts";
import { HostError } from "../crd/host-error.ts";
import { keptSecretNames } from "../crd/names.ts";
import { COPY_WAIT_TEXT, mayBeIncomplete, RECORD_ANNOTATION } from "../crd/record.ts";
import { keepRecord } from "../kube-runtime/keep-record.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { RAFT_CLUSTERS, SECRETS } from "../kube-runtime/kube-kinds.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import { toRaftCluster } from "./raft-cluster.ts";
import type { Claim } from "../kube-runtime/kube-types.ts";

/**
 * Says which objects a copy of a RaftCluster waits for, or returns null. A tool that restores a
 * namespace skips objects that exist, so new CAs or empty claims would keep the real ones out.
 */
export async function whyCopyWaits(
  client: KubeClient,
  {
    cluster,
    claims,
    nowMs,
  }: {
    readonly cluster: RaftCluster;
    readonly claims: readonly Claim[];
    readonly nowMs: number;
  },
  signal: AbortSignal,
): Promise<string | null> {
  const record = copiedCluster(cluster);
  if (record === null || !mayBeIncomplete(cluster, nowMs)) {
    return null;
  }
  const { namespace, name: clusterName } = cluster.metadata;
  const missing = record.claims
    .filter((name) => !claims.some(({ metadata }) => metadata.name === name))
    .map((name) => `the claim ${name}`);
  for (const name of keptSecretNames(clusterName).filter((one) => record.secrets.includes(one))) {
    if ((await client.get({ kind: SECRETS, namespace, name }, signal)) === null) {
      missing.push(`the Secret ${name}`);
    }
  }
  return missing.length === 0
    ? null
    : `waiting for ${someNames(missing, 12)}: ${COPY_WAIT_TEXT}; for a new, empty cluster, remove its annotation ${RECORD_ANNOTATION}`;
}

/** Returns the resource with its record. After a failure, the next write of the status retries. */
export async function withClusterRecord(
  client: KubeClient,
  written: KubeObject,
  signal: AbortSignal,
): Promise<RaftCluster> {
  const cluster = toRaftCluster(written);
  const fields = cluster.metadata.deletionTimestamp === undefined ? clusterRecordOf(cluster) : null;
  try {
    return fields === null
      ? cluster
      : toRaftCluster(
          await keepRecord(client, { kind: RAFT_CLUSTERS, object: written, fields }, signal),
        );
  } catch (error) {
    if (!(error instanceof HostError)) {
      throw error;
    }
    return cluster;
  }
}
