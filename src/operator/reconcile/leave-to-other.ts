import type { RaftCluster } from "../crd/api-types.ts";
import { otherOperator } from "./other-operator.ts";
import type { ClusterMemory } from "./cluster-memory.ts";
import type { ClusterReconcilerDependencies } from "./options.ts";

/**
 * Returns whether another operator manages the resource, and reports that once in an event. This
 * operator must then leave the resource alone, because the two would undo each other's work.
 */
export async function leaveToOther(
  cluster: RaftCluster,
  dependencies: Pick<ClusterReconcilerDependencies, "host" | "logger" | "now" | "isRunning">,
  request: {
    readonly ownName: string | null;
    readonly memory: ClusterMemory;
    readonly signal: AbortSignal;
  },
): Promise<boolean> {
  const { ownName, memory, signal } = request;
  const { host, logger, now, isRunning } = dependencies;
  const named = otherOperator(cluster, ownName, now());
  const isGone = named !== null && (await isRunning?.(named, signal)) === false;
  const other = isGone ? null : named;
  const isNews = memory.rememberOther(other);
  if (other === null) {
    return false;
  }
  if (isNews) {
    const { namespace, name } = cluster.metadata;
    logger.warn("another operator works on this cluster", { namespace, name, other });
    host.recordEvent(cluster, {
      type: "Warning",
      reason: "OtherOperator",
      action: "Reconcile",
      message: `the operator ${other} works on this cluster, so ${ownName ?? "this one"} leaves it alone: uninstall one of them, or give each its own namespaces (--watch-namespaces)`,
    });
  }
  return true;
}
