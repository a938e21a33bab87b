import { findOldMembers, isUpgradeStopped } from "../facts/old-members.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { type ConditionFacts, type VerdictOf, yes } from "./verdict.ts";

/** Computes the condition MembersTooOld, which a cluster has only while it is True. */
export function membersTooOldVerdict(
  observation: ClusterObservation,
): VerdictOf<"MembersTooOld"> | null {
  const found = findOldMembers(observation);
  return (
    found && yes(found.refusing.length > 0 ? "ReleaseSkipped" : "UpgradeNeeded", found.message)
  );
}

/**
 * Returns why old members keep the cluster from reaching its spec until a person acts, or null.
 * That is the case if an upgrade has stopped, or if a new cluster is not created. A cluster that
 * only waits for its upgrade is neither unready nor stalled, because deployment tools would then
 * roll back the upgrade of the operator.
 */
export function whyStuckOnOldMembers({ observation, assessment }: ConditionFacts): string | null {
  const found = findOldMembers(observation);
  if (found === null) {
    return null;
  }
  const isUpdated = (pods: typeof found.old): boolean =>
    pods.every(({ upToDate, outdatedBy }) => upToDate || outdatedBy !== "spec");
  if (assessment.identity.kind === "allUnassigned" && isUpdated(found.old)) {
    return `no cluster is created, because ${found.message}`;
  }
  return isUpgradeStopped(found, assessment.members) && isUpdated(found.refusing)
    ? `the rolling update has stopped, because ${found.message}`
    : null;
}
