import { CLUSTER_LABEL } from "../crd/names.ts";
import {
  NETWORK_POLICIES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  RAFT_CLUSTERS,
  SERVICE_ACCOUNTS,
  SERVICES,
  STATEFUL_SETS,
  VOLUME_CLAIMS,
} from "../kube-runtime/kube-kinds.ts";
import type { KubeObject, ResourceKind } from "../kube-runtime/kube-object.ts";
import type { WatchedKind } from "../kube-runtime/main-loop.ts";
import { closureVersion } from "../crd/closed-cluster.ts";
import { restoreVersion } from "../crd/restore.ts";
import { rotationVersion } from "../crd/rotation.ts";
import { keeping, versionWithoutStatus } from "../kube-runtime/optional-watches.ts";
import { shownStatus } from "./cluster-metrics.ts";

/**
 * The kinds whose changes trigger a reconcile: the resource itself and what the operator creates
 * for it.
 */
export const WATCHED_KINDS: readonly WatchedKind[] = [
  {
    kind: RAFT_CLUSTERS,
    primary: true,
    // Only the operator writes the status, so its changes are ignored. The exceptions are that the
    // cluster is closed or opened and that a rotation advances, because RaftUsers follow both.
    versionOf: (cluster) =>
      `${versionWithoutStatus(cluster)} ${closureVersion(cluster)} ${rotationVersion(cluster)} ${restoreVersion(cluster)}`,
    keeps: keeping(RAFT_CLUSTERS, shownStatus),
    toKey: ({ metadata }) => ({ namespace: metadata.namespace ?? "", name: metadata.name }),
  },
  owned(STATEFUL_SETS),
  owned(PODS),
  owned(VOLUME_CLAIMS),
  // The cluster's Services, ServiceAccount, NetworkPolicy and disruption budget are watched so that
  // the operator restores them at once if somebody changes or deletes them by hand.
  { ...owned(SERVICES), optional: true, hidden: true },
  { ...owned(SERVICE_ACCOUNTS), optional: true, hidden: true },
  { ...owned(NETWORK_POLICIES), optional: true, hidden: true },
  {
    ...owned(POD_DISRUPTION_BUDGETS),
    optional: true,
    hidden: true,
    // Status changes are ignored, because Kubernetes updates a budget's status whenever a pod's
    // readiness changes.
    versionOf: ({ metadata }) =>
      JSON.stringify([
        metadata.generation ?? null,
        metadata.deletionTimestamp,
        metadata.labels,
        metadata.ownerReferences ?? [],
      ]),
  },
];

function owned(kind: ResourceKind): WatchedKind {
  return {
    kind,
    labelSelector: CLUSTER_LABEL,
    primary: false,
    toKey: ({ metadata }: KubeObject) => {
      const name = metadata.labels?.[CLUSTER_LABEL];
      return name === undefined ? null : { namespace: metadata.namespace ?? "", name };
    },
  };
}
