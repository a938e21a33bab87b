import { assert } from "../../utils/assert.ts";
import { SILENT_LOGGER } from "../../utils/logger.ts";
import { type BatchWriter, ThreadBatchWriter } from "../writer/batch-writer.ts";
import { EntryWindow } from "../log/entry-window.ts";
import { makeRoomToOpen } from "./full-start.ts";
import { RetainedLogs } from "../rocksdb/retained-logs.ts";
import { LogSizes } from "../log/log-sizes.ts";
import { MEMORY_BUDGET_BYTES_MIN, shareMemory } from "../rocksdb/memory-budget.ts";
import { findParallelism } from "../rocksdb/merges.ts";
import { RocksDb } from "../rocksdb/rocksdb-binding.ts";
import type { RocksDbStorageDependencies, RocksDbStorageOptions } from "../rocksdb-options.ts";
import { readStoreState } from "../rocksdb/rocksdb-records.ts";
import { createStore, cutTornEntries, deleteLeftovers, readLog } from "./rocksdb-recovery.ts";
import { SpaceWatch } from "../space/space-watch.ts";
import { fileSystemBytes, prepareFolder } from "./store-folder.ts";
import type { StoreState } from "../store-state.ts";
import type { TermRuns } from "../log/term-runs.ts";
import { LargeValues } from "../values/large-values.ts";
import { findIncompleteFiles, rangeOfFile } from "../values/referring-rows.ts";
import { readClaim } from "../space/volume-claim.ts";
import { WorkerBatchWriter } from "../writer/worker-batch-writer.ts";

/**
 * The parts of a store after it has been opened, its files have been checked and its log has been
 * read.
 */
export interface OpenStore {
  readonly db: RocksDb;
  readonly writer: BatchWriter;
  readonly state: StoreState;
  readonly termRuns: TermRuns;
  readonly window: EntryWindow;
  readonly sizes: LogSizes;
  readonly retainedLogs: RetainedLogs;
  readonly spaceWatch: SpaceWatch;
  readonly values: LargeValues;
  readonly incompleteFiles: readonly number[];
}

/** Does the work of `RocksDbStorage.open`, and throws the same errors. */
export async function openStore(
  options: RocksDbStorageOptions,
  dependencies: RocksDbStorageDependencies,
): Promise<OpenStore> {
  const { path, persistIn, memoryBudgetBytes } = options;
  const logger = dependencies.logger ?? SILENT_LOGGER;
  assert(
    memoryBudgetBytes >= MEMORY_BUDGET_BYTES_MIN,
    "memoryBudgetBytes must be at least {}, found {}",
    MEMORY_BUDGET_BYTES_MIN,
    memoryBudgetBytes,
  );
  await prepareFolder(path, { ...dependencies, logger });
  const diskBytesMax = options.diskBytesMax ?? Infinity;
  const volumeBytes = Math.min(diskBytesMax, await fileSystemBytes(path));
  const spaceWatch = await SpaceWatch.start(
    { path, diskBytesMax, claimBytes: await readClaim(path) },
    { logger },
  );
  const columns = shareMemory(memoryBudgetBytes, spaceWatch.space);
  const parallelism = findParallelism(columns, spaceWatch.space);
  const deletedFiles = await makeRoomToOpen(
    { path, columns },
    { ...dependencies, logger, spaceWatch },
  );
  const db = await RocksDb.open({ path, columns, parallelism }, dependencies);
  try {
    const values = new LargeValues({ ...options, volumeBytes }, { db });
    const { files } = values;
    const stored = readStoreState(db) ?? createStore(db);
    const state = await cutTornEntries({ db, files }, stored, { logger });
    for (const file of deletedFiles) {
      db.deleteRange(rangeOfFile(file, state.log.generation));
    }
    const window = new EntryWindow(
      { bytesMax: options.windowBytesMax },
      { lentBytes: () => values.places.bytes },
    );
    const sizes = new LogSizes();
    const termRuns = readLog({ db, files }, state, { window, sizes, values });
    const incompleteFiles = findIncompleteFiles({ db, files }, state.log.generation);
    const retainedLogs = new RetainedLogs({ columns, isLogUntouched: state === stored });
    for (const column of deleteLeftovers(db, state)) {
      for (const batch of retainedLogs.flushBatches(column)) {
        db.write(batch, { sync: false });
      }
    }
    values.removeUnreferenced(state.log);
    const writer =
      persistIn === "thread"
        ? new ThreadBatchWriter({ db })
        : await WorkerBatchWriter.start({ db, path });
    return {
      db,
      writer,
      state,
      termRuns,
      window,
      sizes,
      retainedLogs,
      spaceWatch,
      values,
      incompleteFiles,
    };
  } catch (error) {
    await db.close();
    throw error;
  }
}
