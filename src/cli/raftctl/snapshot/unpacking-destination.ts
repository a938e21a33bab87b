import type { BackupDestination } from "../../../backup/backup-destination.ts";
import { isKeptPath, KEPT_FOLDER, withoutKeptFolder } from "../../../utils/kept-backups.ts";
import { BackupError } from "../../../backup/backup-error.ts";
import { UnsupportedFileError } from "../../../backup/unreadable-file.ts";
import { parseLocation } from "../../../backup/bucket-providers.ts";
import { isEncrypted } from "../../../backup/encryption/age-format.ts";
import type { BackupEncryption } from "../../../backup/encryption/backup-encryption.ts";
import {
  type Listable,
  type OriginalObject,
  withOriginalNames,
} from "../../../backup/original-names.ts";
import { originalName } from "../../../backup/snapshot-names.ts";
import { ConfigurationError } from "../../../process/process-outcome.ts";
import {
  inflated,
  isDeflated,
  isZip,
  unzipped,
} from "../../../snapshot-files/compressed-snapshot.ts";
import { LAYERS_MAX, UNPACKED_BYTES_MAX } from "../../../snapshot-files/open-snapshot.ts";
import type { SnapshotSource } from "../../../snapshot-files/own-snapshot.ts";
import { copyToScratch, type ScratchFile } from "../../../snapshot-files/scratch-file.ts";
import { fileAt, readPieces } from "../../../snapshot-files/seekable-file.ts";
import { readStart } from "../../../utils/peek.ts";
import { GIB } from "../../../utils/byte-units.ts";

/**
 * The limits for the unpacked size of a compressed file. A snapshot may be larger because it is
 * streamed, whereas other files are read into memory.
 */
const BYTES_MAX = { snapshot: UNPACKED_BYTES_MAX, other: GIB };
/**
 * The number of bytes at the start of a file that are enough to recognize gzip, zip and the
 * encryption format age.
 */
const START_BYTES = 64;
const OTHER_FORMAT = /\.(?:zst|xz|bz2|lz4)(?:\.|$)/;

interface Options {
  readonly encryption: BackupEncryption;
  /**
   * Returns the folder in which a zipped backup file is temporarily copied in order to unpack it.
   */
  readonly scratchFolder: () => Promise<string>;
}

/**
 * Shows a backup folder as it was before somebody compressed its files: `NAME.gz` is listed and
 * read as `NAME`. Only the commands that read a folder use this view, so pruning old backups never
 * deletes such a file. A snapshot that is kept forever also appears in the backup folder itself.
 */
export class UnpackingDestination implements BackupDestination {
  readonly #stored: BackupDestination;
  readonly #options: Options;
  /**
   * Maps each listed name to the name under which the file is really stored, such as `NAME` to
   * `NAME.gz`. Change files are too many for that, so they are read by their `storedKey`.
   */
  readonly #storedKeys = new Map<string, string>();

  constructor(stored: BackupDestination, options: Options) {
    this.#stored = stored;
    this.#options = options;
  }

  locationOf(key: string): string {
    return this.#stored.locationOf(this.#storedKey(key));
  }

  async *listing(
    ...[prefix, options]: Parameters<Listable["listing"]>
  ): AsyncGenerator<OriginalObject, void, void> {
    if (options?.after === undefined) {
      this.#storedKeys.clear();
    }
    for await (const object of withOriginalNames(this.#stored).listing(prefix, options)) {
      const { key, storedKey = key } = object;
      if (!key.endsWith(".changes")) {
        this.#storedKeys.set(key, storedKey);
      }
      yield object;
      const alias = key.startsWith(`${prefix}${KEPT_FOLDER}`) ? withoutKeptFolder(key) : key;
      if (alias !== key && isKeptPath(this.#storedKeys.get(alias) ?? key)) {
        this.#storedKeys.set(alias, storedKey);
        yield { ...object, key: alias, storedKey };
      }
    }
  }

  /** False if the file's name says that it is compressed in a format that we do not read. */
  canUnpack(key: string): boolean {
    return !OTHER_FORMAT.test(this.#addedSuffixes(key));
  }

  read(key: string): AsyncIterable<Uint8Array> {
    return this.#addedSuffixes(key) === ""
      ? this.#stored.read(this.#storedKey(key))
      : this.#unpacked(key);
  }

  write(key: string, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    return this.#stored.write(key, pieces);
  }

  delete(key: string): Promise<void> {
    return this.#stored.delete(key);
  }

  #addedSuffixes(key: string): string {
    const stored = this.#storedKey(key);
    return stored.slice(originalName(stored).length);
  }

  #storedKey(key: string): string {
    return this.#storedKeys.get(key) ?? key;
  }

  /**
   * Reads a compressed file. Only real damage is reported with the code DAMAGED, because that code
   * lets a restore fall back to an older snapshot.
   */
  async *#unpacked(key: string): AsyncGenerator<Uint8Array, void, void> {
    const name = this.locationOf(key);
    if (!this.canUnpack(key)) {
      throw new UnsupportedFileError(
        `${name} is needed, but only gzip and zip are read directly: unpack it into the same folder`,
      );
    }
    const max = BYTES_MAX[key.endsWith(".snapshot") ? "snapshot" : "other"];
    const copies: ScratchFile[] = [];
    try {
      const file = { name, read: () => this.#stored.read(this.#storedKey(key)) };
      let bytes = 0;
      for await (const piece of (await this.#innermost(file, copies)).read()) {
        bytes += piece.length;
        if (bytes > max) {
          throw new UnsupportedFileError(
            `${name} contains more than ${max / GIB} GiB, which is the limit for such a compressed file: unpack it into the same folder`,
          );
        }
        yield piece;
      }
    } catch (error) {
      throw error instanceof ConfigurationError
        ? new BackupError("DAMAGED", error.message, { cause: error })
        : error;
    } finally {
      copies.forEach((copy) => copy.release());
    }
  }

  /**
   * Removes all layers of compression and encryption from a file. Temporary files that this needs
   * are added to `copies`, for the caller to release.
   */
  async #innermost(file: SnapshotSource, copies: ScratchFile[]): Promise<SnapshotSource> {
    const { name } = file;
    let layer = file;
    for (let removed = 0; removed <= LAYERS_MAX; removed += 1) {
      const { read } = layer;
      const start = await readStart(read(), START_BYTES);
      if (isDeflated(start)) {
        layer = inflated(layer);
      } else if (isEncrypted(start)) {
        layer = { name, read: () => this.#options.encryption.decrypt(name, read()) };
      } else if (!isZip(start)) {
        return layer;
      } else if (layer === file && parseLocation(name) === null && (await isLocalZip(name))) {
        layer = await unzipped(fileAt(name));
      } else {
        const copy = await this.#copy(layer);
        copies.push(copy);
        layer = await unzipped(copy);
      }
    }
    throw new UnsupportedFileError(
      `${name} is compressed or encrypted more than ${LAYERS_MAX} times: unpack it first`,
    );
  }

  async #copy({ name, read }: SnapshotSource): Promise<ScratchFile> {
    try {
      return await copyToScratch(read(), { name, folder: await this.#options.scratchFolder() });
    } catch (error) {
      throw error instanceof ConfigurationError
        ? new BackupError("REFUSED", error.message, { cause: error })
        : error;
    }
  }
}

/**
 * Returns true if the local file itself is a zip file, which can be read in place. It is false for
 * a zip file inside an encrypted file, which is decrypted while it is read.
 */
async function isLocalZip(path: string): Promise<boolean> {
  return isZip(await readStart(readPieces(fileAt(path)), START_BYTES));
}
