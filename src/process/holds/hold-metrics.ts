import type { Registry } from "prom-client";
import { MetricSet } from "../../utils/metric-set.ts";
import type { NodeHolds } from "./node-holds.ts";

export function registerHoldMetrics(registry: Registry, holds: () => NodeHolds | null): void {
  const metrics = new MetricSet(registry);
  metrics.readGauge(
    "raft_kv_history_holds",
    "Archivers and mirrors for which the history is kept if they fall behind",
    () => holds()?.shared.inForce().length ?? 0,
  );
  metrics.readGauge(
    "raft_kv_held_revisions",
    "Revisions that are compacted or due for compaction, but are kept for an archiver or a mirror that is behind",
    () => holds()?.wait.heldRevisions ?? 0,
  );
  metrics.readCounter(
    "raft_kv_early_compactions_total",
    "Times that this member has compacted more history than its limits ask for, because a volume was getting full",
    () => holds()?.cut.count ?? 0,
  );
}
