import { errorText } from "../../utils/thrown.ts";
import type { RaftClusterSpec } from "./api-types.ts";
import { nextCronTime } from "./cron.ts";

export type Schedule = NonNullable<RaftClusterSpec["backup"]>;

/**
 * Returns a sentence that explains why a schedule will never make a backup, or null if the schedule
 * works.
 */
export function scheduleProblem(schedule: Schedule, nowMs: number): string | null {
  const next = nextTime(schedule, nowMs);
  return "problem" in next ? next.problem : null;
}

type NextTime = { readonly ms: number } | { readonly problem: string };

/**
 * Returns when the next backup after `afterMs` is due. For a schedule such as `@every 1h`, the
 * interval is counted from `lastDueMs`, the time at which the previous backup was due, so that a
 * backup that started late does not shift the following ones.
 */
export function nextTime(
  { schedule, timeZone }: Schedule,
  afterMs: number,
  lastDueMs: number = afterMs,
): NextTime {
  return nextRun({ field: "schedule", schedule, timeZone, lastDueMs }, afterMs);
}

/**
 * Returns when the next trial restore (a scheduled test that a backup can be restored) after
 * `afterMs` is due, or null if the spec asks for none.
 */
export function nextTrialTime(
  { trialRestore: schedule, timeZone }: Schedule,
  afterMs: number,
): NextTime | null {
  return schedule === undefined
    ? null
    : nextRun({ field: "trialRestore", schedule, timeZone }, afterMs);
}

function nextRun(
  cron: {
    readonly field: string;
    readonly schedule: string;
    readonly timeZone: string | undefined;
    readonly lastDueMs?: number;
  },
  afterMs: number,
): NextTime {
  const { field, schedule, timeZone = "UTC", lastDueMs = afterMs } = cron;
  try {
    const next = nextCronTime(schedule, { timeZone, afterMs, lastDueMs });
    return next === null
      ? {
          problem: `spec.backup.${field} matches no future time, found ${JSON.stringify(schedule)}`,
        }
      : { ms: next };
  } catch (error) {
    const given = `${JSON.stringify(schedule)} in ${JSON.stringify(timeZone)}`;
    return {
      problem: `spec.backup.${field} or timeZone is wrong, found ${given}: ${errorText(error)}`,
    };
  }
}
