import { open } from "node:fs/promises";
import { ConfigurationError } from "../process/process-outcome.ts";

const PIECE_BYTES = 1024 * 1024;

/** An open file that can be read at any position, as bbolt and zip files require. */
export interface OpenFile extends AsyncDisposable {
  readonly bytes: number;
  /** Reads into the buffer, and returns the number of bytes. It is 0 at the end of the file. */
  read(buffer: Buffer, position: number): Promise<number>;
}

/** A file on this machine, which may be a temporary copy of the file that the user named. */
export interface SeekableFile {
  /** The name of the file in messages. */
  readonly name: string;
  open(): Promise<OpenFile>;
}

/**
 * Returns the local file at a path. Each `open` fails if the file has changed since the first one,
 * so that two versions are never mixed.
 */
export function fileAt(path: string, name: string = path): SeekableFile {
  let firstVersion: string | null = null;
  return {
    name,
    open: async () => {
      const handle = await open(path);
      try {
        const { size, mtimeMs } = await handle.stat();
        const version = `${size} ${mtimeMs}`;
        firstVersion ??= version;
        if (version !== firstVersion) {
          throw changedWhileRead(name);
        }
        return {
          bytes: size,
          read: async (buffer, position) =>
            (await handle.read(buffer, 0, buffer.length, position)).bytesRead,
          [Symbol.asyncDispose]: () => handle.close(),
        };
      } catch (error) {
        await handle.close();
        throw error;
      }
    },
  };
}

export function changedWhileRead(name: string): ConfigurationError {
  return new ConfigurationError(
    `${name} was changed while it was read: run the command again, with a copy that no program writes to`,
  );
}

/** Reads `length` bytes at a position. It returns fewer only at the end of the file. */
export async function readAt(
  file: OpenFile,
  { position, length }: { readonly position: number; readonly length: number },
): Promise<Buffer> {
  const buffer = Buffer.allocUnsafe(length);
  let filled = 0;
  while (filled < length) {
    const bytesRead = await file.read(buffer.subarray(filled), position + filled);
    if (bytesRead === 0) {
      break;
    }
    filled += bytesRead;
  }
  return buffer.subarray(0, filled);
}

/**
 * Reads a file, or the part of it from `start` to just before `end`. Each piece is read while the
 * caller works on the previous one.
 */
export async function* readPieces(
  file: SeekableFile,
  { start = 0, end = Infinity }: { readonly start?: number; readonly end?: number } = {},
): AsyncGenerator<Uint8Array, void, void> {
  await using opened = await file.open();
  // A read ahead must not reject before it is awaited, so its error is kept as a result.
  const readFrom = (position: number): Promise<[PromiseSettledResult<Buffer>]> =>
    Promise.allSettled([
      readAt(opened, { position, length: Math.min(PIECE_BYTES, end - position) }),
    ]);
  let position = start;
  let reading = readFrom(position);
  try {
    for (;;) {
      const [read] = await reading;
      if (read.status === "rejected") {
        throw read.reason;
      }
      if (read.value.length === 0) {
        return;
      }
      position += read.value.length;
      reading = readFrom(position);
      yield read.value;
    }
  } finally {
    await reading;
  }
}
