import type { Counter, Registry } from "prom-client";
import { MetricSet } from "../../utils/metric-set.ts";
import type { IntegrityStatus } from "../../api/integrity/integrity-port.ts";

export interface IntegrityFigures extends IntegrityStatus {
  readonly scrubOverdueSeconds: number;
}

/**
 * The metrics of scrubs (full checks of the stored data), of repairs of damaged values, and of
 * comparisons of the members' states.
 */
export class IntegrityMetrics {
  readonly valuesRepairedTotal: Counter;
  readonly scrubBytesTotal: Counter;

  constructor({
    registry,
    figures,
  }: {
    readonly registry: Registry;
    readonly figures: () => IntegrityFigures;
  }) {
    const metrics = new MetricSet(registry);
    metrics.readGauge(
      "raft_storage_damaged_values",
      "Stored values that are known to be damaged and are not repaired yet",
      () => figures().damage?.values ?? 0,
    );
    metrics.readGauge(
      "raft_storage_damage_permanent",
      "1 if this member has damage that cannot be repaired on its volume, else 0",
      () => Number(figures().damage?.kind === "permanent"),
    );
    this.valuesRepairedTotal = metrics.counter(
      "raft_storage_values_repaired_total",
      "Damaged values that were repaired with a copy from another member",
    );
    this.scrubBytesTotal = metrics.counter(
      "raft_scrub_bytes_total",
      "Bytes that scrubs have read and verified",
    );
    metrics.readGauge(
      "raft_scrub_last_finished_timestamp_seconds",
      "When the last scrub of this volume ended, in seconds since 1970; 0 if there was none",
      () => figures().lastScrub?.finishedAtSeconds ?? 0,
    );
    metrics.readGauge(
      "raft_scrub_overdue_seconds",
      "Time since the next scrub became due, until it has finished; 0 if none is due",
      () => figures().scrubOverdueSeconds,
    );
    metrics.readGauge(
      "raft_state_hashes_differ",
      "1 if the last comparison found members with different states, else 0",
      () => Number(figures().lastComparison?.outcome === "different"),
    );
    metrics.readGauge(
      "raft_state_last_comparison_timestamp_seconds",
      "When the last comparison of the members ended, in seconds since 1970; 0 if there was none",
      () => figures().lastComparison?.finishedAtSeconds ?? 0,
    );
  }
}
