import { textAt } from "../../utils/json.ts";
import type { ClusterKey } from "../crd/names.ts";
import { RAFT_USERS } from "../kube-runtime/kube-kinds.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import type { WatchedKind } from "../kube-runtime/main-loop.ts";
import { shownUser } from "./user-metrics.ts";

/**
 * The watch on RaftUsers. It is optional, so that the operator also works if this CRD, or the
 * permissions for it, are missing.
 */
export const WATCHED_USERS: WatchedKind = {
  kind: RAFT_USERS,
  primary: true,
  optional: true,
  // Status changes trigger no reconcile, because only the operator writes the status.
  versionOf: ({ metadata }) =>
    JSON.stringify([metadata.generation, metadata.deletionTimestamp, metadata.finalizers]),
  keeps: shownUser,
  toKey: ({ metadata }) => ({ namespace: metadata.namespace ?? "", name: metadata.name }),
};

/** Returns the cluster of a RaftUser that the watch has cached. */
export function clusterOfWatched(user: KubeObject): ClusterKey {
  return {
    namespace: textAt(user, "clusterNamespace") ?? user.metadata.namespace ?? "",
    name: textAt(user, "clusterName") ?? "",
  };
}
