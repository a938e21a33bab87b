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

/** Files that are looked at for each new one: old files have their turn often enough. */
const LOOKED_AT_PER_FILE = 4;
/** Places in a file that are looked at to estimate how much of it is in use. */
const SAMPLES = 64;
/** A file with less in use is rewritten, which frees more than it writes. */
const USED_SHARE_MIN = 0.5;
/** On a volume that is short of space, a file is rewritten if less than this share is in use. */
const USED_SHARE_MIN_SHORT = 0.9;
/** Rows that one step looks at. */
const ROWS_PER_STEP = 256;
/** The most readers whose rows are checked for a file. Any others keep it until they finish. */
const READERS_CHECKED_MAX = 8;
/** The part of a file whose values are read and copied together. */
const COPIED_BYTES_MAX: number = 4 * 1024 * 1024;

type Copy =
  | { readonly kind: "running"; readonly settled: Promise<void> }
  /** The copies are durable, so the rows may refer to them. */
  | {
      readonly kind: "done";
      readonly rows: readonly UsedRow[];
      readonly places: readonly ValuePlace[];
    }
  | { readonly kind: "failed"; readonly error: Error };

interface Rewriting {
  readonly file: number;
  readonly generation: number;
  /** The `valueKey`s of the file that have not been looked at begin here. */
  next: Uint8Array;
  copy: Copy | null;
  /** An estimate of the bytes that rows refer to, and that have not been copied yet. */
  usedBytes: number;
  /** The readers in whose rows no reference to the file has been found so far. */
  unconcerned: readonly Reader[];
}

/** What the single writer has to write. */
export interface Collected {
  readonly operations: readonly WriteOperation[];
  /** The bytes that were written to value files for these operations. */
  readonly copiedBytes: number;
  /** A file that may be deleted once everything written so far is durable, and what to delete. */
  readonly unused: { readonly file: number; readonly range: KeyRange } | null;
}

export interface CollectorFacts {
  readonly generation: number;
  readonly space: StorageSpace;
  /** Whether the log may need the file. */
  readonly isNeeded: (file: number) => boolean;
}

/**
 * Frees the space of values that no row refers to any more. Looks at a few files for each new one,
 * and rewrites those that are mostly unused: copies their other values to a new file, lets the rows
 * refer to the copies, and then the old file may go.
 */
export class ValueCollector {
  readonly #db: RocksDb;
  readonly #files: ValueFiles;
  readonly #readers: OpenReaders;
  readonly #permits: CopyPermits;
  readonly #copies: ValueStream;
  /** How many files are still to be looked at. */
  #due = 0;
  /** The files that have not had their turn in this round, with the next one last. */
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

  /** False while there is nothing to look at, or values are being copied. */
  get hasStep(): boolean {
    return this.#rewriting === null ? this.#due > 0 : this.#rewriting.copy?.kind !== "running";
  }

  /** Looks at all files soon, because much may have been deleted. */
  lookAtAll(): void {
    // The current round continues, so that every file has its turn however often this is called.
    this.#due = this.#round.length + this.#files.sizes.size;
  }

  /** The log has begun a new file. */
  lookAtMore(): void {
    this.#due = Math.min(
      this.#due + LOOKED_AT_PER_FILE,
      this.#round.length + this.#files.sizes.size,
    );
  }

  /**
   * The next step, which takes about a millisecond; null if there is nothing to write.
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
      // The file stays as it is, and has its next turn after the repair.
      this.#rewriting = null;
      return null;
    }
    if (copy?.kind === "failed") {
      throw copy.error;
    }
    if (rewriting.generation !== facts.generation) {
      // A snapshot has replaced all rows.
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

  /** Gives up the file that is being rewritten. Resolves when nothing reads it any more. */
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
    // The keys of the file name all rows that have ever referred to it, unless rows were replaced.
    const unconcerned = this.#readers
      .lasting()
      .filter((reader) => reader.mayNeed(file) && !this.#readers.wereRowsReplaced(reader))
      .slice(0, READERS_CHECKED_MAX);
    const next = rangeOfFile(file, generation).start;
    return { file, generation, next, copy: null, usedBytes, unconcerned };
  }

  /**
   * Estimates the bytes of a file that rows refer to, from a few places in it. Returns null as soon
   * as they reach this share of the file.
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

  /** Begins to copy the next values; if there are none, nothing refers to the file. */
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

  /** Rows that have changed since stay as they are. */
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
