import type { ClusterEvent, RaftCluster } from "../crd/api-types.ts";
import { copiedCluster, NOT_RESTORED, restoreHashOf } from "../crd/cluster-record.ts";
import { whyNotUsableSecrets } from "./pod-secrets.ts";
import { usedSettings } from "./backup-settings.ts";
import { pathOf } from "./destination-bucket.ts";
import type { TokenHosts } from "./destination-pod.ts";
import { checkEarlierBackups } from "./earlier-backups.ts";
import type { ListingDependencies } from "./list-backups.ts";
import { followJob, isStuck } from "./follow-job.ts";
import { hasEnded, toRaftBackup } from "./raft-backup.ts";
import { buildRestoreJob, hasOutdatedSettings, type RestoreSource } from "./restore-job.ts";
import { HostError } from "../crd/host-error.ts";
import {
  claimName,
  claimOrdinal,
  CLUSTER_LABEL,
  RESTORED_ANNOTATION,
  RESTORED_FOR_ANNOTATION,
  RESTORED_FROM_ANNOTATION,
  RESTORED_SPEC_ANNOTATION,
} from "../crd/names.ts";
import { restoredFromIn } from "../crd/restored-from.ts";
import { plainTime } from "../crd/rfc3339.ts";
import { bytesOf } from "../crd/volume-size.ts";
import {
  isBelowRequest,
  isFileSystemPending,
  requestedBytesOf,
  resizeClaim,
} from "../kubernetes-host/claim-size.ts";
import { dataClaim } from "../kubernetes-host/manifests/stateful-set.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { JOBS, RAFT_BACKUPS, VOLUME_CLAIMS } from "../kube-runtime/kube-kinds.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import { listClaims } from "../kubernetes-host/claims.ts";
import { isOwned, type OwnedObjects } from "../kubernetes-host/owned-objects.ts";
import type { Claim } from "../kube-runtime/kube-types.ts";

const LOOK_EVERY_MS = 2000;

interface Dependencies {
  readonly client: KubeClient;
  readonly objects: OwnedObjects;
  readonly image: string;
  /** The default is the members' image. */
  readonly operatorImage?: string;
  readonly tokenHosts?: TokenHosts;
  /** Unix time in milliseconds. */
  readonly nowMs: number;
  readonly event: (event: ClusterEvent) => void;
}

/**
 * Fills the first volume of a new cluster before any member exists, with the snapshot that its spec
 * names or with a newer backup of an earlier cluster. Resolves once that is done, or if there is
 * nothing to do.
 *
 * @throws HostError UNAVAILABLE while it is in progress; INVALID if a volume exists that does not
 * stem from this restore, if the snapshot cannot be restored, or if newer backups need a decision.
 */
export async function restoreSnapshot(
  cluster: RaftCluster,
  dependencies: Dependencies,
  signal: AbortSignal,
): Promise<void> {
  const { metadata, spec, status } = cluster;
  const hasBegun = status?.clusterID !== undefined || copiedCluster(cluster) !== null;
  const isAsked = spec.bootstrap?.restore !== undefined;
  if (hasBegun || (!isAsked && spec.backup === undefined)) {
    return;
  }
  const { client } = dependencies;
  const claims = (await listClaims(client, cluster, signal)).filter(
    (claim) => claimOrdinal(metadata.name, claim.metadata.name) !== null,
  );
  const own = ownClaim(cluster, claims);
  if (own?.metadata.annotations?.[RESTORED_ANNOTATION] !== undefined) {
    await deleteJobs(cluster, client, signal);
    return;
  }
  const others = claims.filter((claim) => claim !== own).map((claim) => claim.metadata.name);
  if (!isAsked && others.length > 0) {
    // These volumes may hold a cluster, whose adoption must not wait for a bucket.
    return;
  }
  if (own === undefined && (await isDoneOn(claims, { cluster, client }, signal))) {
    dependencies.event(NOT_RESTORED);
    return;
  }
  if (others.length > 0) {
    throw invalid(
      `the volume claims ${others.join(", ")} exist already, so nothing was restored or started: to keep their data, remove spec.bootstrap, and the cluster adopts them. To go back to the backup afterwards, use kubectl raft restore, which keeps the old volumes. To get the backup beside them, give the cluster another name`,
    );
  }
  const start = { cluster, source: await knownSource(cluster, client, signal), hasVolumes: false };
  const { operatorImage = dependencies.image } = dependencies;
  const source =
    (await checkEarlierBackups(start, { ...dependencies, operatorImage }, signal)) ??
    start.source ??
    (isAsked ? await findSource(cluster, client, signal) : null);
  if (source === null) {
    if (own !== undefined) {
      // A restore that was called off must not go on writing to the first member's volume.
      await stopOtherJobs(cluster, { client, wanted: null }, signal);
    }
    return;
  }
  const keys = { ...metadata, ...source, encryption: source.encryption, use: "read" } as const;
  const problem = await whyNotUsableSecrets(client, keys, signal);
  if (problem !== null) {
    throw invalid(`the snapshot ${source.path} cannot be restored: ${problem}`);
  }
  const manifest = buildRestoreJob(cluster, { ...dependencies, source });
  await stopOtherJobs(cluster, { client, wanted: manifest.metadata.name }, signal);
  if (own === undefined) {
    await createClaim(cluster, client, signal);
  }
  await fillVolume(cluster, { ...dependencies, manifest, source, own }, signal);
  await deleteJobs(cluster, client, signal);
}

/**
 * Repeats the check for earlier backups just before a cluster is founded, because volumes that
 * existed beforehand have only now turned out to belong to no cluster.
 *
 * @throws HostError while the cluster has to wait.
 */
export async function checkFounding(
  cluster: RaftCluster,
  dependencies: ListingDependencies,
  signal: AbortSignal,
): Promise<void> {
  const { client } = dependencies;
  if (cluster.spec.backup === undefined) {
    return;
  }
  const own = ownClaim(cluster, await listClaims(client, cluster, signal));
  if (own?.metadata.annotations?.[RESTORED_ANNOTATION] === undefined) {
    const source = await knownSource(cluster, client, signal);
    await checkEarlierBackups({ cluster, source, hasVolumes: true }, dependencies, signal);
  }
}

function ownClaim({ metadata: { uid } }: RaftCluster, claims: readonly Claim[]): Claim | undefined {
  return claims.find(({ metadata }) => metadata.annotations?.[RESTORED_FOR_ANNOTATION] === uid);
}

/** Whether a claim records that an earlier resource has finished this very restore on it. */
async function isDoneOn(
  claims: readonly Claim[],
  { cluster, client }: { readonly cluster: RaftCluster; readonly client: KubeClient },
  signal: AbortSignal,
): Promise<boolean> {
  const { annotations = {} } =
    claims.find(({ metadata }) => metadata.annotations?.[RESTORED_ANNOTATION] !== undefined)
      ?.metadata ?? {};
  const [path, hash] = [annotations[RESTORED_ANNOTATION], annotations[RESTORED_SPEC_ANNOTATION]];
  if (path === undefined || hash !== undefined) {
    return hash !== undefined && hash === restoreHashOf(cluster);
  }
  // Releases before 0.6.0 have recorded only the path, which does not identify a point in time.
  const { toTime, toRevision, timeline } = cluster.spec.bootstrap?.restore ?? {};
  const source = await knownSource(cluster, client, signal);
  return (toTime ?? toRevision ?? timeline) === undefined && source?.path === path;
}

/**
 * Deletes the cluster's Jobs, including finished ones. Their pods would keep the volume claim from
 * being deleted, and a later restore of the same snapshot would mistake their result for its own.
 */
async function deleteJobs(
  cluster: RaftCluster,
  client: KubeClient,
  signal: AbortSignal,
): Promise<void> {
  const { namespace } = cluster.metadata;
  for (const { metadata } of await jobsOf(cluster, client, signal)) {
    const ref = { kind: JOBS, namespace, name: metadata.name };
    await client.delete(ref, { uid: metadata.uid, propagation: "Background" }, signal);
  }
}

/**
 * Deletes the Jobs of earlier requests. In the foreground, a Job stays until its pods are gone, so
 * waiting for it keeps two Jobs from writing to the volume.
 *
 * @throws HostError UNAVAILABLE while such a Job exists.
 */
async function stopOtherJobs(
  cluster: RaftCluster,
  { client, wanted }: { readonly client: KubeClient; readonly wanted: string | null },
  signal: AbortSignal,
): Promise<void> {
  const { namespace } = cluster.metadata;
  const others = (await jobsOf(cluster, client, signal))
    .map(({ metadata }) => metadata)
    .filter(({ name }) => name !== wanted);
  for (const { name, uid, deletionTimestamp } of others) {
    if (deletionTimestamp === undefined) {
      const ref = { kind: JOBS, namespace, name };
      await client.delete(ref, { uid, propagation: "Foreground" }, signal);
    }
  }
  if (others.length > 0) {
    const names = others.map(({ name }) => name).join(", ");
    throw inProgress(`waiting until the Job ${names} of an earlier request has stopped`);
  }
}

async function jobsOf(
  cluster: RaftCluster,
  client: KubeClient,
  signal: AbortSignal,
): Promise<readonly KubeObject[]> {
  const { namespace, name } = cluster.metadata;
  const scope = { namespace, labelSelector: `${CLUSTER_LABEL}=${name}` };
  return (await client.list(JOBS, scope, signal)).items.filter((job) => isOwned(cluster, job));
}

async function createClaim(
  cluster: RaftCluster,
  client: KubeClient,
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace, uid } = cluster.metadata;
  const claim = dataClaim(cluster);
  const metadata = {
    ...claim.metadata,
    name: claimName(name, 0),
    namespace,
    annotations: { [RESTORED_FOR_ANNOTATION]: uid },
  };
  await client.create(VOLUME_CLAIMS, { ...claim, metadata }, signal);
}

async function fillVolume(
  cluster: RaftCluster,
  facts: Dependencies & {
    readonly manifest: ReturnType<typeof buildRestoreJob>;
    readonly source: RestoreSource;
    readonly own: Claim | undefined;
  },
  signal: AbortSignal,
): Promise<void> {
  const { client, objects, manifest, source, own } = facts;
  const { namespace, name } = manifest.metadata;
  const ref = { kind: JOBS, namespace, name };
  const job = await client.get(ref, signal);
  if (job === null && own !== undefined && isExpanding(own)) {
    throw inProgress(`waiting for ${own.metadata.name} to grow, because the backup did not fit`);
  }
  if (job === null) {
    await objects.create(cluster, { kind: JOBS, manifest }, signal);
  }
  const labelSelector = `batch.kubernetes.io/job-name=${name}`;
  const outcome = job === null ? null : await followJob(client, { job, labelSelector }, signal);
  const claim = claimName(cluster.metadata.name, 0);
  const isHeldUp =
    outcome?.kind === "failed" || (outcome?.kind === "running" && outcome.state === "starting");
  if (job !== null && isHeldUp && hasOutdatedSettings(cluster, job)) {
    // A Job's pod template cannot be changed. In the foreground, the Job keeps its name until its
    // pods are gone, so the next Job never writes to the volume at the same time.
    await client.delete(ref, { uid: job.metadata.uid, propagation: "Foreground" }, signal);
    throw inProgress(`replacing the Job ${name}, because spec.auxiliaryPods has changed`);
  }
  const claimRef = { kind: VOLUME_CLAIMS, namespace, name: claim };
  const size = outcome?.kind === "failed" ? sizeAfterFailure(cluster, own, outcome.message) : null;
  if (job !== null && own !== undefined && size !== null) {
    await resizeClaim(client, claimRef, { uid: own.metadata.uid, size, signal });
    await client.delete(ref, { uid: job.metadata.uid, propagation: "Foreground" }, signal);
    throw inProgress(`enlarging ${claim} to ${size}, because the backup did not fit`);
  }
  switch (outcome?.kind) {
    case "complete": {
      const clusterId = restoredFromIn(outcome.output);
      const annotations = {
        [RESTORED_ANNOTATION]: source.path,
        [RESTORED_SPEC_ANNOTATION]: restoreHashOf(cluster),
        ...(clusterId === null ? {} : { [RESTORED_FROM_ANNOTATION]: clusterId }),
      };
      await client.mergePatch(claimRef, { metadata: { annotations } }, signal);
      return;
    }
    case "failed": {
      const advice =
        cluster.spec.bootstrap?.ifBackupsExist === "Restore"
          ? "choose another backup with spec.bootstrap.restore and spec.bootstrap.ignoreBackupsOf"
          : "correct spec.bootstrap.restore";
      throw invalid(
        `the snapshot ${source.path} cannot be restored: ${outcome.message}; ${advice}, or delete the Job ${name} to try again`,
      );
    }
    default: {
      const problem = outcome?.problem ?? null;
      const message = `restoring the snapshot ${source.path} to ${claim}${problem === null ? "" : `: ${problem}`}`;
      const isLate = job !== null && problem !== null && isStuck(job, { ...facts, problem });
      throw isLate || outcome?.state === "retrying"
        ? new HostError(message, NOT_YET)
        : inProgress(message);
    }
  }
}

/**
 * Returns the size with which a failed restore is repeated, or null if it is not. Nothing says how
 * far the volumes of a lost cluster had grown, and each attempt is downtime, so this is the limit.
 */
function sizeAfterFailure(
  { spec }: RaftCluster,
  own: Claim | undefined,
  why: string,
): string | null {
  const { growUpTo = "0" } = spec.storage;
  const requestedBytes = (own && requestedBytesOf(own)) ?? Infinity;
  return NO_SPACE.test(why) && requestedBytes < bytesOf(growUpTo) ? growUpTo : null;
}

/** Whether the storage driver has yet to expand a volume. Its file system follows when mounted. */
function isExpanding(claim: Claim): boolean {
  return isBelowRequest(claim) && !isFileSystemPending(claim);
}

const NO_SPACE = /the disk is full|has no space|no space left/i;
const NOT_YET = { code: "UNAVAILABLE", retryAfterMs: LOOK_EVERY_MS } as const;

/**
 * Returns an error that the RaftCluster's status conditions report as a restore in progress, and
 * not as a failure.
 */
function inProgress(message: string): HostError {
  return new HostError(message, NOT_YET, { progress: "Restoring" });
}

/** Returns what `spec.bootstrap.restore` names, or null if that is unset or cannot be found. */
async function knownSource(
  cluster: RaftCluster,
  client: KubeClient,
  signal: AbortSignal,
): Promise<RestoreSource | null> {
  try {
    const isAsked = cluster.spec.bootstrap?.restore !== undefined;
    return isAsked ? await findSource(cluster, client, signal) : null;
  } catch (error) {
    if (error instanceof HostError && error.code === "INVALID") {
      return null;
    }
    throw error;
  }
}

async function findSource(
  { metadata: { namespace }, spec }: RaftCluster,
  client: KubeClient,
  signal: AbortSignal,
): Promise<RestoreSource> {
  const { backupName, encryption, source, path, toTime, toRevision, bumpRevision, skipHashCheck } =
    spec.bootstrap?.restore ?? {};
  const { timeline, raiseRevisionAbove, keepRevision } = spec.bootstrap?.restore ?? {};
  const wanted = {
    encryption,
    toRevision,
    bumpRevision,
    ...(toTime === undefined ? {} : { toTime: plainTime(toTime) }),
    ...(timeline === undefined ? {} : { timeline }),
    ...(raiseRevisionAbove === undefined ? {} : { raiseRevisionAbove }),
    ...(keepRevision === true ? { keepRevision } : {}),
    ...(skipHashCheck === true ? { skipHashCheck } : {}),
  };
  if (source !== undefined && path !== undefined) {
    return { destination: source, path, ...wanted };
  }
  const name = backupName ?? "";
  const found = await client.get({ kind: RAFT_BACKUPS, namespace, name }, signal);
  const backup = found === null ? null : toRaftBackup(found);
  if (backup !== null && !hasEnded(backup)) {
    throw inProgress(`waiting for the RaftBackup ${name} to complete`);
  }
  if (backup?.status?.phase !== "Complete" || backup.status.location === undefined) {
    const state = backup === null ? "does not exist" : "is not complete";
    throw invalid(`the RaftBackup ${name} of spec.bootstrap.restore.backupName ${state}`);
  }
  const used = usedSettings(backup);
  if (used === null) {
    throw invalid(
      `the RaftBackup ${name} has no record of its destination: replace spec.bootstrap.restore.backupName with source and path`,
    );
  }
  const { location } = backup.status;
  return {
    destination: used.destination,
    path: pathOf(location),
    ...wanted,
    encryption: encryption ?? used.encryption,
  };
}

function invalid(message: string): HostError {
  return new HostError(message, { code: "INVALID", what: "spec.bootstrap.restore" });
}
