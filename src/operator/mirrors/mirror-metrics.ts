import { Gauge, type Registry } from "prom-client";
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
  const healthy: Gauge = new Gauge({
    name: "raft_operator_mirror_healthy",
    help: "1 for each RaftMirror that works or whose cluster is suspended, and 0 if it has a problem or no running pod",
    labelNames: ["namespace", "raftmirror", "raftcluster"],
    registers: [dependencies.registry],
    collect: () => {
      healthy.reset();
      for (const mirror of dependencies.mirrors()) {
        const { namespace = "", name: raftmirror } = mirror.metadata;
        const labels = { namespace, raftmirror, raftcluster: textAt(mirror, "clusterName") ?? "" };
        healthy.set(labels, Number(isHealthy(textAt(mirror, "reason") ?? "")));
      }
    },
  });
}
