import type { SnapshotEntry } from "./archive-index.ts";
import type { ChangeFile, LeaseReading } from "./change-file.ts";
import type { PlannedFile } from "./planned-files.ts";
import type { RestorePlan } from "./restore-plan.ts";

interface PlannedReading extends Omit<LeaseReading, "timeMs"> {
  readonly isRestored: boolean;
  readonly mayPrecedeSnapshot: boolean;
}

/**
 * Returns the archiver's polls of the cluster's leases that one change file has recorded. Each
 * result says whether the poll is part of the state to restore, and whether it may be older than
 * the snapshot `base`, from which the restore starts.
 */
export function plannedLeases(
  { entry, file }: { readonly entry: PlannedFile; readonly file: ChangeFile },
  { plan, base }: { readonly plan: RestorePlan; readonly base: SnapshotEntry },
): readonly PlannedReading[] {
  const { history, leases, last } = file;
  if (history === null) {
    // This change file was written by release 0.3.0, which recorded only the leases attached to
    // changed keys. They are returned as one partial poll, which only supplies the leases that
    // restored keys refer to, and does not tell which leases existed.
    const nothingElse = { isRestored: false, mayPrecedeSnapshot: false, isComplete: false };
    return [{ revision: last, readRevision: last, rows: leases, ended: [], ...nothingElse }];
  }
  return history.leaseReadings.map(({ timeMs, ...reading }) => ({
    ...reading,
    // A recorded poll of the cluster's leases becomes part of the restored state only if it is not
    // later than the time and revision to be restored, nor than the last revision in its change
    // file. A poll that saw a later revision may describe data that was lost when the members'
    // volumes were rolled back before the next file was written.
    isRestored:
      reading.revision <= Math.min(plan.revision, last) &&
      (entry.isAnyTimeRestored || timeMs <= plan.timeMs),
    mayPrecedeSnapshot: reading.revision <= base.revision && timeMs < base.timeMs,
  }));
}
