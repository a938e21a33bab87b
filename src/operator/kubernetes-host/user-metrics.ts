import type { Registry } from "prom-client";
import { MetricSet } from "../../utils/metric-set.ts";
import { textAt } from "../../utils/json.ts";
import { conditionOf, type KubeObject } from "../kube-runtime/kube-object.ts";
import type { StoredUser } from "../kube-runtime/kube-types.ts";
import { CLUSTER_LABEL } from "../crd/names.ts";

/**
 * Returns the fields of a RaftUser that the metrics, rotations and the RaftCluster's
 * `UsersDeclared` status condition need.
 */
export function shownUser(user: StoredUser) {
  const { spec, status } = user;
  return {
    clusterName: spec?.clusterName ?? null,
    clusterNamespace: spec?.clusterNamespace ?? null,
    access: spec?.access ?? null,
    reason: conditionOf(user, "Ready")?.reason ?? null,
    secretName: status?.secretName ?? null,
    rotationId: status?.rotationID ?? null,
    password: status?.hasDerivedPassword === true ? "derived" : null,
  };
}

/** Reads a field of a RaftUser that its watch has cached. */
export function keptOfUser(
  user: KubeObject,
  field: keyof ReturnType<typeof shownUser>,
): string | null {
  return textAt(user, field);
}

/**
 * Registers the metric that shows whether each RaftUser is ready, for alerts. `users` returns the
 * RaftUsers, reduced to their names, their cluster and the reason of their `Ready` condition.
 */
export function registerUserMetrics(dependencies: {
  readonly registry: Registry;
  readonly users: () => readonly KubeObject[];
}): void {
  new MetricSet(dependencies.registry).readGauge(
    "raft_operator_user_ready",
    "1 for each RaftUser that is ready, and 0 for the others; missing while it waits for a cluster that a mirror has closed",
    {
      labels: ["namespace", "raftuser", "raftcluster"],
      read: () =>
        dependencies.users().map((user) => {
          const { namespace = "", name: raftuser } = user.metadata;
          const [raftcluster, reason] = [
            keptOfUser(user, "clusterName") ?? "",
            keptOfUser(user, "reason"),
          ];
          // The operator's own user stays with the volumes of a deleted cluster, which is no fault.
          const isRetained =
            reason === "ClusterNotFound" && user.metadata.labels?.[CLUSTER_LABEL] !== undefined;
          return [
            { namespace, raftuser, raftcluster },
            reason === "ClusterClosed" || reason === "Suspended" || isRetained
              ? null
              : Number(reason === "Ready"),
          ];
        }),
    },
  );
}
