/** What the RaftBackups say about the folder to which the present cluster is backed up. */
import { parseSnapshotName } from "../../backup/snapshot-names.ts";
import type { BackupScheduleStatus, RaftCluster } from "../crd/api-types.ts";
import type { Schedule } from "../crd/backup-schedule.ts";
import { backupsWait, wasMirrorTarget } from "../crd/closed-cluster.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { conditionOf } from "../kube-runtime/kube-object.ts";
import { locationIn } from "./destination-pod.ts";
import { folderOf, type RaftBackup } from "./raft-backup.ts";

export interface PresentFolder {
  /** The fields of `status.backup`. Recording them notes that the first backup has been started. */
  readonly record: Pick<BackupScheduleStatus, "folder" | "lastSnapshotTime">;
  /** True if the folder is new, has no snapshot, and gets none from a continuous backup. */
  readonly needsBackup: boolean;
}

export function presentFolder(
  cluster: RaftCluster,
  facts: {
    readonly schedule: Schedule;
    readonly clusterID: string;
    /** The RaftBackups of the present cluster to the schedule's destination. */
    readonly others: readonly RaftBackup[];
    /** True if the cluster can have no pod for a continuous backup. */
    readonly hasNoPod: boolean;
  },
): PresentFolder {
  const { schedule, clusterID, others, hasNoPod } = facts;
  if (backupsWait(cluster)) {
    return { record: {}, needsBackup: false };
  }
  const { destination, continuous, whileStandby } = schedule;
  const folder = locationIn(destination, folderOf(destination, { ...cluster.metadata, clusterID }));
  // A mirror has replaced whatever a backup from before its promotion contains.
  const isReplaced = wasMirrorTarget(cluster) && whileStandby !== true;
  const opened = isReplaced ? conditionOf(cluster, "Closed")?.lastTransitionTime : undefined;
  const sinceMs = opened === undefined ? 0 : Date.parse(opened);
  const recorded = cluster.status?.backup;
  const isOutdated = Date.parse(recorded?.lastSnapshotTime ?? "") < sinceMs;
  const before = recorded?.folder === folder && !isOutdated ? recorded : undefined;
  const times = [before?.lastSnapshotTime, ...others.map(snapshotTimeOf)]
    .map((time) => Date.parse(time ?? ""))
    .filter((ms) => ms >= sinceMs);
  if (times.length > 0) {
    return {
      record: { folder, lastSnapshotTime: rfc3339(Math.max(...times)) },
      needsBackup: false,
    };
  }
  const isArchived = continuous !== undefined && !hasNoPod;
  return { record: { folder }, needsBackup: before === undefined && !isArchived };
}

export function isReady(cluster: Pick<RaftCluster, "status">): boolean {
  return conditionOf(cluster, "Ready")?.status === "True";
}

/** A restore to a time dates a snapshot to the end of the second in its name. */
function snapshotTimeOf({ status }: RaftBackup): string | undefined {
  if (status?.phase !== "Complete") {
    return undefined;
  }
  const file = parseSnapshotName(status.location?.split("/").at(-1) ?? "");
  return file === null ? status.startedAt : rfc3339(file.timeMs + 1000);
}
