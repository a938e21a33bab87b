import { FAULTS } from "./faults.ts";
import { type Outcome, seconds } from "./outcome.ts";
import type { Trial } from "./trial.ts";

export interface Row extends Pick<Trial, "fault" | "role"> {
  /** The outcome for raftcluster, followed by the one for etcd if that was run. */
  readonly outcomes: readonly Outcome[];
}

const COLUMNS: Readonly<Record<string, (outcome: Outcome) => string>> = {
  "leases kept": ({ leasesKept, leases }) => `${leasesKept} of ${leases}`,
  "longest delay of an event": ({ watchDelayMs, brokenWatches }) =>
    brokenWatches > 0 ? "events missed" : seconds(watchDelayMs),
  "longest pause of writes": ({ writePauseMs }) => seconds(writePauseMs),
  "failed writes": ({ writes, failedWrites }) =>
    `${Math.ceil((100 * failedWrites) / (writes + failedWrites))} %`,
  "new leader": ({ hasLeaderChanged }) => (hasLeaderChanged ? "yes" : "no"),
  "unready after": ({ unreadyAfterMs }) => timeOrNever(unreadyAfterMs),
  "ready again after": ({ unreadyAfterMs, readyAfterMs }) =>
    unreadyAfterMs === null && readyAfterMs !== null ? "-" : timeOrNever(readyAfterMs),
};

function timeOrNever(ms: number | null): string {
  return ms === null ? "never" : seconds(ms);
}

/** Returns a Markdown table. The figures of etcd follow ours in parentheses. */
export function formatTable(rows: readonly Row[]): string {
  const header = ["fault", "at", ...Object.keys(COLUMNS)];
  const lines = rows.map(({ fault, role, outcomes }) => [
    FAULTS[fault].title,
    role,
    ...Object.values(COLUMNS).map((cell) =>
      outcomes.map((outcome, at) => (at === 0 ? cell(outcome) : `(${cell(outcome)})`)).join(" "),
    ),
  ]);
  const format = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  return [format(header), `|${"---|".repeat(header.length)}`, ...lines.map(format)].join("\n");
}
