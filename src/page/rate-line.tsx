import type { JSX } from "preact";
import { countText } from "./format.ts";

const HEIGHT = 32;
/**
 * The number of points in the chart of committed entries per second. It equals the number of
 * samples that raftctl, which serves this page, keeps.
 */
const POINTS = 120;

/** A line chart of the committed entries per second, with the newest rate on the right. */
export function RateLine({
  rates,
  everyMs,
}: {
  readonly rates: readonly (number | null)[];
  readonly everyMs: number;
}): JSX.Element | null {
  const known = rates.filter((rate) => rate !== null);
  const now = rates.at(-1) ?? null;
  if (known.length === 0) {
    return null;
  }
  const peak = Math.max(...known);
  const minutes = Math.ceil((rates.length * everyMs) / 60_000);
  return (
    <div class="rate">
      <svg viewBox={`0 0 ${POINTS} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
        <path d={pathOf(rates, Math.max(1, peak))} />
      </svg>
      <p>
        <strong>{now === null ? "–" : countText(now)}</strong> entries committed a second
        <span class="aside">
          {" "}
          at most {countText(peak)} in {minutes === 1 ? "the last minute" : `${minutes} minutes`}
        </span>
      </p>
    </div>
  );
}

/** Returns the SVG path of the chart. The line is interrupted where a rate is unknown. */
function pathOf(rates: readonly (number | null)[], peak: number): string {
  const left = POINTS - rates.length;
  return rates
    .map((rate, at) => {
      if (rate === null) {
        return "";
      }
      const y = HEIGHT - 1 - (rate / peak) * (HEIGHT - 2);
      const isFirst = (rates[at - 1] ?? null) === null;
      return `${isFirst ? "M" : "L"}${left + at + 1} ${y.toFixed(1)}`;
    })
    .join("");
}
