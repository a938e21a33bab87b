import type { LogIndex } from "../../raft/types.ts";
import type { StorageError } from "../types.ts";

/** Most reads end sooner than this, so the collector does not wait for younger readers. */
const LASTING_AFTER_MS = 100;

/** A frozen state, as seen by the code that frees space. All views of one state are one reader. */
export interface Reader {
  readonly appliedIndex: LogIndex;
  readonly openedAtMs: number;
  /** The size of all rows that it has returned. */
  readonly readBytes: number;
  /** The value files that stay on disk for it although they were removed, with their sizes. */
  readonly heldFiles: ReadonlyMap<number, number>;
  /** False if it certainly reads nothing from this value file. */
  mayNeed(file: number): boolean;
  /** Whether one of its rows with these keys has its last bytes in the file. */
  refersTo(file: number, keys: readonly Uint8Array[]): boolean;
  /** Notes that none of its rows refers to the file. */
  doWithout(file: number): void;
  /** Moves to the files that the store has now. No row may have changed since it was opened. */
  renew(): void;
  /** Frees all that it holds. Every later read throws `error`. */
  end(error: StorageError): void;
}

/** The readers of a store that are open, oldest first. */
export class OpenReaders {
  readonly #all = new Set<Reader>();
  /** The readers whose rows were replaced by a snapshot, or given up. */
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

  /** Must be called before the methods below, at a time when no entries are being applied. */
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
   * Lets the readers of the current rows give up old files. Such a reader never holds back space,
   * so it is never ended. That includes the view through which entries are applied.
   */
  renewCurrent(): void {
    for (const reader of this.#all) {
      if (this.#isCurrent(reader)) {
        reader.renew();
      }
    }
  }

  /** The readers of earlier rows that have been open for some time, or already hold files. */
  lasting(): readonly Reader[] {
    const openedBeforeMs = performance.now() - LASTING_AFTER_MS;
    return [...this.#all].filter(
      (reader) =>
        !this.#isCurrent(reader) &&
        (reader.openedAtMs <= openedBeforeMs || reader.heldFiles.size > 0),
    );
  }

  #isCurrent(reader: Reader): boolean {
    return reader.appliedIndex === this.#appliedIndex && !this.#replaced.has(reader);
  }
}
