import { slope } from "../statistics.ts";
import { formatTable } from "../table.ts";

const LINES = [
  ["millicores", "CPU of all members, millicores"],
  ["busiestMillicores", "CPU of the busiest member, millicores"],
  ["mib", "memory of all members, MiB"],
  ["fullestMib", "memory of the fullest member, MiB"],
  ["p50Ms", "p50 of the calls, ms"],
  ["p99Ms", "p99 of the calls, ms"],
  ["callsPerSecond", "calls a second"],
  ["eventsPerSecond", "events a second"],
  ["notificationsPerSecond", "progress notifications a second"],
  ["failures", "failed calls"],
  ["clientMillicores", "CPU of the load generator, millicores"],
] as const;
const SLOPED = ["millicores", "busiestMillicores", "mib", "fullestMib"] as const;

export type StepFigures = Readonly<Record<(typeof LINES)[number][0] | "tenants", number>>;

export interface StoreFigures {
  readonly name: string;
  readonly steps: readonly StepFigures[];
  /** What one more tenant costs. It is empty if only one number of tenants was measured. */
  readonly slopes: Partial<StepFigures>;
}

export function withSlopes(name: string, steps: readonly StepFigures[]): StoreFigures {
  const slopes = SLOPED.map(
    (field) => [field, slope(steps.map((step) => ({ x: step.tenants, y: step[field] })))] as const,
  );
  return { name, steps, slopes: steps.length > 1 ? Object.fromEntries(slopes) : {} };
}

export function formatTenants({ name, steps, slopes }: StoreFigures): string {
  return formatTable([
    [name, ...steps.map(({ tenants }) => `${tenants} tenants`), steps.length > 1 ? "one more" : ""],
    ...LINES.map(([field, what]) => [
      what,
      ...steps.map((step) =>
        Number.isNaN(step[field]) ? "-" : step[field].toFixed(field.endsWith("Ms") ? 1 : 0),
      ),
      slopes[field]?.toFixed(1) ?? "",
    ]),
  ]);
}
