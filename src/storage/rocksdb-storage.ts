import type { EntriesResult, InitialState, TermResult } from "../raft/storage.ts";
import { EMPTY_BYTES, type LogIndex, type Snapshot, type Term } from "../raft/types.ts";
import { assert } from "../utils/assert.ts";
import { type CrashPointHook, NO_CRASH_POINTS } from "../utils/crash-point.ts";
import { FORMAT_VERSION_FIRST, FORMAT_VERSION_VALUE_FILES } from "../model/format-versions.ts";
import type { KeyValueView, KeyValueWrite, RowRead, RowsRequest } from "../model/key-value.ts";
import { type Logger, SILENT_LOGGER } from "../utils/logger.ts";
import { andThen, type Pending } from "../utils/pending.ts";
import type { BatchWriter } from "./writer/batch-writer.ts";
import type { StorageCrashPoint } from "./crash-points.ts";
import type { EntryWindow } from "./log/entry-window.ts";
import { COLUMN_NAMES, type ColumnName, rowKey, rowRange } from "./key-layout.ts";
import type { RetainedLogs } from "./rocksdb/retained-logs.ts";
import { whyNotReadable, limitEntries } from "./log/log-bounds.ts";
import type { LogSizes } from "./log/log-sizes.ts";
import {
  bytesOf,
  type KeyRange,
  type RocksDb,
  type WriteOperation,
} from "./rocksdb/rocksdb-binding.ts";
import { RocksDbChecks } from "./checks/rocksdb-checks.ts";
import {
  appendOperations,
  compactedRange,
  type LogStore,
  readEntries,
  replaceOperations,
  truncateOperations,
} from "./log/rocksdb-log.ts";
import { type OpenStore, openStore } from "./startup/rocksdb-open.ts";
import type {
  RocksDbStorageDependencies,
  RocksDbStorageOptions,
  StorageMetrics,
} from "./rocksdb-options.ts";
import { ReaderWatch } from "./readers/reader-watch.ts";
import { isReclaimWorthIt, RECLAIM_PAUSE_MS } from "./space/reclaim-rule.ts";
import { recordOperations } from "./rocksdb/rocksdb-records.ts";
import { generationRanges } from "./startup/rocksdb-recovery.ts";
import { FrozenState, RocksDbStateView } from "./state/rocksdb-state-view.ts";
import { TombstoneCovers } from "./state/tombstone-covers.ts";
import { createClosedError, createIdentityConflict } from "./storage-errors.ts";
import type { SpaceWatch } from "./space/space-watch.ts";
import type { StoreChecks } from "./store-checks.ts";
import {
  type Filling,
  isFilled,
  isSameAssignment,
  type LogBounds,
  isOnlyAppend,
  stateApplied,
  stateAssigned,
  stateCompacted,
  stateFilled,
  stateGivenUp,
  stateRecovered,
  statePersisted,
  stateSkipped,
  type StoreState,
  truncatedFrom,
} from "./store-state.ts";
import type { TermRuns } from "./log/term-runs.ts";
import type {
  ApplyOperations,
  ClusterRecovery,
  IdentityAssignment,
  LogSizesView,
  MemberBook,
  PersistOperations,
  StagedState,
  Storage,
  StorageSpace,
  StorageUsage,
  StoreIdentity,
} from "./types.ts";
import { allWritten, type AppendedValues, type LargeValues } from "./values/large-values.ts";
import { rowOperations, wholeRows } from "./values/split-row.ts";
import { WriteLatch } from "./write-latch.ts";

/**
 * How long the database snapshot behind `stateView` is reused for new views while nothing is
 * written. The time is limited because it keeps SST files on disk that have since been compacted,
 * and a full volume would wait for that space.
 */
const FROZEN_KEPT_MS = 1000;

/**
 * Entries that are applied during a sync go through the writer's thread. If appends are faster than
 * this, that detour costs more time than it saves.
 */
const SLOW_APPEND_MS = 1.5;
/** With this factor for each append, a disk that has become slow is noticed after ten or twenty. */
const APPEND_GROWTH_MAX = 1.1;

/**
 * The durable Storage, on one RocksDB database. Almost everything that the Raft algorithm reads is
 * in memory (the log's bounds, terms and newest entries); older entries are read from the database,
 * synchronously.
 */
export class RocksDbStorage implements Storage {
  readonly checks: StoreChecks;
  readonly #options: RocksDbStorageOptions;
  readonly #logger: Logger;
  readonly #metrics: StorageMetrics | null;
  readonly #crashPoint: CrashPointHook<StorageCrashPoint>;
  readonly #db: RocksDb;
  readonly #writer: BatchWriter;
  readonly #termRuns: TermRuns;
  readonly #window: EntryWindow;
  readonly #sizes: LogSizes;
  readonly #retainedLogs: RetainedLogs;
  readonly #spaceWatch: SpaceWatch;
  readonly #values: LargeValues;
  readonly #readerWatch: ReaderWatch;
  readonly #covers: TombstoneCovers;
  readonly #latch = new WriteLatch();
  #state: StoreState;
  #generationHighest: number;
  /**
   * While a write in progress replaces the end of the Raft log, this is the index of the first
   * entry that it removes; otherwise null. From that index on, the database may already hold the
   * new entries, while the in-memory state still describes the old ones.
   */
  #truncating: LogIndex | null = null;
  /** The database snapshot that `stateView` returns to all callers until the rows change. */
  #frozen: FrozenState | null = null;
  #frozenAtMs = -Infinity;
  /**
   * True if state machine rows have been deleted since the store last flushed RocksDB's memtables
   * to free disk space.
   */
  #hasDeleted = false;
  /** The store's size when the last snapshot began to arrive. It cannot replace more. */
  #usedBytesBeforeStaging = 0;
  #reclaimedAtMs = -Infinity;
  /** The time of the fastest recent append. Others may have waited for the event loop. */
  #appendMs = Infinity;
  #closing: Promise<void> | null = null;

  private constructor(
    options: RocksDbStorageOptions,
    dependencies: RocksDbStorageDependencies,
    open: OpenStore,
  ) {
    this.#options = options;
    this.#logger = dependencies.logger ?? SILENT_LOGGER;
    this.#metrics = dependencies.metrics ?? null;
    this.#crashPoint = dependencies.crashPoint ?? NO_CRASH_POINTS;
    this.#db = open.db;
    this.#writer = open.writer;
    this.#state = open.state;
    this.#termRuns = open.termRuns;
    this.#window = open.window;
    this.#sizes = open.sizes;
    this.#retainedLogs = open.retainedLogs;
    this.#spaceWatch = open.spaceWatch;
    this.#values = open.values;
    this.#readerWatch = new ReaderWatch(options, {
      readers: open.values.readers,
      postponed: () => open.values.permits.pinnedSpace(),
      logger: this.#logger,
    });
    this.#covers = new TombstoneCovers({ ...open, latch: this.#latch });
    this.#generationHighest = open.state.log.generation;
    this.checks = new RocksDbChecks(options, {
      ...this.#log,
      incompleteFiles: open.incompleteFiles,
      readableLog: () => this.#readableLog(),
      space: () => this.#spaceWatch.space,
    });
  }

  /**
   * Checks the files, opens the database and checks every record of the log. A new volume gets a
   * random store id.
   *
   * @throws StorageError CORRUPTION, NEWER_FORMAT, LOCKED, DISK_FULL, UNSUPPORTED_PLATFORM,
   * READ_FAILED or OPEN_FAILED.
   */
  static async open(
    options: RocksDbStorageOptions,
    dependencies: RocksDbStorageDependencies = {},
  ): Promise<RocksDbStorage> {
    return new RocksDbStorage(options, dependencies, await openStore(options, dependencies));
  }

  identity(): StoreIdentity {
    return this.#state.identity;
  }

  initialState(): InitialState {
    return { hardState: this.#state.hardState, confState: this.#state.applied.confState };
  }

  memberBook(): MemberBook {
    return this.#state.applied.memberBook;
  }

  appliedIndex(): LogIndex {
    return this.#state.applied.index;
  }

  firstIndex(): LogIndex {
    return this.#state.log.firstIndex;
  }

  lastIndex(): LogIndex {
    return this.#state.log.lastIndex;
  }

  term(index: LogIndex): TermResult {
    this.#checkOpen();
    const { log } = this.#state;
    if (index === log.firstIndex - 1) {
      return { kind: "term", term: log.previousTerm };
    }
    const failure = whyNotReadable(log, { low: index, high: index + 1 });
    return failure === null ? { kind: "term", term: this.#termOf(index) } : { kind: failure };
  }

  entries(low: LogIndex, high: LogIndex, maxBytes: number): EntriesResult {
    this.#checkOpen();
    const { log } = this.#state;
    const failure = whyNotReadable(log, { low, high });
    if (failure !== null) {
      return { kind: failure };
    }
    const recent = this.#window.read(low, high);
    if (recent !== null) {
      return limitEntries(recent, maxBytes);
    }
    assert(
      this.#truncating === null || high <= this.#truncating,
      "entries [{}, {}) are read while a write replaces those from {} on",
      low,
      high,
      this.#truncating,
    );
    const read = limitEntries(readEntries(this.#log, log.generation, { low, high }), maxBytes);
    return low < high && read.entries.length === 0 ? { kind: "damaged" } : read;
  }

  snapshot(): Snapshot | null {
    const { index, term, confState, isMissing } = this.#state.applied;
    if (isMissing === true) {
      return null;
    }
    return { metadata: { index, term, confState }, data: EMPTY_BYTES };
  }

  async assign(assignment: IdentityAssignment): Promise<void> {
    this.#checkOpen();
    await this.#latch.exclusive("assign", async () => {
      const { identity } = this.#state;
      if (isSameAssignment(identity, assignment)) {
        return;
      }
      if (identity.kind === "assigned") {
        throw createIdentityConflict(identity, assignment);
      }
      const next = stateAssigned(this.#state, assignment);
      const rows = rowOperations(next.log.generation, assignment.initial?.rows?.writes ?? [], null);
      this.#crashPoint("before-assign");
      await this.#write([...rows, ...recordOperations(this.#state, next)], { sync: true });
      this.#crashPoint("after-assign");
      this.#become(next);
    });
  }

  /**
   * Gives initial data to a volume that belongs to no cluster yet, so that a cluster created on it
   * begins with that data. The rows must have been written beforehand through the method `stage`.
   * They are durable when this resolves; until then the volume counts as empty.
   */
  async fillWith(filling: Filling): Promise<void> {
    this.#checkOpen();
    await this.#latch.exclusive("fillWith", async () => {
      const next = stateFilled(this.#state, filling);
      const marks = await this.#prepareInstall(filling);
      await this.#write([...marks, ...recordOperations(this.#state, next)], { sync: true });
      this.#become(next);
      await this.#values.installed(next.log);
    });
  }

  async recover(recovery: ClusterRecovery): Promise<void> {
    this.#checkOpen();
    await this.#latch.exclusive("recover", async () => {
      const next = stateRecovered(this.#state, recovery);
      this.#crashPoint("before-recover");
      const writes = [
        ...replaceOperations(this.#log, next.log.generation, recovery.replaced),
        ...appendOperations(this.#log, next.log.generation, recovery.appended),
        ...recordOperations(this.#state, next),
      ];
      await this.#write(writes, { sync: true });
      this.#crashPoint("after-recover");
      this.#window.clear();
      this.#termRuns.append(recovery.appended);
      this.#sizes.append(recovery.appended);
      this.#become(next);
    });
  }

  async skipLog(index: LogIndex): Promise<void> {
    await this.compact(this.lastIndex());
    await this.#latch.exclusive("skipLog", async () => {
      const next = stateSkipped(this.#state, index);
      await this.#write(recordOperations(this.#state, next), { sync: true });
      this.#termRuns.clear();
      this.#window.clear();
      this.#sizes.clear();
      this.#become(next);
    });
  }

  isFilled(): boolean {
    return isFilled(this.#state);
  }

  /** The store always allows this, but does not ask for it while its syncs are fast. */
  get appliesDuringSync(): boolean {
    return this.#appendMs >= SLOW_APPEND_MS;
  }

  async writeBatch(operations: PersistOperations): Promise<void> {
    this.#checkOpen();
    const name = isOnlyAppend(this.#state, operations) ? "append" : "writeBatch";
    this.#latch.enter(name);
    try {
      const { snapshot, entries } = operations;
      const before = this.#state;
      const next = statePersisted(before, operations);
      // When a snapshot is installed nothing is truncated, because the whole old log is deleted
      // anyway.
      const truncated = snapshot === null ? truncatedFrom(before.log, entries) : null;
      const marks = snapshot === null ? [] : await this.#prepareInstall(snapshot);
      const appended = this.#usesValueFiles(before.applied.memberBook)
        ? this.#values.append(entries)
        : null;
      const writes = [
        ...marks,
        ...(truncated === null ? [] : truncateOperations(this.#db, before.log, truncated)),
        ...appendOperations(this.#log, next.log.generation, entries),
        ...(appended?.operations ?? []),
        ...recordOperations(before, next),
      ];
      const sync = operations.mustSync || snapshot !== null;
      this.#crashPoint("before-persist");
      this.#truncating = truncated;
      const startMs = performance.now();
      try {
        await (appended === null
          ? this.#measured("persist", writes, { sync })
          : this.#persistWithValues(writes, { sync, appended }));
      } finally {
        this.#truncating = null;
      }
      if (name === "append") {
        this.#appendMs = Math.min(performance.now() - startMs, this.#appendMs * APPEND_GROWTH_MAX);
      }
      this.#crashPoint("after-persist-write");
      if (snapshot !== null) {
        this.#termRuns.clear();
        this.#window.clear();
        this.#sizes.clear();
      }
      this.#termRuns.append(entries);
      this.#window.append(entries);
      this.#sizes.append(entries);
      this.#become(name === "append" ? { ...this.#state, log: next.log } : next);
      if (snapshot !== null) {
        this.#generationHighest = Math.max(this.#generationHighest, snapshot.generation);
        this.#values.readers.rowsReplaced();
        // A snapshot has replaced the log and the state machine's rows. The old rows are deleted
        // first, and the files with their large values afterwards, because open views still look
        // some of those rows up and must not find a row whose file is gone.
        await this.#deleteRanges(
          generationRanges(before.log.generation, before.log.generation + 1),
        );
        if (before.log.lastIndex > 0 && this.#isFlushWorthIt(this.#usedBytesBeforeStaging)) {
          this.#flushInBackground();
        }
        await this.#values.installed(next.log);
      }
    } finally {
      this.#latch.leave(name);
    }
  }

  async apply(operations: ApplyOperations): Promise<void> {
    this.#checkOpen();
    this.#latch.enter("apply");
    try {
      const next = stateApplied(this.#state, operations);
      const { generation } = next.log;
      const writes = [
        ...rowOperations(generation, operations.stateWrites, this.#values.files),
        ...recordOperations(this.#state, next),
      ];
      this.#crashPoint("before-apply");
      await this.#measured("apply", writes, { sync: operations.confState !== null });
      this.#crashPoint("after-apply");
      // An append may have ended meanwhile.
      this.#become(next.log === this.#state.log ? next : { ...next, log: this.#state.log });
      // Applied log entries are removed from the in-memory cache, since only a lagging peer needs
      // them again. If they were kept, each would live long enough for V8's garbage collector to
      // move it twice.
      this.#window.compact(next.applied.index + 1);
      if (operations.stateWrites.some(({ op }) => op === "delete")) {
        this.#hasDeleted = true;
        this.#values.collectSoon();
        this.#covers.applied(operations.stateWrites);
      }
    } finally {
      this.#latch.leave("apply");
    }
  }

  async stage(options: { readonly formatVersion?: number } = {}): Promise<StagedState> {
    this.#checkOpen();
    this.#latch.check();
    this.#generationHighest += 1;
    this.#usedBytesBeforeStaging = this.#spaceWatch.space.usedBytes;
    const generation = this.#generationHighest;
    const values = this.#usesValueFiles(options) ? this.#values.stage(generation) : null;
    let isDiscarded = false;
    // Asserts that the rows of this incoming snapshot have been neither discarded nor installed. It
    // is not an error if another snapshot, begun later, has been installed meanwhile.
    const checkStaged = (): void => {
      this.#checkOpen();
      assert(
        !isDiscarded && generation !== this.#state.log.generation,
        "generation {} is discarded or has become the state",
        generation,
      );
    };
    return {
      generation,
      write: async (writes: readonly KeyValueWrite[]): Promise<void> => {
        checkStaged();
        if (values === null) {
          await this.#write(rowOperations(generation, writes, null), { sync: false });
          return;
        }
        await this.#latch.run(async () => {
          const { operations, bytes, written } = values.append(writes);
          await allWritten(() => this.#write(operations, { sync: false }), written);
          this.#spaceWatch.wrote(bytes, 1);
        });
      },
      discard: async (): Promise<void> => {
        if (!isDiscarded) {
          checkStaged();
          isDiscarded = true;
          await this.#values.discard(generation);
          await this.#deleteGeneration(generation);
        }
      },
    };
  }

  async giveUpState(): Promise<void> {
    this.#checkOpen();
    await this.#latch.exclusive("giveUpState", async () => {
      const next = stateGivenUp(this.#state);
      this.#crashPoint("before-give-up");
      // The state machine's rows are deleted only once the record that marks them as discarded is
      // durable. If a crash leaves some, the next open deletes them.
      await this.#write(recordOperations(this.#state, next), { sync: true });
      this.#crashPoint("after-give-up");
      this.#become(next);
      await this.#deleteRanges([{ column: "state", ...rowRange(next.log.generation) }]);
      this.#values.readers.rowsReplaced();
      await this.#values.removeAll(next.log.firstIndex);
      await this.#flushAll();
    });
  }

  isStateMissing(): boolean {
    return this.#state.applied.isMissing === true;
  }

  async compact(index: LogIndex): Promise<void> {
    this.#checkOpen();
    await this.#latch.exclusive("compact", async () => {
      if (index < this.#state.log.firstIndex) {
        return;
      }
      const next = stateCompacted(this.#state, { index, term: this.#termOf(index) });
      // The log's new first index is written before the entries are deleted. A crash between the
      // two leaves entries below the first index, which the next open deletes.
      await this.#write(recordOperations(this.#state, next), { sync: false });
      this.#termRuns.compact(next.log.firstIndex);
      this.#window.compact(next.log.firstIndex);
      this.#sizes.compact(next.log.firstIndex);
      this.#become(next);
      await this.#deleteRanges([compactedRange(this.#db, next.log)]);
    });
  }

  async reclaim(options: { readonly isAsked: boolean } = { isAsked: false }): Promise<void> {
    this.#values.readers.applied(this.#state.applied.index);
    if (this.#values.files.sizes.size > 0) {
      await this.#collectValues();
    }
    if (this.#closing === null) {
      await this.#write(this.#covers.step(this.#state.log.generation), { sync: false });
    }
    const { space } = this.#spaceWatch;
    const now = performance.now();
    if (now - this.#frozenAtMs >= FROZEN_KEPT_MS) {
      this.#thaw();
    }
    this.#readerWatch.look(space);
    if (!space.isShort && !options.isAsked) {
      return;
    }
    this.#writer.releaseFiles();
    if (now - this.#reclaimedAtMs < RECLAIM_PAUSE_MS) {
      return;
    }
    const paddingBytes = this.#paddingBytes();
    const { writeAheadLogBytes } = this.#spaceWatch;
    const facts = { space, paddingBytes, writeAheadLogBytes, hasDeleted: this.#hasDeleted };
    if (isReclaimWorthIt(facts)) {
      this.#hasDeleted = false;
      this.#reclaimedAtMs = now;
      await this.#flushAll();
    }
  }

  logSizes(): LogSizesView {
    return this.#sizes;
  }

  stateView(): KeyValueView & { readonly appliedIndex: LogIndex } {
    this.#checkOpen();
    if (this.#frozen === null) {
      const { generation } = this.#state.log;
      this.#frozen = new FrozenState(
        { generation },
        { ...this.#log, readers: this.#values.readers, places: this.#values.places },
      );
      this.#frozenAtMs = performance.now();
    }
    return new RocksDbStateView(this.#frozen.retain());
  }

  readRows({ keys, bytesMax }: RowsRequest): readonly RowRead[] {
    this.#checkOpen();
    const { generation } = this.#state.log;
    const rows = this.#db.getMany("state", {
      keys: keys.map((key) => rowKey(generation, key)),
      bytesMax,
    });
    return wholeRows(rows, { files: this.#values.files, bytesMax });
  }

  usage(): StorageUsage {
    return {
      diskBytes: this.#spaceWatch.space.usedBytes,
      memoryBytes: this.#options.memoryBudgetBytes + this.#window.bytes + this.#values.places.bytes,
    };
  }

  space(): StorageSpace {
    const space = this.#spaceWatch.space;
    return space.freeBytes < 2 * space.marginBytes && this.#closing === null && this.#db.isSettling
      ? { ...space, isSettling: true }
      : space;
  }

  claimVolume(bytes: number): void {
    if (this.#closing === null) {
      this.#spaceWatch.claim(bytes);
    }
  }

  /**
   * Waits for writes in progress, syncs and closes. After a failed write it closes without another
   * error.
   */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    await this.#latch.settled();
    await this.#spaceWatch.close();
    await this.#readerWatch.close();
    await this.#writer.close();
    this.#thaw();
    await this.#values.close();
    try {
      await this.#db.close();
    } catch (error) {
      if (this.#latch.failure === null) {
        throw error;
      }
      // After a failed write, RocksDB refuses to flush, so closing it fails too. That is only
      // logged, because the caller has already received the error of the failed write.
      this.#logger.warn("the database was closed after a failed write", { error });
    }
  }

  /**
   * Makes `next` the state that reads see. It is called once the write of that state is complete.
   */
  #become(next: StoreState): void {
    if (next.applied !== this.#state.applied) {
      this.#thaw();
    }
    this.#state = next;
  }

  #thaw(): void {
    this.#frozen?.release();
    this.#frozen = null;
  }

  #termOf(index: LogIndex): Term {
    const term = this.#termRuns.at(index);
    assert(term !== null, "the term of entry {} must be known", index);
    return term;
  }

  /** The bounds of the log, without the entries that a write in progress may have replaced. */
  #readableLog(): LogBounds {
    this.#checkOpen();
    const { log } = this.#state;
    return this.#truncating === null ? log : { ...log, lastIndex: this.#truncating - 1 };
  }

  get #log(): LogStore {
    return { db: this.#db, files: this.#values.files };
  }

  #usesValueFiles({
    formatVersion = FORMAT_VERSION_FIRST,
  }: Pick<MemberBook, "formatVersion">): boolean {
    return this.#options.hasValueFiles === true && formatVersion >= FORMAT_VERSION_VALUE_FILES;
  }

  #prepareInstall(staged: { readonly generation: number }): Promise<readonly WriteOperation[]> {
    return this.#latch.run(() => this.#values.prepareInstall(staged.generation));
  }

  /**
   * Writes a batch to RocksDB while the data of its large entries is written to a separate file and
   * synced, and waits for both.
   */
  async #persistWithValues(
    operations: readonly WriteOperation[],
    { sync, appended }: { readonly sync: boolean; readonly appended: AppendedValues },
  ): Promise<void> {
    await this.#latch.run(() =>
      allWritten(() => this.#measured("persist", operations, { sync }), appended.durable),
    );
    this.#spaceWatch.wrote(appended.bytes, 1);
  }

  /** Frees the space of large values that are no longer needed, a little with each call. */
  async #collectValues(): Promise<void> {
    for (const collected of this.#values.collect(this.#state.log, this.#spaceWatch)) {
      const { operations, copiedBytes, unused } = collected;
      this.#spaceWatch.wrote(copiedBytes, 1);
      await this.#write(operations, { sync: false });
      if (unused !== null) {
        await this.#deleteRanges([unused.range]);
        // Garbage collection has copied the values still in use from an old file of large values to
        // another file. This empty synced write makes the rows' references to the copies durable
        // before the old file is deleted.
        await this.#write([], { sync: true });
        this.#values.remove(unused.file);
        this.#values.readers.renewCurrent();
      }
    }
  }

  #measured(
    kind: "persist" | "apply",
    operations: readonly WriteOperation[],
    options: { readonly sync: boolean },
  ): Pending {
    const metrics = this.#metrics;
    if (metrics === null) {
      return this.#write(operations, options);
    }
    const startedAtMs = performance.now();
    return andThen(this.#write(operations, options), () => {
      metrics.observeWrite({
        kind,
        synced: options.sync,
        bytes: bytesOf(operations),
        seconds: (performance.now() - startedAtMs) / 1000,
      });
      return null;
    });
  }

  #write(operations: readonly WriteOperation[], options: { readonly sync: boolean }): Pending {
    if (operations.length === 0 && !options.sync) {
      return null;
    }
    const writing = this.#latch.run(() => this.#writer.write(operations, options));
    return andThen(writing, () => {
      this.#values.places.wrote(operations);
      this.#spaceWatch.wrote(bytesOf(operations));
      const due = this.#retainedLogs.wrote(operations);
      return due.length === 0 ? null : this.#flush(due);
    });
  }

  /**
   * Makes RocksDB flush the memtables of these column families soon, and delete the write-ahead log
   * that was kept for them.
   */
  async #flush(columns: readonly ColumnName[]): Promise<void> {
    for (const column of columns) {
      for (const batch of this.#retainedLogs.flushBatches(column)) {
        await this.#latch.run(() => this.#writer.write(batch, { sync: false }));
        this.#spaceWatch.wrote(bytesOf(batch), 1);
      }
    }
  }

  /**
   * Flushes all RocksDB column families, since the write-ahead log shrinks only once none of them
   * needs it. A flush is forced by writing padding, and every write also touches the default column
   * family, so that one is flushed last.
   */
  async #flushAll(): Promise<void> {
    await this.#flush(COLUMN_NAMES.toReversed());
  }

  async #deleteRanges(ranges: readonly KeyRange[]): Promise<void> {
    for (const range of ranges) {
      this.#retainedLogs.touched(range.column);
      await this.#latch.run(() => this.#writer.deleteRange(range));
    }
  }

  /**
   * Flushes all column families without waiting. If that fails, the next write reports the error.
   */
  #flushInBackground(): void {
    void this.#flushAll().catch((error: unknown) => {
      this.#logger.error("cannot free the space of the state that a snapshot replaced", { error });
    });
  }

  /**
   * Deletes the log and rows stored under one generation (the key prefix that each incoming
   * snapshot gets), and flushes so that the space is freed soon. Without the flush, the deletions
   * would stay in memory and free space only after many other writes, if ever.
   */
  async #deleteGeneration(generation: number): Promise<void> {
    await this.#deleteRanges(generationRanges(generation, generation + 1));
    if (this.#isFlushWorthIt(this.#spaceWatch.space.usedBytes)) {
      await this.#flushAll();
    }
  }

  /**
   * Decides whether to force a flush after a deletion of at most `deletedBytes`. Its padding can be
   * hundreds of megabytes, for which Raft's writes would have to wait, so a smaller deletion is
   * left to `reclaim`.
   */
  #isFlushWorthIt(deletedBytes: number): boolean {
    const isWorthIt = this.#spaceWatch.space.isShort || deletedBytes > this.#paddingBytes();
    this.#hasDeleted ||= !isWorthIt;
    return isWorthIt;
  }

  #paddingBytes(): number {
    return COLUMN_NAMES.reduce((bytes, column) => bytes + this.#retainedLogs.flushBytes(column), 0);
  }

  #checkOpen(): void {
    if (this.#closing !== null) {
      throw createClosedError();
    }
  }
}
