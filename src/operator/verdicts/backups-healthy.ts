import { nextTrialTime, scheduleProblem } from "../crd/backup-schedule.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { BACKUPS_WAIT, backupsWait } from "../crd/closed-cluster.ts";
import { closedNow } from "./closed.ts";
import { no, yes, type VerdictOf } from "./verdict.ts";

/**
 * Computes the status condition BackupsScheduled, which says whether the backups that the spec asks
 * for will be made. Returns null if the spec asks for none.
 */
export function backupsVerdict(
  observation: ClusterObservation,
  nowMs: number,
): VerdictOf<"BackupsScheduled"> | null {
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
    : yes("Scheduled", "backups are made as spec.backup says; status.backup has the last ones");
}
