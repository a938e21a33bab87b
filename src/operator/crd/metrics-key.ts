import { createHmac } from "node:crypto";
import { METRICS_KEY_DIGITS } from "../../model/metrics-key.ts";
import type { RaftCluster } from "./api-types.ts";

/**
 * Returns the status field with a new secret for the ids in a cluster's metrics. It is derived from
 * the admin token so that planning needs no randomness, and is recorded to outlast that token.
 */
export function newMetricsKey(
  adminToken: string | null,
  clusterId: string,
): { readonly metricsKey?: string } {
  if (adminToken === null) {
    return {};
  }
  const digest = createHmac("sha256", adminToken).update(`metrics ${clusterId}`).digest("hex");
  return { metricsKey: digest.slice(0, METRICS_KEY_DIGITS) };
}

/**
 * Returns the key for the next status. If the status was lost, the members still know the key. A
 * cluster that was founded without one keeps the names in its metrics until its spec asks for ids.
 */
export function keptMetricsKey(
  { cluster, adminToken }: { readonly cluster: RaftCluster; readonly adminToken: string | null },
  members: readonly { readonly metricsKey?: string }[],
): { readonly metricsKey?: string } {
  const { clusterID, metricsKey: recorded } = cluster.status ?? {};
  const metricsKey = recorded ?? members.find((one) => one.metricsKey !== undefined)?.metricsKey;
  if (metricsKey !== undefined) {
    return { metricsKey };
  }
  return cluster.spec.metrics?.userLabels === "IDs" && clusterID !== undefined
    ? newMetricsKey(adminToken, clusterID)
    : {};
}

/** Returns what the members are told, or undefined if they are to keep what they have. */
export function userLabelsOf({
  spec,
  status,
}: RaftCluster): { readonly metricsKey: string } | undefined {
  const metricsKey = spec.metrics?.userLabels === "Names" ? "" : status?.metricsKey;
  return metricsKey === undefined ? undefined : { metricsKey };
}
