import { type History, lacksSnapshot, type Reach, reachesOf } from "./histories.ts";

/**
 * A range of times and revisions in which every second and every revision can be restored. The
 * times are whole seconds.
 */
export interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly fromRevision: number;
  readonly untilRevision: number;
  /**
   * The name of the timeline (the unbroken history of the cluster's data) that the period is part
   * of, or null for a standalone snapshot that no archived changes continue.
   */
  readonly timeline: string | null;
}

export interface Gap {
  readonly fromMs: number;
  /**
   * The end of a period that cannot be restored. Null if the period is still open, because the
   * continuous backup does not yet have the new snapshot from which restores are possible again.
   */
  readonly untilMs: number | null;
}

/**
 * Describes which times and revisions can be restored from a backup folder. Each list is sorted
 * from oldest to newest.
 */
export interface Timeline {
  /**
   * The periods that can be restored to any time or revision within them. A snapshot without
   * backed-up changes after it appears as a period whose start and end are equal.
   */
  readonly periods: readonly Period[];
  /**
   * The periods that can be restored to a revision but not to a point in time. The continuous
   * backup was not following the cluster then, and fetched these revisions afterwards, so it does
   * not know when they were written.
   */
  readonly byRevisionOnly: readonly Period[];
  /**
   * The periods in which no point-in-time restore is possible. The time before the continuous
   * backup first ran is not listed as a gap.
   */
  readonly gaps: readonly Gap[];
}

/**
 * A range of revisions that the continuous backup has recorded without a gap. `observed` lists the
 * periods within it in which the backup process was polling the cluster; only those can be restored
 * by time.
 */
interface Stretch extends Period {
  readonly observed: readonly Period[];
}

/**
 * Computes which times and revisions can be restored from a backup folder, using only the file
 * names. `histories` are the folder's chains of snapshots and change files, and must be sorted
 * newest first.
 */
export function timelineOf(histories: readonly History[]): Timeline {
  const stretches = joinStretches(histories.flatMap(stretchesOf));
  const parts = stretches.map(splitStretch);
  const byTime = (a: Period, b: Period): number =>
    a.untilMs - b.untilMs || a.fromMs - b.fromMs || a.untilRevision - b.untilRevision;
  const archived = stretches.filter(({ timeline }) => timeline !== null);
  const newest = histories.find(({ timeline }) => timeline !== null);
  return {
    periods: parts.flatMap(({ periods }) => periods).sort(byTime),
    byRevisionOnly: parts.flatMap(({ byRevisionOnly }) => byRevisionOnly).sort(byTime),
    gaps: gapsBetween(archived, newest !== undefined && lacksSnapshot(newest) ? newest : null),
  };
}

function stretchesOf(history: History): readonly Stretch[] {
  return reachesOf(history).flatMap((reach) => stretchOf(history, reach) ?? []);
}

/**
 * Computes the range of revisions and times that `reach` can restore. A reach is one snapshot plus
 * the change files that follow it without a gap. If a newer history (chain of backup files)
 * branched off from this one, the first `sharedCount` change files belong to both, and are left out
 * here so that they are not listed twice. Returns null if no file remains after that.
 */
function stretchOf({ timeline, sharedCount }: History, reach: Reach): Stretch | null {
  const { base, untilRevision } = reach;
  const files = reach.files.slice(Math.max(0, sharedCount - reach.start));
  const isShared = reach.start < sharedCount;
  if (isShared && files.length === 0) {
    return null;
  }
  const fromRevision = isShared
    ? Math.max(base.revision, (files[0]?.first ?? 0) - 1)
    : base.revision;
  const ofSnapshots = reach.snapshots
    .filter(({ revision }) => !isShared || revision > fromRevision)
    .map(({ timeMs, revision }) => ({
      fromMs: timeMs,
      untilMs: timeMs,
      fromRevision: revision,
      untilRevision: revision,
      timeline,
    }));
  // Derive from each change file the period that can be restored by time. Files whose time has not
  // advanced since the previous file are skipped. The archiver (the continuous backup process)
  // wrote those while catching up after an outage, so they still carry the time of its last poll
  // before the outage, and the real times of their revisions are unknown.
  const ofFiles = files
    .filter(({ sinceMs, untilMs }, at) => sinceMs < untilMs || untilMs !== files[at - 1]?.untilMs)
    .filter(({ untilMs }) => untilMs >= base.timeMs)
    .map(({ first, last, sinceMs, untilMs }) => ({
      fromMs: Math.max(sinceMs, base.timeMs),
      untilMs,
      fromRevision: Math.max(sinceMs === untilMs ? last : first - 1, base.revision),
      untilRevision: Math.max(last, base.revision),
      timeline,
    }));
  const observed = joinPeriods([...ofSnapshots, ...ofFiles]);
  const fromMs = observed[0]?.fromMs ?? base.timeMs;
  const untilMs = observed.at(-1)?.untilMs ?? base.timeMs;
  return { fromMs, untilMs, fromRevision, untilRevision, timeline, observed };
}

/** Joins the periods that overlap or touch in time. */
function joinPeriods(periods: readonly Period[]): readonly Period[] {
  const joined: Period[] = [];
  for (const period of periods.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const before = joined.at(-1);
    if (before !== undefined && period.fromMs <= before.untilMs) {
      joined[joined.length - 1] = around(before, period);
    } else {
      joined.push(period);
    }
  }
  return joined;
}

/**
 * Merges the ranges of backed-up revisions that overlap or touch and belong to the same timeline
 * (an unbroken history of the cluster's data). Several ranges occur when different continuous
 * backup processes have recorded that timeline.
 */
function joinStretches(stretches: readonly Stretch[]): readonly Stretch[] {
  const joined: Stretch[] = [];
  for (const stretch of stretches.toSorted((a, b) => a.fromRevision - b.fromRevision)) {
    const at = joined.findLastIndex(({ timeline }) => timeline === stretch.timeline);
    const before = stretch.timeline === null ? undefined : joined[at];
    if (before !== undefined && stretch.fromRevision <= before.untilRevision) {
      const observed = joinPeriods([...before.observed, ...stretch.observed]);
      joined[at] = { ...around(before, stretch), observed };
    } else {
      joined.push(stretch);
    }
  }
  return joined;
}

function around(left: Period, right: Period): Period {
  return {
    fromMs: Math.min(left.fromMs, right.fromMs),
    untilMs: Math.max(left.untilMs, right.untilMs),
    fromRevision: Math.min(left.fromRevision, right.fromRevision),
    untilRevision: Math.max(left.untilRevision, right.untilRevision),
    timeline: left.timeline,
  };
}

/**
 * Splits a range of backed-up revisions by how it can be restored. `periods` can be restored by
 * time, because the continuous backup was polling the cluster then and knows when each revision
 * existed; their times are rounded to whole seconds. The revisions between those periods have no
 * known times, and are returned as `byRevisionOnly`.
 */
function splitStretch(stretch: Stretch): Pick<Timeline, "periods" | "byRevisionOnly"> {
  const { timeline } = stretch;
  const periods = stretch.observed
    .map((part) => ({
      ...part,
      fromMs: nextSecond(part.fromMs),
      untilMs: lastSecond(part.untilMs),
    }))
    .filter(({ fromMs, untilMs }) => fromMs <= untilMs);
  const byRevisionOnly: Period[] = [];
  let before = { untilMs: lastSecond(stretch.fromMs), untilRevision: stretch.fromRevision };
  const end = { fromMs: nextSecond(stretch.untilMs), fromRevision: stretch.untilRevision };
  for (const next of [...periods, { ...stretch, ...end }]) {
    if (next.fromRevision > before.untilRevision) {
      const revisions = { fromRevision: before.untilRevision, untilRevision: next.fromRevision };
      byRevisionOnly.push({ fromMs: before.untilMs, untilMs: next.fromMs, ...revisions, timeline });
    }
    before = next;
  }
  return { periods, byRevisionOnly };
}

/**
 * Returns the time gaps between the ranges of revisions that the continuous backup has recorded. No
 * point-in-time restore is possible within a gap. `unfinished` is the newest chain of change files
 * if it has no base snapshot yet, and otherwise null; such a chain adds a last gap that has no end.
 */
function gapsBetween(stretches: readonly Stretch[], unfinished: History | null): readonly Gap[] {
  const gaps: Gap[] = [];
  let untilMs: number | null = null;
  let isArchived = false;
  for (const stretch of stretches.toSorted((a, b) => a.fromMs - b.fromMs)) {
    if (untilMs !== null && isArchived && stretch.fromMs > untilMs) {
      gaps.push({ fromMs: lastSecond(untilMs), untilMs: nextSecond(stretch.fromMs) });
    }
    untilMs = Math.max(untilMs ?? 0, stretch.untilMs);
    // Gaps are only reported from the time when the continuous backup first ran. In backups of
    // release 0.3.0 (timeline "0"), snapshots from before that time appear as ranges of zero
    // length, so such a range does not count as the start of the continuous backup.
    isArchived ||= stretch.timeline !== "0" || stretch.untilMs > stretch.fromMs;
  }
  if (untilMs !== null && isArchived && unfinished !== null && unfinished.untilMs > untilMs) {
    gaps.push({ fromMs: lastSecond(untilMs), untilMs: null });
  }
  return gaps;
}

function lastSecond(unixMs: number): number {
  return Math.floor(unixMs / 1000) * 1000;
}

function nextSecond(unixMs: number): number {
  return Math.ceil(unixMs / 1000) * 1000;
}

/** Formats a time in UTC with whole seconds, such as `2026-03-10T14:31:59Z`. */
export function timeText(unixMs: number): string {
  return new Date(unixMs).toISOString().replace(/\.\d+Z$/, "Z");
}

export interface PeriodText {
  readonly from: string;
  readonly until: string;
  readonly fromRevision: number;
  readonly untilRevision: number;
  /**
   * The name of the timeline (the unbroken history of the cluster's data) that the period is part
   * of. It is absent for a standalone snapshot, and in the status of an archiver of release 0.3.0.
   */
  readonly timeline?: string;
}

/**
 * The JSON form of the restorable periods of a backup folder and the gaps between them. It appears
 * in the continuous backup's `/status` endpoint, in raftctl's `--json` output and in the status of
 * a RaftCluster.
 */
export interface TimelineText {
  readonly periods: readonly PeriodText[];
  readonly byRevisionOnly?: readonly PeriodText[];
  readonly gaps: readonly { readonly from: string; readonly until: string | null }[];
}

export function timelineText({ periods, byRevisionOnly, gaps }: Timeline): Required<TimelineText> {
  return {
    periods: periods.map(periodText),
    byRevisionOnly: byRevisionOnly.map(periodText),
    gaps: gaps.map(({ fromMs, untilMs }) => ({
      from: timeText(fromMs),
      until: untilMs === null ? null : timeText(untilMs),
    })),
  };
}

function periodText({ fromMs, untilMs, timeline, ...revisions }: Period): PeriodText {
  const times = { from: timeText(fromMs), until: timeText(untilMs) };
  return { ...times, ...revisions, ...(timeline === null ? {} : { timeline }) };
}
