import { guardIdOf } from "../../../operator/mirrors/raft-mirror.ts";
import { textAt } from "../../../utils/json.ts";
import { usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";

/**
 * In Kubernetes, fills in the cluster, the tenant and the id of the RaftMirror that is named.
 * With `--cluster`, no RaftMirror is needed.
 */
export async function withNamedTarget(context: CommandContext): Promise<CommandContext> {
  const { command, signal } = context;
  if (!isInKubernetes(context) || command.values.has("cluster")) {
    return context;
  }
  const [name] = command.arguments;
  if (name === undefined || command.values.has("tenant")) {
    throw usage("give either the name of a RaftMirror, or its target with --cluster and --tenant");
  }
  // The Kubernetes client is imported lazily, because it takes half a second to load.
  const { KubernetesClusters } = await import("../clusters/kubernetes-clusters.ts");
  const resource = await new KubernetesClusters(command, context).readMirror(name, signal);
  const values = new Map(command.values);
  values.set("cluster", textAt(resource, "spec", "clusterName") ?? "");
  values.set("id", guardIdOf(resource));
  const tenant = textAt(resource, "spec", "tenant");
  if (tenant !== null) {
    values.set("tenant", tenant);
  }
  return { ...context, command: { ...command, values } };
}
