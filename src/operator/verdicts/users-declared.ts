import { someNames } from "../../utils/some-names.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { closedNow } from "./closed.ts";
import { conditionOf, no, yes, kept, type VerdictOf } from "./verdict.ts";

const GROUPS = [
  [false, "can log in, but have no RaftUser"],
  [true, "are locked, because they have no RaftUser"],
  [undefined, "have no RaftUser, and may be able to log in"],
] as const;

/**
 * Computes the status condition UsersDeclared, which names the operator-managed users that have no
 * RaftUser resource, for example after a restore. A cluster has this condition only once such a
 * user was found.
 */
export function usersDeclaredVerdict(
  observation: ClusterObservation,
): VerdictOf<"UsersDeclared"> | null {
  const { cluster, undeclaredUsers = null } = observation;
  const before = conditionOf(cluster, "UsersDeclared");
  // A mirror copies its source's users, who cannot log in or be removed before the promotion.
  if (undeclaredUsers === null || closedNow(observation) !== null) {
    return before === undefined ? null : kept(before);
  }
  if (undeclaredUsers.length === 0) {
    return before === undefined
      ? null
      : yes("AllUsersDeclared", "every managed user has a RaftUser");
  }
  const { name, namespace } = cluster.metadata;
  const groups = GROUPS.flatMap(([isLocked, text]) => {
    const names = undeclaredUsers.flatMap((user) => (user.isLocked === isLocked ? user.name : []));
    return names.length === 0 ? [] : [`these managed users ${text}: ${someNames(names)}`];
  });
  return no(
    "UsersWithoutRaftUser",
    `${groups.join("; ")}. Apply their RaftUsers, or remove a user and keep its data with kubectl raft user remove USER --cluster ${name} --namespace ${namespace}`,
  );
}
