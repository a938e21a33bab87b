import type { RaftCluster } from "../crd/api-types.ts";
import { isArchiveStopped } from "../crd/archive-suspension.ts";
import { withRecoverableTime } from "../crd/recoverable-time.ts";
import { nextTrialTime, scheduleProblem } from "../crd/backup-schedule.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { BACKUPS_WAIT, backupsWait } from "../crd/closed-cluster.ts";
import { closedNow } from "./closed.ts";
import { no, yes, type VerdictOf } from "./verdict.ts";

const ARCHIVE_LAG_MAX_MS = 300_000;
const OVERDUE_MS = 3_600_000;

/**
 * Computes the status condition BackupsHealthy, which says whether the backups that the spec asks
 * for are being made. Returns null if the spec asks for none.
 */
export function backupsVerdict(
  observation: ClusterObservation,
  nowMs: number,
): VerdictOf<"BackupsHealthy"> | null {
  const { cluster, makesBackups } = observation;
  const { backup } = cluster.spec;
  if (backup === undefined) {
    return null;
  }
  if (!makesBackups) {
    const message =
      "spec.backup has an effect only on Kubernetes: use raftctl snapshot save for a local cluster";
    return no("BackupsNotSupported", message);
  }
  const problem = scheduleProblem(backup, nowMs);
  if (problem !== null) {
    return no("InvalidSchedule", `no backup is made: ${problem}`);
  }
  const trial = nextTrialTime(backup, nowMs);
  if (trial !== null && "problem" in trial) {
    return no("InvalidSchedule", `backups are made, but no trial restore runs: ${trial.problem}`);
  }
  if (!backup.suspend && backupsWait(cluster, closedNow(observation))) {
    return no("ClusterClosed", BACKUPS_WAIT);
  }
  return backup.suspend
    ? no("BackupsSuspended", "spec.backup.suspend is true: no backup is made")
    : (whyUnhealthy(cluster, nowMs) ?? yes("Scheduled", healthyMessage(cluster)));
}

/** A short outage of the bucket is no failure yet, but whoever looks should learn of it. */
function healthyMessage({ status }: RaftCluster): string {
  return status?.archive?.reason === "DestinationUnavailable"
    ? `the backups are recent, but the continuous backup is retrying${detail(status.archive.message)}`
    : "backups succeed, and status.backup.recoverableUntil has the newest";
}

/** The messages have times instead of ages, because each change would be a write. */
function whyUnhealthy(cluster: RaftCluster, nowMs: number): VerdictOf<"BackupsHealthy"> | null {
  const { backup = {}, archive = {} } = withRecoverableTime(cluster.status ?? {});
  const { recoverableUntil, nextTime, lastFailureTime = "", lastSuccessTime = "" } = backup;
  const isArchived =
    cluster.spec.backup?.continuous !== undefined &&
    archive.reason !== "NotSupported" &&
    !isArchiveStopped(archive.reason);
  if (recoverableUntil === undefined) {
    const why = isArchived ? archive.message : backup.message;
    return no("NoBackup", `the present cluster has no backup yet${detail(why)}`);
  }
  const archivedUntil = archive.recoverableUntil ?? recoverableUntil;
  if (isArchived && nowMs - Date.parse(archivedUntil) > ARCHIVE_LAG_MAX_MS) {
    const message = `the continuous backup has nothing after ${archivedUntil}`;
    return no("ArchiveBehind", `${message}${detail(archive.message)}`);
  }
  if (lastFailureTime > lastSuccessTime) {
    return no("BackupFailed", `a backup failed at ${lastFailureTime}${detail(backup.message)}`);
  }
  if (nowMs - Date.parse(nextTime ?? "") > OVERDUE_MS) {
    const message = `the backup that was due at ${nextTime} has not started`;
    return no("Overdue", `${message}${detail(backup.message)}`);
  }
  const trial = archive.lastTrialRestore;
  return trial?.succeeded === false
    ? no("TrialRestoreFailed", `a trial restore failed at ${trial.time}${detail(trial.message)}`)
    : null;
}

function detail(message = ""): string {
  return message === "" ? "" : `: ${message}`;
}
