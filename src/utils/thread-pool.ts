const THREADS_DEFAULT = 4;

/** Returns how many threads Node.js has for files, the database and the lookup of host names. */
export function threadPoolSize(environment: NodeJS.ProcessEnv): number {
  return Number.parseInt(environment["UV_THREADPOOL_SIZE"] ?? "", 10) || THREADS_DEFAULT;
}
