/** Keeps `raftctl local up` off port 2379, where the developer's own etcd or cluster may listen. */
export const FREE_CLIENT_PORTS = { RAFTCTL_CLIENT_PORT: "0" } as const;

/** Returns the variables with which raftctl keeps its local clusters in `folder`, on free ports. */
export function localEnvironment(folder: string): Readonly<Record<string, string>> {
  return { ...FREE_CLIENT_PORTS, RAFTCTL_DIR: folder };
}
