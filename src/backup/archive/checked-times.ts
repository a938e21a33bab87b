import { SKEW_MAX_MS } from "../wrong-clocks.ts";
import {
  type ArchiveIndex,
  type ChangeFileEntry,
  firstFileOf,
  type SnapshotEntry,
} from "./archive-index.ts";
import { runsOf } from "./histories.ts";
import { fileCountOf, leadsOf } from "./spans.ts";

/**
 * Corrects the change files and base snapshots that were named by a wrong clock. Their
 * true times are unknown, so each gets the latest time at which it can have been written, and can
 * only be restored by revision. Otherwise such a file would count as the newest, would never get
 * old, and would be restored for a time at which the cluster had other data.
 */
export function withCheckedTimes(index: ArchiveIndex, nowMs: number): ArchiveIndex {
  const { snapshots, files, markers } = index;
  const bounds = { nowMs, usualMs: usualLeadMs(files) };
  const corrected = new Map<ChangeFileEntry, ChangeFileEntry>();
  const runs = runsOf(files);
  for (const run of runs.values()) {
    for (const [file, untilMs] of futureFiles(run, { ...bounds, files })) {
      corrected.set(file, { ...file, sinceMs: untilMs, untilMs, hasWrongTimes: true });
    }
  }
  for (const [file, untilMs] of pastFiles(runs, { ...bounds, future: new Set(corrected.keys()) })) {
    corrected.set(file, { ...file, sinceMs: untilMs, untilMs, hasWrongTimes: true });
  }
  const likely = corrected.size === 0 ? files : files.map((file) => corrected.get(file) ?? file);
  const correct = (snapshot: SnapshotEntry): SnapshotEntry => {
    const { name, timeMs, storedMs, revision } = snapshot;
    const run = markers.find((marker) => marker.snapshot === name)?.run;
    const byStorageMs = storedBound(timeMs, storedMs, bounds);
    if (run === undefined || (byStorageMs === Infinity && timeMs <= nowMs + SKEW_MAX_MS)) {
      return snapshot;
    }
    // A snapshot is in doubt only if the archiver did not record its time as a true one.
    const timeline = runs.get(run)?.[0]?.place.timeline;
    const own = likely.filter(({ place }) => place.timeline === timeline);
    const around = own.filter(({ first, last }) => first - 1 <= revision && revision <= last);
    if (around.some(({ untilMs }) => untilMs >= timeMs - SKEW_MAX_MS)) {
      return snapshot;
    }
    const latestMs = Math.min(byStorageMs, ...around.slice(-1).map(({ untilMs }) => untilMs));
    return { ...snapshot, timeMs: Math.min(timeMs, latestMs) };
  };
  return { ...index, snapshots: snapshots.map(correct), files: likely };
}

interface Bounds {
  readonly nowMs: number;
  /** How far names are usually ahead of the destination's clock, which may itself be behind. */
  readonly usualMs: number;
}

/** Returns the median, for which the last file of a span speaks for all its files. */
function usualLeadMs(files: readonly ChangeFileEntry[]): number {
  const leadOf = ({ untilMs, storedMs = untilMs }: ChangeFileEntry): number => untilMs - storedMs;
  let left = files.reduce((count, file) => count + fileCountOf(file), 0) / 2;
  for (const file of files.toSorted((a, b) => leadOf(a) - leadOf(b))) {
    left -= fileCountOf(file);
    if (left <= 0) {
      return Math.max(0, leadOf(file));
    }
  }
  return 0;
}

/**
 * Returns when a file was stored if its name is later than that, and otherwise Infinity. The result
 * is no whole second, so that it is never offered as a time that can be restored.
 */
function storedBound(namedMs: number, storedMs: number | undefined, { usualMs }: Bounds): number {
  const boundMs = (storedMs ?? Infinity) + usualMs;
  return namedMs - boundMs > SKEW_MAX_MS ? endOfSecond(boundMs) : Infinity;
}

function endOfSecond(unixMs: number): number {
  return Math.floor(unixMs / 1000) * 1000 + 999;
}

/**
 * Yields the files whose times are too early, each with its corrected time. A late upload alone
 * proves nothing, so the archiver's clock must also have gone back from a time that was right.
 */
function* pastFiles(
  runs: ReadonlyMap<string, readonly ChangeFileEntry[]>,
  { usualMs, future }: Bounds & { readonly future: ReadonlySet<ChangeFileEntry> },
): Generator<readonly [ChangeFileEntry, number], void, void> {
  const storedAt = ({ untilMs, storedMs }: ChangeFileEntry): number =>
    storedMs === undefined ? untilMs : storedMs + usualMs;
  const isLate = (file: ChangeFileEntry): boolean =>
    usualMs - leadsOf(file).leadMaxMs > SKEW_MAX_MS;
  const past = new Set<ChangeFileEntry>();
  for (const run of runs.values()) {
    const parent = run[0]?.place.parent;
    let before = runs
      .get(parent?.run ?? "")
      ?.findLast(({ place }) => place.number === parent?.number);
    for (const stretch of unbrokenStretches(run)) {
      const hasGoneBack =
        before !== undefined &&
        !future.has(before) &&
        (past.has(before) || before.untilMs - (stretch[0]?.sinceMs ?? Infinity) > SKEW_MAX_MS);
      for (const file of hasGoneBack && stretch.every(isLate) ? stretch : []) {
        past.add(file);
        yield [file, endOfSecond(storedAt(file))];
      }
      before = stretch.at(-1);
    }
  }
}

/** Yields the files of one run whose times are too late, each with its corrected time. */
function* futureFiles(
  run: readonly ChangeFileEntry[],
  bounds: Bounds & Pick<ArchiveIndex, "files">,
): Generator<readonly [ChangeFileEntry, number], void, void> {
  const byStorage = (file: ChangeFileEntry): number =>
    storedBound(file.untilMs, file.storedMs, bounds);
  const isFuture = ({ untilMs }: ChangeFileEntry): boolean => untilMs > bounds.nowMs + SKEW_MAX_MS;
  /** When the next file with true times begins. It is only looked up if it is needed. */
  let nextMs: number | null = null;
  for (const stretch of unbrokenStretches(run).toReversed()) {
    const [first] = stretch;
    // A jump of the archiver's clock begins a new stretch. So if only a part of one disagrees with
    // the destination, the destination's clock was wrong.
    const isDisputed = stretch.every(
      (file) => leadsOf(file).leadMinMs - bounds.usualMs > SKEW_MAX_MS,
    );
    if (first === undefined || !(isDisputed || isFuture(first))) {
      nextMs = first?.sinceMs ?? null;
      continue;
    }
    nextMs ??= successorMs(run, bounds.files, isFuture);
    // If no file from the past follows, it may be this machine's clock that is behind.
    for (const file of isDisputed || nextMs < Infinity ? stretch : []) {
      const latestMs = Math.min(file.untilMs, isDisputed ? byStorage(file) : Infinity);
      yield [file, Math.min(latestMs, nextMs % 1000 === 1 ? nextMs - 2 : nextMs - 1)];
    }
  }
}

/** Splits a run wherever the archiver's polls were interrupted, or its clock was set. */
function unbrokenStretches(run: readonly ChangeFileEntry[]): readonly ChangeFileEntry[][] {
  const stretches: ChangeFileEntry[][] = [];
  for (const file of run) {
    const last = stretches.at(-1);
    if (last?.at(-1)?.untilMs === file.sinceMs) {
      last.push(file);
    } else {
      stretches.push([file]);
    }
  }
  return stretches;
}

/** Returns the earliest time in the past among the files that were surely written after a run. */
function successorMs(
  run: readonly ChangeFileEntry[],
  files: readonly ChangeFileEntry[],
  isFuture: (file: ChangeFileEntry) => boolean,
): number {
  const end = run.at(-1);
  const follows = ({ first, place }: ChangeFileEntry): boolean =>
    end !== undefined &&
    (place.timeline > end.place.timeline ||
      (place.timeline === end.place.timeline && first > end.last + 1) ||
      (place.parent?.run === end.place.run && place.parent.number === end.place.number));
  return files
    .filter((file) => follows(file) && !isFuture(firstFileOf(file)))
    .reduce((earliest, { sinceMs }) => Math.min(earliest, sinceMs), Infinity);
}
