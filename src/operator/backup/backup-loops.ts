import { BACKUP_LABEL } from "../crd/names.ts";
import { TRIAL_REQUEST } from "../crd/api-types.ts";
import { textAt } from "../../utils/json.ts";
import { JOBS, RAFT_BACKUPS, RAFT_CLUSTERS } from "../kube-runtime/kube-kinds.ts";
import {
  MainLoop,
  type MainLoopDependencies,
  type MainLoopOptions,
} from "../kube-runtime/main-loop.ts";
import { keeping, keyOf, optionalWatch, watchByLabel } from "../kube-runtime/optional-watches.ts";
import { closureVersion } from "../crd/closed-cluster.ts";
import { restoreVersion } from "../crd/restore.ts";
import { ArchiveReconciler } from "./archive-reconciler.ts";
import { askArchive } from "./archive-report.ts";
import { BackupReconciler, type BackupReconcilerDependencies } from "./backup-reconciler.ts";
import { OwnSchedules } from "./copied-backups.ts";
import { isReady } from "./present-folder.ts";
import { ScheduleReconciler } from "./schedule-reconciler.ts";
import type { StoredCluster } from "../kube-runtime/kube-types.ts";

/**
 * Whether the cluster has backups in its spec, or still has a backup status that must be cleared.
 */
function hasBackups({ spec, status }: StoredCluster): boolean {
  return Boolean(spec?.backup ?? status?.backup ?? status?.archive);
}

/** Changes when a cluster gets a new id, and when it becomes ready for its first backup. */
function firstBackupVersion({ status = {} }: StoredCluster): string {
  return `${status.clusterID} ${status.backup?.folder === undefined && isReady({ status })}`;
}

/**
 * The watch that triggers the backup controllers when a RaftCluster's spec changes, when a mirror
 * closes or opens it, with each phase of a restore in place, when it needs its first backup, when
 * another image is proven, and when a trial is requested.
 * Clusters without backups trigger nothing, because each reconcile costs an API request.
 */
const CLUSTER_SPECS = optionalWatch(RAFT_CLUSTERS, {
  primary: true,
  keeps: keeping(RAFT_CLUSTERS, (cluster) => ({ hasBackups: hasBackups(cluster) })),
  toKey: (kept) => (kept["hasBackups"] === true ? keyOf(kept) : null),
  versionOf: (cluster) =>
    `${cluster.metadata.generation} ${closureVersion(cluster)} ${restoreVersion(cluster)} ${firstBackupVersion(cluster)} ${textAt(cluster, "status", "image")} ${cluster.metadata.annotations?.[TRIAL_REQUEST]}`,
});

/** Triggers a cluster's schedule when any of its backups changes, even one made by hand. */
const BACKUPS_OF_CLUSTERS = optionalWatch(RAFT_BACKUPS, {
  primary: false,
  keeps: keeping(RAFT_BACKUPS, ({ spec }) => ({ clusterName: spec?.clusterName ?? null })),
  toKey: (kept) => {
    const name = textAt(kept, "clusterName");
    return name === null ? null : { ...keyOf(kept), name };
  },
});

/**
 * Creates the three backup controllers: one runs the Jobs of RaftBackups, one follows schedules,
 * and one runs continuous backups (archives).
 */
export function createBackupLoops(
  options: Omit<MainLoopOptions, "controller" | "watched" | "workers">,
  dependencies: Omit<MainLoopDependencies, "reconciler" | "onChange"> &
    Pick<BackupReconcilerDependencies, "events" | "defaultImage" | "tokenHosts"> & {
      readonly unixMs: () => number;
    },
): readonly MainLoop[] {
  const { client, events, defaultImage, tokenHosts, unixMs: nowMs } = dependencies;
  // The controllers for RaftBackups and for backup schedules need only one worker each. A reconcile
  // is only a few API requests, and the backup itself runs in a Kubernetes Job.
  const shared = { ...options, workers: 1 };
  const own = new OwnSchedules();
  return [
    new MainLoop(
      {
        ...shared,
        controller: "raftbackup",
        watched: [optionalWatch(RAFT_BACKUPS, { primary: true }), watchByLabel(JOBS, BACKUP_LABEL)],
      },
      {
        ...dependencies,
        reconciler: new BackupReconciler({ client, events, nowMs, defaultImage, tokenHosts, own }),
      },
    ),
    new MainLoop(
      {
        ...shared,
        controller: "raftbackupschedule",
        watched: [CLUSTER_SPECS, BACKUPS_OF_CLUSTERS],
      },
      { ...dependencies, reconciler: new ScheduleReconciler({ client, nowMs, own }) },
    ),
    new MainLoop(
      // The controller for continuous backups needs several workers. It polls the backup pod of
      // each cluster, and a pod that does not respond blocks a worker for seconds.
      { ...options, workers: 4, controller: "raftarchive", watched: [CLUSTER_SPECS] },
      {
        ...dependencies,
        reconciler: new ArchiveReconciler({ client, events, nowMs, tokenHosts, ask: askArchive }),
      },
    ),
  ];
}
