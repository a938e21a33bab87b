import type { RaftClusterStatus } from "./api-types.ts";

/**
 * Returns the status with the `backup.recoverableUntil` that follows from its other fields. Each
 * writer of the status calls this, because each of them changes one of these fields.
 */
export function withRecoverableTime(status: RaftClusterStatus): RaftClusterStatus {
  const { backup, archive, clusterID } = status;
  if (backup === undefined) {
    return status;
  }
  const { recoverableUntil: _outdated, ...rest } = backup;
  const { folder, lastSnapshotTime } = backup;
  const times = [
    lastSnapshotTime,
    archive?.folder === folder ? archive?.recoverableUntil : undefined,
  ].filter((time) => time !== undefined);
  // The backups of the cluster that a restore or a recovery has replaced do not count.
  const [latest] = folder?.endsWith(`/${clusterID}/`)
    ? times.sort((left, right) => Date.parse(right) - Date.parse(left))
    : [];
  return { ...status, backup: { ...rest, ...(latest && { recoverableUntil: latest }) } };
}
