import { Cron } from "croner";
import { parseDuration } from "../../utils/duration.ts";
import { errorText } from "../../utils/thrown.ts";

const SECOND_MS = 1000;
const EVERY = "@every ";
/** How many values the minute, hour, day of the month, month and day of the week can have. */
const FIELD_SIZES = [60, 24, 31, 12, 7];
const FIELDS =
  "the fields are the minute (0-59), hour (0-23), day of the month (1-31), month (1-12 or JAN-DEC) and day of the week (0-7 or SUN-SAT)";

interface Times {
  readonly timeZone: string;
  readonly afterMs: number;
  /** When the schedule was last due. The interval of `@every` is counted from here. */
  readonly lastDueMs: number;
}

/**
 * Returns the first time after `afterMs` at which a schedule is due, or null if it never is. A
 * fixed time of day is due once on the night of a clock change, which may skip or repeat it.
 *
 * @throws Error if the schedule or the time zone is invalid.
 */
export function nextCronTime(text: string, { timeZone, afterMs, lastDueMs }: Times): number | null {
  // This refuses an unknown time zone more clearly than the library, and also for `@every`.
  const timezone = new Intl.DateTimeFormat("en-US", { timeZone }).resolvedOptions().timeZone;
  if (text.startsWith(EVERY)) {
    const intervalMs = intervalOf(text.slice(EVERY.length));
    const dueMs = afterMs - ((afterMs - lastDueMs) % intervalMs);
    return dueMs - (dueMs % SECOND_MS) + intervalMs;
  }
  // The library would take any text with a colon for a single date.
  if (text.includes(":")) {
    throw new Error(`a schedule has no colon; ${FIELDS}`);
  }
  try {
    // The library calls a step after a single value sloppy, as in 0/6. A CronJob accepts that.
    const options = { timezone, sloppyRanges: true, fixedTimeRule: "no-wildcard" } as const;
    return new Cron(respell(text), options).nextRun(new Date(afterMs))?.getTime() ?? null;
  } catch (cause) {
    throw new Error(`${errorText(cause).replace(/^CronPattern: |\.$/g, "")}; ${FIELDS}`, { cause });
  }
}

function intervalOf(duration: string): number {
  const ms = parseDuration(duration);
  if (ms === null) {
    throw new Error(
      `@every needs a duration with the units h, m or s, such as 1h30m, and got ${JSON.stringify(duration)}`,
    );
  }
  return Math.max(Math.floor(ms / SECOND_MS), 1) * SECOND_MS;
}

/** Rewrites the few spellings that a CronJob accepts, but that the library refuses or misreads. */
function respell(text: string): string {
  const fields = text.trim().split(/\s+/);
  return fields.map((field, at) => respellField(field, FIELD_SIZES[at] ?? Infinity)).join(" ");
}

function respellField(field: string, size: number): string {
  const items = field
    .replaceAll(/\+(?=\d)/g, "")
    // A step beyond the end of the field leaves only the first value, such as minute 0 for */90.
    .replaceAll(/(?<=\/)\d+/g, (step) => String(Math.min(Number(step), size)))
    .split(",")
    .filter((item) => item !== "");
  // The library takes */1 for a restriction, so "0 0 */1 * MON" would be due on every day.
  return items.some((item) => /^[*?](\/1)?$/.test(item)) ? "*" : items.join(",");
}
