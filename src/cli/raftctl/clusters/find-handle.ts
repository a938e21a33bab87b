import type { CommandContext } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import type { ClusterHandle } from "./cluster-handle.ts";
import { localHandle, type LocalHandleOptions } from "./local-handle.ts";

/** Finds the cluster that the command line selects. @throws CliError, HostError */
export async function findHandle(
  context: CommandContext,
  options: LocalHandleOptions = {},
): Promise<ClusterHandle> {
  // The Kubernetes client is imported lazily, because it takes half a second to load.
  return isInKubernetes(context)
    ? await (await import("./kubernetes-handle.ts")).kubernetesHandle(context)
    : await localHandle(context, options);
}
