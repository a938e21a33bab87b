import type { Registry } from "prom-client";
import { MetricSet } from "./metric-set.ts";
import { countDroppedLines } from "./log-output.ts";

export function registerLogMetrics(registry: Registry): void {
  new MetricSet(registry).readCounter(
    "raft_log_lines_dropped_total",
    "Lines of the process's log, including audit lines, that were dropped because nobody read them or their disk was full; the operator, the archiver and the mirror have this metric too",
    countDroppedLines,
  );
}
