import { Buffer } from "node:buffer";
import { constants, existsSync } from "node:fs";
import { open } from "node:fs/promises";
import { fdatasync } from "../../utils/file-sync.ts";
import { crc32 } from "../../utils/crc32.ts";
import { syncFolder } from "../../utils/durable-file.ts";
import { keptCopy } from "../../utils/bytes.ts";
import { describeExhaustion } from "../../utils/exhaustion.ts";
import { errorCode, errorText, isDiskFull } from "../../utils/thrown.ts";
import { COLUMN_NAMES, type ColumnName, keyAfter, valueKey } from "../key-layout.ts";
import { checkFilesForRestart } from "./restart-check.ts";
import { type LogStore, readPlaces } from "../log/rocksdb-log.ts";
import { REPLACE_ADVICE } from "../storage-errors.ts";
import type {
  CheckSteps,
  DamagedValue,
  RepairOutcome,
  StoreChecks,
  ValueOwner,
} from "../store-checks.ts";
import type { LogBounds } from "../store-state.ts";
import { TableSums } from "./table-sums.ts";
import { StorageError, type StorageSpace } from "../types.ts";
import { type DamageReport, isValueDamaged, valueIdOf } from "../values/damage-reports.ts";
import { nextNamedFile, rangeOfFile, rowsInUse } from "../values/referring-rows.ts";
import { headOfRow } from "../values/split-row.ts";
import type { ValuePlace } from "../values/value-place.ts";

/**
 * The number of rows that one step of a scrub (a full check of the stored data) reads, which takes
 * about a millisecond.
 */
const ROWS_PER_STEP = 512;
/**
 * While the stored data is checked or repaired, one database query looks up at most this many
 * references to large values, which are stored in separate files.
 */
const VALUES_PER_LOOKUP = 128;
/**
 * A step of a scrub (a full check of the stored data) ends once it has read this many bytes of
 * large values.
 */
const VALUE_BYTES_PER_STEP: number = 1024 * 1024;
/** This key sorts after all keys of every RocksDB column family. */
const AFTER_ALL_KEYS = Buffer.alloc(8, 0xff);

export interface RocksDbChecksDependencies extends LogStore {
  readonly incompleteFiles: readonly number[];
  /**
   * Returns the bounds of the log entries that may be read now. It throws a StorageError with the
   * code CLOSED once the store is closed.
   */
  readonly readableLog: () => LogBounds;
  readonly space: () => StorageSpace;
}

/**
 * Checks a RocksDB store for corruption, and repairs its value files, which hold large values
 * outside the database.
 *
 * A repair overwrites the damaged bytes in place. It therefore needs no space and no write to the
 * database, and the log, the rows and all open views can read the value again at once. A crash can
 * only leave the value damaged, as it was before.
 */
export class RocksDbChecks implements StoreChecks {
  readonly #path: string;
  readonly #dependencies: RocksDbChecksDependencies;
  readonly #tables: TableSums;

  constructor({ path }: { readonly path: string }, dependencies: RocksDbChecksDependencies) {
    this.#path = path;
    this.#dependencies = dependencies;
    this.#tables = new TableSums({ path });
  }

  observe(listener: () => void): void {
    this.#dependencies.files.damage.observe(listener);
  }

  takeReports(count: number): readonly DamagedValue[] | null {
    const reports = this.#dependencies.files.damage.take(count);
    if (reports.length === 0) {
      return null;
    }
    return reports.flatMap((report) => {
      const owner = this.#ownerOf(report);
      return owner === null ? [] : [{ ...report.place, id: valueIdOf(report.place), owner }];
    });
  }

  incompleteFiles(): readonly number[] {
    return this.#dependencies.incompleteFiles;
  }

  isStillDamaged(value: DamagedValue): boolean {
    const index = value.owner.kind === "entry" ? value.owner.index : null;
    return (
      this.#ownerOf({ place: value, index }) !== null && !this.#dependencies.files.isWhole(value)
    );
  }

  async repair(value: DamagedValue, copy: Uint8Array): Promise<RepairOutcome> {
    const { files, space } = this.#dependencies;
    if (copy.byteLength !== value.length || crc32(copy) !== value.checksum) {
      return "wrongCopy";
    }
    if (!this.isStillDamaged(value)) {
      return "unneeded";
    }
    const end = value.offset + value.length;
    const { freeBytes, marginBytes } = space();
    if (end > (files.sizes.get(value.file) ?? 0) && freeBytes < marginBytes / 2) {
      return "noSpace";
    }
    try {
      await this.#overwrite(value, copy);
    } catch (error) {
      const exhaustion = describeExhaustion(error);
      if (exhaustion !== null) {
        throw new Error(exhaustion, { cause: error });
      }
      if (isDiskFull(error)) {
        return "noSpace";
      }
      // A repair that fails for a lack of memory is retried later, like those above.
      throw errorCode(error) === "ENOMEM" ? error : this.#notKept(value, errorText(error));
    }
    // A repair writes a good copy of a damaged value into its file of large values, which may make
    // the file longer, so the size is recorded. If garbage collection deleted the file meanwhile,
    // that write has created it again, and it will be collected a second time.
    files.grew(value.file, Math.max(end, files.sizes.get(value.file) ?? 0));
    files.reopen(value.file);
    if (this.isStillDamaged(value)) {
      throw this.#notKept(value, "it is still damaged after it was written again");
    }
    return "repaired";
  }

  async *checkFile(file: number): CheckSteps {
    const { db, files, readableLog } = this.#dependencies;
    const { generation } = readableLog();
    const range = rangeOfFile(file, generation);
    files.reopen(file);
    for (let { start } = range; ;) {
      const found = db.query({ ...range, start }, { limit: VALUES_PER_LOOKUP });
      const last = found.at(-1);
      if (last === undefined) {
        return;
      }
      start = keyAfter(last.key);
      const rows = rowsInUse(db, generation, found);
      yield* this.#checkValues(rows.map(({ place }) => ({ place, index: null })));
    }
  }

  async *scrub(): CheckSteps {
    const { db, files, readableLog } = this.#dependencies;
    await checkFilesForRestart(this.#path);
    yield* this.#tables.verify();
    for (const column of COLUMN_NAMES) {
      yield* this.#checkRows(column);
    }
    yield* this.#checkLogValues();
    const next = (first: number): number | null =>
      nextNamedFile(db, readableLog().generation, first);
    // This full check of the stored data skips the files of large values that are created from now
    // on, or it would never end under heavy writes. The garbage collector verifies each value that
    // it moves to such a file.
    const isEarlier = files.existingNow();
    for (let file = next(0); file !== null; file = next(file + 1)) {
      if (isEarlier(file)) {
        yield* this.checkFile(file);
      }
    }
  }

  prepareScrub(): CheckSteps {
    return this.#tables.learn();
  }

  /**
   * Reads all rows of a column family. That finds damage, because RocksDB verifies the checksum of
   * each block that it reads from a file.
   */
  async *#checkRows(column: ColumnName): CheckSteps {
    const { db } = this.#dependencies;
    for (let start: Uint8Array = Buffer.of(0); ;) {
      // This scan bypasses RocksDB's block cache, so that it does not evict the blocks that clients
      // use.
      const options = { reverse: false, fillCache: false };
      const cursor = db.openCursor({ column, start, end: AFTER_ALL_KEYS }, options);
      let bytes = 0;
      try {
        const rows = cursor.next(ROWS_PER_STEP);
        const last = rows.at(-1);
        // The check of a column family ends when no rows are left. The Raft log keeps growing, so
        // its check ends as soon as one read reaches the current last entry.
        if (last === undefined || (column === "log" && cursor.next(1).length === 0)) {
          return;
        }
        start = keyAfter(last.key);
        bytes = rows.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
      } finally {
        cursor.close();
      }
      yield bytes;
    }
  }

  async *#checkLogValues(): CheckSteps {
    const { db, readableLog } = this.#dependencies;
    const lastAtStart = readableLog().lastIndex;
    for (let next = 0; ;) {
      const { generation, firstIndex, lastIndex } = readableLog();
      const low = Math.max(next, firstIndex);
      next = Math.min(low + VALUES_PER_LOOKUP, lastAtStart + 1, lastIndex + 1);
      if (low >= next) {
        return;
      }
      yield* this.#checkValues([...readPlaces(db, generation, { low, high: next })]);
    }
  }

  /**
   * Reads large values from their files, and reports the damaged ones for repair. If the garbage
   * collector deletes a file meanwhile, its values are wrongly reported as damaged. Such a report
   * is dropped later, since no row or log entry refers to that file any more.
   */
  async *#checkValues(values: readonly DamageReport[]): CheckSteps {
    const { files } = this.#dependencies;
    let bytes = 0;
    for (const value of values) {
      try {
        const { place } = value;
        await files.readInBackground([{ place, target: Buffer.allocUnsafe(place.length) }]);
      } catch (error) {
        if (!isValueDamaged(error)) {
          throw error;
        }
        files.damage.add(value);
      }
      bytes += value.place.length;
      if (bytes >= VALUE_BYTES_PER_STEP) {
        yield bytes;
        bytes = 0;
      }
    }
    yield bytes;
  }

  /**
   * Finds the log entry or row that a damaged value belongs to. Returns null if nothing refers to
   * the value any more.
   */
  #ownerOf({ place, index }: DamageReport): ValueOwner | null {
    const { db, readableLog } = this.#dependencies;
    const { generation, firstIndex, lastIndex } = readableLog();
    const id = valueIdOf(place);
    if (index !== null) {
      const isInLog = index >= firstIndex && index <= lastIndex;
      const [found] = isInLog ? readPlaces(db, generation, { low: index, high: index + 1 }) : [];
      return found !== undefined && valueIdOf(found.place) === id ? { kind: "entry", index } : null;
    }
    const start = valueKey(generation, place);
    const end = valueKey(generation, { file: place.file, offset: place.offset + 1 });
    const named = db.query({ column: "state", start, end }, { limit: VALUES_PER_LOOKUP });
    const used = rowsInUse(db, generation, named).find((row) => valueIdOf(row.place) === id);
    return used === undefined
      ? null
      : { kind: "row", key: keptCopy(used.key), head: keptCopy(headOfRow(used.row)) };
  }

  async #overwrite({ file, offset }: ValuePlace, copy: Uint8Array): Promise<void> {
    const path = this.#dependencies.files.pathOf(file);
    const isNew = !existsSync(path);
    {
      await using handle = await open(path, constants.O_WRONLY | constants.O_CREAT, 0o600);
      for (let done = 0; done < copy.byteLength;) {
        const written = await handle.write(copy, done, copy.byteLength - done, offset + done);
        done += written.bytesWritten;
      }
      await fdatasync(handle);
    }
    if (isNew) {
      await syncFolder(this.#path);
    }
  }

  #notKept({ file, offset }: ValuePlace, reason: string): StorageError {
    const path = this.#dependencies.files.pathOf(file);
    return new StorageError(
      `the damaged value at ${offset} of ${path} cannot be repaired; ${REPLACE_ADVICE} (${reason})`,
      { code: "CORRUPTION", file: path, index: null },
    );
  }
}
