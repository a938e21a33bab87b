import { Buffer } from "node:buffer";
import { toError } from "../../utils/thrown.ts";
import { fromValueKey, keyAfter, rowKey, valueKey } from "../key-layout.ts";
import type { OpenReaders, Reader } from "../readers/open-readers.ts";
import type { KeyRange, RocksDb, WriteOperation } from "../rocksdb/rocksdb-binding.ts";
import type { StorageSpace } from "../types.ts";
import type { CopyPermits } from "./copy-permits.ts";
import { isValueDamaged } from "./damage-reports.ts";
import { rangeOfFile, rowsInUse, type UsedRow } from "./referring-rows.ts";
import { headOfRow, splitRowOperations } from "./split-row.ts";
import type { ValueFiles } from "./value-files.ts";
import type { ValuePlace } from "./value-place.ts";
import { ValueStream } from "./value-stream.ts";

/**
 * Whenever a new file of large values is begun, the garbage collector checks this many older files
 * for unused space, so that every file is checked often enough.
 */
const LOOKED_AT_PER_FILE = 4;
/**
 * The number of offsets in a file of large values that are sampled to estimate how much of it is in
 * use.
 */
const SAMPLES = 64;
/**
 * The garbage collector rewrites a file of large values if less than this share of it is in use.
 * Rewriting then frees more than it writes.
 */
const USED_SHARE_MIN = 0.5;
/**
 * On a volume that is short of space, the garbage collector rewrites a file of large values if less
 * than this share of it is in use.
 */
const USED_SHARE_MIN_SHORT = 0.9;
/** The most rows that one step of the garbage collector for large values examines. */
const ROWS_PER_STEP = 256;
/**
 * Before a garbage-collected file of large values is deleted, open read snapshots are checked for
 * rows that refer to it. At most this many snapshots are checked. Any others are assumed to need
 * the file, and keep it on disk until they are closed.
 */
const READERS_CHECKED_MAX = 8;
/** The largest part of a file whose live values the garbage collector reads and copies at once. */
const COPIED_BYTES_MAX: number = 4 * 1024 * 1024;

type Copy =
  | { readonly kind: "running"; readonly settled: Promise<void> }
  /**
   * The garbage collector's copies of the live values are durable, so the rows may refer to them.
   */
  | {
      readonly kind: "done";
      readonly rows: readonly UsedRow[];
      readonly places: readonly ValuePlace[];
    }
  | { readonly kind: "failed"; readonly error: Error };

interface Rewriting {
  readonly file: number;
  readonly generation: number;
  /**
   * The garbage collector walks an index that lists the rows whose values were written to the file
   * being collected. This is the index key at which its next step continues.
   */
  next: Uint8Array;
  copy: Copy | null;
  /**
   * An estimate of the bytes of live values that the garbage collector still has to copy out of the
   * file being collected.
   */
  usedBytes: number;
  /**
   * The open read snapshots in which no row has so far been found to refer to the file being
   * garbage collected. Those that remain at the end do not delay the file's deletion.
   */
  unconcerned: readonly Reader[];
}

/**
 * The result of a step of the garbage collector for large values, which the store must write to the
 * database.
 */
export interface Collected {
  readonly operations: readonly WriteOperation[];
  /**
   * The bytes of live values that the garbage collector copied to new files for these operations.
   */
  readonly copiedBytes: number;
  /**
   * A file of large values that may be deleted once everything written so far is durable, and the
   * key range of the index entries for its values, which are to be deleted too.
   */
  readonly unused: { readonly file: number; readonly range: KeyRange } | null;
}

export interface CollectorFacts {
  readonly generation: number;
  readonly space: StorageSpace;
  /**
   * Returns true if the Raft log or an incoming snapshot may have data in this file of large
   * values, so that it must not be garbage collected.
   */
  readonly isNeeded: (file: number) => boolean;
}

/**
 * The garbage collector for value files (append-only files that hold large values outside RocksDB).
 * It frees the space of values that no row refers to. For each new file it examines a few old ones,
 * and rewrites those that are mostly unused: it copies their live values to a new file and points
 * the rows to the copies. The old file can then be deleted.
 */
export class ValueCollector {
  readonly #db: RocksDb;
  readonly #files: ValueFiles;
  readonly #readers: OpenReaders;
  readonly #permits: CopyPermits;
  readonly #copies: ValueStream;
  /** How many files of large values the garbage collector still has to check for unused space. */
  #due = 0;
  /**
   * The files of large values that the current garbage collection pass has not yet checked for
   * unused space. They are taken from the end of the array.
   */
  #round: number[] = [];
  #rewriting: Rewriting | null = null;

  constructor(
    options: { readonly fileBytesMax: number },
    dependencies: {
      readonly db: RocksDb;
      readonly files: ValueFiles;
      readonly readers: OpenReaders;
      readonly permits: CopyPermits;
    },
  ) {
    this.#db = dependencies.db;
    this.#files = dependencies.files;
    this.#readers = dependencies.readers;
    this.#permits = dependencies.permits;
    this.#copies = new ValueStream(options, dependencies);
  }

  /**
   * True if the garbage collector has a step to run now. It is false while no file is scheduled for
   * a check, or while live values are being copied in the background.
   */
  get hasStep(): boolean {
    return this.#rewriting === null ? this.#due > 0 : this.#rewriting.copy?.kind !== "running";
  }

  /**
   * Schedules every file of large values to be checked for unused space. It is called when many
   * rows may have been deleted.
   */
  lookAtAll(): void {
    // Schedules the rest of the current garbage collection pass, plus one full pass. The current
    // pass is not restarted, or frequent calls would keep it from ever reaching its last files.
    this.#due = this.#round.length + this.#files.sizes.size;
  }

  /**
   * Schedules a few more files of large values to be checked for unused space. It is called
   * whenever the data of appended log entries begins a new file, so that garbage collection keeps
   * pace with the writes.
   */
  lookAtMore(): void {
    this.#due = Math.min(
      this.#due + LOOKED_AT_PER_FILE,
      this.#round.length + this.#files.sizes.size,
    );
  }

  /**
   * Runs the garbage collector's next step, which takes about a millisecond. Returns what must be
   * written, or null if there is nothing.
   *
   * @throws StorageError of a failed read or copy.
   */
  step(facts: CollectorFacts): Collected | null {
    const rewriting = this.#rewriting;
    if (rewriting === null) {
      this.#rewriting = this.#lookAtNext(facts);
      return null;
    }
    const { copy } = rewriting;
    if (copy?.kind === "failed" && isValueDamaged(copy.error)) {
      // The garbage collector met a damaged value while copying the live values out of a file. It
      // leaves the file as it is, and tries again in a later pass, after the value has been
      // repaired.
      this.#rewriting = null;
      return null;
    }
    if (copy?.kind === "failed") {
      throw copy.error;
    }
    if (rewriting.generation !== facts.generation) {
      // A Raft snapshot has replaced all rows since the garbage collection of this file began. That
      // collection is abandoned, and all files are checked again.
      this.#rewriting = null;
      this.lookAtAll();
      return null;
    }
    if (copy?.kind === "done") {
      rewriting.copy = null;
      const operations = this.#referTo(copy, facts.generation);
      return { operations, copiedBytes: bytesOf(copy.rows), unused: null };
    }
    return this.#copyNext(rewriting, facts.space);
  }

  isWriting(file: number): boolean {
    return file === this.#copies.current;
  }

  /**
   * Abandons the garbage collection of the current file of large values, if any. Resolves once the
   * background copy no longer reads that file.
   */
  async stop(): Promise<void> {
    const copy = this.#rewriting?.copy;
    this.#rewriting = null;
    if (copy?.kind === "running") {
      await copy.settled;
    }
  }

  async close(): Promise<void> {
    await this.stop();
    await this.#copies.close();
  }

  #lookAtNext({ generation, space, isNeeded }: CollectorFacts): Rewriting | null {
    this.#due -= 1;
    if (this.#round.length === 0) {
      this.#round = [...this.#files.sizes.keys()].toReversed();
    }
    const file = this.#round.pop();
    if (
      file === undefined ||
      !this.#files.sizes.has(file) ||
      this.isWriting(file) ||
      isNeeded(file)
    ) {
      return null;
    }
    const share = space.isShort ? USED_SHARE_MIN_SHORT : USED_SHARE_MIN;
    const usedBytes = this.#usedBytesBelow(file, generation, share);
    if (usedBytes === null) {
      this.#permits.forget(file);
      return null;
    }
    // Selects the open read snapshots that will be checked for references to the file being
    // collected, so that they need not delay its deletion. The check looks up the rows that the
    // database's index lists for this file. If a Raft snapshot was installed after a reader was
    // opened, that index no longer describes the reader's rows, so such a reader is left out.
    const unconcerned = this.#readers
      .lasting()
      .filter((reader) => reader.mayNeed(file) && !this.#readers.wereRowsReplaced(reader))
      .slice(0, READERS_CHECKED_MAX);
    const next = rangeOfFile(file, generation).start;
    return { file, generation, next, copy: null, usedBytes, unconcerned };
  }

  /**
   * Estimates by sampling how many bytes in a file of large values are still used by rows. Returns
   * null as soon as the estimate reaches `share` of the file, which is then not worth rewriting.
   */
  #usedBytesBelow(file: number, generation: number, share: number): number | null {
    const needed = share * SAMPLES;
    const size = this.#files.sizes.get(file) ?? 0;
    const cursor = this.#db.openCursor(rangeOfFile(file, generation), { reverse: true });
    let used = 0;
    try {
      for (let sample = 0; used < needed && sample < SAMPLES; sample += 1) {
        const offset = Math.floor(((sample + 0.5) * size) / SAMPLES);
        cursor.seek(valueKey(generation, { file, offset: offset + 1 }));
        const [row] = rowsInUse(this.#db, generation, cursor.next(1));
        used += row !== undefined && offset < row.place.offset + row.place.length ? 1 : 0;
      }
    } finally {
      cursor.close();
    }
    return used >= needed ? null : (used / SAMPLES) * size;
  }

  #read(
    rows: readonly { readonly key: Uint8Array }[],
    generation: number,
  ): readonly (Uint8Array | null | undefined)[] {
    const keys = rows.map(({ key }) => rowKey(generation, key));
    return this.#db.getMany("state", { keys, bytesMax: Number.MAX_SAFE_INTEGER });
  }

  /**
   * Starts copying the next group of live values out of the file of large values that is being
   * garbage collected. If no values are left to copy, the result marks that file as unused, so that
   * it can be deleted.
   */
  #copyNext(rewriting: Rewriting, space: StorageSpace): Collected | null {
    const { file, generation } = rewriting;
    const range = rangeOfFile(file, generation);
    const all = this.#db.query({ ...range, start: rewriting.next }, { limit: ROWS_PER_STEP });
    const [first] = all;
    if (first === undefined) {
      this.#rewriting = null;
      for (const reader of rewriting.unconcerned) {
        reader.doWithout(file);
      }
      return { operations: [], copiedBytes: 0, unused: { file, range } };
    }
    const end = fromValueKey(first.key).offset + COPIED_BYTES_MAX;
    const found = all.filter(({ key }) => fromValueKey(key).offset < end);
    rewriting.next = keyAfter((found.at(-1) ?? first).key);
    const rows = rowsInUse(this.#db, generation, found);
    if (rows.length > 0 && !this.#mayCopy(rewriting, { rows, space })) {
      this.#rewriting = null;
      return null;
    }
    const keys = found.map(({ key }) => fromValueKey(key).key);
    rewriting.unconcerned = rewriting.unconcerned.filter(
      (reader) => this.#readers.has(reader) && !reader.refersTo(file, keys),
    );
    if (rows.length > 0) {
      rewriting.usedBytes = Math.max(0, rewriting.usedBytes - bytesOf(rows));
      const settled = this.#copy(rows).then((copy) => {
        rewriting.copy = copy;
      });
      rewriting.copy = { kind: "running", settled };
    }
    return null;
  }

  #mayCopy(
    { file, usedBytes }: Rewriting,
    { rows, space }: { readonly rows: readonly UsedRow[]; readonly space: StorageSpace },
  ): boolean {
    const copyBytes = Math.max(usedBytes, bytesOf(rows));
    const unusedBytes = Math.max(0, (this.#files.sizes.get(file) ?? 0) - copyBytes);
    return this.#permits.mayCopy(file, { space, copyBytes, unusedBytes });
  }

  async #copy(rows: readonly UsedRow[]): Promise<Copy> {
    try {
      const values = await this.#files.readTogether(rows.map(({ place }) => place));
      const { places, durable } = this.#copies.append(values);
      await durable;
      return { kind: "done", rows, places };
    } catch (error) {
      return { kind: "failed", error: toError(error) };
    }
  }

  /**
   * After the garbage collector has copied live values to a new file, this returns the database
   * writes that point their rows to the copies. Rows that have changed during the copy are left
   * alone.
   */
  #referTo(
    { rows, places }: Extract<Copy, { kind: "done" }>,
    generation: number,
  ): readonly WriteOperation[] {
    const now = this.#read(rows, generation);
    return rows.flatMap(({ key, row }, at) => {
      const [current, place] = [now[at] ?? null, places[at]];
      return current === null || place === undefined || Buffer.compare(current, row) !== 0
        ? []
        : splitRowOperations(generation, { key, head: headOfRow(row) }, place);
    });
  }
}

function bytesOf(rows: readonly UsedRow[]): number {
  return rows.reduce((bytes, { place }) => bytes + place.length, 0);
}
