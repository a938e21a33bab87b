/**
 * Reads schedules exactly as a Kubernetes CronJob does, which uses the Go library robfig/cron v3.
 * The libraries for Node.js differ from it in steps, in the rule that combines the two fields for
 * days, and around daylight saving time.
 */

import { parseDuration } from "../../utils/duration.ts";

const SECOND_MS = 1000;
const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const DAY_MS = 86_400_000;
/**
 * How far ahead to search for the next time that matches a cron schedule. The rarest schedule is
 * one for 29 February, which can be eight years away.
 */
const SEARCH_MS = 9 * 366 * DAY_MS;
/**
 * All UTC offsets of time zones, and all their clock changes, are multiples of a quarter of an
 * hour.
 */
const QUARTER_MS = 15 * MINUTE_MS;
/** An upper bound on how far any time zone moves its clocks for daylight saving time. */
const CLOCK_CHANGE_MAX_MS = 3 * HOUR_MS;

interface CronField {
  readonly values: ReadonlySet<number>;
  /** Whether the cron field is unrestricted: it has a `*` or `?` without a step of more than 1. */
  readonly isAny: boolean;
}

interface CronTimes {
  readonly kind: "times";
  readonly minutes: CronField;
  readonly hours: CronField;
  readonly days: CronField;
  readonly months: CronField;
  readonly weekdays: CronField;
}

export type CronSchedule = CronTimes | { readonly kind: "interval"; readonly ms: number };

/** Thrown for a text that a Kubernetes CronJob would not accept as a schedule. */
export class CronError extends Error {
  override readonly name = "CronError";
}

interface Bounds {
  readonly what: string;
  readonly min: number;
  readonly max: number;
  /**
   * Names that a cron field accepts instead of numbers, such as `jan` for a month. The first name
   * stands for the field's lowest value.
   */
  readonly names?: readonly string[];
}

const MINUTES: Bounds = { what: "minute", min: 0, max: 59 };
const HOURS: Bounds = { what: "hour", min: 0, max: 23 };
const DAYS: Bounds = { what: "day of the month", min: 1, max: 31 };
const MONTHS: Bounds = {
  what: "month",
  min: 1,
  max: 12,
  names: "jan feb mar apr may jun jul aug sep oct nov dec".split(" "),
};
const WEEKDAYS: Bounds = {
  what: "day of the week",
  min: 0,
  max: 6,
  names: "sun mon tue wed thu fri sat".split(" "),
};

const ABBREVIATIONS: ReadonlyMap<string, string> = new Map([
  ["@yearly", "0 0 1 1 *"],
  ["@annually", "0 0 1 1 *"],
  ["@monthly", "0 0 1 * *"],
  ["@weekly", "0 0 * * 0"],
  ["@daily", "0 0 * * *"],
  ["@midnight", "0 0 * * *"],
  ["@hourly", "0 * * * *"],
]);

const EVERY = "@every ";

/**
 * Parses a schedule in the syntax of a Kubernetes CronJob.
 *
 * @throws CronError if the text is not a valid schedule.
 */
export function parseCron(text: string): CronSchedule {
  if (text.startsWith(EVERY)) {
    const duration = text.slice(EVERY.length);
    const ms = parseDuration(duration);
    if (ms === null) {
      throw new CronError(
        `@every needs a duration with the units h, m or s, such as 1h30m, and got ${JSON.stringify(duration)}`,
      );
    }
    return { kind: "interval", ms: Math.max(Math.floor(ms / SECOND_MS), 1) * SECOND_MS };
  }
  const fields = (ABBREVIATIONS.get(text) ?? text).trim().split(/\s+/);
  if (fields.length !== 5) {
    const others = [...ABBREVIATIONS.keys()].join(", ");
    throw new CronError(`a schedule has five fields, or is one of ${others} and @every DURATION`);
  }
  const [minutes = "", hours = "", days = "", months = "", weekdays = ""] = fields;
  return {
    kind: "times",
    minutes: parseField(minutes, MINUTES),
    hours: parseField(hours, HOURS),
    days: parseField(days, DAYS),
    months: parseField(months, MONTHS),
    weekdays: parseField(weekdays, WEEKDAYS),
  };
}

function parseField(text: string, bounds: Bounds): CronField {
  const ranges = text
    .split(",")
    .filter((range) => range !== "")
    .map((range) => parseRange(range, bounds));
  return {
    values: new Set(ranges.flatMap(({ values }) => [...values])),
    isAny: ranges.some(({ isAny }) => isAny),
  };
}

function parseRange(text: string, bounds: Bounds): CronField {
  const { what, min, max } = bounds;
  const [span = "", stepText, ...moreSteps] = text.split("/");
  const [low = "", high, ...moreEnds] = span.split("-");
  const isStar = low === "*" || low === "?";
  const start = isStar ? min : valueOf(low, bounds);
  // In a cron field, a single value with a step continues to the field's highest value: the hour
  // 0/6 means 0, 6, 12 and 18.
  const isOpen = isStar || (high === undefined && stepText !== undefined);
  const end = isOpen ? max : valueOf(high ?? low, bounds);
  const step = integerOf(stepText ?? "1");
  const hasMore = moreSteps.length > 0 || (!isStar && moreEnds.length > 0);
  if (hasMore || !(min <= start && start <= end && end <= max && step >= 1)) {
    throw new CronError(
      `the ${what} must be *, a value from ${min} to ${max} or a rising range of them, with an optional /STEP of at least 1, but is ${JSON.stringify(text)}`,
    );
  }
  const length = Math.floor((end - start) / step) + 1;
  return {
    values: new Set(Array.from({ length }, (_, at) => start + at * step)),
    isAny: isStar && step === 1,
  };
}

function valueOf(text: string, { min, names = [] }: Bounds): number {
  const at = names.indexOf(text.toLowerCase());
  return at < 0 ? integerOf(text) : min + at;
}

function integerOf(text: string): number {
  return /^\+?0*\d{1,19}$/.test(text) ? Number(text) : Number.NaN;
}

/**
 * Returns the first time after `afterMs` at which the schedule is due, or null if it never is. A
 * time that the clocks skip is not due, and one that they repeat is due twice.
 *
 * @throws RangeError if the time zone is unknown.
 */
export function nextCronTime(
  schedule: CronSchedule,
  { timeZone, afterMs }: { readonly timeZone: string; readonly afterMs: number },
): number | null {
  const clockAt = wallClock(timeZone);
  if (schedule.kind === "interval") {
    return afterMs - (afterMs % SECOND_MS) + schedule.ms;
  }
  let ms = afterMs - (afterMs % MINUTE_MS) + MINUTE_MS;
  while (ms < afterMs + SEARCH_MS) {
    const clock = clockAt(ms);
    const day = nextMatchingDay(schedule, clock);
    if (day === null) {
      return null;
    }
    const untilDayMs = day - clock.getTime();
    if (untilDayMs > CLOCK_CHANGE_MAX_MS) {
      ms += untilDayMs - CLOCK_CHANGE_MAX_MS;
    } else if (untilDayMs > 0 || !schedule.hours.values.has(clock.getUTCHours())) {
      ms += QUARTER_MS - (ms % QUARTER_MS);
    } else if (schedule.minutes.values.has(clock.getUTCMinutes())) {
      return ms;
    } else {
      ms += MINUTE_MS;
    }
  }
  return null;
}

/**
 * Returns the midnight that begins the first day matching the schedule, on or after the day of
 * `clock`.
 */
function nextMatchingDay(schedule: CronTimes, clock: Date): number | null {
  const { minutes, hours, days, months, weekdays } = schedule;
  if (minutes.values.size === 0 || hours.values.size === 0) {
    return null;
  }
  const today = clock.getTime() - (clock.getTime() % DAY_MS);
  for (let ms = today; ms < today + SEARCH_MS; ms += DAY_MS) {
    const date = new Date(ms);
    const isDay = days.values.has(date.getUTCDate());
    const isWeekday = weekdays.values.has(date.getUTCDay());
    // As in cron, if both the day of the month and the day of the week are restricted, it is enough
    // that one of them matches.
    const matches = days.isAny || weekdays.isAny ? isDay && isWeekday : isDay || isWeekday;
    if (matches && months.values.has(date.getUTCMonth() + 1)) {
      return ms;
    }
  }
  return null;
}

/** The returned function gives a Date whose UTC fields show the local time in the time zone. */
function wallClock(timeZone: string): (ms: number) => Date {
  const format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  return (ms) => {
    const [, sign, hours = 0, minutes = 0] = /GMT([-+])(\d+):(\d+)/.exec(format.format(ms)) ?? [];
    const offsetMs = Number(hours) * HOUR_MS + Number(minutes) * MINUTE_MS;
    return new Date(sign === "-" ? ms - offsetMs : ms + offsetMs);
  };
}
