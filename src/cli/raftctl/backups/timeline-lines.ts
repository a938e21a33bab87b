import type { PeriodText, TimelineText } from "../../../backup/archive/timeline.ts";
import { table } from "../shell/terminal.ts";

/**
 * Formats the periods that can be restored, and the gaps between them, as a table with the oldest
 * first.
 */
export function timelineLines(
  shown: TimelineText,
  { isCustom = false }: { readonly isCustom?: boolean } = {},
): readonly string[] {
  const { periods, byRevisionOnly = [], gaps } = shown;
  const rows = [
    ...periods.map((period) => rowOf(period, isMoment(period) ? "one snapshot" : "every second")),
    ...byRevisionOnly.map((period) => rowOf(period, "only by revision")),
    ...gaps.map(({ from, until }) => [from, until ?? "now", "", "", "nothing: a gap"]),
  ];
  const timesOf = (row: readonly string[]): string => row.slice(0, 2).join(" ");
  rows.sort((a, b) => Number(timesOf(a) > timesOf(b)) - Number(timesOf(a) < timesOf(b)));
  const all = [
    ["FROM", "UNTIL", isCustom ? "LOG INDEX" : "REVISIONS", "TIMELINE", "RESTORES"],
    ...rows,
  ];
  return table(timelineNames(shown).length > 1 ? all : all.map((row) => row.toSpliced(3, 1)));
}

export function timelineNames({ periods }: TimelineText): readonly string[] {
  return [...new Set(periods.flatMap(({ timeline }) => timeline ?? []))];
}

function isMoment({ from, until, fromRevision, untilRevision }: PeriodText): boolean {
  return from === until && fromRevision === untilRevision;
}

function rowOf(period: PeriodText, restores: string): readonly string[] {
  const { from, until, fromRevision, untilRevision, timeline = "" } = period;
  const last = fromRevision === untilRevision ? "" : `-${untilRevision}`;
  return [from, until, `${fromRevision}${last}`, timeline, restores];
}
