import { randomUUID } from "node:crypto";
import { closeSync, openSync, read, unlinkSync, writeFile } from "node:fs";
import { statfs } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { errorText } from "../utils/thrown.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
import type { SeekableFile } from "./seekable-file.ts";
import { MIB } from "../utils/byte-units.ts";

/**
 * While a temporary copy of a snapshot is written, the free disk space is checked again each time
 * this many bytes have been added.
 */
const CHECK_INTERVAL_BYTES = 4 * MIB;
/**
 * A temporary copy leaves this much disk space free for other programs, or a twentieth of the disk
 * if that is less.
 */
const RESERVE_BYTES = 256 * MIB;
const ADVICE = "free some space, or set TMPDIR to a folder on a larger disk";

const readFrom = promisify(read);
const append = promisify(writeFile);

/**
 * A temporary copy. It is unlinked before anything is written to it, so decrypted data never has a
 * name on the disk, and the space is returned when the process ends, even if it is killed.
 */
export interface ScratchFile extends SeekableFile {
  /** Frees the file's disk space at once. The file must not be read afterwards. */
  release(): void;
}

/**
 * Copies a stream to a temporary file in the folder.
 *
 * @throws ConfigurationError if the folder is unusable or too full; the errors of the stream.
 */
export async function copyToScratch(
  pieces: AsyncIterable<Uint8Array>,
  { name, folder }: { readonly name: string; readonly folder: string },
): Promise<ScratchFile> {
  const fd = createUnlinked(name, folder);
  let bytes = 0;
  let checkedBytes = 0;
  try {
    for await (const piece of pieces) {
      if (bytes + piece.length > checkedBytes) {
        const needed = Math.max(CHECK_INTERVAL_BYTES, piece.length);
        await checkSpace(folder, { name, needed, written: bytes });
        checkedBytes = bytes + needed;
      }
      await append(fd, piece);
      bytes += piece.length;
    }
  } catch (error) {
    closeSync(fd);
    throw error;
  }
  return {
    name,
    open: async () => ({
      bytes,
      read: async (buffer, position) =>
        (await readFrom(fd, buffer, 0, buffer.length, position)).bytesRead,
      [Symbol.asyncDispose]: async () => {},
    }),
    release: () => closeSync(fd),
  };
}

function createUnlinked(name: string, folder: string): number {
  const path = join(folder, `.raftctl-scratch-${randomUUID()}`);
  try {
    const fd = openSync(path, "wx+", 0o600);
    unlinkSync(path);
    return fd;
  } catch (error) {
    throw new ConfigurationError(
      `${name} needs a temporary copy, which cannot be created in ${folder} (${errorText(error)}): set TMPDIR to a writable folder`,
      { cause: error },
    );
  }
}

async function checkSpace(
  folder: string,
  request: { readonly name: string; readonly needed: number; readonly written: number },
): Promise<void> {
  const { bavail, blocks, bsize } = await statfs(folder);
  const reserve = Math.min(RESERVE_BYTES, (blocks * bsize) / 20);
  // Some network file systems report a total size of zero. Their free space is unknown, so the
  // check for enough space is skipped for them.
  if (blocks > 0 && bavail * bsize < request.needed + reserve) {
    throw new ConfigurationError(
      `${request.name} needs a temporary copy, but ${folder} has only ${Math.floor((bavail * bsize) / MIB)} MiB left after ${Math.floor(request.written / MIB)} MiB of it: ${ADVICE}`,
    );
  }
}
