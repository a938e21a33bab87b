import { toRaftBackup } from "../../../operator/backup/raft-backup.ts";
import { RESTORE } from "../../../operator/crd/restore.ts";
import { textAt } from "../../../utils/json.ts";
import { KubernetesNodes } from "../clusters/kubernetes-nodes.ts";
import { usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { targetOf } from "../snapshot/snapshot-source.ts";
import { chooseBackup } from "./choose-backup.ts";
import type { RestoredCluster } from "./restored-cluster.ts";

/** These options say how raftctl reads a backup, which it does not do in Kubernetes. */
const LOCAL_OPTIONS = ["encryption-key", "s3-endpoint", "s3-virtual-host"] as const;

export async function kubernetesRestore(context: CommandContext): Promise<RestoredCluster> {
  const { command, signal } = context;
  const local = LOCAL_OPTIONS.find((name) => command.values.has(name) || command.flags.has(name));
  if (local !== undefined) {
    throw usage(
      `--${local} is for a local cluster: in Kubernetes, a Job reads the backup with the settings and Secrets of its RaftBackup or of spec.backup`,
    );
  }
  const wish = {
    from: command.values.get("from"),
    target: targetOf(command),
    timeline: command.values.get("timeline"),
    skipHashCheck: command.flags.has("skip-hash-check"),
  };
  const nodes = await KubernetesNodes.find(context);
  const { clusters, resource } = nodes;
  return {
    isLocal: false,
    read: () => clusters.read(resource.metadata.name, signal),
    choose: async (cluster) => {
      const backups = (await clusters.backups(signal))
        .filter((backup) => textAt(backup, "spec", "clusterName") !== null)
        .map(toRaftBackup);
      return { from: chooseBackup(cluster, backups, wish) };
    },
    endpoints: () => nodes.admins(),
    changeRequest: (choose, own) =>
      clusters.changeAnnotation({ cluster: resource.metadata.name, key: RESTORE }, choose, own),
  };
}
