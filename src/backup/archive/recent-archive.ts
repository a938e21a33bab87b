/**
 * Listing a year of change files takes minutes, while a restore needs only those since its
 * snapshot. Names begin with the revision, so a listing can start there.
 */
import { parseSnapshotName } from "../snapshot-names.ts";
import {
  type ArchiveIndex,
  begunMs,
  indexBeside,
  namesAfter,
  type SnapshotEntry,
} from "./archive-index.ts";
import { withCheckedTimes } from "./checked-times.ts";
import type { FolderContents } from "./folder-contents.ts";
import { indexOf } from "./list-archive.ts";
import { lostFiles } from "./lost-files.ts";
import type { RestoreTarget } from "./restore-plan.ts";

/**
 * A snapshot's revision may lie in the middle of a change file, whose name begins with an unknown,
 * lower revision. The first attempt looks back by this part of the way to the snapshot before.
 */
const LOOK_BACK = 1 / 16;

/**
 * Yields indexes of the part of a long archive that leads to a target, each larger than the one
 * before. They look as if retention had deleted the rest. A part is skipped if it shows any sign of
 * lost files, of wrong clocks, or of later files elsewhere, as after a rollback to a low revision.
 *
 * @throws BackupError
 */
export async function* recentIndexes(
  contents: FolderContents,
  target: RestoreTarget,
  nowMs: number = Date.now(),
): AsyncGenerator<ArchiveIndex, void, void> {
  const beside = indexBeside([...contents.others.values()]);
  const [base, before, earlier] = contents.isLong ? basesBefore(beside, target) : [];
  if (base === undefined || before === undefined) {
    return;
  }
  const attempts = [
    { oldest: base, before },
    ...(earlier ? [{ oldest: before, before: earlier }] : []),
  ];
  for (const { oldest, before } of attempts) {
    const snapshots = snapshotsSince(beside, oldest);
    const after = firstName(snapshots, lookBack(oldest, before));
    const index = withCheckedTimes(await indexOf(contents, { after }), nowMs);
    const names = new Set(snapshots.map(({ name }) => name));
    const isRecent = (snapshot: string): boolean =>
      names.has(snapshot) || (parseSnapshotName(snapshot)?.timeMs ?? 0) >= begunMs(oldest);
    const part = {
      ...index,
      snapshots: index.snapshots.filter(({ name }) => names.has(name)),
      markers: index.markers.filter(({ snapshot }) => isRecent(snapshot)),
    };
    if (isWhole(part)) {
      yield part;
    }
  }
}

/**
 * Returns a name after which all change files since the last but one base snapshot are listed. It
 * is empty if the whole archive has to be listed.
 */
export function recentNames(contents: FolderContents): string {
  const beside = indexBeside([...contents.others.values()]);
  const [, before] = contents.isLong ? basesBefore(beside, { kind: "newest" }) : [];
  return before === undefined ? "" : firstName(snapshotsSince(beside, before), before);
}

/** Returns the base snapshots that precede a target, the latest first. */
function basesBefore(
  { snapshots, markers }: ArchiveIndex,
  target: RestoreTarget,
): readonly SnapshotEntry[] {
  const marked = new Set(markers.map(({ snapshot }) => snapshot));
  const untilMs = target.kind === "time" ? target.timeMs : Infinity;
  const revisionMax = target.kind === "revision" ? target.revision : Infinity;
  return snapshots
    .filter((one) => marked.has(one.name) && one.timeMs <= untilMs && one.revision <= revisionMax)
    .sort((a, b) => b.timeMs - a.timeMs);
}

/** Includes the snapshots that may only seem older than `oldest`, because a clock was wrong. */
function snapshotsSince({ snapshots }: ArchiveIndex, oldest: SnapshotEntry): SnapshotEntry[] {
  return snapshots.filter(
    ({ timeMs, storedMs = Infinity, revision, isRewound }) =>
      timeMs >= oldest.timeMs ||
      (storedMs >= (oldest.storedMs ?? 0) && (revision > oldest.revision || isRewound)),
  );
}

type Point = Pick<SnapshotEntry, "revision" | "timeMs">;

function lookBack(from: Point, before: Point): Point {
  const revisions = Math.ceil(Math.max(0, from.revision - before.revision) * LOOK_BACK);
  const timeMs = from.timeMs - (from.timeMs - before.timeMs) * LOOK_BACK;
  return { revision: from.revision - revisions, timeMs: revisions > 0 ? before.timeMs : timeMs };
}

function firstName(snapshots: readonly Point[], start: Point): string {
  return [start, ...snapshots].map(namesAfter).sort()[0] ?? "";
}

/**
 * An archiver writes a receipt for the first file of each timeline, and a marker before each
 * snapshot. So a timeline whose files were not listed still shows in one of these.
 */
function isWhole(part: ArchiveIndex): boolean {
  const runs = new Set(part.files.map(({ place }) => place.run));
  return (
    part.markers.every(({ run }) => runs.has(run)) &&
    part.files.every(({ hasWrongTimes }) => hasWrongTimes !== true) &&
    lostFiles(part).length === 0
  );
}
