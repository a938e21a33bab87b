import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import type { RestoreFrom } from "../../../operator/crd/restore.ts";
import type { ClusterHandle } from "../clusters/cluster-handle.ts";
import type { Command } from "../shell/command-line.ts";
import { targetOf } from "../snapshot/snapshot-source.ts";
import { chooseBackup } from "./choose-backup.ts";

/** Finds the backup that the command line names, which a Job will read. @throws CliError */
export async function findBackup(
  command: Command,
  { target, cluster }: { readonly target: ClusterHandle; readonly cluster: RaftCluster },
): Promise<RestoreFrom> {
  const wish = {
    from: command.values.get("from"),
    target: targetOf(command),
    timeline: command.values.get("timeline"),
    skipHashCheck: command.flags.has("skip-hash-check"),
  };
  return chooseBackup(cluster, await target.backups(), wish);
}
