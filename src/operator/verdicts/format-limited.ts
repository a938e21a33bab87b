import type { ClusterObservation } from "../facts/ask.ts";
import { assignedPods } from "../members/identity.ts";
import { no, type VerdictOf, yes } from "./verdict.ts";
import { formatLimitOf } from "../crd/format-limit.ts";

/** Computes the condition FormatLimited, which a cluster has only with `spec.maxFormatVersion`. */
export function formatLimitedVerdict(
  observation: ClusterObservation,
): VerdictOf<"FormatLimited"> | null {
  const { spec, status } = observation.cluster;
  const limit = formatLimitOf(spec);
  if (limit === null) {
    return null;
  }
  const pods = assignedPods(observation).filter(({ node }) => node.clusterId === status?.clusterID);
  const used = Math.max(
    status?.formatVersion ?? 0,
    ...pods.map(({ node }) => node.formatVersion ?? 0),
  );
  const floor =
    limit === spec.maxFormatVersion
      ? ""
      : `; spec.maxFormatVersion is ${spec.maxFormatVersion}, but counts as ${limit}, because every format up to that one is always usable`;
  if (used > limit) {
    const message = `the cluster uses format ${used}, so it cannot be downgraded to a release that supports only format ${limit}${floor}`;
    return no("FormatLimitPassed", message);
  }
  const free = pods.find(({ node }) => node.formatAllowed > limit);
  return free === undefined
    ? yes(
        "WithinFormatLimit",
        `requests that need a newer format than ${limit} are refused${floor}`,
      )
    : no(
        "FormatLimitNotEnforced",
        `${free.pod.name} does not enforce spec.maxFormatVersion, and may switch the cluster to format ${free.node.formatAllowed}`,
      );
}
