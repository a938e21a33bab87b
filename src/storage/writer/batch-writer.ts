import type { Pending } from "../../utils/pending.ts";
import type { KeyRange, RocksDb, WriteOperation } from "../rocksdb/rocksdb-binding.ts";

/** Writes batches to the database, in the order of the calls. */
export interface BatchWriter {
  /** True if no write is in progress, so that the calling thread may write to the database. */
  readonly isIdle: boolean;
  /** Writes one atomic batch; with `sync` it is durable when it finishes. @throws StorageError */
  write(operations: readonly WriteOperation[], options: { readonly sync: boolean }): Pending;
  /** Deletes all keys of a range, without a sync. @throws StorageError */
  deleteRange(range: KeyRange): Promise<void>;
  /** Closes files that RocksDB may have deleted: these use space as long as they are open. */
  releaseFiles(): void;
  /** Waits for writes in progress. The database stays open. */
  close(): Promise<void>;
}

/** A batch writer that writes in the calling thread, and so blocks it, even during an fsync. */
export class ThreadBatchWriter implements BatchWriter {
  readonly isIdle = true;
  readonly #db: RocksDb;

  constructor(dependencies: { readonly db: RocksDb }) {
    this.#db = dependencies.db;
  }

  write(operations: readonly WriteOperation[], options: { readonly sync: boolean }): Pending {
    this.#db.write(operations, options);
    return null;
  }

  async deleteRange(range: KeyRange): Promise<void> {
    this.#db.deleteRange(range);
  }

  releaseFiles(): void {}

  async close(): Promise<void> {}
}
