import { Buffer } from "node:buffer";
import { close, closeSync, constants, fdatasync, fstatSync, open, writev } from "node:fs";
import { dirname } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import { totalBytes } from "../../utils/bytes.ts";
import { crc32 } from "../../utils/crc32.ts";
import { syncFolder } from "../../utils/durable-file.ts";
import type { StorageError } from "../types.ts";
import type { ValueFiles } from "./value-files.ts";
import type { ValuePlace } from "./value-place.ts";

const openFile = promisify(open);
const closeFile = promisify(close);
const syncValues = promisify(fdatasync);

/**
 * On Linux, the files of large values are opened with O_DSYNC, so that each write also syncs. A
 * separate sync could begin only when the busy main thread asks for it, and would miss the file
 * system's journal commit for the sync of the write-ahead log, which costs a tenth of the put
 * throughput. On macOS the flag leaves the data in the drive's cache, so it is not used.
 */
const WRITES_ARE_SYNCED = process.platform === "linux";
const CREATE_FLAGS = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL;

interface StreamFile {
  readonly number: number;
  readonly path: string;
  /**
   * Resolves to the descriptor of this file of large values once it has been created. If the writer
   * syncs every append, the promise also waits for the folder to be synced, so that the file
   * survives a power failure.
   */
  readonly descriptor: Promise<number>;
  /**
   * The file descriptor, available synchronously once the file has been opened, and null before
   * that.
   */
  opened: number | null;
  size: number;
}

/**
 * Appends large values to a series of files of limited size. It must have only one caller, who
 * waits for each call before the next.
 */
export class ValueStream {
  readonly #files: ValueFiles;
  readonly #fileBytesMax: number;
  readonly #syncsEachAppend: boolean;
  #file: StreamFile | null = null;
  /**
   * The background sync of the most recently filled file of large values, which runs while the next
   * file is written. It resolves to the error of a failed sync, or to null.
   */
  #finishing: Promise<StorageError | null> = Promise.resolve(null);

  constructor(
    options: {
      readonly fileBytesMax: number;
      /**
       * When large values are synced to disk. With "each-append", the default, every append is
       * synced. With "each-file", a file is synced once it is full, so all values are durable only
       * after the method `finish` has resolved.
       */
      readonly syncs?: "each-append" | "each-file";
    },
    dependencies: { readonly files: ValueFiles },
  ) {
    this.#files = dependencies.files;
    this.#fileBytesMax = options.fileBytesMax;
    this.#syncsEachAppend = options.syncs !== "each-file";
  }

  /**
   * The number of the file to which the next large values will be appended, or null if the next
   * append will begin a new file.
   */
  get current(): number | null {
    return this.#file?.number ?? null;
  }

  /**
   * Appends large values to the current file, and returns their locations without waiting for the
   * write. The returned promise `durable` resolves once they are written, and also synced if this
   * writer is configured to sync each append. It rejects with a StorageError.
   */
  append(values: readonly Uint8Array[]): {
    readonly start: Pick<ValuePlace, "file" | "offset">;
    readonly places: readonly ValuePlace[];
    readonly durable: Promise<void>;
  } {
    this.#leaveDeletedFile();
    const file = this.#file ?? this.#begin();
    const start = file.size;
    const places = values.map((value) => {
      const place = {
        file: file.number,
        offset: file.size,
        length: value.byteLength,
        checksum: crc32(value),
      };
      file.size += value.byteLength;
      return place;
    });
    this.#files.grew(file.number, file.size);
    const isLast = file.size >= this.#fileBytesMax;
    this.#file = isLast ? null : file;
    const durable = this.#write(file, values, { start, isLast });
    return { start: { file: file.number, offset: start }, places, durable };
  }

  /**
   * Syncs all large values that were appended so far, and closes the file that is being appended
   * to.
   *
   * @throws StorageError
   */
  async finish(): Promise<void> {
    const file = this.#file;
    this.#file = null;
    if (file !== null) {
      await this.#finishInBackground(file);
    }
    await this.#finished();
  }

  /** Closes the file that large values are being appended to, without syncing it. */
  async close(): Promise<void> {
    await this.#finishing;
    const file = this.#file;
    this.#file = null;
    // Waits for the current file to be opened, so that it can be closed. A failure to create the
    // file is ignored here, because the append that began the file has already reported it.
    const [opened] = file === null ? [] : await Promise.allSettled([file.descriptor]);
    if (opened?.status === "fulfilled") {
      await closeFile(opened.value);
    }
  }

  async #write(
    file: StreamFile,
    values: readonly Uint8Array[],
    { start, isLast }: { readonly start: number; readonly isLast: boolean },
  ): Promise<void> {
    try {
      const descriptor = await file.descriptor;
      file.opened = descriptor;
      await writeAll(descriptor, values, start);
      if (this.#syncsEachAppend && !WRITES_ARE_SYNCED) {
        await syncValues(descriptor);
      }
      if (this.#syncsEachAppend && isLast) {
        await closeFile(descriptor);
      }
    } catch (error) {
      throw this.#files.writeError(file.number, error);
    }
    if (!this.#syncsEachAppend && isLast) {
      await this.#finishInBackground(file);
    }
  }

  /**
   * Starts to sync and close a file in the background. It waits for the previous file's sync, so
   * that at most two files are waiting for the disk.
   */
  async #finishInBackground(file: StreamFile): Promise<void> {
    const previous = this.#finishing;
    const synced = syncAndClose(file).then(
      () => null,
      (error: unknown) => this.#files.writeError(file.number, error),
    );
    this.#finishing = Promise.all([previous, synced]).then(([first, second]) => first ?? second);
    await this.#finished(previous);
  }

  async #finished(finishing = this.#finishing): Promise<void> {
    const error = await finishing;
    if (error !== null) {
      throw error;
    }
  }

  /**
   * Checks whether something outside this process has deleted the file that large values are being
   * appended to, and if so makes the next append begin a new file. Writes to a deleted file would
   * succeed, but a restart would lose them. The values that were already in the deleted file count
   * as damaged, and are repaired with copies from other members.
   */
  #leaveDeletedFile(): void {
    const opened = this.#file?.opened ?? null;
    if (opened !== null && fstatSync(opened).nlink === 0) {
      this.#file = null;
      closeSync(opened);
    }
  }

  #begin(): StreamFile {
    const number = this.#files.create();
    const path = this.#files.pathOf(number);
    const syncFlag = this.#syncsEachAppend && WRITES_ARE_SYNCED ? constants.O_DSYNC : 0;
    const descriptor = openFile(path, CREATE_FLAGS | syncFlag, 0o600).then(async (opened) => {
      // A new file survives a power failure only once its folder is synced, so that is done now if
      // every append must be durable. Otherwise the folder is synced later, together with the full
      // file. Doing it now would make the first write wait until the previous file is on the disk.
      if (this.#syncsEachAppend) {
        await syncFolder(dirname(path));
      }
      return opened;
    });
    return { number, path, descriptor, opened: null, size: 0 };
  }
}

async function syncAndClose(file: StreamFile): Promise<void> {
  const descriptor = await file.descriptor;
  try {
    await syncValues(descriptor);
  } finally {
    await closeFile(descriptor);
  }
  await syncFolder(dirname(file.path));
}

async function writeAll(
  descriptor: number,
  values: readonly Uint8Array[],
  start: number,
): Promise<void> {
  let rest = values;
  let at = start;
  const end = start + totalBytes(values);
  while (at < end) {
    const written = await writeSome(descriptor, rest, at);
    at += written;
    // On a full volume a write may be partial. Writing the rest then reports the error.
    rest = at < end ? [Buffer.concat(rest).subarray(written)] : [];
  }
}

function writeSome(
  descriptor: number,
  values: readonly Uint8Array[],
  position: number,
): Promise<number> {
  return new Promise((resolve, reject) => {
    writev(descriptor, values, position, (error, written) => {
      if (error === null) {
        resolve(written);
      } else {
        reject(error);
      }
    });
  });
}
