import {
  type ArchiveIndex,
  begunMs,
  type ChangeFileEntry,
  firstFileOf,
  newestFile,
  type SnapshotEntry,
  UNPLACED_RUN,
} from "./archive-index.ts";

/**
 * The time in a snapshot's file name may be up to this much later than the moment whose state the
 * snapshot holds.
 */
const NAMED_LATER_MAX_MS = 5000;

/**
 * Snapshots and change files that are known to belong together. A restore uses only one history.
 */
export interface History {
  /**
   * The name of the timeline, as users see it. It is null for a single snapshot that no change
   * files continue.
   */
  readonly timeline: string | null;
  /** The snapshots of this history, sorted by revision, then by time. */
  readonly snapshots: readonly SnapshotEntry[];
  /** The change files of this history, in the order of their revisions. */
  readonly files: readonly ChangeFileEntry[];
  /**
   * Two histories (sets of snapshots and change files that belong together) can begin with the same
   * files and then branch. This is the number of change files at the start of this history that a
   * newer history also has.
   */
  readonly sharedCount: number;
  /**
   * The time of the last state that this history's snapshots and change files have recorded.
   * `revision` is the revision of that state.
   */
  readonly untilMs: number;
  readonly revision: number;
}

/**
 * A part of the archive that can be restored: a snapshot, and the revisions that follow it without
 * a gap.
 */
export interface Reach {
  readonly base: SnapshotEntry;
  readonly untilRevision: number;
  /**
   * The snapshots that lie in this restorable range of revisions, beginning with the one at which
   * the range starts.
   */
  readonly snapshots: readonly SnapshotEntry[];
  /**
   * The index, among all change files of the history, of the first file in this restorable range of
   * revisions.
   */
  readonly start: number;
  readonly files: readonly ChangeFileEntry[];
}

type Runs = ReadonlyMap<string, readonly ChangeFileEntry[]>;

/**
 * Returns all histories (sets of snapshots and change files that belong together) of an archive.
 * The newest in time comes first, whatever its revision is.
 */
export function historiesOf(index: ArchiveIndex): readonly History[] {
  const runs = runsOf(index.files);
  const archived: History[] = [];
  const seen = new Set<ChangeFileEntry>();
  const paths = lastRuns(runs).map((run) => ({ run, path: pathTo(run, runs, index) }));
  for (const { run, path } of paths.sort((a, b) => b.path.untilMs - a.path.untilMs)) {
    const sharedCount = path.files.findIndex((file) => !seen.has(file));
    const history = { ...path, sharedCount: sharedCount < 0 ? path.files.length : sharedCount };
    archived.push({ ...history, timeline: timelineName(history, run, archived) });
    path.files.forEach((file) => seen.add(file));
  }
  const bases = new Set(archived.flatMap(({ snapshots }) => snapshots));
  const single = index.snapshots.filter((snapshot) => !bases.has(snapshot)).map(singleSnapshot);
  const isRewound = ({ timeline, snapshots }: History): number =>
    Number(timeline === null && snapshots[0]?.isRewound === true);
  // Histories are sorted by the second in which they end, because the time in a snapshot's name has
  // only whole seconds. Within one second, a snapshot saved after a rollback comes first, and then
  // the higher revision.
  const second = ({ untilMs }: History): number => Math.floor(untilMs / 1000);
  return [...archived, ...single].sort(
    (a, b) =>
      second(b) - second(a) ||
      isRewound(b) - isRewound(a) ||
      b.revision - a.revision ||
      b.untilMs - a.untilMs,
  );
}

/**
 * Returns the snapshots and change files of a run (one archiver process's sequence of files),
 * including the earlier runs that it continues. Returns null if the run has no file yet.
 */
export function historyOfRun(index: ArchiveIndex, run: string): History | null {
  const runs = runsOf(index.files);
  return runs.has(run) ? pathTo(run, runs, index) : null;
}

/**
 * Returns the parts of a history that can be restored, the oldest first. It judges by the file
 * names alone.
 */
export function reachesOf({ snapshots, files }: History): readonly Reach[] {
  const reaches: (Reach & { readonly snapshots: SnapshotEntry[] })[] = [];
  let next = 0;
  for (const base of snapshots) {
    const before = reaches.at(-1);
    if (before !== undefined && base.revision <= before.untilRevision) {
      before.snapshots.push(base);
      continue;
    }
    while ((files[next]?.last ?? Infinity) < base.revision) {
      next += 1;
    }
    const start = next;
    let untilRevision = base.revision;
    for (let file = files[next]; file && file.first <= untilRevision + 1; file = files[next]) {
      next += 1;
      untilRevision = Math.max(untilRevision, file.last);
    }
    reaches.push({
      base,
      untilRevision,
      snapshots: [base],
      start,
      files: files.slice(start, next),
    });
  }
  return reaches;
}

/**
 * Returns true if the history's last changes cannot be restored, because no snapshot precedes them
 * without a hole.
 */
export function lacksSnapshot(history: History): boolean {
  return history.revision > (reachesOf(history).at(-1)?.untilRevision ?? 0);
}

function singleSnapshot(snapshot: SnapshotEntry): History {
  const { revision } = snapshot;
  const untilMs = begunMs(snapshot);
  return { timeline: null, snapshots: [snapshot], files: [], sharedCount: 0, untilMs, revision };
}

/** Returns the change files of each run, in the order in which they were written. */
export function runsOf(files: readonly ChangeFileEntry[]): Runs {
  const runs = new Map<string, ChangeFileEntry[]>();
  for (const file of files) {
    const run = runs.get(file.place.run) ?? [];
    runs.set(file.place.run, run);
    run.push(file);
  }
  for (const run of runs.values()) {
    run.sort((a, b) => a.place.number - b.place.number);
  }
  return runs;
}

/**
 * Returns the runs (sequences of change files, each from one archiver process) whose last file no
 * other run continues.
 */
function lastRuns(runs: Runs): readonly string[] {
  const continuedAt = new Map<string, number>();
  for (const [first] of runs.values()) {
    const parent = first?.place.parent;
    if (parent !== null && parent !== undefined) {
      continuedAt.set(parent.run, Math.max(continuedAt.get(parent.run) ?? 0, parent.number));
    }
  }
  return [...runs]
    .filter(([run, files]) => (files.at(-1)?.place.number ?? 0) > (continuedAt.get(run) ?? -1))
    .map(([run]) => run);
}

/**
 * Collects the snapshots and change files of the run `last` (one archiver process's sequence of
 * files) and of all earlier runs that it continues.
 */
function pathTo(last: string, runs: Runs, index: ArchiveIndex): History {
  const parts: (readonly ChangeFileEntry[])[] = [];
  /**
   * This loop follows each run (one archiver process's sequence of change files) back to the run
   * that it continues. For each run visited so far, the map holds the revision at which the run
   * `last` branched off from it, so a snapshot of that run is usable only up to that revision.
   */
  const commonUntil = new Map([[last, Infinity]]);
  let part = runs.get(last) ?? [];
  for (let first = part[0]; first !== undefined; first = part[0]) {
    parts.push(part);
    const { parent, number, run } = first.place;
    if (parent === null || commonUntil.has(parent.run)) {
      break;
    }
    part = (runs.get(parent.run) ?? []).filter(({ place }) => place.number <= parent.number);
    const forkRevision = number === 0 ? first.first - 1 : (part.at(-1)?.last ?? 0);
    commonUntil.set(parent.run, Math.min(forkRevision, commonUntil.get(run) ?? 0));
  }
  const files = parts.reverse().flat();
  /** For each marked snapshot, the highest revision with which it is a base of this history. */
  const usableUntil = new Map<string, number>();
  for (const { snapshot, run } of index.markers) {
    usableUntil.set(snapshot, Math.max(usableUntil.get(snapshot) ?? 0, commonUntil.get(run) ?? 0));
  }
  const snapshots = index.snapshots.filter((snapshot) =>
    last === UNPLACED_RUN
      ? !usableUntil.has(snapshot.name) && fitsUnplaced(snapshot, files)
      : snapshot.revision <= (usableUntil.get(snapshot.name) ?? -1),
  );
  // Find the newest change file. The files that one archiver process has written are listed in the
  // order of writing, even if the clock was set back, so it is the last one. That order does not
  // hold for the files of release 0.3.0 (`UNPLACED_RUN`), so those are searched.
  const lastFile = last === UNPLACED_RUN ? newestFile(files) : files.at(-1);
  return {
    timeline: String(lastFile?.place.timeline ?? 0),
    snapshots,
    files,
    sharedCount: 0,
    untilMs: Math.max(lastFile?.untilMs ?? 0, ...snapshots.map(begunMs)),
    revision: Math.max(lastFile?.last ?? 0, snapshots.at(-1)?.revision ?? 0),
  };
}

/**
 * Decides whether a snapshot belongs to the change files of release 0.3.0, which wrote no marker
 * files to link the two. It does if it was saved before the last of these files, unless its
 * revision is lower than what had already been archived at that time.
 */
function fitsUnplaced(snapshot: SnapshotEntry, files: readonly ChangeFileEntry[]): boolean {
  const timeMs = begunMs(snapshot);
  return (
    !snapshot.isRewound &&
    files.some(({ untilMs }) => untilMs >= timeMs) &&
    !files.some(
      ({ last, untilMs }) => last > snapshot.revision && untilMs < timeMs - NAMED_LATER_MAX_MS,
    )
  );
}

/**
 * Returns the name under which users see a history (a set of snapshots and change files that belong
 * together). Change files carry a timeline number, which several histories may share:
 * - The newest of them is named by that number.
 * - One that was written at the same time as a newer one, for example by a pod that was being
 *   replaced, shares the newer one's name.
 * - Any other may contradict the newest, so `run`, the name of its sequence of change files, is
 *   appended to the number.
 */
function timelineName(history: History, run: string, newer: readonly History[]): string {
  const relatives = newer.filter(({ files }) => {
    return String(files.at(-1)?.place.timeline) === history.timeline;
  });
  const forkMs = history.files[history.sharedCount - 1]?.untilMs ?? 0;
  const concurrent = relatives.find(({ files }) => {
    const own = files.find((file, at) => file !== history.files[at] && file.untilMs > forkMs);
    return own !== undefined && firstFileOf(own).untilMs <= history.untilMs;
  });
  const plain = history.timeline ?? "";
  return relatives.length === 0 ? plain : (concurrent?.timeline ?? `${plain}-${run}`);
}
