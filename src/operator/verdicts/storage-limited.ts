import { someNames } from "../../utils/some-names.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { assignedPods, leaderOf } from "../members/identity.ts";
import { conditionOf, kept, no, type VerdictOf, yes } from "./verdict.ts";

/**
 * Computes the status condition StorageLimited, which warns that the default storage limit only
 * applies to tenants. A cluster has it only if it has such a limit.
 */
export function storageLimitedVerdict(
  observation: ClusterObservation,
): VerdictOf<"StorageLimited"> | null {
  const { cluster } = observation;
  const limit = cluster.spec.auth?.defaultLimits?.storage;
  if (limit === undefined) {
    return null;
  }
  const leader = leaderOf(assignedPods(observation));
  if (leader === null) {
    const before = conditionOf(cluster, "StorageLimited");
    return before === undefined ? null : kept(before);
  }
  const unlimited = leader.node.auth?.unlimitedUsers;
  if (unlimited === undefined) {
    return null;
  }
  const { count, names } = unlimited;
  const more = count > names.length ? `, and ${count - names.length} more` : "";
  return count === 0
    ? yes("AllUsersLimited", "every user has a storage limit, except for root users")
    : no(
        "UsersWithoutStorageLimit",
        `spec.auth.defaultLimits.storage (${limit}) applies only to tenants, so these users can fill the volumes: ${someNames(names)}${more}`,
      );
}
