import { textAt } from "../../utils/json.ts";
import type { ClusterKey } from "../crd/names.ts";
import { RAFT_USERS } from "../kube-runtime/kube-kinds.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import type { WatchedKind } from "../kube-runtime/main-loop.ts";
import { optionalWatch, versionWithoutStatus } from "../kube-runtime/optional-watches.ts";
import { shownUser } from "./user-metrics.ts";

/**
 * The watch on RaftUsers. It is optional, so that the operator also works if this CRD, or the
 * permissions for it, are missing.
 */
export const WATCHED_USERS: WatchedKind = optionalWatch(RAFT_USERS, {
  primary: true,
  versionOf: versionWithoutStatus,
  keeps: shownUser,
});

/** Returns the cluster of a RaftUser or RaftMirror that its watch has cached. */
export function clusterOfWatched(user: KubeObject): ClusterKey {
  return {
    namespace: textAt(user, "clusterNamespace") ?? user.metadata.namespace ?? "",
    name: textAt(user, "clusterName") ?? "",
  };
}
