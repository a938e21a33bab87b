import type { CrashPointHook } from "../utils/crash-point.ts";
import type { Logger } from "../utils/logger.ts";
import type { StorageCrashPoint } from "./crash-points.ts";
import { PERSIST_IN_DEFAULT, type PersistIn } from "./writer/persist-in.ts";
import type { ImportBinding } from "./rocksdb/rocksdb-native.ts";

export interface RocksDbStorageOptions {
  /** The folder of the database; created if it does not exist. */
  readonly path: string;
  readonly persistIn: PersistIn;
  /**
   * The memory that RocksDB's memtables and caches usually stay within. It must be at least
   * MEMORY_BUDGET_BYTES_MIN. While RocksDB cannot write files as fast as it gets data, it needs up
   * to twice as much.
   */
  readonly memoryBudgetBytes: number;
  /**
   * The most memory for caching log entries until they are applied. With 0, they are always read
   * from the database. The cached places of large values may take up to half of this memory.
   */
  readonly windowBytesMax: number;
  /**
   * The size that the database folder may reach. The default, and the upper limit, is the size of
   * the whole file system.
   */
  readonly diskBytesMax?: number;
  /**
   * Whether large log entries may be stored in value files outside RocksDB, to which the log and
   * the rows then refer. Set it only for a state machine none of whose rows begins with the byte
   * 0xfe, such as the key-value one.
   */
  readonly hasValueFiles?: boolean;
}

/**
 * The default options, which suit a node with small rows that shares its process with other nodes.
 */
export const DEFAULT_ROCKSDB_STORAGE_OPTIONS: Omit<RocksDbStorageOptions, "path"> = {
  persistIn: PERSIST_IN_DEFAULT,
  memoryBudgetBytes: 32 * 1024 * 1024,
  windowBytesMax: 8 * 1024 * 1024,
};

/** Measurements that a store reports while it runs. */
export interface StorageMetrics {
  /**
   * Reports one write of `bytes`, timed from the call until it was written, and synced if
   * requested.
   */
  observeWrite(write: {
    readonly kind: "persist" | "apply";
    readonly synced: boolean;
    readonly bytes: number;
    readonly seconds: number;
  }): void;
}

export interface RocksDbStorageDependencies {
  readonly logger?: Logger;
  readonly metrics?: StorageMetrics | null;
  readonly crashPoint?: CrashPointHook<StorageCrashPoint>;
  readonly importBinding?: ImportBinding;
}
