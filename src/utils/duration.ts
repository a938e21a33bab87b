const UNIT_MS: ReadonlyMap<string, number> = new Map([
  ["ns", 1e-6],
  ["us", 1e-3],
  ["\u00B5s", 1e-3],
  ["\u03BCs", 1e-3],
  ["ms", 1],
  ["s", 1000],
  ["m", 60_000],
  ["h", 3_600_000],
]);
/**
 * The longest duration that Go can parse. Go counts nanoseconds in 63 bits, which is about 292
 * years.
 */
const DURATION_MAX_MS = 2 ** 63 / 1e6;

/**
 * Returns the milliseconds of a duration in Go's notation, such as `1h30m` or `1.5h`, or null if
 * the text is no such duration.
 */
export function parseDuration(text: string): number | null {
  const unsigned = text.replace(/^[-+]/, "");
  const parts = [...unsigned.matchAll(/(\d+(?:\.\d*)?|\.\d+)([^\d.]+)/gy)];
  const sum = parts.reduce(
    (ms, [, count, unit = ""]) => ms + Number(count) * (UNIT_MS.get(unit) ?? Number.NaN),
    0,
  );
  const isWhole = parts.length > 0 && parts.map(([part]) => part).join("") === unsigned;
  if (unsigned !== "0" && !(isWhole && sum < DURATION_MAX_MS)) {
    return null;
  }
  // Rounding removes the floating-point error that a duration such as 4.35 hours would have.
  return (text.startsWith("-") ? -1 : 1) * (Math.round(sum * 1000) / 1000);
}
