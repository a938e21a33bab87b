/**
 * Ends this process as a crash would: no handler runs, and nothing is flushed, closed or released.
 * Crash tests use this.
 *
 * The kernel ignores even a SIGKILL that the first process of a container sends to itself; an abort
 * ends that process too.
 */
export function killOwnProcess(): never {
  process.kill(process.pid, "SIGKILL");
  return process.abort();
}
