const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"] as const;

/** Formats a size with at most three digits, such as `1.4 GiB` or `812 MiB`. */
export function bytesText(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 1000 && unit < UNITS.length - 1) {
    value /= 1024;
    unit += 1;
  }
  return `${unit > 0 && value < 10 ? value.toFixed(1) : Math.round(value)} ${UNITS[unit]}`;
}
