import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { REPLACE_MEMBER } from "../../../operator/crd/replace-request.ts";
import { LocalStore, nextVersion } from "../../../operator/local-host/local-store.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { type AdminEndpoint, adminEndpoints, findCluster } from "../clusters/local-clusters.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { unattended } from "../status/node-answers.ts";

/** Access to the cluster in which a member is replaced, whether it is local or in Kubernetes. */
export interface ReplacedCluster {
  readonly isLocal: boolean;
  endpoints(): Promise<readonly AdminEndpoint[]>;
  read(): Promise<RaftCluster>;
  /**
   * Sets the request to what `choose` returns for the current resource, or removes it for null.
   * Nothing is written if `choose` throws.
   */
  changeRequest(choose: (current: RaftCluster) => string | null): Promise<void>;
}

export function findReplacedCluster(context: CommandContext): Promise<ReplacedCluster> {
  return isInKubernetes(context) ? inKubernetes(context) : onThisMachine(context);
}

async function inKubernetes(context: CommandContext): Promise<ReplacedCluster> {
  // The Kubernetes client is imported lazily, because it takes half a second to load.
  const { KubernetesNodes } = await import("../clusters/kubernetes-nodes.ts");
  const nodes = await KubernetesNodes.find(context);
  const { clusters, resource } = nodes;
  const read = (): Promise<RaftCluster> => clusters.read(resource.metadata.name, context.signal);
  return {
    isLocal: false,
    endpoints: () => nodes.admins(),
    read,
    changeRequest: (choose) =>
      clusters.changeAnnotation(
        { cluster: resource.metadata.name, key: REPLACE_MEMBER },
        choose,
        context.signal,
      ),
  };
}

async function onThisMachine(context: CommandContext): Promise<ReplacedCluster> {
  const cluster = await findCluster(context);
  const advice = unattended(context, cluster);
  if (advice !== null) {
    throw new CliError(advice, EXIT_CODE.unavailable);
  }
  const store = new LocalStore({ folder: cluster.folder });
  const existing = (resource: RaftCluster | null): RaftCluster => {
    if (resource === null) {
      throw new CliError(`local cluster ${cluster.key.name} was deleted`, EXIT_CODE.failure);
    }
    return resource;
  };
  return {
    isLocal: true,
    endpoints: () => adminEndpoints(cluster),
    read: async () => existing((await store.read()).resource),
    changeRequest: async (choose) => {
      await store.change((state) => {
        const resource = existing(state.resource);
        const text = choose(resource);
        const { [REPLACE_MEMBER]: _before, ...others } = resource.metadata.annotations ?? {};
        const annotations = text === null ? others : { ...others, [REPLACE_MEMBER]: text };
        return { ...state, resource: nextVersion(resource, { annotations }) };
      }, context.signal);
    },
  };
}
