import type { VolumeUse } from "./member-view.ts";

/**
 * The key of the NOSPACE alarm in the map of a node's parsed metrics. Unlike the other keys, it
 * includes the metric's label.
 */
export const NOSPACE_ALARM = 'raft_alarm{alarm="NOSPACE"}';

/**
 * The values of a node's `/metrics` by name. It has only the metrics without labels,
 * NOSPACE_ALARM, and `raft_writes_differ_index` and `raft_rules_region_info` with their labels.
 */
export type Gauges = ReadonlyMap<string, number>;

const GAUGE_LINE =
  /^(\w+(?:\{alarm="NOSPACE"\})?|(?:raft_writes_differ_index|raft_rules_region_info|raft_machine_\w+(?<!_bucket))\{.*\}) (\S+)$/gm;

export function parseGauges(metrics: string): Gauges {
  return new Map(
    [...metrics.matchAll(GAUGE_LINE)].map(([, name = "", value]) => [name, Number(value)]),
  );
}

/**
 * Computes from a node's metrics how full its volume is. Returns null if the metrics are missing.
 */
export function volumeUseOf(gauges: Gauges): VolumeUse | null {
  const usedBytes = gauges.get("rocksdb_disk_bytes");
  const freeBytes = gauges.get("raft_storage_free_bytes");
  if (usedBytes === undefined || freeBytes === undefined) {
    return null;
  }
  const spareBytes = Math.max(0, freeBytes - (gauges.get("raft_storage_margin_bytes") ?? 0));
  const quotaBytes = gauges.get("raft_storage_quota_bytes") ?? Number.POSITIVE_INFINITY;
  return { usedBytes, limitBytes: Math.min(quotaBytes, usedBytes + spareBytes) };
}
