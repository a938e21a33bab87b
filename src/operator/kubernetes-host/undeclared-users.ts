import { type ClusterKey, keyText } from "../crd/names.ts";
import { AdminError } from "../admin/admin-client.ts";
import type { UndeclaredUser, UndeclaredUsersQuestion } from "../facts/ask.ts";
import type { UserAdminClient } from "../admin/user-admin.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import { usersLeader } from "../users/look-at-user.ts";
import { userNameOf } from "../users/raft-user.ts";
import { clusterOfWatched } from "./watched-users.ts";

/**
 * The timeout for listing a cluster's users. The result is only used for a status condition, so it
 * must not delay a repair of the cluster for long.
 */
const DEADLINE_MS = 2000;
/** The most users of which the leader is asked whether they are locked, with one call each. */
const ASKED_MAX = 20;

export interface UndeclaredUsersDependencies {
  readonly users: Pick<UserAdminClient, "listUsers" | "readUser">;
  /**
   * Returns all RaftUsers, reduced to their names, their cluster and their readiness, or null while
   * the watch on them is incomplete.
   */
  readonly raftUsers: () => readonly KubeObject[] | null;
}

/**
 * Returns the users that the operator once created in a cluster but that have no RaftUser now, or
 * null if that is not known at the moment. Only an admission of clients locks them, because a
 * promoted standby serves its primary's users without their resources.
 *
 * An idle cluster costs no call, because its users cannot change unless it applies a log entry.
 */
export async function findUndeclaredUsers(
  { observation, memory }: UndeclaredUsersQuestion,
  { users, raftUsers }: UndeclaredUsersDependencies,
  signal: AbortSignal,
): Promise<readonly UndeclaredUser[] | null> {
  const leader = usersLeader(observation);
  const before = raftUsers();
  if (leader.kind !== "found" || before === null) {
    return null;
  }
  const { metadata, status } = observation.cluster;
  const version = `${status?.clusterID} ${leader.appliedIndex}`;
  const known = memory.managedUsers;
  // The cluster's users were listed earlier, and that list is reused if the cluster has applied no
  // log entry since and every listed user has a RaftUser. Otherwise the leader is asked again,
  // since a listed user without a RaftUser may have been deleted a moment ago.
  if (known?.version === version && undeclared(known.names, metadata, before).length === 0) {
    return [];
  }
  try {
    const options = { deadlineMs: DEADLINE_MS, signal };
    const names = (await users.listUsers(leader.target, options)).map(({ name }) => name);
    memory.managedUsers = { version, names };
    // RaftUsers may have been created or deleted while the leader was listing its users. So a user
    // counts as declared if it had a RaftUser either before or after that call.
    const found = undeclared(names, metadata, [...before, ...(raftUsers() ?? [])]);
    return await Promise.all(
      found.map(async (name, at) => {
        const stored = at < ASKED_MAX ? await users.readUser(leader.target, name, options) : null;
        return { name, ...(stored && { isLocked: stored.isLocked === true }) };
      }),
    );
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof AdminError) {
      return null;
    }
    throw error;
  }
}

function undeclared(
  names: readonly string[],
  cluster: ClusterKey,
  raftUsers: readonly KubeObject[],
): readonly string[] {
  if (names.length === 0) {
    return [];
  }
  const declared = new Set(
    raftUsers.flatMap((user) => {
      const { namespace = "", name } = user.metadata;
      const isOwn = keyText(clusterOfWatched(user)) === keyText(cluster);
      return isOwn ? [userNameOf({ metadata: { namespace, name } })] : [];
    }),
  );
  return names.filter((name) => !declared.has(name));
}
