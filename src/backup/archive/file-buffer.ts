import { type BackupDestination, joinPieces, keysIn, onePiece } from "../backup-destination.ts";
import { BackupError, hasCode } from "../backup-error.ts";
import { isUnreadable } from "../unreadable-file.ts";
import { type ArchiveFolder, archiveIndexOf, type ChangeFileEntry } from "./archive-index.ts";
import { decodeChangeFile } from "./change-file.ts";

/** Change files that wait for their upload, on the archiver's own disk. They survive a restart. */
export class FileBuffer {
  readonly #disk: BackupDestination;
  readonly #bytesMax: number;
  /** The size of each buffered file, the oldest file first. */
  readonly #sizes = new Map<ChangeFileEntry, number>();
  #bytes = 0;

  private constructor(disk: BackupDestination, bytesMax: number) {
    this.#disk = disk;
    this.#bytesMax = bytesMax;
  }

  /** Opens the buffer, including the files that an earlier process has left. @throws BackupError */
  static async open(disk: BackupDestination, bytesMax: number): Promise<FileBuffer> {
    const opened = new FileBuffer(disk, bytesMax);
    for (const entry of archiveIndexOf(await keysIn(disk, "")).files) {
      opened.#count(entry, (await joinPieces(disk.read(entry.name))).length);
    }
    return opened;
  }

  get folder(): ArchiveFolder {
    return { destination: this.#disk, key: "" };
  }

  get bytes(): number {
    return this.#bytes;
  }

  get entries(): readonly ChangeFileEntry[] {
    return [...this.#sizes.keys()];
  }

  get oldest(): ChangeFileEntry | null {
    return this.#sizes.keys().next().value ?? null;
  }

  /**
   * Stores a change file. @throws BackupError, with the code FULL if the buffer is at its limit.
   */
  async add(entry: ChangeFileEntry, bytes: Uint8Array): Promise<void> {
    if (this.#bytes >= this.#bytesMax) {
      throw new BackupError("FULL", `the buffer is full with ${this.#bytes} bytes`);
    }
    await writeOnce(this.#disk, entry.name, bytes);
    this.#count(entry, bytes.length);
  }

  /**
   * Reads and verifies a buffered file.
   *
   * @throws BackupError, with the code DAMAGED or MISSING if the file is unusable.
   */
  async read({ name }: ChangeFileEntry): Promise<Buffer> {
    const bytes = await joinPieces(this.#disk.read(name));
    decodeChangeFile(this.#disk.locationOf(name), bytes);
    return bytes;
  }

  /** Deletes a file from the buffer. @throws BackupError */
  async remove(entry: ChangeFileEntry): Promise<void> {
    await this.#disk.delete(entry.name);
    this.#bytes -= this.#sizes.get(entry) ?? 0;
    this.#sizes.delete(entry);
  }

  #count(entry: ChangeFileEntry, bytes: number): void {
    this.#sizes.set(entry, bytes);
    this.#bytes += bytes;
  }
}

/**
 * Writes a file whose name nobody else uses. If the destination says that the file exists, an
 * earlier attempt may have written it and only the response was lost. The stored content is then
 * compared, because a bucket gives the same response while a write that later fails is in progress.
 *
 * @throws BackupError, with the code UNAVAILABLE if the write must be repeated.
 */
export async function writeOnce(
  destination: BackupDestination,
  key: string,
  bytes: Uint8Array,
): Promise<void> {
  try {
    await destination.write(key, onePiece(bytes));
  } catch (error) {
    if (!(error instanceof BackupError && error.code === "EXISTS")) {
      throw error;
    }
    const found = await compareStored(destination, key, bytes);
    if (found === "different") {
      await destination.delete(key);
    }
    if (found !== "stored") {
      throw new BackupError(
        "UNAVAILABLE",
        `${destination.locationOf(key)} was reported to exist, but it is ${found}, so it is written again`,
        { cause: error },
      );
    }
  }
}

async function compareStored(
  destination: BackupDestination,
  key: string,
  bytes: Uint8Array,
): Promise<"stored" | "missing" | "different"> {
  try {
    return (await joinPieces(destination.read(key))).equals(bytes) ? "stored" : "different";
  } catch (error) {
    if (hasCode(error, "MISSING", "DAMAGED")) {
      return error.code === "MISSING" ? "missing" : "different";
    }
    if (!isUnreadable(error)) {
      throw error;
    }
    // An archiver that only has the public encryption key cannot read back a file that it has
    // written, so it can only check that the file is listed.
    return (await keysIn(destination, key)).includes(key) ? "stored" : "missing";
  }
}
