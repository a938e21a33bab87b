import { fdatasync, fstatSync, openSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { assert } from "../../utils/assert.ts";
import { errorCode } from "../../utils/thrown.ts";
import { SharedDescriptor } from "../files/shared-descriptor.ts";

const LOG_FILE = /^\d+\.log$/;

/**
 * Syncs RocksDB's write-ahead log by calling fdatasync on its file in the Node.js thread pool.
 * RocksDB's own sync would block the thread that writes, and using the pool costs much less than a
 * writer thread of our own.
 *
 * From time to time RocksDB begins a new log file. The next write must then use RocksDB's own sync,
 * because only that also covers the earlier files and the new file's entry in the folder.
 */
export class WalSync {
  readonly #path: string;
  #file: SharedDescriptor | null = null;

  constructor(path: string) {
    this.#path = path;
  }

  /**
   * True if this object holds a descriptor of RocksDB's current write-ahead log file. Without one,
   * it cannot sync writes, and RocksDB must sync them itself.
   */
  get isKnown(): boolean {
    return this.#file !== null;
  }

  /**
   * Runs an unsynced RocksDB write. Returns true if it made the write-ahead log file that this
   * object has open grow, so that syncing that file makes the write durable. Returns false
   * otherwise, for example if RocksDB has switched to a new log file.
   */
  runWrite(write: () => void): boolean {
    const descriptor = this.#file?.descriptor ?? null;
    const before = descriptor === null ? 0 : fstatSync(descriptor).size;
    write();
    return descriptor !== null && fstatSync(descriptor).size > before;
  }

  /**
   * Calls fdatasync on RocksDB's write-ahead log file, through the descriptor that this object
   * holds. It must be called directly after the method `runWrite` has performed the write that is
   * to become durable.
   */
  sync(): Promise<void> {
    const file = this.#file;
    assert(file !== null, "only a write to a known file is synced");
    return file.use<void>((done) => fdatasync(file.descriptor, done));
  }

  /**
   * Opens RocksDB's current write-ahead log file, so that this object can sync later writes through
   * its own descriptor. It must be called directly after a write with RocksDB's own sync option,
   * when all earlier log files are durable. If the file cannot be opened, RocksDB keeps syncing all
   * writes itself, which is slower but just as safe.
   */
  follow(): void {
    this.leave();
    try {
      this.#file = this.#openNewest();
    } catch (error) {
      if (typeof errorCode(error) !== "string") {
        throw error;
      }
    }
  }

  #openNewest(): SharedDescriptor | null {
    const names = readdirSync(this.#path)
      .filter((name) => LOG_FILE.test(name))
      .sort((left, right) => Number.parseInt(left, 10) - Number.parseInt(right, 10));
    const newest = names.at(-1);
    return newest === undefined
      ? null
      : new SharedDescriptor(openSync(join(this.#path, newest), "r"));
  }

  /**
   * Closes this object's descriptor of the write-ahead log file. If RocksDB has already deleted the
   * file, that frees its disk space. Calling it again does nothing.
   */
  leave(): void {
    const file = this.#file;
    this.#file = null;
    file?.leave();
  }
}
