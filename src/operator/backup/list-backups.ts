/** The Job that finds out which backups exist under the name of a new cluster. */
import { PROVIDERS } from "../../backup/bucket-providers.ts";
import { integerAt, listAt, parseJson, textAt, valueAt } from "../../utils/json.ts";
import {
  type BootstrapStatus,
  type FoundBackups,
  IGNORE_BACKUPS_UNTIL,
  type RaftCluster,
} from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { hashOf } from "../crd/template-hash.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { JOBS, RAFT_CLUSTERS } from "../kube-runtime/kube-kinds.ts";
import type { ObjectRef } from "../kube-runtime/kube-object.ts";
import type { Job, JobSpec } from "../kube-runtime/kube-types.ts";
import { type Manifest, ownedMeta } from "../kubernetes-host/manifests/manifest.ts";
import { checkOurs, isOwned, type OwnedObjects } from "../kubernetes-host/owned-objects.ts";
import { toRaftCluster } from "../kubernetes-host/raft-cluster.ts";
import { jobLabels, podMetadata } from "../raftctl-pods/raftctl-pod.ts";
import { bucketOf, type Destination } from "./destination-bucket.ts";
import {
  ATTEMPTS,
  buildDestinationPod,
  identityLabels,
  locationIn,
  type TokenHosts,
} from "./destination-pod.ts";
import { followJob, isStuck } from "./follow-job.ts";
import type { JobOutcome } from "./job-outcome.ts";
import { whyNoBucketSecret } from "./pod-secrets.ts";
import { folderOf, placeOf } from "./raft-backup.ts";

/** An annotation with the hash of the Job's pod template, which cannot be changed. */
const TEMPLATE_ANNOTATION = "raft.crabmq.io/listing";
/** Every new cluster waits for this Job, so a young one is polled often. */
const POLLING = { youngMs: 20_000, whileYoungMs: 400, laterMs: 2000 };
/** These limits also remove a Job that is left behind because `spec.backup` was removed. */
const LIFETIME = { activeDeadlineSeconds: 1800, ttlSecondsAfterFinished: 600 };
/** This is the problem if the pod was deleted before the operator read its result. */
export const NO_RESULT = "the Job's pod has left no result";

export interface ListingDependencies {
  readonly client: KubeClient;
  readonly objects: OwnedObjects;
  /** The cluster's own image may lack the command. */
  readonly operatorImage: string;
  readonly tokenHosts?: TokenHosts;
  /** The present time, as Unix time in milliseconds. */
  readonly nowMs: number;
}

export interface Listed {
  readonly cluster: RaftCluster;
  readonly destination: Destination;
}

/** Returns the last listing of the cluster's present destination, or null. */
export function recordedListing({ cluster, destination }: Listed): BootstrapStatus | null {
  const listing = cluster.status?.bootstrap;
  return listing?.destinationHash === hashOf(placeOf(destination)) ? listing : null;
}

/** Names the folder that holds the backup folders of all clusters with this namespace and name. */
export function parentText(listed: Listed): string {
  const { destination } = listed;
  return destination.volume === undefined
    ? locationIn(destination, parentOf(listed))
    : `${parentOf(listed)} in the volume ${destination.volume.claimName}`;
}

function parentOf({ cluster, destination }: Listed): string {
  return folderOf(destination, { ...cluster.metadata, clusterID: "" });
}

/** Returns the error with which a cluster waits, because a failure never means "no backups". */
export function notListed(
  listed: Listed,
  { problem, isRefused = false }: Pick<BootstrapStatus, "problem" | "isRefused">,
): HostError {
  const { name, namespace, creationTimestamp } = listed.cluster.metadata;
  const bucket = bucketOf(listed.destination);
  const permission =
    bucket !== null && isRefused
      ? ` The listing needs the permission ${PROVIDERS[bucket.provider].listPermission}.`
      : "";
  const start =
    listed.cluster.spec.bootstrap?.restore === undefined
      ? "with an empty store instead of any backup"
      : "from spec.bootstrap.restore even if there are newer backups";
  const message = `the cluster is not created until ${parentText(listed)} has been checked for its earlier backups: ${problem}.${permission} The operator keeps trying. To skip the check, and start ${start}, run: kubectl annotate raft ${name} --namespace ${namespace} --overwrite ${IGNORE_BACKUPS_UNTIL}=${creationTimestamp}`;
  return new HostError(
    message,
    isRefused
      ? { code: "INVALID", what: "spec.backup.destination" }
      : { code: "UNAVAILABLE", retryAfterMs: null },
  );
}

/**
 * Runs the listing, and records its result in `status.bootstrap`. While the Job is at work, this
 * returns the error that reports its progress.
 *
 * @throws HostError CONFLICT once the result is recorded, because the resource must then be read
 * again. Any other code means that the Job cannot start.
 */
export async function listBackups(
  listed: Listed,
  dependencies: ListingDependencies,
  signal: AbortSignal,
): Promise<HostError> {
  const { cluster, destination } = listed;
  const { client, objects, nowMs } = dependencies;
  const progress = (problem: string | null, retryAfterMs: number): HostError =>
    new HostError(
      `looking for earlier backups in ${parentText(listed)}${problem === null ? "" : `: ${problem}`}`,
      { code: "UNAVAILABLE", retryAfterMs },
      { progress: "CheckingBackups" },
    );
  const manifest = buildListingJob(listed, dependencies);
  const job = await client.get(jobRef(cluster), signal);
  if (job === null || !isOwned(cluster, job) || templateOf(job) !== templateOf(manifest)) {
    const secrets = { ...cluster.metadata, destination, encryption: undefined };
    const problem = await whyNoBucketSecret(client, { ...secrets, use: "read" }, signal);
    if (problem !== null) {
      throw notListed(listed, { problem });
    }
    if (job !== null) {
      checkOurs(cluster, jobRef(cluster), job);
      await deleteJob(cluster, { client, job }, signal);
    }
    await objects.create(cluster, { kind: JOBS, manifest }, signal);
    return progress(null, POLLING.whileYoungMs);
  }
  const labelSelector = `batch.kubernetes.io/job-name=${job.metadata.name}`;
  const outcome = await followJob(client, { job, labelSelector, endsWithExit: true }, signal);
  if (outcome.kind === "running") {
    const { problem, state } = outcome;
    if (problem !== null && state === "starting" && isStuck(job, { problem, nowMs })) {
      throw notListed(listed, { problem });
    }
    const isYoung = nowMs - Date.parse(job.metadata.creationTimestamp ?? "") < POLLING.youngMs;
    return progress(problem, isYoung ? POLLING.whileYoungMs : POLLING.laterMs);
  }
  const bootstrap = {
    destinationHash: hashOf(placeOf(destination)),
    listedAt: job.metadata.creationTimestamp ?? rfc3339(nowMs),
    ...resultOf(outcome, { before: recordedListing(listed)?.found ?? [], nowMs }),
  };
  const ref = { kind: RAFT_CLUSTERS, ...cluster.metadata };
  const status = { ...cluster.status, bootstrap };
  const written = await client.replaceStatus(ref, { ...cluster, status }, signal);
  if (toRaftCluster(written).status?.bootstrap === undefined) {
    const problem = "the CRD of RaftCluster lacks status.bootstrap, so upgrade the CRDs";
    throw notListed(listed, { problem });
  }
  await deleteJob(cluster, { client, job }, signal);
  throw new HostError(`${parentText(listed)} has been listed`, { code: "CONFLICT" });
}

/** Deletes the listing's Job, if the cluster has one. */
export async function stopListing(
  cluster: RaftCluster,
  client: KubeClient,
  signal: AbortSignal,
): Promise<void> {
  const job = await client.get(jobRef(cluster), signal);
  if (job !== null && isOwned(cluster, job)) {
    await deleteJob(cluster, { client, job }, signal);
  }
}

async function deleteJob(
  cluster: RaftCluster,
  { client, job }: { readonly client: KubeClient; readonly job: Job },
  signal: AbortSignal,
): Promise<void> {
  await client.delete(
    jobRef(cluster),
    { uid: job.metadata.uid, propagation: "Background" },
    signal,
  );
}

function jobRef({ metadata: { namespace, name } }: RaftCluster): ObjectRef<Job> {
  return { kind: JOBS, namespace, name: `${name}-list-backups` };
}

function templateOf({ metadata }: Job | Manifest): string | undefined {
  return metadata.annotations?.[TEMPLATE_ANNOTATION];
}

function buildListingJob(
  listed: Listed,
  { operatorImage: image, tokenHosts }: ListingDependencies,
): Manifest & { readonly spec: JobSpec } {
  const { cluster, destination } = listed;
  const args = ["snapshot", "folders", locationIn(destination, parentOf(listed)), "--json"];
  const program = { image, tokenHosts, args, mounts: [], volumes: [] };
  // The pod has the label of backups, so that the same egress rules let it reach the bucket.
  const labels = { ...jobLabels(cluster.metadata.name, "backup"), ...identityLabels(destination) };
  const template = {
    metadata: podMetadata(cluster, { labels }),
    spec: buildDestinationPod(destination, cluster, program),
  };
  const annotations = { [TEMPLATE_ANNOTATION]: hashOf(template) };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { ...ownedMeta(cluster, jobRef(cluster).name), annotations },
    spec: { ...ATTEMPTS, ...LIFETIME, template },
  };
}

function resultOf(
  outcome: Exclude<JobOutcome, { kind: "running" }>,
  { before, nowMs }: { readonly before: readonly FoundBackups[]; readonly nowMs: number },
): Pick<BootstrapStatus, "found" | "problem" | "isRefused"> {
  if (outcome.kind === "failed") {
    // The Job's policy ends it at once if raftctl reports a wrong setting or a missing permission.
    return { problem: outcome.message, isRefused: outcome.reason === "PodFailurePolicy" };
  }
  const result = parseJson(outcome.output);
  const found = listAt(result, "folders").map((entry) => {
    const [clusterID, time] = [textAt(entry, "clusterID"), textAt(entry, "time")];
    const revision = integerAt(entry, "revision");
    if (clusterID === null || time === null || revision === null) {
      return null;
    }
    const seen = before.find((one) => one.clusterID === clusterID);
    const isUnchanged = seen?.time === time && seen.revision === revision;
    const unchangedSince = isUnchanged ? seen.unchangedSince : rfc3339(nowMs);
    const grows = seen !== undefined && !isUnchanged;
    return { clusterID, time, revision, unchangedSince, ...(grows && { grows }) };
  });
  return Array.isArray(valueAt(result, "folders")) && found.every((one) => one !== null)
    ? { found }
    : { problem: NO_RESULT };
}
