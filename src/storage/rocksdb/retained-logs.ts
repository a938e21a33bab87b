import { COLUMN_NAMES, type ColumnName, paddingKey } from "../key-layout.ts";
import { type ColumnMemory, MEMTABLES_PER_COLUMN, type WriteOperation } from "./rocksdb-binding.ts";
import { MIB } from "../../utils/byte-units.ts";

/** RocksDB flushes at least this many memtables of a column family together. */
const MEMTABLES_PER_FLUSH = 2;
/**
 * The size, relative to a memtable, of the dummy row that is written to fill the memtable and force
 * a flush. A memtable counts as full slightly above its nominal size, by up to 0.6 of one of its
 * eight blocks.
 */
const PADDING_FACTOR = 1.1;
/**
 * A column family that is seldom written keeps RocksDB's write-ahead log from being deleted. So it
 * is flushed by force, by filling its memtables with padding, once all column families together
 * have written this many times its memtable size. The padding then adds at most an eighth to the
 * writes. The Raft log's column family has a lower limit, at which padding adds a fifth, because
 * its large memtables would otherwise keep too much of the write-ahead log while a snapshot
 * arrives.
 */
const RETAINED_MEMTABLES_MAX: Readonly<Record<ColumnName, number>> = {
  default: 16,
  log: 10,
  state: 16,
};
/**
 * The least number of bytes written between two forced flushes of a column family. With a lower
 * limit, one with small memtables would write files all the time.
 */
const RETAINED_BYTES_MIN = 16 * MIB;
/** Beside its key and value, each entry of a memtable has a sequence number and a pointer. */
const ENTRY_OVERHEAD_BYTES_MIN = 16;

/** Returns a write batch that takes up `bytes` in a memtable, and leaves no data behind. */
export function paddingBatch(column: ColumnName, bytes: number): readonly WriteOperation[] {
  const key = paddingKey(column);
  return [
    { column, key, value: new Uint8Array(bytes) },
    { column, key, value: null },
  ];
}

/**
 * Keeps RocksDB's write-ahead log short by forcing columns to flush.
 *
 * RocksDB keeps the log from the oldest batch that some column has not flushed. So a column that is
 * seldom written keeps log files that the others no longer need, up to four times all memtables
 * together. The binding can neither lower that limit nor flush a column. But a padding row that is
 * written and deleted in one batch fills a memtable and leaves no data behind.
 */
export class RetainedLogs {
  readonly #columns: Readonly<Record<ColumnName, ColumnMemory>>;
  /**
   * For each RocksDB column family, the bytes written to it (`own`) and to all column families
   * (`all`) since it was last known to be flushed.
   */
  readonly #written: Record<ColumnName, { own: number; all: number }> = {
    default: { own: 0, all: 0 },
    log: { own: 0, all: 0 },
    state: { own: 0, all: 0 },
  };
  readonly #positions: Record<ColumnName, number> = { default: 0, log: 0, state: 0 };
  /**
   * True while nothing has been written to the Raft log's column family since RocksDB flushed it on
   * opening. An empty memtable keeps no write-ahead log, so a new member receives its snapshot
   * without that column's padding. A forced flush gives no such certainty, because its second
   * memtable may be left waiting for another one.
   */
  #isLogUntouched: boolean;

  constructor(options: {
    readonly columns: Readonly<Record<ColumnName, ColumnMemory>>;
    readonly isLogUntouched: boolean;
  }) {
    this.#isLogUntouched = options.isLogUntouched;
    this.#columns = options.columns;
  }

  /**
   * Counts the bytes of a write batch. Returns the column families that keep too much of the
   * write-ahead log on disk; write `flushBatches` for each of them.
   */
  wrote(operations: readonly WriteOperation[]): readonly ColumnName[] {
    let bytes = 0;
    for (const { column, key, value } of operations) {
      const size = key.byteLength + (value?.byteLength ?? 0);
      this.#written[column].own += size;
      this.#positions[column] += size + ENTRY_OVERHEAD_BYTES_MIN;
      bytes += size;
    }
    if (this.#isLogUntouched) {
      this.#isLogUntouched = this.#written.log.own === 0;
      this.#written.log.all = 0;
    }
    const due: ColumnName[] = [];
    for (const column of COLUMN_NAMES) {
      const written = this.#written[column];
      const memtableBytes = this.#memtableBytes(column);
      written.all += bytes;
      if (written.own >= MEMTABLES_PER_FLUSH * memtableBytes) {
        this.#written[column] = { own: 0, all: 0 };
      } else if (
        written.all >= Math.max(RETAINED_BYTES_MIN, RETAINED_MEMTABLES_MAX[column] * memtableBytes)
      ) {
        due.push(column);
      }
    }
    return due;
  }

  /** Notes a write to the column family that `wrote` does not count, such as a range deletion. */
  touched(column: ColumnName): void {
    this.#isLogUntouched &&= column !== "log";
  }

  /**
   * Returns write batches of padding that make RocksDB flush the column family's memtables in the
   * background. Write them one after another, unsynced. The padding takes space in the write-ahead
   * log (the method `flushBytes` says how much) until the flush is done, or longer if other column
   * families still need that part of the log.
   */
  flushBatches(column: ColumnName): readonly (readonly WriteOperation[])[] {
    this.touched(column);
    const batch = paddingBatch(column, this.sealBytes(column));
    this.#positions[column] += this.flushBytes(column);
    for (const written of Object.values(this.#written)) {
      written.all += this.flushBytes(column);
    }
    this.#written[column] = { own: 0, all: 0 };
    // Two batches of padding fill two memtables, which forces a flush. An empty batch follows,
    // because RocksDB closes a full memtable only at the next write to any column family.
    return [batch, batch, []];
  }

  flushBytes(column: ColumnName): number {
    return MEMTABLES_PER_FLUSH * this.sealBytes(column);
  }

  /** Returns a lower bound of the bytes that have gone into the column family's memtables. */
  position(column: ColumnName): number {
    return this.#positions[column];
  }

  /**
   * Returns by how much the position must grow until the current memtable is certainly sealed,
   * which means that later writes go to another one. The binding does not report when that happens.
   */
  sealBytes(column: ColumnName): number {
    return Math.ceil(this.#memtableBytes(column) * PADDING_FACTOR);
  }

  #memtableBytes(column: ColumnName): number {
    return this.#columns[column].memtableBytes / MEMTABLES_PER_COLUMN;
  }
}
