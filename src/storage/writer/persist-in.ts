/**
 * Selects where batches are written. With `thread`, a batch blocks the calling thread until it is
 * synced. With `worker`, another thread writes, which does not block but costs an extra hop for
 * each batch.
 */
export type PersistIn = "thread" | "worker";

/**
 * By default, a worker thread writes. In one measurement (test/bench/cluster/storage-persist.ts,
 * two cores) with a single client, it had 0.85 times the throughput of writing in the calling
 * thread. With 16 or more entries per batch it had 1.1 to 1.4 times, and blocked the event loop for
 * at most half as long.
 */
export const PERSIST_IN_DEFAULT: PersistIn = "worker";
