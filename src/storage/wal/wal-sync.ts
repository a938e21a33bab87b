import { fdatasync, fstatSync, openSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { assert } from "../../utils/assert.ts";
import { errorCode } from "../../utils/thrown.ts";
import { SharedDescriptor } from "../files/shared-descriptor.ts";

const LOG_FILE = /^\d+\.log$/;

/**
 * Syncs the write-ahead log of an open database from outside. RocksDB itself syncs in the thread
 * that writes. The runtime has threads for this one call, and using them costs much less than a
 * thread of our own.
 *
 * From time to time RocksDB begins a new file. Then only its own sync covers the earlier files and
 * the new file's entry in the folder.
 */
export class WalSync {
  readonly #path: string;
  #file: SharedDescriptor | null = null;

  constructor(path: string) {
    this.#path = path;
  }

  /** True if the current file of the write-ahead log is open. Otherwise `sync` cannot be used. */
  get isKnown(): boolean {
    return this.#file !== null;
  }

  /**
   * Runs a database write. Returns true if `sync` can make it durable, which is the case if it went
   * to the open log file and made that file grow.
   */
  runWrite(write: () => void): boolean {
    const descriptor = this.#file?.descriptor ?? null;
    const before = descriptor === null ? 0 : fstatSync(descriptor).size;
    write();
    return descriptor !== null && fstatSync(descriptor).size > before;
  }

  /** Syncs the open log file. It must be called directly after `runWrite`. */
  async sync(): Promise<void> {
    const file = this.#file;
    assert(file !== null, "only a write to a known file is synced");
    await file.use<void>((done) => fdatasync(file.descriptor, done));
  }

  /**
   * Opens the log file that RocksDB writes to now. It must be called directly after a write that
   * RocksDB has synced itself. If the file cannot be opened, RocksDB keeps syncing all writes,
   * which is slower but just as safe.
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

  /** Closes the file. If RocksDB has deleted it, that frees its space. Idempotent. */
  leave(): void {
    const file = this.#file;
    this.#file = null;
    file?.leave();
  }
}
