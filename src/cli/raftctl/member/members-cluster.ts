import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { isAbandoned } from "../../../operator/facts/abandoned-clusters.ts";
import type { NodeAnswer } from "../status/cluster-view.ts";

/**
 * Returns the id of the resource's cluster. A resource that was created again has none until its
 * members elect a leader, so they are asked then. Returns undefined if they do not agree.
 */
export function clusterIdOf(
  { status }: RaftCluster,
  answers: readonly NodeAnswer[],
): string | undefined {
  const nodes = answers.flatMap(({ status: node }) => (node?.state === "Assigned" ? [node] : []));
  const current = nodes.filter((node) => !isAbandoned(node));
  const [only, another] = new Set(
    (current.length > 0 ? current : nodes).map((one) => one.clusterId),
  );
  return status?.clusterID ?? (another === undefined ? only : undefined);
}
