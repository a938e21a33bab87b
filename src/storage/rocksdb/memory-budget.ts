import type { ColumnName } from "../key-layout.ts";
import { type ColumnMemory, MEMTABLES_PER_COLUMN } from "./rocksdb-binding.ts";
import { KIB, MIB } from "../../utils/byte-units.ts";

/** The smallest allowed memory budget. With less, RocksDB would flush tiny files all the time. */
export const MEMORY_BUDGET_BYTES_MIN: number = 8 * MIB;

/**
 * The shares of the store's memory budget for the six memtables that RocksDB may keep for the Raft
 * log (LOG_SHARE) and for the state machine's rows (ROWS_SHARE). Together they exceed the budget,
 * which is acceptable because more than three memtables are full only while RocksDB falls behind.
 * With memtables a quarter of this size for the log and half for the other column families, files
 * are compacted more often, and a put takes a third more CPU.
 */
const LOG_SHARE = 1.4;
const ROWS_SHARE = 0.7;
/**
 * The share of the volume for one memtable of the state machine's rows; the write-ahead log takes
 * several times as much.
 */
const ROWS_VOLUME_SHARE = 1 / 256;
/**
 * The largest share of the volume for one RocksDB memtable of the Raft log's column family. Two
 * memtables, which are flushed together, then hold as much as the Raft log retains. Larger ones
 * would save writes to SST files, but RocksDB's write-ahead log would be longer, and flushing the
 * column family would need more memory.
 */
const LOG_VOLUME_SHARE = 1 / 128;
/**
 * The share of the volume for one RocksDB memtable of the Raft state (such as term, vote and commit
 * index). That state is only a few records, but they are written with every batch. The memtable is
 * small so that it is soon full and flushed, because until then RocksDB cannot delete the
 * write-ahead log, which all column families share.
 */
const RAFT_STATE_VOLUME_SHARE = 1 / 4096;
const RAFT_STATE_MEMTABLE_BYTES_MIN = 64 * KIB;
const RAFT_STATE_MEMTABLE_BYTES_MAX = MIB;

/**
 * Divides the store's memory. Memtables get most of it, because data that does not fit into them is
 * rewritten to files many times. Their data is in the write-ahead log too, so a small volume gets
 * small ones. Only the state machine's rows get a real block cache: the Raft state is a few
 * records, and the log is read from our own cache of recent entries.
 */
export function shareMemory(
  budgetBytes: number,
  { volumeBytes }: { readonly volumeBytes: number },
): Readonly<Record<ColumnName, ColumnMemory>> {
  const share = (part: number, bytesMin: number): number =>
    Math.max(bytesMin, Math.floor(budgetBytes * part));
  const memtables = (part: number, volumeShare: number): number =>
    Math.max(
      MIB,
      Math.min(share(part, MIB), Math.floor(volumeBytes * volumeShare) * MEMTABLES_PER_COLUMN),
    );
  const raftStateBytes = Math.min(
    share(0.05, MIB / 2),
    MEMTABLES_PER_COLUMN *
      Math.max(
        RAFT_STATE_MEMTABLE_BYTES_MIN,
        Math.min(RAFT_STATE_MEMTABLE_BYTES_MAX, Math.floor(volumeBytes * RAFT_STATE_VOLUME_SHARE)),
      ),
  );
  return {
    default: { memtableBytes: raftStateBytes, cacheBytes: share(0.01, MIB / 4) },
    log: {
      memtableBytes: memtables(LOG_SHARE, LOG_VOLUME_SHARE),
      cacheBytes: share(0.04, MIB / 4),
    },
    state: {
      memtableBytes: memtables(ROWS_SHARE, ROWS_VOLUME_SHARE),
      cacheBytes: share(0.2, MIB / 2),
    },
  };
}
