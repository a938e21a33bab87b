/** Formats a time in RFC 3339 with whole seconds, as Kubernetes does. */
export function rfc3339(unixMs: number): string {
  return new Date(unixMs).toISOString().replace(/\.\d{3}Z$/, "Z");
}

/** Describes the time formats that `parseTime` accepts, for use in error messages. */
export const TIME_FORMS =
  "a time with its zone, such as 2026-03-10T14:31:59Z or 2026-03-10T15:31:59+01:00";

const TIME =
  /^(\d{4}-\d\d-\d\d)[Tt ]((?:[01]\d|2[0-3]):[0-5]\d):([0-5]\d|60)(?:[.,](\d+))? ?(?:[Zz]|UTC|([+-](?:[01]\d|2[0-3]))(?::?([0-5]\d))?)$/;

/**
 * Reads an RFC 3339 time, also as PostgreSQL, `date` and git print it: with a space for the `T`,
 * and with an offset such as `+02` or `+0200`. The pattern of `toTime` in the CRD accepts the same.
 *
 * @returns Unix milliseconds, or null for any other text, including a time without a zone.
 */
export function parseTime(text: string): number | null {
  const [, day, minute, second, fraction = "", hours = "+00", minutes = "00"] =
    TIME.exec(text) ?? [];
  const midnightMs = Date.parse(`${day}T00:00:00Z`);
  // Date would silently turn an impossible day, such as 30 February, into a day in March.
  if (day === undefined || Number.isNaN(midnightMs) || !rfc3339(midnightMs).startsWith(day)) {
    return null;
  }
  // Unix time has no leap second, so it counts as the end of the second before it.
  const seconds = second === "60" ? "59.999" : `${second}.${fraction.padEnd(3, "0").slice(0, 3)}`;
  return Date.parse(`${day}T${minute}:${seconds}${hours}:${minutes}`);
}

/**
 * Converts a time that `parseTime` accepts to UTC, in a form that every release of raftctl can
 * read.
 */
export function plainTime(text: string): string {
  const unixMs = parseTime(text);
  return unixMs === null ? text : new Date(unixMs).toISOString().replace(".000Z", "Z");
}
