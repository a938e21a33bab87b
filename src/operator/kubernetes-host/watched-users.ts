import { valueAt } from "../../utils/json.ts";
import { type ClusterKey, keyText } from "../crd/names.ts";
import { restoreVersion } from "../crd/restore.ts";
import { rulesVersion } from "../crd/tenant-rules.ts";
import { RAFT_CLUSTERS, RAFT_USERS } from "../kube-runtime/kube-kinds.ts";
import { conditionOf, isOfKind, type KubeObject } from "../kube-runtime/kube-object.ts";
import type { WatchedKind } from "../kube-runtime/main-loop.ts";
import {
  keeping,
  keyOf,
  optionalWatch,
  versionWithoutStatus,
} from "../kube-runtime/optional-watches.ts";
import type { UserProgress } from "../rotation/rotation-host.ts";
import type { DeclaredUser, UserOutcome } from "../facts/restore-host.ts";
import { namespacePrefixOf, userNameOf } from "../users/raft-user.ts";
import { keptOfUser, shownUser } from "./user-metrics.ts";

/**
 * The watch on RaftUsers. It is optional, so that the operator also works if this CRD, or the
 * permissions for it, are missing.
 */
export const WATCHED_USERS: WatchedKind = optionalWatch(RAFT_USERS, {
  primary: true,
  versionOf: versionWithoutStatus,
  keeps: keeping(RAFT_USERS, shownUser),
});

/** The watch for the owner's rules. A cluster without users costs no request. */
export const WATCHED_FOR_RULES: WatchedKind = optionalWatch(RAFT_CLUSTERS, {
  primary: true,
  versionOf: (cluster) =>
    `${rulesVersion(cluster)} ${restoreVersion(cluster)} ${statusOf(cluster, "Available")}`,
  keeps: (cluster) => (mayHaveRules(cluster) ? { spec: { auth: {} } } : {}),
  toKey: (cluster) => (mayHaveRules(cluster) ? keyOf(cluster) : null),
});

function statusOf(cluster: KubeObject, type: string): string | undefined {
  return isOfKind(cluster, RAFT_CLUSTERS) ? conditionOf(cluster, type)?.status : undefined;
}

/** The status shows a cluster whose `spec.auth` was removed, so that its rules have to end. */
function mayHaveRules(cluster: KubeObject): boolean {
  return (
    valueAt(cluster, "spec", "auth") !== undefined ||
    (valueAt(cluster, "status", "auth", "mode") ?? "Off") !== "Off" ||
    statusOf(cluster, "TenantRulesApplied") !== undefined
  );
}

/** Returns the cluster of a RaftUser or RaftMirror that its watch has cached. */
export function clusterOfWatched(user: KubeObject): ClusterKey {
  return {
    namespace: keptOfUser(user, "clusterNamespace") ?? user.metadata.namespace ?? "",
    name: keptOfUser(user, "clusterName") ?? "",
  };
}

/**
 * Returns those of the cached RaftUsers that have got credentials for this cluster. The others have
 * no clients yet, and may not even be admitted.
 */
export function declaredOfWatched(
  users: readonly KubeObject[],
  cluster: ClusterKey,
  outcomeOf: (user: ClusterKey) => UserOutcome,
): readonly DeclaredUser[] {
  return users
    .filter((user) => keyText(clusterOfWatched(user)) === keyText(cluster))
    .filter((user) => keptOfUser(user, "secretName") !== null)
    .map((user) => {
      const key = keyOf(user);
      const isTenant = keptOfUser(user, "access") === "Tenant";
      return {
        name: userNameOf({ metadata: key }),
        keyPrefix: isTenant ? `${namespacePrefixOf(key)}${key.name}/` : null,
        ...outcomeOf(key),
      };
    });
}

/** Returns those of the cached RaftUsers that name this cluster, and are not being deleted. */
export function liveOfWatched(
  users: readonly KubeObject[],
  cluster: ClusterKey,
): readonly ClusterKey[] {
  return users
    .filter((user) => keyText(clusterOfWatched(user)) === keyText(cluster))
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .map(keyOf);
}

/** Returns how far a rotation has reached those of the cached RaftUsers that use this cluster. */
export function progressOfWatched(
  users: readonly KubeObject[],
  cluster: ClusterKey,
): readonly UserProgress[] {
  return users
    .filter((user) => keyText(clusterOfWatched(user)) === keyText(cluster))
    .filter((user) => keptOfUser(user, "secretName") !== null)
    .map((user) => ({
      name: keyText(keyOf(user)),
      reason: keptOfUser(user, "reason"),
      rotationId: keptOfUser(user, "rotationId"),
      hasDerivedPassword: keptOfUser(user, "password") === "derived",
    }));
}
