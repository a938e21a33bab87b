/**
 * Returns the words with which `raftctl snapshot restore` ends its result, to name the cluster that
 * the backup was taken from. The operator reads them from the termination message of its Job.
 */
export function restoredFromClause(clusterId: string | undefined): string {
  return clusterId === undefined || clusterId === ""
    ? ""
    : `, with the data of cluster ${clusterId}`;
}

/**
 * Returns the cluster id in the result of `raftctl snapshot restore`, or null. The snapshots of
 * etcd and of a tenant have none.
 */
export function restoredFromIn(output: string): string | null {
  return /, with the data of cluster (\S+)\s*$/.exec(output)?.[1] ?? null;
}
