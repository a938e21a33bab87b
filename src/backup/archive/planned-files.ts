import { assert } from "../../utils/assert.ts";
import { BackupError } from "../backup-error.ts";
import { type ArchiveFolder, type ChangeFileEntry, firstFileOf } from "./archive-index.ts";
import { singleFiles } from "./folder-contents.ts";
import { fileCountOf, isInSpan } from "./spans.ts";

export interface PlannedFile extends ChangeFileEntry {
  /**
   * True if the restore must not compare the timestamps in this change file with the time to be
   * restored, because the file is known to be earlier or because no time was requested. The
   * timestamps may be wrong if the archiver's clock was ahead.
   */
  readonly isAnyTimeRestored: boolean;
}

const USE = { none: 0, untilTime: 1, anyTime: 2 };

/**
 * The change files that a restore replays. A snapshot may be followed by months of them, so this
 * keeps only one byte for each, and lists their names again when they are needed.
 */
export class PlannedFiles {
  readonly #entries: readonly ChangeFileEntry[];
  /** For each entry with a planned file, how each of its files is used. */
  readonly #uses = new Map<ChangeFileEntry, Uint8Array>();
  #at = 0;
  #revision = Infinity;

  /** @param entries The files and spans from which the planned files are chosen. */
  constructor(entries: readonly ChangeFileEntry[]) {
    this.#entries = entries;
  }

  /** Adds a file, which must come after those that were added before. */
  add(file: PlannedFile): void {
    let entry = this.#entries[this.#at];
    while (
      entry &&
      (entry.span === undefined ? entry.name !== file.name : !isInSpan(file, entry))
    ) {
      this.#at += 1;
      entry = this.#entries[this.#at];
    }
    assert(entry !== undefined, "{} is out of order", file.name);
    const uses = this.#uses.get(entry) ?? new Uint8Array(fileCountOf(entry));
    uses[positionIn(entry, file)] = file.isAnyTimeRestored ? USE.anyTime : USE.untilTime;
    this.#uses.set(entry, uses);
  }

  /** Leaves out the files that begin later than just after this revision. */
  endingAt(revision: number): this {
    this.#revision = revision;
    return this;
  }

  /** Yields the planned files. @throws BackupError, with the code MISSING if one has gone. */
  async *in(folder: ArchiveFolder): AsyncGenerator<PlannedFile, void, void> {
    for (const [entry, uses] of this.#uses) {
      let next = uses.findIndex((use) => use !== USE.none);
      for await (const file of singleFiles(folder, [entry])) {
        const position = positionIn(entry, file);
        if (position > next) {
          const location = folder.destination.locationOf(`${folder.key}${file.name}`);
          throw new BackupError("MISSING", `a file before ${location} was deleted meanwhile`);
        }
        if (file.first > this.#revision + 1) {
          break;
        }
        if (position === next) {
          yield { ...file, isAnyTimeRestored: uses[position] === USE.anyTime };
          const step = uses.subarray(position + 1).findIndex((use) => use !== USE.none);
          if (step < 0) {
            break;
          }
          next = position + 1 + step;
        }
      }
    }
  }
}

function positionIn(entry: ChangeFileEntry, { place }: ChangeFileEntry): number {
  return place.number - firstFileOf(entry).place.number;
}
