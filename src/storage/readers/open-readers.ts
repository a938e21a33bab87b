import type { LogIndex } from "../../raft/types.ts";
import type { StorageError } from "../types.ts";

/**
 * A reader (an open read snapshot of the database) counts as long-running once it has been open
 * this long. Most reads end sooner, so the garbage collector of large values does not wait for
 * younger readers.
 */
const LASTING_AFTER_MS = 100;

/**
 * An open read snapshot of the state machine's rows, as seen by the code that frees disk space. All
 * views of the same state count as one reader.
 */
export interface Reader {
  readonly appliedIndex: LogIndex;
  readonly openedAtMs: number;
  /** The total size of the rows that have been read from this read snapshot so far. */
  readonly readBytes: number;
  /**
   * The garbage-collected files of large values that stay on disk because this read snapshot may
   * need them, with their sizes.
   */
  readonly pinnedFiles: ReadonlyMap<number, number>;
  /**
   * Returns false if this read snapshot will certainly read nothing from the given file of large
   * values.
   */
  mayNeed(file: number): boolean;
  /**
   * Returns true if, in this read snapshot, the row of one of these keys refers to the given file
   * of large values.
   */
  refersTo(file: number, keys: readonly Uint8Array[]): boolean;
  /**
   * Records that no row of this read snapshot refers to the given file of large values, so that the
   * file can be deleted.
   */
  doWithout(file: number): void;
  /**
   * Reopens this read snapshot on the store's current files, so that the outdated files that it
   * kept on disk can be deleted. Call it only if no row has changed since the snapshot was opened.
   */
  renew(): void;
  /**
   * Aborts this read snapshot and releases the files that it keeps on disk. Every later read from
   * it throws `error`.
   */
  end(error: StorageError): void;
}

/** The open read snapshots (readers) of a store, oldest first. */
export class OpenReaders {
  readonly #all = new Set<Reader>();
  /**
   * The read snapshots whose rows the store has since discarded, or replaced by installing a Raft
   * snapshot.
   */
  readonly #replaced = new WeakSet<Reader>();
  #appliedIndex: LogIndex | null = null;

  add(reader: Reader): void {
    this.#all.add(reader);
  }

  delete(reader: Reader): void {
    this.#all.delete(reader);
  }

  has(reader: Reader): boolean {
    return this.#all.has(reader);
  }

  /**
   * Records the store's applied Raft index, which tells which open read snapshots still show the
   * current rows. Call it before the methods `renewCurrent` and `lasting`, at a time when no
   * entries are being applied.
   */
  applied(index: LogIndex): void {
    this.#appliedIndex = index;
  }

  rowsReplaced(): void {
    for (const reader of this.#all) {
      this.#replaced.add(reader);
    }
  }

  wereRowsReplaced(reader: Reader): boolean {
    return this.#replaced.has(reader);
  }

  /**
   * Reopens the read snapshots that still show the current rows, so that they release old files.
   * Such a snapshot never holds back disk space, so it is never ended. That includes the view
   * through which entries are applied.
   */
  renewCurrent(): void {
    for (const reader of this.#all) {
      if (this.#isCurrent(reader)) {
        reader.renew();
      }
    }
  }

  /**
   * Returns the long-running reads that may hold back disk space. These are the read snapshots that
   * no longer show the current rows, and that either have been open for `LASTING_AFTER_MS` or
   * already keep garbage-collected files on disk.
   */
  lasting(): readonly Reader[] {
    const openedBeforeMs = performance.now() - LASTING_AFTER_MS;
    return [...this.#all].filter(
      (reader) =>
        !this.#isCurrent(reader) &&
        (reader.openedAtMs <= openedBeforeMs || reader.pinnedFiles.size > 0),
    );
  }

  #isCurrent(reader: Reader): boolean {
    return reader.appliedIndex === this.#appliedIndex && !this.#replaced.has(reader);
  }
}
