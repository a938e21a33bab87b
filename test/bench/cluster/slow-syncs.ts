/**
 * Returns a command that delays every sync of the program after it, as a cloud disk does. strace
 * runs as a grandchild, so the program keeps its process id. Stopping for strace costs CPU time.
 */
export function slowSyncsWrapper(syncMs: number): readonly string[] {
  const calls = "fsync,fdatasync";
  const options = `-DDD -f -qq --seccomp-bpf -o /dev/null -e trace=${calls}`.split(" ");
  return syncMs === 0
    ? []
    : ["strace", ...options, "-e", `inject=${calls}:delay_exit=${syncMs * 1000}`];
}
