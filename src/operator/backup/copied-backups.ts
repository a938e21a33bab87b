import { isRecord, textAt, valueAt } from "../../utils/json.ts";
import { keyText, SCHEDULED_LABEL } from "../crd/names.ts";
import { originalOf, recordOf } from "../crd/record.ts";
import { statusOf } from "./backup-status.ts";
import type { RaftBackup, RaftBackupStatus } from "./raft-backup.ts";

/** A scheduled backup that was created this long after its schedule asked for it is a copy. */
const CREATION_DELAY_MAX_MS = 600_000;
const DUE = /^-(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(?:-r\d)?$/;

/**
 * The backups that the schedules of this operator process have created, and that have not started.
 * No annotation could tell them from their copies. Only these delete older snapshots, so after a
 * restart of the operator, that is left to the next backup.
 */
export class OwnSchedules {
  readonly #waiting = new Set<string>();

  add(key: { readonly namespace: string; readonly name: string }): void {
    this.#waiting.add(keyText(key));
  }

  delete(key: { readonly namespace: string; readonly name: string }): void {
    this.#waiting.delete(keyText(key));
  }

  has({ metadata }: RaftBackup): boolean {
    return this.#waiting.has(keyText(metadata));
  }

  mayPrune(backup: RaftBackup): boolean {
    return backup.metadata.labels?.[SCHEDULED_LABEL] === undefined || this.has(backup);
  }
}

/**
 * Returns the status of a copy that must not run, or null for a backup that may. A copy would save
 * today's data under an old name, and retention would then delete the real snapshot.
 */
export function statusOfCopy(backup: RaftBackup, nowMs: number): RaftBackupStatus | null {
  if (backup.status?.phase !== undefined) {
    return null;
  }
  const recorded = valueAt(recordOf(backup), "status");
  if (isEndedStatus(recorded)) {
    return recorded;
  }
  return originalOf(backup) !== null || isLateCopy(backup) ? unknownResult(backup, nowMs) : null;
}

export function unknownResult(backup: RaftBackup, nowMs: number): RaftBackupStatus {
  const message =
    "this resource is a copy of a backup whose result was not recorded, so it does not run again; its snapshot may be in the backup folder";
  const startedAt = backup.metadata.creationTimestamp ?? new Date(nowMs).toISOString();
  return statusOf(
    backup,
    { outcome: { kind: "failed", reason: "Copied", message }, startedAt },
    nowMs,
  );
}

export function hasUnknownResult({ status }: Pick<RaftBackup, "status">): boolean {
  return status?.conditions?.[0]?.reason === "Copied";
}

/** The API server checks the other fields when the status is written. */
function isEndedStatus(value: unknown): value is RaftBackupStatus {
  const phase = isRecord(value) ? value["phase"] : null;
  return phase === "Complete" || phase === "Failed";
}

/**
 * Recognizes the copy of a scheduled backup that an older release has made, or that had not
 * started.
 */
function isLateCopy(backup: RaftBackup): boolean {
  const { name, labels, creationTimestamp = "" } = backup.metadata;
  const cluster = labels?.[SCHEDULED_LABEL];
  const end = cluster !== undefined && name.startsWith(cluster) ? name.slice(cluster.length) : "";
  if (!DUE.test(end)) {
    return false;
  }
  const askedAt = textAt(recordOf(backup), "scheduledAt") ?? end.replace(DUE, "$1-$2-$3T$4:$5:00Z");
  return Date.parse(creationTimestamp) - Date.parse(askedAt) > CREATION_DELAY_MAX_MS;
}
