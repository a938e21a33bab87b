import type { RaftCluster } from "../crd/api-types.ts";
import type { CompleteBackup } from "../facts/host.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { RAFT_BACKUPS } from "../kube-runtime/kube-kinds.ts";

/**
 * The complete RaftBackup of this cluster with the highest revision. Backups are recognized by the
 * cluster's id in their location, because an earlier cluster may have had the same name.
 */
export async function findLatestBackup(
  client: KubeClient,
  { metadata: { namespace }, status }: RaftCluster,
  signal: AbortSignal,
): Promise<CompleteBackup | null> {
  const { items } = await client.list(RAFT_BACKUPS, { namespace }, signal);
  const backups = items.flatMap((backup) => {
    const revision = backup.status?.revision ?? null;
    const isUsable =
      backup.status?.phase === "Complete" &&
      backup.status?.location?.includes(`/${status?.clusterID}/`) === true;
    return isUsable && revision !== null ? [{ name: backup.metadata.name, revision }] : [];
  });
  return backups.toSorted((one, other) => one.revision - other.revision).at(-1) ?? null;
}
