import type { ArchiveStatus, RaftCluster } from "../crd/api-types.ts";
import { nextTrialTime, type Schedule } from "../crd/backup-schedule.ts";
import { HostError } from "../crd/host-error.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { JOBS } from "../kube-runtime/kube-kinds.ts";
import { type Manifest, ownedMeta } from "../kubernetes-host/manifests/manifest.ts";
import { dataClaim } from "../kubernetes-host/manifests/stateful-set.ts";
import type { OwnedObjects } from "../kubernetes-host/owned-objects.ts";
import { jobLabels, podMetadata } from "../raftctl-pods/raftctl-pod.ts";
import { ATTEMPTS, buildDestinationPod } from "./destination-pod.ts";
import { whyNotUsableKeySecret } from "./encryption-secret.ts";
import { followJob } from "./follow-job.ts";

const SCRATCH_PATH = "/scratch";
const TRIAL_MAX_SECONDS = 6 * 3600;
/**
 * The Job of a failed trial restore (a test that the newest backup can be restored) is kept for a
 * day, so that its logs can be read. Its pod and scratch volume stay as long.
 */
const JOB_KEPT_SECONDS = 86_400;

export type TrialStatus = Pick<ArchiveStatus, "trialRestore" | "lastTrialRestore">;

export interface TrialFacts {
  readonly cluster: RaftCluster;
  readonly schedule: Schedule;
  /**
   * The backup folder, written as an argument of the raftctl command-line tool, such as
   * `s3://bucket/path/`.
   */
  readonly folder: string;
  readonly image: string;
  /**
   * Whether a trial restore (a test that the newest backup can be restored) may start. It is false
   * while there is no backup to restore yet, or while the cluster or its backups are suspended.
   */
  readonly mayStart: boolean;
  readonly nowMs: number;
}

interface Dependencies {
  readonly client: KubeClient;
  readonly objects: OwnedObjects;
}

/**
 * Starts a trial restore (a test that the newest backup can be restored) if one is due, or checks
 * on the running one, and returns the new status. If scheduled trials were missed, one trial is run
 * to catch up.
 */
export async function keepTrial(
  facts: TrialFacts,
  dependencies: Dependencies,
  signal: AbortSignal,
): Promise<TrialStatus> {
  const { cluster, schedule, nowMs } = facts;
  const { trialRestore: before, lastTrialRestore } = cluster.status?.archive ?? {};
  const last = lastTrialRestore === undefined ? {} : { lastTrialRestore };
  const ended = (succeeded: boolean, message: string): TrialStatus => ({
    lastTrialRestore: { time: rfc3339(nowMs), succeeded, message },
  });
  if (before?.jobName !== undefined) {
    const { jobName, ...planned } = before;
    const end = await endOf(cluster, jobName, dependencies.client, signal);
    return end === null
      ? { ...last, trialRestore: before }
      : { ...ended(end.succeeded, end.message), trialRestore: planned };
  }
  const next = nextTrialTime(schedule, nowMs);
  if (next === null || "problem" in next) {
    return last;
  }
  const text = `${schedule.trialRestore} ${schedule.timeZone ?? "UTC"}`;
  const trialRestore = { schedule: text, nextTime: rfc3339(next.ms) };
  if (before?.schedule !== text) {
    return { ...last, trialRestore };
  }
  if (Date.parse(before.nextTime) > nowMs || !facts.mayStart) {
    return { ...last, trialRestore: before };
  }
  const keys = { ...cluster.metadata, encryption: schedule.encryption, use: "read" } as const;
  const problem = await whyNotUsableKeySecret(dependencies.client, keys, signal);
  if (problem !== null) {
    return { ...ended(false, problem), trialRestore };
  }
  const manifest = buildTrialJob(facts, before.nextTime);
  try {
    await dependencies.objects.create(cluster, { kind: JOBS, manifest }, signal);
  } catch (error) {
    if (!(error instanceof HostError) || error.code === "UNAVAILABLE") {
      throw error;
    }
    // Creating the Job of the trial restore has failed. A conflict does not count as a failed
    // trial: the Job's name is derived from the scheduled time, so a conflict means that this
    // trial's Job already exists.
    if (error.code !== "CONFLICT") {
      return { ...ended(false, error.message), trialRestore };
    }
  }
  return { ...last, trialRestore: { ...trialRestore, jobName: manifest.metadata.name } };
}

/** Returns the result of a trial restore's Job, or null while the Job is running. */
async function endOf(
  { metadata: { namespace } }: RaftCluster,
  name: string,
  client: KubeClient,
  signal: AbortSignal,
): Promise<{ readonly succeeded: boolean; readonly message: string } | null> {
  const job = await client.get({ kind: JOBS, namespace, name }, signal);
  if (job === null) {
    return { succeeded: false, message: `the Job ${name} was deleted before it had ended` };
  }
  const labelSelector = `batch.kubernetes.io/job-name=${name}`;
  const outcome = await followJob(client, { job, labelSelector }, signal);
  if (outcome.kind === "running") {
    return null;
  }
  return outcome.kind === "failed"
    ? { succeeded: false, message: `${outcome.message}; see the Job ${name}` }
    : {
        succeeded: true,
        message: "the newest backup was restored, and its hash matches the cluster's",
      };
}

/**
 * Builds the Job of a trial restore. Its scratch volume has the size and storage class of a
 * member's volume, and is deleted with the pod.
 */
function buildTrialJob(
  { cluster, schedule, folder, image }: TrialFacts,
  dueAt: string,
): Manifest & { readonly spec: unknown } {
  const { name } = cluster.metadata;
  const time = dueAt.replaceAll(/\D/g, "").slice(0, 12);
  const volumeClaimTemplate = { spec: dataClaim(cluster).spec };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: ownedMeta(cluster, `${name}-trial-${time}`),
    spec: {
      ...ATTEMPTS,
      activeDeadlineSeconds: TRIAL_MAX_SECONDS,
      ttlSecondsAfterFinished: JOB_KEPT_SECONDS,
      template: {
        metadata: podMetadata(cluster, { labels: jobLabels(name, "trial-restore") }),
        spec: buildDestinationPod(schedule.destination, cluster, {
          image,
          args: ["snapshot", "verify", folder, `--data-dir=${SCRATCH_PATH}`, "--json"],
          encryption: schedule.encryption,
          mounts: [{ name: "scratch", mountPath: SCRATCH_PATH }],
          volumes: [{ name: "scratch", ephemeral: { volumeClaimTemplate } }],
        }),
      },
    },
  };
}
