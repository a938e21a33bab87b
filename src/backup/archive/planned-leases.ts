import type { SnapshotEntry } from "./archive-index.ts";
import type { ChangeFile, LeaseReading } from "./change-file.ts";
import type { PlannedFile, RestorePlan } from "./restore-plan.ts";

interface PlannedReading extends Omit<LeaseReading, "timeMs"> {
  readonly isRestored: boolean;
  readonly mayPrecedeSnapshot: boolean;
}

/**
 * Returns the polls of leases that a change file has recorded, and where each lies between the
 * restore's starting snapshot and its target.
 */
export function plannedLeases(
  { entry, file }: { readonly entry: PlannedFile; readonly file: ChangeFile },
  { plan, base }: { readonly plan: RestorePlan; readonly base: SnapshotEntry },
): readonly PlannedReading[] {
  const { history, leases, last } = file;
  if (history === null) {
    // Release 0.3.0 recorded only the leases attached to changed keys.
    const nothingElse = { isRestored: false, mayPrecedeSnapshot: false, isComplete: false };
    return [{ revision: last, readRevision: last, rows: leases, ended: [], ...nothingElse }];
  }
  return history.leaseReadings.map(({ timeMs, ...reading }) => ({
    ...reading,
    // A poll of the leases is applied only if it is not later than the restore's target, nor than
    // the last revision of its change file. A poll beyond the file's end may be from a history that
    // was rolled back before the next file was written.
    isRestored:
      reading.revision <= Math.min(plan.revision, last) &&
      (entry.isAnyTimeRestored || timeMs <= plan.timeMs),
    mayPrecedeSnapshot: reading.revision <= base.revision && timeMs < base.timeMs,
  }));
}
