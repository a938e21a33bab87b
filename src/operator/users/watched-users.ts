import { RAFT_USERS } from "../kube-runtime/kube-kinds.ts";
import type { WatchedKind } from "../kube-runtime/main-loop.ts";
import { shownUser } from "./user-metrics.ts";

/** Optional: the operator also works where this CRD, or the rights to it, are missing. */
export const WATCHED_USERS: WatchedKind = {
  kind: RAFT_USERS,
  primary: true,
  optional: true,
  // Not the status: only the operator writes it.
  versionOf: ({ metadata }) =>
    JSON.stringify([metadata.generation, metadata.deletionTimestamp, metadata.finalizers]),
  keeps: shownUser,
  toKey: ({ metadata }) => ({ namespace: metadata.namespace ?? "", name: metadata.name }),
};
