import { BEHAVIOURS, type BehaviourName } from "./behaviours.ts";
import { MEASURES, type RowFigures, type Variant } from "./verdict.ts";

export interface NeighbourRow {
  readonly behaviour: BehaviourName;
  readonly variant: Variant;
  /** Null if the row could not be measured. `misses` then says why. */
  readonly figures: RowFigures | null;
  readonly misses: readonly string[];
}

/** Returns what makes the run fail. etcd may miss the target, but its rows must have run. */
export function failuresOf(rows: readonly NeighbourRow[]): readonly string[] {
  return rows
    .filter(({ variant, figures, misses }) =>
      variant === "etcd" ? figures === null : misses.length > 0,
    )
    .map(({ behaviour, variant, misses }) => `${behaviour}, ${variant}: ${misses.join("; ")}`);
}

/** Returns a Markdown table. Each latency is the p99 beside the load, then alone in brackets. */
export function formatNeighbours(rows: readonly NeighbourRow[]): string {
  const head = [
    "the busy tenant",
    "variant",
    ...MEASURES.map((measure) => `${measure} p99, ms (alone)`),
    "errors",
    "elections",
    "the busy tenant's rate",
    "target",
  ];
  const lines = rows.map(({ behaviour, variant, figures, misses }, at) => [
    rows[at - 1]?.behaviour === behaviour ? "" : BEHAVIOURS[behaviour].title,
    variant,
    ...(figures === null ? head.slice(2, -1).map(() => "") : cellsOf(behaviour, figures)),
    misses.length === 0 ? "met" : `missed: ${misses.join("; ")}`.replaceAll(/[|\s]+/g, " "),
  ]);
  return [head, head.map(() => "---"), ...lines]
    .map((line) => `| ${line.join(" | ")} |`)
    .join("\n");
}

function cellsOf(behaviour: BehaviourName, figures: RowFigures): readonly string[] {
  const { alone, beside, elections, busyPerSecond } = figures;
  return [
    ...MEASURES.map(
      (measure) => `${round(beside.p99Ms[measure])} (${round(alone.p99Ms[measure])})`,
    ),
    round(alone.errors + beside.errors),
    round(elections),
    busyPerSecond === null ? "-" : `${round(busyPerSecond)} ${BEHAVIOURS[behaviour].unit}/s`,
  ];
}

function round(value: number | null): string {
  return value?.toLocaleString("en-US", { maximumFractionDigits: value < 10 ? 1 : 0 }) ?? "-";
}
