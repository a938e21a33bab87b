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
  /** The end of the gap, or null if no snapshot has ended it yet. */
  readonly untilMs: number | null;
}

/**
 * Describes which times and revisions can be restored from an archive. Each list ends with its
 * newest entry.
 */
export interface Timeline {
  /**
   * The periods that can be restored by time or by revision. A snapshot that no changes follow is a
   * period of one moment.
   */
  readonly periods: readonly Period[];
  /**
   * The periods that can only be restored by revision. The archiver caught up with these revisions
   * later, so it does not know their times.
   */
  readonly byRevisionOnly: readonly Period[];
  /** The times that cannot be restored. Times before changes were first archived are not listed. */
  readonly gaps: readonly Gap[];
}

/**
 * A range of archived revisions without a gap, and the parts of its time during which the archiver
 * was polling the cluster.
 */
interface Stretch extends Period {
  readonly observed: readonly Period[];
}

/**
 * Computes what can be restored, judging by the file names alone. The newest history must come
 * first.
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
 * Converts a restorable part of a history to a `Stretch` (a range of revisions without a gap),
 * leaving out the change files that it shares with a newer history. Returns null if it shares all
 * of them.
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
  // While the archiver catches up after an outage, its files still carry the time of the last poll
  // before the outage. Their revisions were written later, at times that are not known.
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
 * Joins the ranges of revisions that several archivers have recorded for the same history of the
 * cluster's data.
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
 * Splits a range of archived revisions into the periods in which the cluster was polled, rounded to
 * whole seconds, and the revisions between them, which have no times and can only be restored by
 * revision.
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
 * Returns the times between the archived ranges of revisions. These times cannot be restored.
 * `unfinished` is the newest history of the archive if it is still waiting for a snapshot.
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
    // Release 0.3.0 also counted snapshots from before its archiver first started as part of its
    // history (timeline 0). The time after such a snapshot is not a gap.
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
 * The JSON form of a `Timeline`, as used by `/status`, `--json` and the status of a RaftCluster.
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
