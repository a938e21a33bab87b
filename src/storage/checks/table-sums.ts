import { Buffer } from "node:buffer";
import { type FileHandle, open, readdir } from "node:fs/promises";
import { join } from "node:path";
import { crc32 } from "../../utils/crc32.ts";
import { errorCode, errorText } from "../../utils/thrown.ts";
import { REPLACE_OR_RESTORE_ADVICE } from "../storage-errors.ts";
import type { CheckSteps } from "../store-checks.ts";
import { StorageError } from "../types.ts";

const TABLE_NAME = /^\d+\.sst$/;
/**
 * The magic number at the end of a table file. RocksDB writes it last, and never changes the file
 * afterwards.
 */
const TABLE_END = Buffer.from("f7cff485b741e288", "hex");
const STEP_BYTES: number = 1024 * 1024;

/**
 * Remembers a checksum of each of RocksDB's table (SST) files, so that a scrub (a full check of the
 * stored data) can notice any change.
 *
 * Reading all rows is not enough for that. RocksDB verifies a block only when it reads it from the
 * file, and not while it has the block in its cache. It also reads no filter block for a scan. The
 * Node.js binding can neither bypass that cache nor verify a file.
 */
export class TableSums {
  readonly #path: string;
  readonly #sums = new Map<string, number>();
  #seenBefore: ReadonlySet<string> = new Set();

  constructor({ path }: { readonly path: string }) {
    this.#path = path;
  }

  /**
   * Computes and remembers the checksums of RocksDB's table (SST) files that have none yet. A file
   * is skipped unless it already existed at the previous call, since RocksDB merges many files into
   * others within seconds.
   */
  async *learn(): CheckSteps {
    const seenBefore = this.#seenBefore;
    this.#seenBefore = await this.#list();
    for (const name of this.#seenBefore) {
      if (seenBefore.has(name) && !this.#sums.has(name)) {
        yield* this.#check(name);
      }
    }
  }

  /**
   * Compares each of RocksDB's table (SST) files with the checksum that was remembered for it.
   *
   * @throws StorageError CORRUPTION for the first file that has changed.
   */
  async *verify(): CheckSteps {
    for (const name of await this.#list()) {
      yield* this.#check(name);
    }
  }

  /** Returns the names of the table files, and forgets the checksums of deleted ones. */
  async #list(): Promise<ReadonlySet<string>> {
    const names = new Set((await readdir(this.#path)).filter((name) => TABLE_NAME.test(name)));
    for (const name of this.#sums.keys()) {
      if (!names.has(name)) {
        this.#sums.delete(name);
      }
    }
    return names;
  }

  /** Compares a file with its checksum, or remembers the checksum if there is none yet. */
  async *#check(name: string): CheckSteps {
    const expected = this.#sums.get(name);
    const sum = yield* this.#sumOf(name);
    if (sum !== null && expected !== undefined && sum.checksum !== expected) {
      throw this.#damaged(name, "its contents have changed since it was written");
    }
    if (sum?.isComplete === true && !this.#sums.has(name)) {
      this.#sums.set(name, sum.checksum);
    }
  }

  /**
   * Computes the checksum of a table file, or returns null if RocksDB has deleted it. The file is
   * opened anew for each step, because an open file would keep its disk space after a deletion.
   */
  async *#sumOf(
    name: string,
  ): AsyncGenerator<number, { checksum: number; isComplete: boolean } | null, void> {
    const buffer = Buffer.allocUnsafeSlow(STEP_BYTES);
    let checksum = 0;
    let end = Buffer.alloc(0);
    for (let position = 0; ;) {
      const bytes = await this.#read(name, { buffer, position });
      if (bytes === null) {
        return null;
      }
      if (bytes.length === 0) {
        return { checksum, isComplete: end.equals(TABLE_END) };
      }
      checksum = crc32(bytes, checksum);
      end = Buffer.concat([end, bytes.subarray(-TABLE_END.length)]).subarray(-TABLE_END.length);
      position += bytes.length;
      yield bytes.length;
    }
  }

  async #read(
    name: string,
    { buffer, position }: { readonly buffer: Buffer; readonly position: number },
  ): Promise<Buffer | null> {
    let handle: FileHandle | null = null;
    try {
      handle = await open(join(this.#path, name), "r");
      const { bytesRead } = await handle.read(buffer, { position });
      return buffer.subarray(0, bytesRead);
    } catch (error) {
      if (errorCode(error) === "ENOENT") {
        return null;
      }
      throw errorCode(error) === "EIO" ? this.#damaged(name, errorText(error)) : error;
    } finally {
      await handle?.close();
    }
  }

  #damaged(name: string, reason: string): StorageError {
    const file = join(this.#path, name);
    return new StorageError(`${file} is damaged; ${REPLACE_OR_RESTORE_ADVICE} (${reason})`, {
      code: "CORRUPTION",
      file,
      index: null,
    });
  }
}
