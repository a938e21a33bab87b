import { parseSnapshotName } from "../snapshot-names.ts";
import { SKEW_MAX_MS } from "../wrong-clocks.ts";
import {
  type ArchiveIndex,
  type BaseMarker,
  begunMs,
  type ChangeFileEntry,
  fileId,
  type SnapshotEntry,
} from "./archive-index.ts";
import { filesAfter } from "./following-files.ts";
import { historiesOf, type History, runsOf } from "./histories.ts";

/** What is needed to check the times in names, which may come from a wrong clock. */
export interface SecondClock {
  /** The present. A later time in a name says nothing about the file's age. */
  readonly nowMs: number;
  /** The present and the time from which restores must be possible, by the destination's clock. */
  readonly storedNowMs: number;
  readonly storedSinceMs: number;
}

/** The age of a snapshot is unknown if its times are in the future. */
type Age = "old" | "young" | "unknown";

export interface Outdated {
  readonly snapshots: readonly SnapshotEntry[];
  readonly markers: readonly BaseMarker[];
  /** The names of receipts, and of the files that deleted snapshots have left behind. */
  readonly others: readonly string[];
  readonly files: readonly ChangeFileEntry[];
}

/**
 * Returns the files that no restore to `sinceMs` or later needs. A history (a set of
 * snapshots and change files that belong together) is kept from its newest checked snapshot that
 * is at least that old, by its name and by the destination's clock. It is not kept at all if it
 * ended before such a snapshot of the archive.
 */
export function outdatedFiles(
  index: ArchiveIndex,
  sinceMs: number,
  second: SecondClock = { nowMs: Infinity, storedNowMs: Infinity, storedSinceMs: sinceMs },
): Outdated {
  const { nowMs, storedNowMs, storedSinceMs } = second;
  const ageOf = ({ timeMs, storedMs }: SnapshotEntry): Age => {
    if (storedMs !== undefined && storedMs > storedNowMs + SKEW_MAX_MS) {
      return "unknown";
    }
    if (timeMs > nowMs + SKEW_MAX_MS) {
      return (storedMs ?? Infinity) <= storedSinceMs ? "old" : "unknown";
    }
    return timeMs <= sinceMs && (storedMs ?? -Infinity) <= storedSinceMs ? "old" : "young";
  };
  // An old snapshot whose name is in the future counts as saved when it was stored.
  const savedMs = (snapshot: SnapshotEntry): number =>
    snapshot.timeMs <= sinceMs
      ? begunMs(snapshot)
      : sinceMs - (storedSinceMs - (snapshot.storedMs ?? storedSinceMs)) - 1000;
  // The hash is written after a snapshot was read back. Without it, a snapshot may be damaged, and
  // takes the place of no older one.
  const old = index.snapshots.filter((snapshot) => snapshot.hasHash && ageOf(snapshot) === "old");
  if (old.length === 0) {
    return { snapshots: [], markers: [], others: [], files: [] };
  }
  const keptMs = Math.max(...old.map(savedMs));
  const isKept = ({
    timeline,
    snapshots: [first],
    files,
    sharedCount,
    untilMs,
  }: History): boolean => {
    if (timeline === null && first !== undefined) {
      return ageOf(first) !== "old" || savedMs(first) >= keptMs;
    }
    // A timeline may only seem to have ended long ago, because its clock was behind.
    const storedMs = files.at(-1)?.storedMs ?? -Infinity;
    return untilMs >= keptMs || (sharedCount === 0 && storedMs > storedSinceMs);
  };
  const kept = historiesOf(index).filter(isKept);
  const needed = new Set(kept.flatMap((history) => neededNames(history, ageOf)));
  const bases = new Set(kept.flatMap(({ snapshots }) => snapshots));
  const snapshots = index.snapshots.filter(
    (snapshot) => !needed.has(snapshot.name) && (ageOf(snapshot) === "old" || bases.has(snapshot)),
  );
  const isNeededRun = new Map(
    [...runsOf(index.files)].map(([run, files]) => [
      run,
      files.some(({ name }) => needed.has(name)),
    ]),
  );
  const isOrphan = ({ snapshot, run }: BaseMarker): boolean => {
    if (needed.has(snapshot)) {
      // A snapshot that is kept without its changes must not look as if it had lost them.
      return (
        isNeededRun.get(run) === false &&
        !kept.some(
          (one) => one.timeline !== null && one.snapshots.some(({ name }) => name === snapshot),
        )
      );
    }
    // A marker file, which links a snapshot to archived changes, is written before its snapshot. A
    // recent marker without a snapshot is therefore kept.
    const namedMs = parseSnapshotName(snapshot)?.timeMs ?? Infinity;
    return (
      namedMs < keptMs ||
      snapshots.some(({ name }) => name === snapshot) ||
      isNeededRun.get(run) === false
    );
  };
  const isNeeded = new Map(index.files.map(({ name, place }) => [fileId(place), needed.has(name)]));
  const others = [
    ...index.receipts.filter((one) => !(isNeeded.get(fileId(one)) ?? one.untilMs >= keptMs)),
    ...index.strays.filter(({ timeMs }) => timeMs < keptMs),
  ];
  return {
    snapshots,
    markers: index.markers.filter(isOrphan),
    others: others.map(({ name }) => name),
    files: index.files.filter(({ name }) => !needed.has(name)),
  };
}

function neededNames(
  { snapshots, files }: History,
  ageOf: (snapshot: SnapshotEntry) => Age,
): readonly string[] {
  // The snapshots are in the order of their revisions, so none after a young one can be old.
  const ages = snapshots.map(ageOf);
  const young = ages.indexOf("young");
  const at = snapshots
    .slice(0, young < 0 ? undefined : young)
    .findLastIndex(({ hasHash }, position) => hasHash && ages[position] === "old");
  const kept = snapshots[at];
  // The last file stays even if the snapshot is ahead of it, or its changes would look lost.
  const needed =
    kept === undefined
      ? [...snapshots, ...files]
      : [...snapshots.slice(at), ...filesAfter(files, kept), ...files.slice(-1)];
  return needed.map(({ name }) => name);
}

/** Returns sentences that tell the user which files were deleted as outdated. */
export function deletionTexts(names: readonly string[], keepMs: number): readonly string[] {
  const days = keepMs / 86_400_000;
  const why = `no restore of the last ${days === 1 ? "day" : `${days} days`} needs`;
  const files = names.filter((name) => name.endsWith(".changes"));
  const range =
    files.length === 1 ? files[0] : `${files.length} files, from ${files[0]} to ${files.at(-1)}`;
  return [
    ...names
      .filter((name) => name.endsWith(".snapshot"))
      .map((name) => `deleted ${name}, which ${why}`),
    ...(files.length === 0 ? [] : [`deleted ${range}, which ${why}`]),
  ];
}
