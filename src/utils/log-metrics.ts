import { Counter, type Registry } from "prom-client";
import { countDroppedLines } from "./log-output.ts";

export function registerLogMetrics(registry: Registry): void {
  const dropped: Counter = new Counter({
    name: "raft_log_lines_dropped_total",
    help: "Lines of the process's log, including audit lines, that were dropped because nobody read them or their disk was full; the operator, the archiver and the mirror have this metric too",
    registers: [registry],
    collect: () => {
      dropped.reset();
      dropped.inc(countDroppedLines());
    },
  });
}
