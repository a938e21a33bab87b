import type { RaftCluster } from "../crd/api-types.ts";

/** The ids in the list of abandoned clusters, which has one on each line. */
export function parseAbandoned(list: string): readonly string[] {
  return list.split(/\s+/).filter((id) => id !== "");
}

/** The list of abandoned clusters with one more id, or one less. */
export function changeAbandoned(
  before: string,
  { clusterId, isOver }: { readonly clusterId: string; readonly isOver: boolean },
): string {
  const others = parseAbandoned(before).filter((id) => id !== clusterId);
  return [...others, ...(isOver ? [] : [clusterId])].map((id) => `${id}\n`).join("");
}

/**
 * Whether the status proves that this id does not belong in the list of abandoned clusters. An
 * operator that was stalled during a recovery can add the id after the recovery was given up.
 * Without a status nothing is proven, so the entry stays.
 */
export function isWronglyAbandoned({ status }: RaftCluster, clusterId: string): boolean {
  return (
    status?.clusterID === clusterId &&
    status.recovery === undefined &&
    status.abandoned?.clusterIDs.includes(clusterId) !== true
  );
}
