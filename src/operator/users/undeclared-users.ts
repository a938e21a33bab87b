import { textAt } from "../../utils/json.ts";
import { AdminError } from "../facts/admin-client.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { UserAdminClient } from "../facts/user-admin.ts";
import type { KubeObject } from "../kube/kube-object.ts";
import { usersLeader } from "./look-at-user.ts";
import { userNameOf } from "./raft-user.ts";

/** The answer only feeds a condition, so it must not delay a repair for long. */
const DEADLINE_MS = 2000;

export interface UndeclaredUsersDependencies {
  readonly users: Pick<UserAdminClient, "listUsers">;
  /** All RaftUsers with what `shownUser` keeps of them, or null while the watch is incomplete. */
  readonly raftUsers: () => readonly KubeObject[] | null;
}

/**
 * Returns the managed users of a cluster that no RaftUser declares, or null if that is not known
 * now. They are only reported and never disabled, since their RaftUsers may not be applied yet.
 */
export async function findUndeclaredUsers(
  observation: ClusterObservation,
  { users, raftUsers }: UndeclaredUsersDependencies,
  signal: AbortSignal,
): Promise<readonly string[] | null> {
  const leader = usersLeader(observation);
  const before = raftUsers();
  if (leader.kind !== "found" || before === null) {
    return null;
  }
  let stored: Awaited<ReturnType<typeof users.listUsers>>;
  try {
    stored = await users.listUsers(leader.target, { deadlineMs: DEADLINE_MS, signal });
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof AdminError) {
      return null;
    }
    throw error;
  }
  const cluster = observation.cluster.metadata;
  // A RaftUser that was created or deleted during the call counts as well.
  const declared = new Set(
    [...before, ...(raftUsers() ?? [])].flatMap((user) => {
      const { namespace = "", name } = user.metadata;
      const isOwn =
        textAt(user, "clusterName") === cluster.name &&
        (textAt(user, "clusterNamespace") ?? namespace) === cluster.namespace;
      return isOwn ? [userNameOf({ metadata: { namespace, name } })] : [];
    }),
  );
  return stored.map(({ name }) => name).filter((name) => !declared.has(name));
}
