import { toRaftBackup } from "../../../operator/backup/raft-backup.ts";
import { textAt } from "../../../utils/json.ts";
import type { CommandContext } from "../shell/context.ts";
import type { ClusterHandle } from "./cluster-handle.ts";
import { KubernetesNodes } from "./kubernetes-nodes.ts";

export async function kubernetesHandle(context: CommandContext): Promise<ClusterHandle> {
  const nodes = await KubernetesNodes.find(context);
  const { clusters, resource } = nodes;
  const { name } = resource.metadata;
  return {
    isLocal: false,
    read: () => clusters.read(name, context.signal),
    admins: () => nodes.admins(),
    backups: async () =>
      (await clusters.backups(context.signal))
        .filter((backup) => textAt(backup, "spec", "clusterName") !== null)
        .map(toRaftBackup),
    request: (key, next, signal = context.signal) =>
      typeof next === "string"
        ? clusters.annotate({ name, uid: resource.metadata.uid }, { [key]: next }, signal)
        : clusters.changeAnnotation({ cluster: name, key }, next, signal),
  };
}
