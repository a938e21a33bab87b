/**
 * `thread`: a batch blocks the calling thread until it is synced. `worker`: another thread writes,
 * which does not block but costs an extra hop for each batch.
 */
export type PersistIn = "thread" | "worker";

/**
 * Measured in one run (test/bench/cluster/storage-persist.ts, two cores): with a single client, a
 * worker has 0.85 times the thread's throughput. From 16 entries in a batch on it has 1.1 to 1.4
 * times, and blocks the event loop for at most half as long.
 */
export const PERSIST_IN_DEFAULT: PersistIn = "worker";
