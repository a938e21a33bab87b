import { inKeptFolder, isKeptPath, withoutKeptFolder } from "../../utils/kept-backups.ts";
import { HostError } from "../crd/host-error.ts";
import { BACKUP_LABEL } from "../crd/names.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { JOBS, RAFT_CLUSTERS } from "../kube-runtime/kube-kinds.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import { toRaftCluster } from "../kubernetes-host/raft-cluster.ts";
import { buildOwnedJob } from "./backup-job.ts";
import { usedSettings } from "./backup-settings.ts";
import { pathOf } from "./destination-bucket.ts";
import {
  buildDestinationPod,
  locationIn,
  serverSideEncryptionOptions,
  type TokenHosts,
} from "./destination-pod.ts";
import { followJob } from "./follow-job.ts";
import { isOwnJob, type RaftBackup, type RaftBackupStatus } from "./raft-backup.ts";

interface Dependencies {
  readonly client: KubeClient;
  /** The operator's own node image, because a cluster's image may lack the commands. */
  readonly defaultImage: string;
  readonly tokenHosts?: TokenHosts;
}

export interface KeptOutcome {
  readonly state: "settled" | "changing" | "failed";
  readonly status: RaftBackupStatus;
}

/**
 * Makes the file of a complete backup follow `spec.keepForever`, with a Job that copies the file
 * into the subfolder of kept snapshots or moves it back. `status.location` says where the file is.
 */
export async function followKeepForever(
  backup: RaftBackup,
  dependencies: Dependencies,
  signal: AbortSignal,
): Promise<KeptOutcome> {
  const { client } = dependencies;
  const { metadata, spec } = backup;
  const { keptMessage: _before, ...rest } = backup.status ?? {};
  const { location = "" } = rest;
  const kept = isKeptPath(location);
  const isWanted = kept !== (spec.keepForever ?? false);
  const status = { ...rest, observedGeneration: metadata.generation ?? 0 };
  const unfinished = (state: KeptOutcome["state"], why: string): KeptOutcome => ({
    state,
    status: { ...status, kept, keptMessage: `not ${kept ? "released" : "kept"} yet: ${why}` },
  });
  const jobOf = async (fromKept: boolean): Promise<KubeObject | null> => {
    const ref = { kind: JOBS, namespace: metadata.namespace, name: jobName(backup, fromKept) };
    const found = await client.get(ref, signal);
    return found !== null && isOwnJob(backup, found) ? found : null;
  };
  const remove = async ({ metadata: { name, uid } }: KubeObject): Promise<void> => {
    const ref = { kind: JOBS, namespace: metadata.namespace, name };
    await client.delete(ref, { uid, propagation: "Background" }, signal);
  };
  // The Job that brought the file here must go, or a later change would take its result for new.
  const earlier = await jobOf(!kept);
  if (earlier !== null) {
    await remove(earlier);
  }
  const job = await jobOf(kept);
  if (job === null) {
    const problem = isWanted ? await startJob(backup, dependencies, signal) : null;
    if (problem !== null) {
      return unfinished("failed", problem);
    }
    return isWanted ? unfinished("changing", "its pod is starting") : { state: "settled", status };
  }
  const labelSelector = `${BACKUP_LABEL}=${metadata.name}`;
  const outcome = await followJob(client, { job, labelSelector }, signal);
  if (outcome.kind === "running") {
    return unfinished("changing", outcome.problem ?? "the file is being copied");
  }
  if (outcome.kind === "complete") {
    const moved = kept ? withoutKeptFolder(location) : inKeptFolder(location);
    return { state: "changing", status: { ...status, kept: !kept, location: moved } };
  }
  if (isWanted) {
    const advice = `delete the Job ${job.metadata.name} to try again`;
    return unfinished("failed", `${outcome.message}; ${advice}`);
  }
  await remove(job);
  return { state: "settled", status };
}

/** The suffixes are no longer than that of the backup's own Job, which limits the backup's name. */
function jobName({ metadata }: RaftBackup, fromKept: boolean): string {
  return `${metadata.name}-${fromKept ? "unkeep" : "keep"}`;
}

/** Returns why the Job cannot be created, or null once it exists. */
async function startJob(
  backup: RaftBackup,
  { client, defaultImage, tokenHosts }: Dependencies,
  signal: AbortSignal,
): Promise<string | null> {
  const { clusterName } = backup.spec;
  const settings = usedSettings(backup);
  const location = backup.status?.location ?? "";
  const kept = isKeptPath(location);
  const command = kept ? "release" : "keep";
  const advice = `run raftctl snapshot ${command} on the file instead`;
  if (settings === null || !location.endsWith(".snapshot")) {
    return `the name of its file is unknown; ${advice}`;
  }
  const { namespace } = backup.metadata;
  const found = await client.get({ kind: RAFT_CLUSTERS, namespace, name: clusterName }, signal);
  if (found === null) {
    return `the Job needs the pod settings of RaftCluster ${clusterName}, which does not exist; ${advice}`;
  }
  const cluster = toRaftCluster(found);
  const { destination } = settings;
  const file = locationIn(destination, pathOf(location));
  const pod = buildDestinationPod(destination, cluster, {
    image: defaultImage,
    tokenHosts,
    args: ["snapshot", command, file, "--json", ...serverSideEncryptionOptions(destination)],
    mounts: [],
    volumes: [],
  });
  try {
    const manifest = buildOwnedJob(backup, cluster, {
      jobName: jobName(backup, kept),
      pod,
      settings,
    });
    await client.create(JOBS, manifest, signal);
    return null;
  } catch (error) {
    if (!(error instanceof HostError) || error.code === "UNAVAILABLE") {
      throw error;
    }
    return error.message;
  }
}
