import {
  type ArchiveFolder,
  type ChangeFileEntry,
  receiptName,
  type SnapshotEntry,
} from "./archive-index.ts";
import { writeOnce } from "./file-buffer.ts";

/**
 * Writes receipts, whose names say that a change file was uploaded. A lost change file is normally
 * noticed by the number of the next one. A receipt reveals the loss of a file that no other may
 * follow: the last before a stop or a new timeline, and the one that reaches a new snapshot.
 */
export class Receipts {
  readonly #folder: ArchiveFolder;
  /** The last uploaded file, or null if it has a receipt or there is none. */
  #last: ChangeFileEntry | null = null;
  #hasUploaded = false;
  #reachedSnapshot: string | null = null;

  constructor(folder: ArchiveFolder) {
    this.#folder = folder;
  }

  /** True if the last uploaded file has no receipt. */
  get isMissing(): boolean {
    return this.#last !== null;
  }

  uploaded(entry: ChangeFileEntry): void {
    this.#last = entry;
    this.#hasUploaded = true;
  }

  /** Takes the last file of an earlier archiver, unless this one has uploaded a file since. */
  inherited(entry: ChangeFileEntry): void {
    this.#last = this.#hasUploaded ? this.#last : entry;
  }

  /** Returns true if the last uploaded file reaches a snapshot that no receipt has reached yet. */
  isDueFor(snapshot: SnapshotEntry | undefined): boolean {
    return (
      snapshot !== undefined &&
      snapshot.name !== this.#reachedSnapshot &&
      snapshot.revision <= (this.#last?.last ?? -1)
    );
  }

  /** Writes a receipt for the last uploaded file, unless it has one. @throws BackupError */
  async write(snapshot?: SnapshotEntry): Promise<void> {
    const [last, reaches] = [this.#last, this.isDueFor(snapshot)];
    if (last !== null) {
      const { destination, key } = this.#folder;
      await writeOnce(destination, `${key}${receiptName(last)}`, Buffer.from(`${last.name}\n`));
      this.#last = null;
      this.#reachedSnapshot = reaches ? (snapshot?.name ?? null) : this.#reachedSnapshot;
    }
  }
}
