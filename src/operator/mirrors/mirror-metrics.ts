import type { Registry } from "prom-client";
import { MetricSet } from "../../utils/metric-set.ts";
import { textAt } from "../../utils/json.ts";
import { conditionOf, type KubeObject } from "../kube-runtime/kube-object.ts";
import { isHealthy } from "./mirror-status.ts";

/** Returns the fields of a RaftMirror that the operator keeps in memory. */
export function shownMirror(object: KubeObject): Readonly<Record<string, unknown>> {
  return {
    clusterName: textAt(object, "spec", "clusterName"),
    reason: textAt(conditionOf(object, "Ready"), "reason"),
  };
}

/** Registers the metric by which an alert notices a stopped mirror, even if it has no pod. */
export function registerMirrorMetrics(dependencies: {
  readonly registry: Registry;
  readonly mirrors: () => readonly KubeObject[];
}): void {
  new MetricSet(dependencies.registry).readGauge(
    "raft_operator_mirror_healthy",
    "1 for each RaftMirror that works or whose cluster is suspended, and 0 if it has a problem or no running pod",
    {
      labels: ["namespace", "raftmirror", "raftcluster"],
      read: () =>
        dependencies.mirrors().map((mirror) => {
          const { namespace = "", name: raftmirror } = mirror.metadata;
          const labels = {
            namespace,
            raftmirror,
            raftcluster: textAt(mirror, "clusterName") ?? "",
          };
          return [labels, Number(isHealthy(textAt(mirror, "reason") ?? ""))];
        }),
    },
  );
}
