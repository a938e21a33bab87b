import type { Registry } from "prom-client";
import { MetricSet } from "../../utils/metric-set.ts";
import { textAt } from "../../utils/json.ts";
import { conditionOf, type KubeObject } from "../kube-runtime/kube-object.ts";
import { isHealthy } from "./mirror-status.ts";
import type { StoredMirror } from "../kube-runtime/kube-types.ts";

/** Returns the fields of a RaftMirror that the operator keeps in memory. */
export function shownMirror(mirror: StoredMirror) {
  return {
    clusterName: mirror.spec?.clusterName ?? null,
    reason: conditionOf(mirror, "Ready")?.reason ?? null,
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
            raftcluster: keptOf(mirror, "clusterName") ?? "",
          };
          return [labels, Number(isHealthy(keptOf(mirror, "reason") ?? ""))];
        }),
    },
  );
}

function keptOf(mirror: KubeObject, field: keyof ReturnType<typeof shownMirror>): string | null {
  return textAt(mirror, field);
}
