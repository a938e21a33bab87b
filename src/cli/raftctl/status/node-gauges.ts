import type { VolumeUse } from "./cluster-view.ts";

/** Its only label is a part of its name here. */
export const NOSPACE_ALARM = 'raft_alarm{alarm="NOSPACE"}';

/** The gauges without labels of a node's `/metrics`, by name, and NOSPACE_ALARM. */
export type Gauges = ReadonlyMap<string, number>;

export function parseGauges(metrics: string): Gauges {
  return new Map(
    [...metrics.matchAll(/^(\w+(?:\{alarm="NOSPACE"\})?) (\S+)$/gm)].map(([, name = "", value]) => [
      name,
      Number(value),
    ]),
  );
}

/** Null if the node does not report it. */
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
