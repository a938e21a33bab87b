import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { ROTATE, type RotationRequest } from "../../../operator/crd/rotation.ts";
import { LocalRotation } from "../../../operator/local-host/local-rotation.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { findCluster } from "../clusters/local-clusters.ts";
import { CliError } from "../shell/cli-error.ts";
import { type CommandContext, hintLine } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { withValue } from "../shell/command-line.ts";

/** The RaftCluster whose credentials are rotated, whether it is local or in Kubernetes. */
export interface RotatedCluster {
  read(): Promise<RaftCluster>;
  /** @throws HostError CONFLICT if the resource has changed since it was read. */
  request(seen: RaftCluster, request: RotationRequest): Promise<unknown>;
}

export async function findRotatedCluster(context: CommandContext): Promise<RotatedCluster> {
  const { signal } = context;
  if (isInKubernetes(context)) {
    // The Kubernetes client is imported lazily, because it takes half a second to load.
    const { KubernetesNodes } = await import("../clusters/kubernetes-nodes.ts");
    const { clusters, resource } = await KubernetesNodes.find(context);
    return {
      read: () => clusters.read(resource.metadata.name, signal),
      request: (seen, request) =>
        clusters.annotate(seen, { [ROTATE]: JSON.stringify(request) }, signal),
    };
  }
  const { folder, key } = await findCluster(context);
  const host = new LocalRotation({ folder });
  return {
    read: async () => {
      const { resource, runBy } = await findCluster({
        ...context,
        command: withValue(context.command, "cluster", key.name),
      });
      if (runBy === null) {
        const up = hintLine(context, `local up ${key.name}`);
        throw new CliError(
          `local cluster ${key.name} is not running: start it with ${up}, which also resumes an unfinished rotation`,
          EXIT_CODE.unavailable,
        );
      }
      return resource;
    },
    request: (seen, request) => host.setRequest(seen, JSON.stringify(request), signal),
  };
}
