import { isKeptPath } from "../../utils/kept-backups.ts";
import { assertNever } from "../../utils/assert.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import type { BackupReason, CopiedReason } from "../crd/reasons.ts";
import type { JobOutcome, SavedFile } from "./job-outcome.ts";
import { hasEnded, type RaftBackup, type RaftBackupStatus } from "./raft-backup.ts";

type Condition = NonNullable<RaftBackupStatus["conditions"]>[number];

/**
 * A backup pod normally starts within this time, even if its image must be pulled. After that, the
 * backup gets the reason `NotStarted`.
 */
const START_MAX_MS = 30_000;

/**
 * The reasons in a RaftBackup's status conditions that mean that it needs human help. Other backups
 * do not queue behind such a backup.
 */
export type StuckReason = "NoCluster" | "Refused" | "NotStarted" | "Retrying";
const STUCK: ReadonlySet<string | undefined> = new Set<StuckReason>([
  "NoCluster",
  "Refused",
  "NotStarted",
  "Retrying",
]);

export function isStuck(backup: Pick<RaftBackup, "status">): boolean {
  return !hasEnded(backup) && STUCK.has(backup.status?.conditions?.[0]?.reason);
}

/** Returns the status of a backup that has no Job yet. `why` says what the backup waits for. */
export function pendingStatus(
  backup: RaftBackup,
  why: { readonly reason: BackupReason; readonly message: string },
  nowMs: number,
): RaftBackupStatus {
  return { phase: "Pending", conditions: conditions(backup, { ...why, ended: null }, nowMs) };
}

export function statusOf(
  backup: RaftBackup,
  { outcome, startedAt }: { readonly outcome: JobOutcome; readonly startedAt: string },
  nowMs: number,
): RaftBackupStatus {
  const completedAt = rfc3339(nowMs);
  const durationMs = Date.parse(completedAt) - Date.parse(startedAt);
  const end = { startedAt, completedAt, durationSeconds: Math.max(0, durationMs / 1000) };
  switch (outcome.kind) {
    case "running": {
      const { state, problem } = outcome;
      const usual = state === "starting" ? "its pod is starting" : "the snapshot is being saved";
      const reason = runningReason(state, nowMs - Date.parse(startedAt));
      const why = { ended: null, reason, message: problem ?? usual };
      return { phase: "Running", startedAt, conditions: conditions(backup, why, nowMs) };
    }
    case "complete": {
      const { saved, folder } = outcome;
      const message =
        saved === null
          ? `the snapshot is in ${folder}; its file name is unknown, because the pod was deleted before its result was read`
          : savedText(saved);
      const why = { ended: "Complete", reason: "Saved", message } as const;
      return {
        phase: "Complete",
        ...end,
        ...(saved?.file ?? { location: folder }),
        ...(isKeptPath(saved?.file.location ?? folder) ? { kept: true } : {}),
        conditions: conditions(backup, why, nowMs),
      };
    }
    case "failed": {
      const { reason, message } = outcome;
      const why = { ended: "Failed", reason, message } as const;
      return { phase: "Failed", ...end, conditions: conditions(backup, why, nowMs) };
    }
    default:
      return assertNever(outcome);
  }
}

function savedText({ file, deletedCount, deleted, notPruned, warnings }: SavedFile): string {
  const more = deletedCount > deleted.length ? ` and ${deletedCount - deleted.length} more` : "";
  return [
    `revision ${file.revision} is saved in ${file.location}`,
    ...warnings.map((warning) => `warning: ${warning}`),
    ...(notPruned === null ? [] : [`not all outdated backups were deleted: ${notPruned}`]),
    ...(deletedCount === 0 ? [] : [`retention deleted ${deleted.join(", ")}${more}`]),
  ].join("; ");
}

function runningReason(
  state: Extract<JobOutcome, { readonly kind: "running" }>["state"],
  ageMs: number,
): StuckReason | "Running" {
  if (state === "retrying") {
    return "Retrying";
  }
  return state === "starting" && ageMs >= START_MAX_MS ? "NotStarted" : "Running";
}

/**
 * Returns the message of the backup's status condition that is True, or else the message of its
 * `Complete` condition.
 */
export function messageOf({ status }: Pick<RaftBackup, "status">): string {
  const all = status?.conditions ?? [];
  return (all.find((condition) => condition.status === "True") ?? all[0])?.message ?? "";
}

function conditions(
  { status: before }: RaftBackup,
  why: {
    readonly ended: "Complete" | "Failed" | null;
    readonly reason: BackupReason | CopiedReason;
    readonly message: string;
  },
  nowMs: number,
): readonly Condition[] {
  return (["Complete", "Failed"] as const).map((type) => {
    const status = why.ended === type ? "True" : "False";
    const known = before?.conditions?.find((condition) => condition.type === type);
    return {
      type,
      status,
      reason: why.reason,
      message: why.message,
      lastTransitionTime: known?.status === status ? known.lastTransitionTime : rfc3339(nowMs),
    };
  });
}
