import type { ClusterObservation } from "../facts/ask.ts";
import { assignedPods } from "../members/identity.ts";
import { no, type VerdictOf, yes } from "./verdict.ts";

/** Computes the condition FormatLimited, which a cluster has only with `spec.maxFormatVersion`. */
export function formatLimitedVerdict(
  observation: ClusterObservation,
): VerdictOf<"FormatLimited"> | null {
  const { spec, status } = observation.cluster;
  const limit = spec.maxFormatVersion;
  if (limit === undefined) {
    return null;
  }
  const pods = assignedPods(observation).filter(({ node }) => node.clusterId === status?.clusterID);
  const used = Math.max(
    status?.formatVersion ?? 0,
    ...pods.map(({ node }) => node.formatVersion ?? 0),
  );
  if (used > limit) {
    const message = `the cluster uses format ${used}, so it cannot be downgraded to a release that supports only spec.maxFormatVersion, which is ${limit}`;
    return no("FormatLimitPassed", message);
  }
  const free = pods.find(({ node }) => (node.formatAllowed ?? 0) > limit);
  return free === undefined
    ? yes("WithinFormatLimit", `requests that need a newer format than ${limit} are refused`)
    : no(
        "FormatLimitNotEnforced",
        `${free.pod.name} does not enforce spec.maxFormatVersion, and may switch the cluster to format ${free.node.formatAllowed}`,
      );
}
