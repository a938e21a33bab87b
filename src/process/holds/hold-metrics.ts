import type { Registry } from "prom-client";
import { MetricSet } from "../../utils/metric-set.ts";
import type { NodeHolds } from "./node-holds.ts";

export function registerHoldMetrics(registry: Registry, holds: () => NodeHolds | null): void {
  const metrics = new MetricSet(registry);
  metrics.readGauge(
    "raft_kv_history_holds",
    "Archivers and mirrors for which automatic compaction waits if they fall behind",
    () => holds()?.shared.inForce().length ?? 0,
  );
  metrics.readGauge(
    "raft_kv_held_revisions",
    "Revisions that are due for automatic compaction, but are kept for an archiver or a mirror that is behind",
    () => holds()?.wait.heldRevisions ?? 0,
  );
}
