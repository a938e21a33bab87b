import { nextTime, type Schedule } from "../crd/backup-schedule.ts";
import type { BackupScheduleStatus } from "../crd/api-types.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { BACKUPS_WAIT } from "../crd/closed-cluster.ts";
import { isStuck, messageOf } from "./backup-status.ts";
import { hasEnded, type RaftBackup } from "./raft-backup.ts";

/** How many failed RaftBackups are kept, so that users can read why they failed. */
const FAILED_KEPT = 3;

/** The default of `spec.backup.retries`. */
const RETRIES_DEFAULT = 5;
const RETRY_PAUSE_MS = { first: 60_000, factor: 4, max: 4 * 3_600_000 };
/** Matches the end of a scheduled backup's name: when it was due, and which retry it is. */
const NAME_END = /-(\d{12})(?:-r(\d))?$/;

export interface SchedulePlan {
  /**
   * The end of the name of the RaftBackup to create now, or null if none is due. It is derived from
   * the scheduled time and the number of the retry, so that no backup is made twice.
   */
  readonly due: string | null;
  readonly status: BackupScheduleStatus;
  /** The failed RaftBackups to delete, because enough newer failed ones are kept. */
  readonly outdated: readonly RaftBackup[];
}

/**
 * Decides whether a scheduled backup is due now. The next time is kept in the status, so if
 * scheduled backups were missed, one backup is made to catch up. Has no side effects.
 */
export function planSchedule(
  schedule: Schedule,
  facts: {
    readonly before: BackupScheduleStatus | undefined;
    /** The RaftBackups that the cluster's backup schedule has created. */
    readonly backups: readonly RaftBackup[];
    /** All backups of the cluster to the schedule's destination. Only their successes count. */
    readonly others: readonly RaftBackup[];
    /** Whether the cluster is suspended, so that no member is running that could be backed up. */
    readonly isSuspended: boolean;
    /** Whether a mirror fills the cluster. A backup that is due then waits for the promotion. */
    readonly isMirrorTarget: boolean;
    /** Whether the cluster's folder has no backup, and the cluster is ready for its first one. */
    readonly wantsFirst: boolean;
    readonly nowMs: number;
  },
): SchedulePlan {
  const { before, backups, isSuspended, isMirrorTarget, nowMs } = facts;
  const succeeded = facts.others.filter(({ status }) => status?.phase === "Complete");
  const last = lastEnds(before, [...backups, ...succeeded]);
  const failed = backups
    .filter(({ status }) => status?.phase === "Failed")
    .sort((left, right) => endOf(right).localeCompare(endOf(left)));
  const outdated = failed.slice(FAILED_KEPT);
  const text = `${schedule.schedule} ${schedule.timeZone ?? "UTC"}`;
  if (schedule.suspend || isSuspended) {
    const message = schedule.suspend
      ? "spec.backup.suspend is true: no backup is made"
      : "the cluster is suspended: no backup is made";
    return { due: null, outdated, status: { schedule: text, ...last, message } };
  }
  const known = before?.schedule === text ? Date.parse(before.nextTime ?? "") : Number.NaN;
  const mayStart = !isMirrorTarget && backups.every(hasEnded);
  const isDue = known <= nowMs && mayStart;
  const next =
    isDue || Number.isNaN(known) ? nextTime(schedule, nowMs, isDue ? known : nowMs) : { ms: known };
  if ("problem" in next) {
    return { due: null, outdated, status: { schedule: text, ...last, message: next.problem } };
  }
  const [newest] = failed;
  const hasFailed = (last.lastFailureTime ?? "") > (last.lastSuccessTime ?? "");
  // A failure whose RaftBackup was deleted must not let an earlier one be repeated.
  const isLast = hasFailed && newest !== undefined && endOf(newest) === last.lastFailureTime;
  const planned = isLast && mayStart && !isDue ? retryOf(newest, schedule) : null;
  const retry = planned !== null && planned.atMs < next.ms ? planned : null;
  const dueRetry = retry !== null && retry.atMs <= nowMs ? retry.name : null;
  const first = facts.wantsFirst && mayStart ? nameEndAt(nowMs) : null;
  const explained = backups.find(isStuck) ?? (hasFailed ? newest : undefined);
  return {
    due: isDue ? nameEndAt(known) : (first ?? dueRetry),
    outdated,
    status: {
      schedule: text,
      nextTime: rfc3339(next.ms),
      ...(retry !== null && dueRetry === null ? { retryTime: rfc3339(retry.atMs) } : {}),
      ...last,
      ...(explained === undefined ? {} : { message: messageOf(explained) }),
      ...(isMirrorTarget ? { message: BACKUPS_WAIT } : {}),
    },
  };
}

/** Returns the end of the name of a backup that is due in this minute. */
export function nameEndAt(ms: number): string {
  return rfc3339(ms).replaceAll(/\D/g, "").slice(0, 12);
}

/** Returns when a failed backup is repeated and the end of the new name, or null if it is not. */
function retryOf(
  failed: RaftBackup,
  { retries = RETRIES_DEFAULT }: Schedule,
): { readonly atMs: number; readonly name: string } | null {
  const [, time, number = "0"] = NAME_END.exec(failed.metadata.name) ?? [];
  const done = Number(number);
  const { first, factor, max } = RETRY_PAUSE_MS;
  const atMs = Date.parse(endOf(failed)) + Math.min(first * factor ** done, max);
  return time === undefined || done >= retries ? null : { atMs, name: `${time}-r${done + 1}` };
}

/**
 * Returns when a backup last succeeded and last failed. The previous status counts too, because the
 * RaftBackups may have been deleted since.
 */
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
