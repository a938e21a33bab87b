import { Buffer } from "node:buffer";
import type { KeyValue, KeyValueView, ScanRange } from "../../model/key-value.ts";
import { OrderedRows, type RowsEditor } from "../../model/ordered-rows.ts";
import type { StateBatch } from "../types.ts";
import { type CallChecks, checkKey } from "./checks.ts";
import { EmptySpans } from "./empty-spans.ts";
import { weightOf } from "./json-scan.ts";
import { decodeStored } from "./json.ts";
import { outsideCommand } from "./lasting-globals.ts";
import { LateUseError } from "./late-use.ts";
import { keyAfter, keyOfRow, rangeOf, type RawRange, rowKey } from "./row-layout.ts";
import { ruleError } from "./row-refusal.ts";
import type { ReadableRows, RowBounds } from "./types.ts";

/**
 * The value that marks a row as deleted among the changes that are not written yet. It is
 * unambiguous, because JSON is never empty.
 */
const DELETED: Uint8Array = new Uint8Array(0);
/**
 * An iteration over stored rows reads them in pages of growing size. The first page has only this
 * many rows, because many loops stop after one row.
 */
const PAGE_ROWS_MIN = 4;
const PAGE_ROWS_MAX = 256;
const PAGE_BYTES_MAX: number = 1024 * 1024;
/**
 * The estimated memory that a row write needs besides its key and value. It counts towards the size
 * limits of a command and of a batch.
 */
const WRITE_OVERHEAD_BYTES = 64;
/**
 * A scan remembers an empty span once it has taken this many steps over deletions and known spans
 * to reach a row. A single step costs less than remembering it.
 */
const SPAN_STEPS_MIN = 2;

interface DraftDependencies {
  readonly view: Pick<KeyValueView, "get" | "scan" | "close">;
  readonly checks?: Pick<CallChecks, "raise">;
  /** Is called with the `weightOf` a row before the application gets it, and may throw. */
  readonly reading?: (weight: number) => void;
}

/** All rows by their stored keys, including the machine's own. */
export interface RawRows {
  getRaw(key: Uint8Array): Uint8Array | null;
  /** Each step returns the next row as of that moment. */
  scan(range: RawRange, reverse: boolean): Generator<KeyValue, void, void>;
}

/**
 * The rows of a store view, overlaid with changes that are not written yet. Members may divide the
 * same commands into different batches and must still get the same results. So nothing here reveals
 * whether a row is already stored or only pending.
 */
export class DraftRows implements ReadableRows, RawRows {
  /** What one command may write, and the advice that its refusal ends with. */
  limit: { readonly bytes: number; readonly advice: string };
  readonly #view: DraftDependencies["view"];
  readonly #dependencies: DraftDependencies;
  #changes = OrderedRows.EMPTY;
  /** This changes `#changes` in place, from the current command's first write on. */
  #editor: RowsEditor | null = null;
  readonly #emptySpans = new EmptySpans({ changes: () => this.#changes });
  #bytes = 0;
  /**
   * The unwritten changes as they were before the current command, so that the command can be
   * undone.
   */
  #before = { changes: this.#changes, bytes: 0 };
  /**
   * The first store error or exceeded size limit during the current command; null if there was
   * none. It is remembered, because it decides the command's outcome even if the application's code
   * catches the exception.
   */
  #failure: { readonly kind: "store" | "tooLarge"; readonly error: unknown } | null = null;
  #commandWrites: KeyValue[] = [];
  /** A command usually reads a row before it writes it, and its indexes then need it again. */
  #lastRead: { readonly key: Uint8Array; readonly value: Uint8Array | null } | null = null;
  #isOpen = true;

  constructor(options: { readonly commandBytesMax: number }, dependencies: DraftDependencies) {
    this.limit = { bytes: options.commandBytesMax, advice: "" };
    this.#view = dependencies.view;
    this.#dependencies = dependencies;
  }

  /** The size in bytes of what the current command has written. */
  get commandBytes(): number {
    return this.#bytes - this.#before.bytes;
  }

  /** The size in bytes of all changes that are not written to the store yet. */
  get bytes(): number {
    return this.#bytes;
  }

  get failure(): { readonly kind: "store" | "tooLarge"; readonly error: unknown } | null {
    return this.#failure;
  }

  get(key: string): unknown {
    const stored = this.keyOf(key);
    const value = this.getRaw(stored);
    this.#dependencies.reading?.(weightOf(stored, value));
    return value === null ? undefined : decodeStored(value);
  }

  /** Reads a row that is not parsed as a whole, and so counts only with its bytes. */
  getJson(stored: Uint8Array): Uint8Array | null {
    const value = this.getRaw(stored);
    this.#dependencies.reading?.(weightOf(stored, null) + (value?.length ?? 0));
    return value;
  }

  *entries(bounds: RowBounds = {}): IterableIterator<[string, unknown]> {
    const reverse = bounds.reverse === true;
    const range = rangeOf(bounds);
    for (const bound of [bounds.prefix, bounds.start, bounds.end]) {
      checkKey(bound ?? "", this.#dependencies.checks);
    }
    for (const row of this.scan(range, reverse)) {
      this.#dependencies.reading?.(weightOf(row.key, row.value));
      yield [keyOfRow(row.key), decodeStored(row.value)];
    }
  }

  *scan(whole: RawRange, reverse: boolean): Generator<KeyValue, void, void> {
    // A loop that reads only empty ranges must reach its limits too.
    this.#dependencies.reading?.(0);
    const stored = new StoredPages(reverse, (request: ScanRange) =>
      this.#read(() => this.#view.scan(request)),
    );
    for (let range = whole; ;) {
      const row = this.#next(range, { stored, reverse });
      if (row === undefined) {
        return;
      }
      yield row;
      range = pastOf(range, { key: row.key, reverse });
    }
  }

  /** Returns the stored form of an application's key. */
  keyOf(key: string): Uint8Array {
    checkKey(key, this.#dependencies.checks);
    return rowKey(key);
  }

  /** Refuses the current call for its size, even if the application catches the error. */
  refuse(message: string): never {
    const error = ruleError("RESOURCE_EXHAUSTED", message);
    this.#failure ??= { kind: "tooLarge", error };
    throw error;
  }

  /** Reports that the stored rows are wrong, even if the application catches the error. */
  fail(error: Error): never {
    this.#failure ??= { kind: "store", error };
    throw error;
  }

  /** Runs the machine's own work, which bounds itself and must not fail at a command's limit. */
  unlimited<T>(work: () => T): T {
    const { limit } = this;
    this.limit = { bytes: Infinity, advice: "" };
    try {
      return work();
    } finally {
      this.limit = limit;
    }
  }

  refuseWrites(): never {
    this.refuse(`a command may write at most ${this.limit.bytes} bytes${this.limit.advice}`);
  }

  getRaw(key: Uint8Array): Uint8Array | null {
    const changed = this.#changes.get(key);
    if (changed !== null) {
      return changed.length === 0 ? null : changed;
    }
    if (this.#lastRead === null || Buffer.compare(this.#lastRead.key, key) !== 0) {
      this.#lastRead = { key, value: this.#read(() => this.#view.get(key)) };
    }
    return this.#lastRead.value;
  }

  putRaw(key: Uint8Array, value: Uint8Array): void {
    this.#write(key, value);
  }

  deleteRaw(key: Uint8Array): void {
    this.#write(key, DELETED);
  }

  /** What the current command has written, in order. A deleted row has an empty value. */
  get commandWrites(): readonly KeyValue[] {
    return this.#commandWrites;
  }

  beginCommand(): void {
    this.#commandWrites = [];
    this.#editor = null;
    this.#before = { changes: this.#changes, bytes: this.#bytes };
    this.#failure = null;
  }

  undoCommand(): void {
    const undone = this.#commandWrites;
    this.#commandWrites = [];
    this.#editor = null;
    this.#changes = this.#before.changes;
    this.#bytes = this.#before.bytes;
    // The rest of each span stays known, so a series of refused commands need not find it again.
    for (const { key, value } of undone) {
      if (value.length === 0) {
        this.#emptySpans.split(key);
      }
    }
  }

  /** Adds all changes to `batch`, and returns them. A deleted row has an empty value. */
  writeTo(batch: StateBatch): readonly KeyValue[] {
    const changes = this.#changes.scan({ start: DELETED, end: null, limit: Infinity });
    for (const { key, value } of changes) {
      batch.write(value.length === 0 ? { op: "delete", key } : { op: "put", key, value });
    }
    return changes;
  }

  /**
   * Closes the view and makes any later use fail, since the application's code may have kept this
   * object or one of its iterators.
   */
  close(): void {
    this.#isOpen = false;
    this.#lastRead = null;
    this.#emptySpans.clear();
    this.#view.close();
  }

  #write(key: Uint8Array, value: Uint8Array): void {
    this.#checkOpen();
    this.#bytes += key.length + value.length + WRITE_OVERHEAD_BYTES;
    if (this.commandBytes > this.limit.bytes) {
      this.refuseWrites();
    }
    if (value.length > 0) {
      this.#emptySpans.split(key);
    }
    const write = { key, value };
    this.#editor ??= this.#changes.edit();
    this.#editor.put(write);
    this.#changes = this.#editor.rows;
    this.#commandWrites.push(write);
  }

  /**
   * Returns the first row of the range in the direction of iteration, including unwritten changes.
   */
  #next(
    range: RawRange,
    { stored, reverse }: { readonly stored: StoredPages; readonly reverse: boolean },
  ): KeyValue | undefined {
    let row: KeyValue | undefined;
    let steps = 0;
    for (let rest = range; Buffer.compare(rest.start, rest.end) < 0; steps += 1) {
      const afterSpan = this.#emptySpans.skip(rest, reverse);
      if (afterSpan !== null) {
        rest = afterSpan;
        continue;
      }
      const [changed] = this.#changes.scan({ ...rest, reverse, limit: 1 });
      const kept = stored.next(rest);
      if (changed === undefined || (kept !== undefined && comesBefore(kept, changed, reverse))) {
        row = kept;
        break;
      }
      if (changed.value.length > 0) {
        row = changed;
        break;
      }
      rest = pastOf(rest, { key: changed.key, reverse });
    }
    if (steps >= SPAN_STEPS_MIN) {
      this.#emptySpans.add(row === undefined ? range : aheadOf(range, { key: row.key, reverse }));
    }
    return row;
  }

  #read<T>(read: () => T): T {
    this.#checkOpen();
    try {
      return outsideCommand(read);
    } catch (error) {
      this.#failure ??= { kind: "store", error };
      throw error;
    }
  }

  #checkOpen(): void {
    if (!this.#isOpen) {
      throw new LateUseError();
    }
  }
}

/**
 * Iterates over the rows of a store view in one direction, and reads them in pages. The view is a
 * snapshot, so a page never becomes outdated.
 */
class StoredPages {
  readonly #reverse: boolean;
  readonly #scan: KeyValueView["scan"];
  #page: readonly KeyValue[] = [];
  #at = 0;
  #limit = PAGE_ROWS_MIN;
  #isAtEnd = false;
  /** This is false if the iteration has jumped over the end of the page. */
  #wasPageUsedUp = false;

  constructor(reverse: boolean, scan: KeyValueView["scan"]) {
    this.#reverse = reverse;
    this.#scan = scan;
  }

  /**
   * Returns the first stored row of `range` in the direction of iteration. Rows that were passed
   * are not read again, so each call's range must not begin before that of the previous call.
   */
  next(range: RawRange): KeyValue | undefined {
    for (;;) {
      const row = this.#page[this.#at];
      if (row === undefined) {
        if (this.#isAtEnd) {
          return undefined;
        }
        this.#load(range);
      } else if (isInside(row.key, range)) {
        this.#wasPageUsedUp = this.#at === this.#page.length - 1;
        return row;
      } else {
        this.#at += 1;
      }
    }
  }

  #load(range: RawRange): void {
    // After a jump, most rows of a large page might lie in the next span of deletions.
    this.#limit = this.#wasPageUsedUp ? Math.min(PAGE_ROWS_MAX, 4 * this.#limit) : PAGE_ROWS_MIN;
    this.#wasPageUsedUp = false;
    this.#page = this.#scan({
      ...range,
      reverse: this.#reverse,
      limit: this.#limit,
      bytesMax: PAGE_BYTES_MAX,
    });
    this.#at = 0;
    this.#isAtEnd = this.#page.length === 0;
  }
}

function isInside(key: Uint8Array, { start, end }: RawRange): boolean {
  return Buffer.compare(key, start) >= 0 && Buffer.compare(key, end) < 0;
}

function comesBefore(one: KeyValue, other: KeyValue, reverse: boolean): boolean {
  const order = Buffer.compare(one.key, other.key);
  return reverse ? order > 0 : order < 0;
}

/** Returns the part of `range` that an iteration visits before it reaches the row `key`. */
function aheadOf(
  range: RawRange,
  { key, reverse }: { readonly key: Uint8Array; readonly reverse: boolean },
): RawRange {
  return pastOf(range, { key, reverse: !reverse });
}

/** Returns the part of `range` that an iteration has yet to visit after the row `key`. */
function pastOf(
  range: RawRange,
  { key, reverse }: { readonly key: Uint8Array; readonly reverse: boolean },
): RawRange {
  return reverse ? { ...range, end: key } : { ...range, start: keyAfter(key) };
}
