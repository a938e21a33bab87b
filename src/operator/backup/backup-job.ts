import type { RaftCluster } from "../crd/api-types.ts";
import { BACKUP_LABEL, backupJobName, CLIENT_OF_LABEL } from "../crd/names.ts";
import { apiVersionOf, type WritableObject } from "../kube-runtime/kube-object.ts";
import { JOBS, RAFT_BACKUPS } from "../kube-runtime/kube-kinds.ts";
import { clusterAccess, voterEndpoints } from "../raftctl-pods/cluster-access.ts";
import { jobLabels, podMetadata } from "../raftctl-pods/raftctl-pod.ts";
import {
  ATTEMPTS,
  buildDestinationPod,
  locationIn,
  serverSideEncryptionOptions,
} from "./destination-pod.ts";
import { folderOf, type RaftBackup } from "./raft-backup.ts";

/** A finished backup Job is kept for a day, so that its logs can be read. */
const JOB_KEPT_SECONDS = 86_400;
/**
 * How long raftctl in a backup Job waits for the cluster to respond. It is chosen so that an
 * unresponsive cluster is reported within a minute.
 */
const ANSWER_MAX_SECONDS = 40;

/** The Job that saves a cluster's snapshot to the backup's destination. */
export function buildBackupJob(
  backup: RaftBackup,
  cluster: RaftCluster,
  facts: { readonly image: string; readonly clusterID: string },
): WritableObject & { readonly spec: unknown } {
  const { metadata, spec } = backup;
  const { name, namespace } = cluster.metadata;
  const labels = {
    ...jobLabels(name, "backup"),
    [BACKUP_LABEL]: metadata.name,
  };
  const owner = {
    apiVersion: apiVersionOf(RAFT_BACKUPS),
    kind: RAFT_BACKUPS.kind,
    name: metadata.name,
    uid: metadata.uid,
    controller: true,
  };
  const jobMetadata = {
    name: backupJobName(metadata.name),
    namespace,
    labels,
    ownerReferences: [owner],
  };
  return {
    apiVersion: apiVersionOf(JOBS),
    kind: JOBS.kind,
    metadata: jobMetadata,
    spec: {
      activeDeadlineSeconds: spec.timeoutSeconds,
      ...ATTEMPTS,
      ttlSecondsAfterFinished: JOB_KEPT_SECONDS,
      template: {
        metadata: podMetadata(cluster, { labels: { ...labels, [CLIENT_OF_LABEL]: name } }),
        spec: podSpec(backup, cluster, facts),
      },
    },
  };
}

function podSpec(
  { spec }: RaftBackup,
  cluster: RaftCluster,
  { image, clusterID }: { readonly image: string; readonly clusterID: string },
): Readonly<Record<string, unknown>> {
  const { name, namespace } = cluster.metadata;
  const { destination, encryption, keep, keepDays } = spec;
  const folder = folderOf(destination, { namespace, name, clusterID });
  const { endpoint, ...access } = clusterAccess(cluster);
  return buildDestinationPod(destination, cluster, {
    image,
    args: [
      "snapshot",
      "save",
      locationIn(destination, folder),
      // The backup Job reads the snapshot through the cluster's client Service, which may route to
      // the same damaged member every time. So `raftctl snapshot save` also gets the address of
      // each voter as an alternative.
      `--endpoint=${[endpoint, ...voterEndpoints(cluster)].join(",")}`,
      "--json",
      `--timeout=${ANSWER_MAX_SECONDS}`,
      ...(keep === undefined ? [] : [`--keep=${keep}`]),
      ...(keepDays === undefined ? [] : [`--keep-days=${keepDays}`]),
      ...serverSideEncryptionOptions(destination),
    ],
    encryption,
    ...access,
  });
}
