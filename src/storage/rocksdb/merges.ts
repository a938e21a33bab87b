import { availableParallelism } from "node:os";
import type { ColumnName } from "../key-layout.ts";
import { type ColumnMemory, MEMTABLES_PER_COLUMN } from "./rocksdb-binding.ts";

/**
 * The size of the largest merge (a RocksDB compaction), in memtables. RocksDB merges at most 25
 * files at a time, and the binding makes each file half as large as a memtable.
 */
const MEMTABLES_PER_MERGE = 12.5;
/**
 * The share of the volume's safety margin (the disk space kept free of new data) that concurrent
 * RocksDB compactions may use together.
 */
const MERGES_SHARE = 1 / 2;

/**
 * How many threads RocksDB gets: one writes memtables to files, the others merge files. Each merge
 * needs space for its result before it frees any, so a small volume has space for only one at a
 * time, however many processors there are.
 */
export function findParallelism(
  columns: Readonly<Record<ColumnName, ColumnMemory>>,
  {
    marginBytes,
    processors = availableParallelism(),
  }: { readonly marginBytes: number; readonly processors?: number },
): number {
  const mergeBytes = (columns.state.memtableBytes / MEMTABLES_PER_COLUMN) * MEMTABLES_PER_MERGE;
  const merges = Math.max(1, Math.floor((marginBytes * MERGES_SHARE) / mergeBytes));
  return Math.max(1, Math.min(Math.floor(processors / 2), 1 + merges));
}
