import type { LogIndex } from "../../raft/types.ts";
import { assert } from "../../utils/assert.ts";
import {
  copyEnd,
  type KeyValue,
  type KeyValueView,
  type Postponed,
  type RowEnd,
  type RowHead,
  type RowRead,
  type RowsRequest,
  type ScanRange,
} from "../../model/key-value.ts";
import { rowKey } from "../key-layout.ts";
import { FrozenRows } from "./frozen-rows.ts";
import type { OpenReaders, Reader } from "../readers/open-readers.ts";
import type { LogStore } from "../log/rocksdb-log.ts";
import type { StorageError } from "../types.ts";
import type { FilePin } from "../values/file-pins.ts";
import type { KnownPlaces } from "../values/known-places.ts";
import {
  placeOfRow,
  rowHead,
  sharedMemory,
  type TailSource,
  wholeRow,
  wholeRows,
} from "../values/split-row.ts";
import type { Tail } from "../values/tail-runs.ts";
import type { ValueFiles } from "../values/value-files.ts";

/**
 * A read snapshot of the state machine's rows, together with the files of large values that they
 * refer to. Several views share one snapshot.
 */
export class FrozenState implements Reader {
  readonly appliedIndex: LogIndex;
  readonly openedAtMs: number = performance.now();
  readonly #freeze: () => FrozenRows;
  readonly #generation: number;
  readonly #files: ValueFiles;
  readonly #places: KnownPlaces;
  readonly #readers: OpenReaders;
  readonly #pin: FilePin;
  #rows: FrozenRows;
  /**
   * Tells whether a file of large values existed when this read snapshot was taken. Its rows cannot
   * refer to a later one.
   */
  #existed: (file: number) => boolean;
  #unneededFiles: Set<number> | null = null;
  /**
   * For each file of large values, the number of reads from it that callers have deferred and not
   * yet completed. The file must stay on disk until then. It may even be newer than this read
   * snapshot, because some rows are looked up in the live database, where the garbage collector may
   * have moved their values.
   */
  readonly #tailCounts = new Map<number, number>();
  #readingCount = 0;
  #readBytes = 0;
  #ended: StorageError | null = null;
  #users = 1;

  constructor(
    options: { readonly generation: number },
    dependencies: LogStore & { readonly readers: OpenReaders; readonly places: KnownPlaces },
  ) {
    this.#generation = options.generation;
    this.#files = dependencies.files;
    this.#places = dependencies.places;
    this.#readers = dependencies.readers;
    this.#freeze = (): FrozenRows => new FrozenRows(options, dependencies);
    this.#rows = this.#freeze();
    this.#existed = this.#files.existingNow();
    this.#pin = this.#files.pin((file) => this.mayNeed(file));
    this.appliedIndex = this.#rows.appliedIndex;
    this.#readers.add(this);
  }

  get readBytes(): number {
    return this.#readBytes;
  }

  get pinnedFiles(): ReadonlyMap<number, number> {
    return this.#pin.held;
  }

  /** Increments the reference count. The caller must call `release` later. */
  retain(): this {
    assert(this.#users > 0, "a released state must not be used");
    this.#users += 1;
    return this;
  }

  release(): void {
    this.#users -= 1;
    if (this.#users === 0) {
      this.#free();
    }
  }

  mayNeed(file: number): boolean {
    return (
      this.#tailCounts.has(file) || (this.#existed(file) && this.#unneededFiles?.has(file) !== true)
    );
  }

  refersTo(file: number, keys: readonly Uint8Array[]): boolean {
    return keys.some((key) => {
      const row = this.#open().get(key);
      return row !== null && placeOfRow(row)?.file === file;
    });
  }

  doWithout(file: number): void {
    (this.#unneededFiles ??= new Set()).add(file);
  }

  renew(): void {
    const rows = this.#freeze();
    assert(rows.appliedIndex === this.appliedIndex, "only the current state can be renewed");
    this.#rows.close();
    this.#rows = rows;
    this.#existed = this.#files.existingNow();
    this.#unneededFiles = new Set(this.pinnedFiles.keys());
    for (const file of this.#unneededFiles) {
      this.#pin.recheck(file);
    }
  }

  end(error: StorageError): void {
    this.#ended = error;
    this.#free();
  }

  /**
   * Keeps the files that hold these tails (the ends of large values) on disk until `readTails` has
   * read them.
   */
  expectTails(tails: readonly Tail[]): void {
    for (const { place } of tails) {
      this.#tailCounts.set(place.file, (this.#tailCounts.get(place.file) ?? 0) + 1);
    }
  }

  /**
   * Reads the ends (tails) of large values, which an earlier read of their rows left out, from the
   * separate files that store them. Returns null instead of a promise if that finishes
   * synchronously. The files stay on disk until the read ends, even if every view is closed
   * meanwhile.
   */
  readTails(tails: readonly Tail[]): Promise<void> | null {
    this.#open();
    const reading = this.#files.tails.read(tails);
    if (reading === null) {
      this.#forgetTails(tails);
      return null;
    }
    this.retain();
    this.#readingCount += 1;
    return reading.finally(() => {
      this.#readingCount -= 1;
      this.#forgetTails(tails);
      if (this.#ended !== null) {
        this.#free();
      }
      this.release();
    });
  }

  /**
   * Reads one row. If `postponed` is a list, the part of a large value that is stored in a separate
   * file (its tail) is added to that list instead of being read. The same holds for
   * `getWrittenOnce`, `readEnds` and `scan`.
   */
  get(key: Uint8Array, postponed: Tail[] | null): Uint8Array | null {
    const row = this.#open().get(key);
    const whole = row === null ? null : wholeRow(row, { files: this.#files, postponed });
    this.#readBytes += whole?.byteLength ?? 0;
    return whole;
  }

  getHead(key: Uint8Array): RowHead | null {
    const row = this.#open().get(key);
    this.#readBytes += row?.byteLength ?? 0;
    return row === null ? null : rowHead(row, this.#files);
  }

  getWrittenOnce(request: RowsRequest, postponed: Tail[] | null): readonly RowRead[] {
    const { bytesMax } = request;
    const rows = wholeRows(this.#open().getWrittenOnce(request), {
      files: this.#files,
      postponed,
      bytesMax,
    });
    for (const row of rows) {
      this.#readBytes += row?.byteLength ?? 0;
    }
    return rows;
  }

  /**
   * Like `getWrittenOnce`, this prefers the live database to the snapshot, and so it may use the
   * cached places. Only rows whose places are not cached are looked up.
   */
  readEnds(ends: readonly RowEnd[], postponed: Tail[] | null): boolean {
    const rows = this.#open();
    rows.checkOpen();
    const known = ends.map(({ key, target }) => {
      const place = this.#places.get(rowKey(this.#generation, key));
      return place?.length === target.length ? place : null;
    });
    const keys = ends.filter((_, at) => known[at] === null).map(({ key }) => key);
    const found =
      keys.length === 0 ? [] : rows.getWrittenOnce({ keys, bytesMax: Number.MAX_SAFE_INTEGER });
    let next = 0;
    return ends.every((end, at) => {
      this.#readBytes += end.target.length;
      const place = known[at] ?? null;
      if (place !== null) {
        this.#readTail({ place, target: end.target }, postponed);
        return true;
      }
      next += 1;
      return this.#readEnd(end, found[next - 1] ?? null, postponed);
    });
  }

  /** Reads the end of a row whose place was not cached. `live` is the row in the live database. */
  #readEnd({ key, target }: RowEnd, live: Uint8Array | null, postponed: Tail[] | null): boolean {
    const row = live ?? this.#rows.get(key);
    const place = row !== null && this.#files.hasRows ? placeOfRow(row) : null;
    if (place?.length !== target.length) {
      return copyEnd(row === null ? null : wholeRow(row, { files: this.#files }), target);
    }
    // A row that only this snapshot still has may refer to a file that no other reader keeps.
    if (live !== null) {
      this.#places.set(rowKey(this.#generation, key), place);
    }
    this.#readTail({ place, target }, postponed);
    return true;
  }

  #readTail(tail: Tail, postponed: Tail[] | null): void {
    if (postponed === null) {
      this.#files.readInto(tail.target, tail.place);
    } else {
      postponed.push(tail);
    }
  }

  scan(range: ScanRange, postponed: Tail[] | null): readonly KeyValue[] {
    const files = this.#files;
    const source: TailSource =
      range.mayShareMemory === true
        ? { files, postponed, allocate: sharedMemory() }
        : { files, postponed };
    const rows = this.#open().scan(range, (key, row) =>
      range.areHeadsEnough === true
        ? { key, ...rowHead(row, files) }
        : { key, value: wholeRow(row, source) },
    );
    for (const { key, value } of rows) {
      this.#readBytes += key.byteLength + value.byteLength;
    }
    return rows;
  }

  #forgetTails(tails: readonly Tail[]): void {
    for (const { place } of tails) {
      const count = (this.#tailCounts.get(place.file) ?? 0) - 1;
      if (count > 0) {
        this.#tailCounts.set(place.file, count);
      } else {
        this.#tailCounts.delete(place.file);
        this.#pin.recheck(place.file);
      }
    }
  }

  /**
   * Releases the database snapshot, and the files of large values unless other threads are still
   * reading them. It may be called more than once.
   */
  #free(): void {
    this.#readers.delete(this);
    this.#rows.close();
    if (this.#readingCount === 0) {
      this.#pin[Symbol.dispose]();
    }
  }

  #open(): FrozenRows {
    if (this.#ended !== null) {
      throw this.#ended;
    }
    return this.#rows;
  }
}

/**
 * A view of the state machine's rows for one caller. It holds a reference to a read snapshot that
 * several views share.
 */
export class RocksDbStateView implements KeyValueView {
  readonly appliedIndex: LogIndex;
  #state: FrozenState | null;
  #postponed: Tail[] | null = null;

  /** Takes over one reference to `state`, which `close` releases. */
  constructor(state: FrozenState) {
    this.#state = state;
    this.appliedIndex = state.appliedIndex;
  }

  get(key: Uint8Array): Uint8Array | null {
    return this.#open().get(key, this.#postponed);
  }

  getHead(key: Uint8Array): RowHead | null {
    return this.#open().getHead(key);
  }

  getWrittenOnce(request: RowsRequest): readonly RowRead[] {
    return this.#open().getWrittenOnce(request, this.#postponed);
  }

  readEnds(ends: readonly RowEnd[]): boolean {
    return this.#open().readEnds(ends, this.#postponed);
  }

  scan(range: ScanRange): readonly KeyValue[] {
    return this.#open().scan(range, this.#postponed);
  }

  postponeTails<Result>(read: () => Result): Postponed<Result> {
    assert(this.#postponed === null, "tails are postponed already");
    const tails: Tail[] = [];
    this.#postponed = tails;
    try {
      const result = read();
      this.#state?.expectTails(tails);
      return { result, readTails: () => this.#open().readTails(tails) };
    } finally {
      this.#postponed = null;
    }
  }

  close(): void {
    this.#state?.release();
    this.#state = null;
  }

  #open(): FrozenState {
    assert(this.#state !== null, "a closed view must not be read");
    return this.#state;
  }
}
