import {
  begunMs,
  type ChangeFileEntry,
  firstFileOf,
  type SnapshotEntry,
  UNPLACED_RUN,
} from "./archive-index.ts";

/**
 * Returns true if the change files were written one after the other, so that their order holds even
 * if the clock was set back. Files of release 0.3.0 may come from several writers, and can only be
 * ordered by their times.
 */
export function isSequence(files: readonly ChangeFileEntry[]): boolean {
  return files[0]?.place.run !== UNPLACED_RUN;
}

/** Returns those of the change files that may have recorded something after the snapshot `base`. */
export function filesAfter(
  files: readonly ChangeFileEntry[],
  base: SnapshotEntry,
): readonly ChangeFileEntry[] {
  const isAfter = ({ last, untilMs }: ChangeFileEntry): boolean =>
    last > base.revision || (last === base.revision && untilMs >= begunMs(base));
  if (!isSequence(files)) {
    return files.filter(isAfter);
  }
  const start = files.findIndex(isAfter);
  return start < 0 ? [] : files.slice(start);
}

/**
 * Returns the change files that follow a missing file in the archiver's numbered sequence. A
 * missing file that was older than the snapshot `base` is ignored. Comparing revisions would not
 * reveal a missing file in which no key changed.
 */
export function filesAfterHoles(
  files: readonly ChangeFileEntry[],
  base: SnapshotEntry,
): ReadonlySet<ChangeFileEntry> {
  const following = isSequence(files) ? filesAfter(files, base) : [];
  const start = files.length - following.length;
  return new Set(
    following.filter((file, at) => {
      const before = files[start + at - 1];
      if (continues(file, before)) {
        return false;
      }
      // If the oldest change file in the archive names a predecessor, that predecessor is not
      // necessarily lost. It may have been older than the snapshot and deleted as outdated. A
      // file's name normally tells when its predecessor ended, but not for the first file after an
      // outage of the archiver (`sinceMs` equals `untilMs`). In that case no missing file is
      // reported.
      const isUnknown = before === undefined && file.sinceMs === file.untilMs;
      return at > 0 || (file.first > base.revision && file.sinceMs >= begunMs(base) && !isUnknown);
    }),
  );
}

/** Returns true if `before` is the file that was written just before, or if there was none. */
export function continues(file: ChangeFileEntry, before: ChangeFileEntry | undefined): boolean {
  const { place } = firstFileOf(file);
  const expected = place.number === 0 ? place.parent : { run: place.run, number: place.number - 1 };
  return (
    expected === null ||
    (before?.place.run === expected.run && before.place.number === expected.number)
  );
}
