import type { RaftCluster, RaftClusterStatus } from "../crd/api-types.ts";

/**
 * Parses the list of abandoned clusters (those replaced after losing their quorum), which has one
 * cluster id per line.
 */
export function parseAbandoned(list: string): readonly string[] {
  return list.split(/\s+/).filter((id) => id !== "");
}

/**
 * Adds a cluster id to the list of abandoned clusters (those replaced after losing their quorum),
 * or removes it from the list if `isOver` is true. Both `before` and the result are that list as
 * text, with one id on each line.
 */
export function changeAbandoned(
  before: string,
  { clusterId, isOver }: { readonly clusterId: string; readonly isOver: boolean },
): string {
  const others = parseAbandoned(before).filter((id) => id !== clusterId);
  return formatAbandoned([...others, ...(isOver ? [] : [clusterId])]);
}

/** Writes the list of abandoned clusters in the form that `parseAbandoned` reads. */
export function formatAbandoned(clusterIds: readonly string[]): string {
  return clusterIds.map((id) => `${id}\n`).join("");
}

/**
 * Whether the status proves that this id does not belong in the list of abandoned clusters (those
 * replaced after losing their quorum). An operator that was stalled during such a recovery can add
 * the id after the recovery was cancelled. Without a status nothing is proven, so the entry stays.
 */
export function isWronglyAbandoned({ status }: RaftCluster, clusterId: string): boolean {
  return (
    status?.clusterID === clusterId &&
    status.recovery === undefined &&
    status.abandoned?.clusterIDs.includes(clusterId) !== true
  );
}

/** Every release gives a reason for not being ready that begins like this once it is abandoned. */
export const ABANDONED_REASON =
  "the cluster of this member lost its quorum and was replaced by a new one";

/** Whether a member has stopped because it knows that its cluster is abandoned. */
export function isAbandoned({ notReadyReason }: { readonly notReadyReason: string }): boolean {
  return notReadyReason.startsWith(ABANDONED_REASON);
}

/**
 * Returns the ids of all clusters that were replaced after losing their quorum, including one that
 * is being replaced right now, although that recovery may still be cancelled.
 */
export function abandonedClusters({ abandoned, recovery }: RaftClusterStatus): readonly string[] {
  return [
    ...(abandoned?.clusterIDs ?? []),
    ...(recovery === undefined ? [] : [recovery.abandonedClusterID]),
  ];
}
