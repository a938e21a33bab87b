import { Buffer } from "node:buffer";
import { close, constants, fdatasync, open, writev } from "node:fs";
import { dirname } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import { crc32 } from "node:zlib";
import { syncFolder } from "../../utils/durable-file.ts";
import type { ValueFiles } from "./value-files.ts";
import type { ValuePlace } from "./value-place.ts";

const openFile = promisify(open);
const closeFile = promisify(close);
const syncValues = promisify(fdatasync);

/**
 * On Linux a write is its own sync. A separate one could begin only when the busy main thread asks
 * for it, and would miss the journal commit of the log's sync: that costs a tenth of the puts. On
 * macOS the flag leaves the data in the drive's cache.
 */
const WRITES_ARE_SYNCED = process.platform === "linux";
const CREATE_FLAGS =
  constants.O_WRONLY |
  constants.O_CREAT |
  constants.O_EXCL |
  (WRITES_ARE_SYNCED ? constants.O_DSYNC : 0);

interface StreamFile {
  readonly number: number;
  /** Resolves once the file exists, also after a power failure. */
  readonly descriptor: Promise<number>;
  size: number;
}

/** Appends values to files of limited size. It has one writer, who waits for each call. */
export class ValueStream {
  readonly #files: ValueFiles;
  readonly #fileBytesMax: number;
  #file: StreamFile | null = null;

  constructor(
    options: { readonly fileBytesMax: number },
    dependencies: { readonly files: ValueFiles },
  ) {
    this.#files = dependencies.files;
    this.#fileBytesMax = options.fileBytesMax;
  }

  /** The file that the next values go to; null if that is a new one. */
  get current(): number | null {
    return this.#file?.number ?? null;
  }

  /**
   * Gives the values their places at once. They are durable when `durable` resolves; it rejects
   * with a StorageError.
   */
  append(values: readonly Uint8Array[]): {
    readonly start: Pick<ValuePlace, "file" | "offset">;
    readonly places: readonly ValuePlace[];
    readonly durable: Promise<void>;
  } {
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
    const durable = write(file, values, { start, isLast }).catch((error: unknown) => {
      throw this.#files.writeError(file.number, error);
    });
    return { start: { file: file.number, offset: start }, places, durable };
  }

  async close(): Promise<void> {
    const file = this.#file;
    this.#file = null;
    // If the file could not be created, its writer has the error.
    const [opened] = file === null ? [] : await Promise.allSettled([file.descriptor]);
    if (opened?.status === "fulfilled") {
      await closeFile(opened.value);
    }
  }

  #begin(): StreamFile {
    const number = this.#files.create();
    const path = this.#files.pathOf(number);
    const descriptor = openFile(path, CREATE_FLAGS, 0o600).then(async (opened) => {
      await syncFolder(dirname(path));
      return opened;
    });
    return { number, descriptor, size: 0 };
  }
}

async function write(
  file: StreamFile,
  values: readonly Uint8Array[],
  { start, isLast }: { readonly start: number; readonly isLast: boolean },
): Promise<void> {
  const descriptor = await file.descriptor;
  let rest = values;
  let at = start;
  const end = start + values.reduce((bytes, { byteLength }) => bytes + byteLength, 0);
  while (at < end) {
    const written = await writeSome(descriptor, rest, at);
    at += written;
    // A full volume takes a part, and refuses the rest.
    rest = at < end ? [Buffer.concat(rest).subarray(written)] : [];
  }
  if (!WRITES_ARE_SYNCED) {
    await syncValues(descriptor);
  }
  if (isLast) {
    await closeFile(descriptor);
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
