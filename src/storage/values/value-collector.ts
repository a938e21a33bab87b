import { Buffer } from "node:buffer";
import { toError } from "../../utils/thrown.ts";
import { fromValueKey, rowKey, valueKey } from "../key-layout.ts";
import type { KeyRange, RocksDb, WriteOperation } from "../rocksdb-binding.ts";
import { headOfRow, placeOfRow, splitRowOperations } from "./split-row.ts";
import type { ValueFiles } from "./value-files.ts";
import type { ValuePlace } from "./value-place.ts";
import { ValueStream } from "./value-stream.ts";

/** Files that are looked at for each new one: old files have their turn often enough. */
const LOOKED_AT_PER_FILE = 4;
/** Places in a file that are looked at to estimate how much of it is in use. */
const SAMPLES = 64;
/** A file with less in use is rewritten, which frees more than it writes. */
const USED_SHARE_MIN = 0.5;
/** The same on a volume that is short of space. */
const USED_SHARE_MIN_SHORT = 0.9;
/** Rows that one step looks at. */
const ROWS_PER_STEP = 256;
/** The part of a file whose values are read and copied together. */
const COPIED_BYTES_MAX: number = 4 * 1024 * 1024;

/** A row of the state machine, and where its last bytes are. */
interface UsedRow {
  readonly key: Uint8Array;
  readonly row: Uint8Array;
  readonly place: ValuePlace;
}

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
}

/** What the single writer has to write. */
export interface Collected {
  readonly operations: readonly WriteOperation[];
  /** A file that may be deleted once everything written so far is durable, and what to delete. */
  readonly unused: { readonly file: number; readonly range: KeyRange } | null;
}

export interface CollectorFacts {
  readonly generation: number;
  readonly isShort: boolean;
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
  readonly #copies: ValueStream;
  /** How many files are still to be looked at. */
  #due = 0;
  /** The file that was looked at last. */
  #last = 0;
  #rewriting: Rewriting | null = null;

  constructor(
    options: { readonly fileBytesMax: number },
    dependencies: { readonly db: RocksDb; readonly files: ValueFiles },
  ) {
    this.#db = dependencies.db;
    this.#files = dependencies.files;
    this.#copies = new ValueStream(options, dependencies);
  }

  /** False while there is nothing to look at, or values are being copied. */
  get hasStep(): boolean {
    return this.#rewriting === null ? this.#due > 0 : this.#rewriting.copy?.kind !== "running";
  }

  /** Looks at all files soon, because much may have been deleted. */
  lookAtAll(): void {
    this.#due = this.#files.sizes.size;
  }

  /** The log has begun a new file. */
  lookAtMore(): void {
    this.#due = Math.min(this.#due + LOOKED_AT_PER_FILE, this.#files.sizes.size);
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
      return { operations: this.#referTo(copy, facts.generation), unused: null };
    }
    return this.#copyNext(rewriting);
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

  #lookAtNext({ generation, isShort, isNeeded }: CollectorFacts): Rewriting | null {
    this.#due -= 1;
    const files = [...this.#files.sizes.keys()];
    const file = files.find((one) => one > this.#last) ?? files[0];
    this.#last = file ?? 0;
    if (file === undefined || this.isWriting(file) || isNeeded(file)) {
      return null;
    }
    return this.#hasInUse(file, generation, isShort ? USED_SHARE_MIN_SHORT : USED_SHARE_MIN)
      ? null
      : { file, generation, next: rangeOfFile(file, generation).start, copy: null };
  }

  /** Whether rows refer to at least this share of a file's bytes, by a few places in it. */
  #hasInUse(file: number, generation: number, share: number): boolean {
    const needed = share * SAMPLES;
    const size = this.#files.sizes.get(file) ?? 0;
    const cursor = this.#db.openCursor(rangeOfFile(file, generation), { reverse: true });
    let used = 0;
    try {
      // Until the other samples cannot change the answer.
      for (let sample = 0; used < needed && used + SAMPLES - sample >= needed; sample += 1) {
        const offset = Math.floor(((sample + 0.5) * size) / SAMPLES);
        cursor.seek(valueKey(generation, { file, offset: offset + 1 }));
        const [row] = this.#inUse(cursor.next(1), generation);
        used += row !== undefined && offset < row.place.offset + row.place.length ? 1 : 0;
      }
    } finally {
      cursor.close();
    }
    return used >= needed;
  }

  /** The rows that still have the places that these `valueKey`s name. */
  #inUse(found: readonly { readonly key: Uint8Array }[], generation: number): readonly UsedRow[] {
    const named = found.map(({ key }) => fromValueKey(key));
    const rows = this.#read(named, generation);
    return named.flatMap(({ file, offset, key }, at) => {
      const row = rows[at] ?? null;
      const place = row === null ? null : placeOfRow(row);
      return row !== null && place?.file === file && place.offset === offset
        ? [{ key, row, place }]
        : [];
    });
  }

  #read(
    rows: readonly { readonly key: Uint8Array }[],
    generation: number,
  ): readonly (Uint8Array | null | undefined)[] {
    const keys = rows.map(({ key }) => rowKey(generation, key));
    return this.#db.getMany("state", { keys, bytesMax: Number.MAX_SAFE_INTEGER });
  }

  /** Begins to copy the next values; if there are none, nothing refers to the file. */
  #copyNext(rewriting: Rewriting): Collected | null {
    const { file, generation } = rewriting;
    const range = rangeOfFile(file, generation);
    const all = this.#db.query({ ...range, start: rewriting.next }, { limit: ROWS_PER_STEP });
    const [first] = all;
    if (first === undefined) {
      this.#rewriting = null;
      return { operations: [], unused: { file, range } };
    }
    const end = fromValueKey(first.key).offset + COPIED_BYTES_MAX;
    const found = all.filter(({ key }) => fromValueKey(key).offset < end);
    rewriting.next = Buffer.concat([(found.at(-1) ?? first).key, Buffer.of(0)]);
    const rows = this.#inUse(found, generation);
    if (rows.length > 0) {
      const settled = this.#copy(rows).then((copy) => {
        rewriting.copy = copy;
      });
      rewriting.copy = { kind: "running", settled };
    }
    return null;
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

/** The `valueKey`s of a file. */
export function rangeOfFile(file: number, generation: number): KeyRange {
  return {
    column: "state",
    start: valueKey(generation, { file, offset: 0 }),
    end: valueKey(generation, { file: file + 1, offset: 0 }),
  };
}
