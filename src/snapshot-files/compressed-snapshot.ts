import { pipeline, Readable } from "node:stream";
import { crc32, createUnzip } from "node:zlib";
import yauzl from "yauzl";
import { errorCode, errorText } from "../utils/thrown.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
import type { SnapshotSource } from "./own-snapshot.ts";
import { readPieces, type SeekableFile } from "./seekable-file.ts";

const ZIP_ENTRIES_MAX = 1000;
const PIECE_BYTES = 256 * 1024;
/**
 * Matches the zip entries to ignore: folders, and the metadata that archivers add, especially on
 * macOS.
 */
const NO_CONTENT = /\/$|^__MACOSX\/|(^|\/)\.DS_Store$/;

/**
 * Archive formats that are recognized but not read, each with its magic bytes and the command that
 * unpacks it into a pipe.
 */
const OTHER_FORMATS = [
  { format: "zstd", at: 0, hex: "28b52ffd", command: "zstd -dc" },
  { format: "xz", at: 0, hex: "fd377a585a00", command: "xz -dc" },
  { format: "bzip2", at: 0, hex: "425a68", command: "bzip2 -dc" },
  { format: "lz4", at: 0, hex: "04224d18", command: "lz4 -dc" },
  { format: "tar", at: 257, hex: "7573746172", command: "tar -xOf" },
] as const;

/**
 * Returns true if a file begins as gzip, or as zlib, which the Gardener project's backups may use.
 */
export function isDeflated(start: Buffer): boolean {
  return /^(1f8b|78(01|5e|9c|da))$/.test(start.toString("hex", 0, 2));
}

export function isZip(start: Buffer): boolean {
  return /^504b(0304|0506)$/.test(start.toString("hex", 0, 4));
}

/** Says how to unpack a format that is not read directly. Returns null for an unknown one. */
export function unpackingAdvice(start: Buffer): string | null {
  const found = OTHER_FORMATS.find(
    ({ at, hex }) => start.toString("hex", at, at + hex.length / 2) === hex,
  );
  return found === undefined
    ? null
    : `a ${found.format} file: unpack the snapshot first, or pass it through a pipe, as in <(${found.command} FILE)`;
}

/** The content of a gzip or zlib file. It is decompressed again each time it is read. */
export function inflated({ name, read }: SnapshotSource): SnapshotSource {
  return {
    name,
    read: async function* () {
      const unzip = createUnzip({ chunkSize: PIECE_BYTES });
      try {
        // The callback that `pipeline` requires is empty, because an error in reading or
        // decompressing the file also makes the iteration over its output throw.
        yield* pipeline(byteStream(read()), unzip, () => {}) as AsyncIterable<Buffer>;
      } catch (error) {
        throw String(errorCode(error)).startsWith("Z_") ? damaged(name, error) : error;
      }
    },
  };
}

/**
 * Returns the content of the only file in a zip file, which is how k3s and RKE2 compress their
 * snapshots. The name of the entry is never used as a path.
 *
 * @throws ConfigurationError
 */
export async function unzipped(
  file: SeekableFile,
): Promise<SnapshotSource & { readonly bytes: number }> {
  const { name } = file;
  const { zip, entry } = await openOnlyEntry(file);
  return {
    name,
    bytes: entry.uncompressedSize,
    read: async function* () {
      let checksum = 0;
      try {
        for await (const piece of (await zip.openReadStreamPromise(
          entry,
        )) as AsyncIterable<Buffer>) {
          checksum = crc32(piece, checksum);
          yield piece;
        }
      } catch (error) {
        throw asZipError(name, error);
      }
      // The zip library does not verify the CRC, and a copy of etcd's database has no digest of its
      // own.
      if (checksum !== entry.crc32) {
        throw damaged(name, "wrong checksum");
      }
    },
  };
}

async function openOnlyEntry(
  file: SeekableFile,
): Promise<{ readonly zip: yauzl.ZipFile; readonly entry: yauzl.Entry }> {
  const { name } = file;
  await using opened = await file.open();
  const entries = new Map<yauzl.Entry, string>();
  let zip: yauzl.ZipFile;
  try {
    const options = { autoClose: false, decodeStrings: false };
    zip = await yauzl.fromRandomAccessReaderPromise(new ZipReader(file), opened.bytes, options);
    if (zip.entryCount > ZIP_ENTRIES_MAX) {
      throw notOneFile(name, `${zip.entryCount} entries`);
    }
    for await (const entry of zip.eachEntry()) {
      const entryName = entry.fileNameRaw.toString();
      if (!NO_CONTENT.test(entryName)) {
        entries.set(entry, entryName);
      }
    }
  } catch (error) {
    throw asZipError(name, error);
  }
  const [entry, another] = entries.keys();
  if (entry === undefined || another !== undefined) {
    const names = [...entries.values()].slice(0, 5).join(", ");
    throw notOneFile(name, entry === undefined ? "no file" : `${entries.size} files (${names})`);
  }
  if (!entry.canDecodeFileData()) {
    throw new ConfigurationError(
      `${name} is a zip file with a password, or with another compression than deflate: unpack it first`,
    );
  }
  return { zip, entry };
}

class ZipReader extends yauzl.RandomAccessReader {
  readonly #file: SeekableFile;

  constructor(file: SeekableFile) {
    super();
    this.#file = file;
  }

  override _readStreamForRange(start: number, end: number): Readable {
    return byteStream(readPieces(this.#file, { start, end }));
  }
}

function byteStream(pieces: AsyncIterable<Uint8Array>): Readable {
  return Readable.from(pieces, { objectMode: false });
}

function notOneFile(name: string, found: string): ConfigurationError {
  return new ConfigurationError(
    `${name} is a zip file with ${found}, but it must contain exactly one snapshot: unpack the one that you want`,
  );
}

/**
 * Converts the plain errors with which the zip library reports a malformed file to a
 * ConfigurationError. Errors of the disk are returned unchanged.
 */
function asZipError(name: string, error: unknown): unknown {
  const isOther =
    error instanceof ConfigurationError || (error instanceof Error && "syscall" in error);
  return isOther ? error : damaged(name, error);
}

function damaged(name: string, reason: unknown): ConfigurationError {
  return new ConfigurationError(
    `${name} is damaged or cut off: it cannot be decompressed (${errorText(reason)}); take another copy`,
  );
}
