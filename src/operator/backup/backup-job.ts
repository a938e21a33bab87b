import { inKeptFolder } from "../../utils/kept-backups.ts";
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
  identityLabels,
  type TokenHosts,
} from "./destination-pod.ts";
import { type BackupSettings, SETTINGS_ANNOTATION } from "./backup-settings.ts";
import { folderOf, type RaftBackup } from "./raft-backup.ts";
import type { JobSpec, PodSpec } from "../kube-runtime/kube-types.ts";
import { closedAs } from "../crd/closed-cluster.ts";

/** A finished backup Job is kept for a day, so that its logs can be read. */
const JOB_KEPT_SECONDS = 86_400;
/**
 * How long raftctl in a backup Job waits for the cluster to respond. It is chosen so that an
 * unresponsive cluster is reported within a minute.
 */
const ANSWER_MAX_SECONDS = 40;

type JobManifest = WritableObject & { readonly spec: JobSpec };

interface JobFacts {
  readonly settings: BackupSettings;
  readonly image: string;
  readonly clusterID: string;
  readonly tokenHosts?: TokenHosts;
  /** With false, the Job deletes no snapshots, whatever the backup's spec says. */
  readonly prunes?: boolean;
}

/** The Job that saves a cluster's snapshot to the backup's destination. */
export function buildBackupJob(
  backup: RaftBackup,
  cluster: RaftCluster,
  facts: JobFacts,
): JobManifest {
  const jobName = backupJobName(backup.metadata.name);
  const pod = podSpec(backup, cluster, facts);
  return buildOwnedJob(backup, cluster, { jobName, pod, settings: facts.settings });
}

/** Builds a Job that belongs to a RaftBackup. */
export function buildOwnedJob(
  { metadata, spec }: RaftBackup,
  cluster: RaftCluster,
  {
    jobName,
    pod,
    settings,
  }: { readonly jobName: string; readonly pod: PodSpec; readonly settings: BackupSettings },
): JobManifest {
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
    name: jobName,
    namespace,
    labels,
    annotations: { [SETTINGS_ANNOTATION]: JSON.stringify(settings) },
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
        metadata: podMetadata(cluster, {
          labels: { ...labels, [CLIENT_OF_LABEL]: name, ...identityLabels(settings.destination) },
        }),
        spec: pod,
      },
    },
  };
}

function podSpec(
  { spec }: RaftBackup,
  cluster: RaftCluster,
  { settings, image, clusterID, tokenHosts, prunes = true }: JobFacts,
): PodSpec {
  const { name, namespace } = cluster.metadata;
  const { destination, encryption } = settings;
  const { keepForever = false } = spec;
  // A backup is kept by naming the subfolder, and not by an option, so that an older image can make
  // the backup before its upgrade. With `--keep`, that image would prune the subfolder.
  const [keep, keepDays] = keepForever || !prunes ? [] : [spec.keep, spec.keepDays];
  const folder = folderOf(destination, { namespace, name, clusterID });
  const { endpoint, ...access } = clusterAccess(cluster);
  return buildDestinationPod(destination, cluster, {
    image,
    args: [
      "snapshot",
      "save",
      locationIn(destination, keepForever ? inKeptFolder(folder) : folder),
      // The backup Job reads the snapshot through the cluster's client Service, which may route to
      // the same damaged member every time. So `raftctl snapshot save` also gets the address of
      // each voter as an alternative.
      `--endpoint=${[endpoint, ...voterEndpoints(cluster)].join(",")}`,
      "--json",
      `--timeout=${ANSWER_MAX_SECONDS}`,
      ...(keep === undefined ? [] : [`--keep=${keep}`]),
      ...(keepDays === undefined ? [] : [`--keep-days=${keepDays}`]),
      ...(closedAs(cluster) === "target" ? ["--standby"] : []),
      ...serverSideEncryptionOptions(destination),
    ],
    encryption,
    tokenHosts,
    ...access,
  });
}
