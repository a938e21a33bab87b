import { randomBytes } from "node:crypto";
import { open, rename, rm, stat } from "node:fs/promises";
import { join } from "node:path";

/**
 * The name of the file that reserves space in the database's folder. RocksDB ignores files with
 * unknown names, and so does every version of this store.
 */
const FILE_NAME = "reserve";
/**
 * The placeholder file that reserves disk space has this suffix while it is being written, and is
 * renamed once it is complete.
 */
const PART_SUFFIX = ".part";
const PIECE_BYTES = 1024 * 1024;

/** A file that reserves disk space, which can be given back when the rest of the disk is full. */
export class SpaceReserve {
  /** The size of the placeholder file that reserves disk space, whether it exists now or not. */
  readonly bytes: number;
  readonly #file: string;
  #isHeld: boolean;

  private constructor(options: { readonly file: string; readonly bytes: number; isHeld: boolean }) {
    this.#file = options.file;
    this.bytes = options.bytes;
    this.#isHeld = options.isHeld;
  }

  /**
   * Creates the object that manages the placeholder file that reserves disk space in the folder
   * `path`. An existing placeholder file is kept if its size is `bytes`, and is deleted otherwise.
   */
  static async find(options: {
    readonly path: string;
    readonly bytes: number;
  }): Promise<SpaceReserve> {
    const file = join(options.path, FILE_NAME);
    await rm(`${file}${PART_SUFFIX}`, { force: true });
    const found = await stat(file).catch(() => null);
    const isHeld = found?.size === options.bytes;
    if (found !== null && !isHeld) {
      await rm(file, { force: true });
    }
    return new SpaceReserve({ file, bytes: options.bytes, isHeld });
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  /**
   * Creates the placeholder file that reserves disk space. If the disk is full or the signal aborts
   * before the file is complete, nothing is reserved.
   */
  async hold(signal: AbortSignal): Promise<void> {
    if (this.#isHeld) {
      return;
    }
    this.#isHeld = true;
    try {
      const part = `${this.#file}${PART_SUFFIX}`;
      const handle = await open(part, "w");
      try {
        // The placeholder file that reserves disk space is filled with random bytes, because zeros
        // take no space on a file system with compression.
        for (let left = this.bytes; left > 0; left -= PIECE_BYTES) {
          if (signal.aborted) {
            await this.release();
            return;
          }
          await handle.write(randomBytes(Math.min(left, PIECE_BYTES)));
        }
      } finally {
        await handle.close();
      }
      await rename(part, this.#file);
    } catch (error) {
      await this.release();
      throw error;
    }
  }

  async release(): Promise<void> {
    await rm(`${this.#file}${PART_SUFFIX}`, { force: true });
    await rm(this.#file, { force: true });
    this.#isHeld = false;
  }
}
