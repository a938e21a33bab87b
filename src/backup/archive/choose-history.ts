import { assertNever } from "../../utils/assert.ts";
import { BackupError } from "../backup-error.ts";
import { type History, lacksSnapshot, reachesOf } from "./histories.ts";
import { type RestoreTarget, snapshotsBefore, targetText } from "./restore-plan.ts";
import { timelineOf, timeText } from "./timeline.ts";

/**
 * When a restore looks for the newest state in the archive, two states whose times are this close
 * count as simultaneous, because the names of snapshots have only whole seconds. Nobody can roll
 * the members' volumes back in so short a time, so two such states with the same revision have the
 * same data.
 */
const SAME_MOMENT_MS = 1000;

/**
 * Returns the histories (sets of snapshots and change files that belong together) from which the
 * target time or revision can be restored, the best first. If there is none, it returns the closest
 * history, so that the attempt to restore it explains what is missing.
 *
 * @param histories All histories of the archive, the newest first.
 * @throws BackupError MISSING if no snapshot is old enough.
 */
export function historiesFor(
  histories: readonly History[],
  target: RestoreTarget,
): readonly [History, ...History[]] {
  const [best, ...others] = matching(histories, target);
  if (best !== undefined) {
    return [best, ...others];
  }
  const earlier = histories.filter((history) => snapshotsBefore(history, target).length > 0);
  const closest = earlier.find(({ timeline }) => timeline !== null) ?? earlier[0];
  if (closest !== undefined) {
    return [closest];
  }
  const [oldest] = histories
    .flatMap(({ snapshots }) => snapshots)
    .sort((a, b) => (target.kind === "revision" ? a.revision - b.revision : a.timeMs - b.timeMs));
  const why =
    oldest === undefined
      ? "there is no snapshot"
      : `the oldest snapshot has revision ${oldest.revision} (${timeText(oldest.timeMs)})`;
  throw new BackupError("MISSING", `${targetText(target)} cannot be restored: ${why}`);
}

/**
 * Returns the histories (sets of snapshots and change files that belong together) that users see
 * under this timeline name.
 *
 * @throws BackupError MISSING if there is none. The message lists the timelines that exist.
 */
export function historiesNamed(histories: readonly History[], name: string): readonly History[] {
  const named = histories.filter(({ timeline }) => timeline === name);
  if (named.length === 0) {
    const names = [...new Set(histories.flatMap(({ timeline }) => timeline ?? []))];
    throw new BackupError(
      "MISSING",
      `there is no timeline ${JSON.stringify(name)}: the folder has ${names.length === 0 ? "only single snapshots" : `the timelines ${names.join(", ")}`}`,
    );
  }
  return named;
}

function matching(histories: readonly History[], target: RestoreTarget): readonly History[] {
  switch (target.kind) {
    case "newest":
      return newestHistories(histories);
    case "revision":
      return histories.filter((history) =>
        reachesOf(history).some(
          ({ base, untilRevision }) =>
            base.revision <= target.revision && target.revision <= untilRevision,
        ),
      );
    case "time":
      return historiesAt(histories, target.timeMs);
    default:
      return assertNever(target);
  }
}

/**
 * Returns the histories (sets of snapshots and change files that belong together) that end with the
 * archive's newest state. It never falls back to an older state, even if the newest history has no
 * snapshot yet.
 */
function newestHistories(histories: readonly History[]): readonly History[] {
  const [newest] = histories;
  if (newest === undefined) {
    return [];
  }
  // Several histories may end with the archive's newest state, for example the files of a second
  // archiver or a standalone snapshot. An equal revision does not prove an equal state, since a
  // rolled-back cluster reuses revisions, so the histories must also end at the same moment.
  const equals = histories.filter(
    (other) =>
      other === newest ||
      (other.revision === newest.revision && other.untilMs >= newest.untilMs - SAME_MOMENT_MS),
  );
  const whole = equals.filter((history) => !lacksSnapshot(history));
  if (whole.length > 0 || newest.snapshots.length > 0) {
    return whole.length > 0 ? whole : [newest];
  }
  const startMs = newest.files[0]?.untilMs ?? newest.untilMs;
  const last = timelineOf(histories).periods.at(-1);
  const advice =
    last === undefined
      ? ""
      : `; the last good revision is ${last.untilRevision} (${timeText(last.untilMs)}), so give that time to restore it`;
  throw new BackupError(
    "MISSING",
    `the newest state cannot be restored: timeline ${newest.timeline} began at ${timeText(startMs)} and has no snapshot yet${advice}`,
  );
}

/**
 * Returns the histories (sets of snapshots and change files that belong together) that cover a
 * time. Those with change files come before standalone snapshots, since they get closer to the
 * time.
 */
function historiesAt(histories: readonly History[], timeMs: number): readonly History[] {
  const covering = histories.filter((history) =>
    timelineOf([history]).periods.some(
      ({ fromMs, untilMs }) => fromMs <= timeMs && timeMs <= untilMs,
    ),
  );
  return [
    ...covering.filter(({ timeline }) => timeline !== null),
    ...covering.filter(({ timeline }) => timeline === null),
  ];
}
