import { RAFT_USERS } from "../kube-runtime/kube-kinds.ts";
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
