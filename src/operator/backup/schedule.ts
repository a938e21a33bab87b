import { nextTime, type Schedule } from "../crd/backup-schedule.ts";
import type { BackupScheduleStatus } from "../crd/api-types.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { messageOf } from "./backup-status.ts";
import { hasEnded, type RaftBackup } from "./raft-backup.ts";

/** Resources of failed backups that stay, to read why they failed. */
const FAILED_KEPT = 3;

export interface SchedulePlan {
  /** When the backup that is to be made now was due; null if there is none. */
  readonly dueMs: number | null;
  readonly status: BackupScheduleStatus;
  /** Failed backups that nobody needs any more. */
  readonly outdated: readonly RaftBackup[];
}

/**
 * What to do now. The next time is kept in the status, so that a time that was missed is caught up,
 * once. Pure.
 */
export function planSchedule(
  schedule: Schedule,
  facts: {
    readonly before: BackupScheduleStatus | undefined;
    /** Those that this schedule has made. */
    readonly backups: readonly RaftBackup[];
    /** Whether the cluster has no members to save from. */
    readonly isSuspended: boolean;
    readonly nowMs: number;
  },
): SchedulePlan {
  const { before, backups, isSuspended, nowMs } = facts;
  const last = lastEnds(before, backups);
  const failed = backups
    .filter(({ status }) => status?.phase === "Failed")
    .sort((left, right) => endOf(right).localeCompare(endOf(left)));
  const outdated = failed.slice(FAILED_KEPT);
  const text = `${schedule.schedule} ${schedule.timeZone ?? "UTC"}`;
  if (schedule.suspend || isSuspended) {
    const message = schedule.suspend
      ? "spec.backup.suspend is true: no backup is made"
      : "the cluster is suspended: no backup is made";
    return { dueMs: null, outdated, status: { schedule: text, ...last, message } };
  }
  const known = before?.schedule === text ? Date.parse(before.nextTime ?? "") : Number.NaN;
  const isDue = known <= nowMs && backups.every(hasEnded);
  const next =
    isDue || Number.isNaN(known) ? nextTime(schedule, nowMs, isDue ? known : nowMs) : { ms: known };
  if ("problem" in next) {
    return { dueMs: null, outdated, status: { schedule: text, ...last, message: next.problem } };
  }
  const [newest] = failed;
  const hasFailed = (last.lastFailureTime ?? "") > (last.lastSuccessTime ?? "");
  return {
    dueMs: isDue ? known : null,
    outdated,
    status: {
      schedule: text,
      nextTime: rfc3339(next.ms),
      ...last,
      ...(hasFailed && newest !== undefined ? { message: messageOf(newest) } : {}),
    },
  };
}

/** Also of backups whose resources are deleted. */
function lastEnds(
  before: BackupScheduleStatus | undefined,
  backups: readonly RaftBackup[],
): Pick<BackupScheduleStatus, "lastSuccessTime" | "lastFailureTime"> {
  const latest = (phase: string, known: string | undefined): string =>
    [known ?? "", ...backups.filter(({ status }) => status?.phase === phase).map(endOf)]
      .sort()
      .at(-1) ?? "";
  const success = latest("Complete", before?.lastSuccessTime);
  const failure = latest("Failed", before?.lastFailureTime);
  return {
    ...(success === "" ? {} : { lastSuccessTime: success }),
    ...(failure === "" ? {} : { lastFailureTime: failure }),
  };
}

function endOf({ status }: RaftBackup): string {
  return status?.completedAt ?? "";
}
