/**
 * Returns a command that delays every sync of the program after it, as a cloud disk does. strace
 * runs as a grandchild, so the program keeps its process id. Stopping for strace costs CPU time.
 *
 * Our members write large values to a file with O_DSYNC, and use positioned writes for nothing else
 * under load, so those count as syncs too. etcd uses them for its database, which it syncs itself.
 */
export function slowSyncsWrapper(syncMs: number, store: "ours" | "etcd"): readonly string[] {
  const calls = store === "ours" ? "fsync,fdatasync,pwrite64,pwritev" : "fsync,fdatasync";
  const options = `-DDD -f -qq --seccomp-bpf -o /dev/null -e trace=${calls}`.split(" ");
  return syncMs === 0
    ? []
    : ["strace", ...options, "-e", `inject=${calls}:delay_exit=${syncMs * 1000}`];
}
