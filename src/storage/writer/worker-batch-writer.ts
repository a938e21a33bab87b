import { Worker } from "node:worker_threads";
import { assert } from "../../utils/assert.ts";
import type { Pending } from "../../utils/pending.ts";
import { encodeBatch } from "./batch-codec.ts";
import type { BatchWriter } from "./batch-writer.ts";
import type { WriterRequest, WriterResponse, WriterThreadData } from "./batch-writer-protocol.ts";
import {
  bytesOf,
  type KeyRange,
  type RocksDb,
  type WriteOperation,
} from "../rocksdb/rocksdb-binding.ts";
import { StorageError } from "../types.ts";
import { WalSync } from "../wal/wal-sync.ts";

interface PendingRequest {
  /**
   * True if this request to the writer thread is a write with RocksDB's own sync option, as opposed
   * to an unsynced write or a range deletion.
   */
  readonly isSynced: boolean;
  resolve(): void;
  reject(error: Error): void;
}

/**
 * Starts the writer thread, from its compiled program or from source with a loader. The relative
 * path is valid both from here and from the folder in which the build puts this module.
 */
function createWorker(workerData: WriterThreadData): Worker {
  const isSource = import.meta.url.endsWith(".ts");
  const program = isSource
    ? "./batch-writer-thread.dev.mjs"
    : "../storage/writer/batch-writer-thread.js";
  return new Worker(new URL(program, import.meta.url), { workerData });
}

/**
 * A batch writer that never blocks the calling thread during a sync. If no write is in progress,
 * the calling thread writes small batches itself, since that only copies memory. All other batches
 * go to a worker thread that shares the open database. That includes the batches during a sync,
 * because a file system can make a write wait for the sync of its file.
 */
export class WorkerBatchWriter implements BatchWriter {
  readonly #db: RocksDb;
  readonly #worker: Worker;
  readonly #wal: WalSync;
  /** The requests that await a response from the worker thread, oldest first. */
  readonly #pending: PendingRequest[] = [];
  readonly #exited: Promise<void>;
  #failure: StorageError | null = null;
  #stopping = false;
  /** True while the thread pool syncs the write-ahead log. */
  #isSyncing = false;
  /** The requests that are held back until RocksDB's own sync has ended, or null if none runs. */
  #held: (() => void)[] | null = null;

  private constructor(db: RocksDb, worker: Worker, wal: WalSync) {
    this.#db = db;
    this.#wal = wal;
    this.#worker = worker;
    worker.on("message", (response: WriterResponse) => this.#receive(response));
    worker.on("error", (cause) => this.#fail(cause));
    this.#exited = new Promise((resolve) => {
      worker.once("exit", (code) => {
        if (!this.#stopping) {
          this.#fail(new Error(`exit code ${code}`));
        }
        resolve();
      });
    });
  }

  /** Resolves when the thread is ready. @throws StorageError WRITE_FAILED if it cannot start. */
  static async start(dependencies: {
    readonly db: RocksDb;
    readonly path: string;
  }): Promise<WorkerBatchWriter> {
    const { db, path } = dependencies;
    const { handle, synced } = db;
    const worker = createWorker({ handle, synced, path });
    const writer = new WorkerBatchWriter(db, worker, new WalSync(path));
    await writer.#wait().catch(async (error: unknown) => {
      // The caller closes the database next, which no other thread may still be using.
      await writer.#exited;
      throw error;
    });
    // An idle writer must not keep the process alive.
    writer.#worker.unref();
    return writer;
  }

  get isIdle(): boolean {
    return this.#pending.length === 0 && !this.#isSyncing;
  }

  write(operations: readonly WriteOperation[], options: { readonly sync: boolean }): Pending {
    const { sync } = options;
    if (this.isIdle && isSmall(operations)) {
      this.#checkAlive();
      if (!sync) {
        this.#db.write(operations, options);
        return null;
      }
      const syncing = this.#wal.isKnown ? this.#writeAndSync(operations) : null;
      if (syncing !== null) {
        return syncing;
      }
    }
    const batch = encodeBatch(operations);
    return this.#request({ kind: "write", batch, sync }, [batch.buffer]);
  }

  releaseFiles(): void {
    this.#wal.leave();
  }

  async deleteRange(range: KeyRange): Promise<void> {
    await this.#request({ kind: "deleteRange", range }, []);
  }

  async close(): Promise<void> {
    if (!this.#stopping) {
      this.#stopping = true;
      this.#worker.ref();
      this.#send({ kind: "stop" }, []);
    }
    await this.#exited;
    this.#wal.leave();
  }

  /**
   * Writes a batch in this thread without a sync, and then calls fdatasync on the write-ahead log
   * file in the thread pool. Returns null if the batch did not go to the file that is open for
   * syncing, for example because RocksDB has begun a new one. The caller must then write the batch
   * again with RocksDB's own sync option.
   */
  #writeAndSync(operations: readonly WriteOperation[]): Promise<void> | null {
    const fail = (error: unknown): never => {
      throw this.#db.writeError(error);
    };
    try {
      if (!this.#wal.runWrite(() => this.#db.write(operations, { sync: false }))) {
        return null;
      }
      const { lastSequence } = this.#db;
      const syncing = this.#wal.sync();
      this.#isSyncing = true;
      return syncing.then(
        () => {
          this.#isSyncing = false;
          this.#db.syncedThrough(lastSequence);
        },
        (error: unknown) => {
          this.#isSyncing = false;
          fail(error);
        },
      );
    } catch (error) {
      return fail(error);
    }
  }

  async #request(request: WriterRequest, transfer: readonly ArrayBuffer[]): Promise<void> {
    this.#checkAlive();
    const isSynced = request.kind === "write" && request.sync;
    this.#send(request, transfer);
    this.#worker.ref();
    await this.#wait(isSynced);
  }

  /** Nothing follows a synced write until it has been answered, so that its file can be opened. */
  #send(request: WriterRequest, transfer: readonly ArrayBuffer[]): void {
    if (this.#held !== null) {
      this.#held.push(() => this.#send(request, transfer));
      return;
    }
    this.#worker.postMessage(request, transfer);
    this.#held = request.kind === "write" && request.sync ? [] : null;
  }

  #wait(isSynced = false): Promise<void> {
    return new Promise<void>((resolve, reject) => {
      this.#pending.push({ isSynced, resolve, reject });
    });
  }

  #receive(response: WriterResponse): void {
    const request = this.#pending.shift();
    assert(request !== undefined, "the batch writer's thread answers each request once");
    // The process must outlive a stopping thread, because the database is closed after it.
    if (this.#pending.length === 0 && !this.#stopping) {
      this.#worker.unref();
    }
    if (request.isSynced) {
      this.#endSyncedWrite(response);
    }
    if (response.kind === "failed") {
      request.reject(new StorageError(response.message, response.detail));
    } else {
      request.resolve();
    }
  }

  #endSyncedWrite(response: WriterResponse): void {
    if (response.kind !== "failed") {
      // RocksDB has just synced a write itself, so all its write-ahead log files are durable. The
      // newest one is opened now, so that later small writes can be synced through its descriptor.
      // If that were done after the next write, RocksDB might have begun a new file whose folder
      // entry and predecessor were never synced.
      this.#wal.follow();
    }
    const held = this.#held ?? [];
    this.#held = null;
    for (const send of held) {
      send();
    }
  }

  /**
   * Handles the death of the worker thread. The requests in progress fail, since it is unknown
   * whether they were written.
   */
  #fail(cause: unknown): void {
    this.#failure ??= new StorageError(
      "cannot write to the database: the batch writer's thread has ended; start the node again",
      { code: "WRITE_FAILED" },
      { cause },
    );
    for (const request of this.#pending.splice(0)) {
      request.reject(this.#failure);
    }
  }

  #checkAlive(): void {
    if (this.#failure !== null) {
      throw this.#failure;
    }
  }
}

/**
 * The largest batch that the calling thread writes itself. A larger one would block it for more
 * than a few milliseconds. For a smaller one, the handover to the worker thread would take more
 * time than it saves.
 */
const SMALL_BATCH_BYTES_MAX: number = 1024 * 1024;
/**
 * When deciding whether a write batch is small enough for the main thread to write, each operation
 * counts as this many extra bytes, because its overhead takes as long as copying that much.
 */
const OPERATION_BYTES = 256;

function isSmall(operations: readonly WriteOperation[]): boolean {
  return bytesOf(operations) + operations.length * OPERATION_BYTES <= SMALL_BATCH_BYTES_MAX;
}
