import { randomUUID } from "node:crypto";
import type { EntriesResult, InitialState, TermResult } from "../../raft/storage.ts";
import { EMPTY_BYTES, type Entry, type LogIndex, type Snapshot } from "../../raft/types.ts";
import { assert } from "../../utils/assert.ts";
import { type CrashPointHook, NO_CRASH_POINTS } from "../../utils/crash-point.ts";
import type {
  KeyValueView,
  KeyValueWrite,
  RowRead,
  RowsRequest,
  ScanRange,
} from "../../model/key-value.ts";
import type { StorageCrashPoint } from "../crash-points.ts";
import { entryPayloadBytes, whyNotReadable, limitEntries } from "../log/log-bounds.ts";
import { LogSizes } from "../log/log-sizes.ts";
import { MemoryDisk, type MemoryImage } from "./memory-disk.ts";
import { OrderedRows } from "../../model/ordered-rows.ts";
import {
  createStoreState,
  isOnlyAppend,
  isSameAssignment,
  stateApplied,
  stateAssigned,
  stateCompacted,
  stateGivenUp,
  statePersisted,
  stateRecovered,
} from "../store-state.ts";
import {
  type ApplyOperations,
  type ClusterRecovery,
  type IdentityAssignment,
  type LogSizesView,
  type MemberBook,
  type PersistOperations,
  type StagedState,
  type Storage,
  type StoreIdentity,
} from "../types.ts";
import { createClosedError, createIdentityConflict } from "../storage-errors.ts";
import { WriteLatch } from "../write-latch.ts";

/**
 * Called before each write. A test or simulation may wait here, or throw the StorageError of a
 * failing disk.
 */
export type BeforeMemoryWrite = (write: { readonly sync: boolean }) => Promise<void>;

export interface MemoryStorageOptions {
  /** The simulated disk to open. By default, a new one is created. */
  readonly disk?: MemoryDisk;
  /** The store id that a new disk gets. By default, it is random. */
  readonly storeId?: string;
}

export interface MemoryStorageDependencies {
  readonly beforeWrite?: BeforeMemoryWrite;
  readonly crashPoint?: CrashPointHook<StorageCrashPoint>;
}

/**
 * A Storage without a disk, for tests, simulation and anyone who can afford to lose the data. It
 * has the same contract and errors as the durable one, and passes the same tests.
 */
export class MemoryStorage implements Storage {
  readonly appliesDuringSync = true;
  readonly #disk: MemoryDisk;
  readonly #beforeWrite: BeforeMemoryWrite;
  readonly #crashPoint: CrashPointHook<StorageCrashPoint>;
  readonly #latch = new WriteLatch();
  readonly #sizes = new LogSizes();
  #image: MemoryImage;
  #generationHighest: number;
  #closed = false;

  /** @throws InvariantError if another store uses the disk. */
  constructor(options: MemoryStorageOptions = {}, dependencies: MemoryStorageDependencies = {}) {
    this.#disk = options.disk ?? new MemoryDisk();
    this.#disk.acquire();
    this.#beforeWrite = dependencies.beforeWrite ?? ((): Promise<void> => Promise.resolve());
    this.#crashPoint = dependencies.crashPoint ?? NO_CRASH_POINTS;
    const found = this.#disk.image;
    this.#image =
      found === null
        ? createImage(options.storeId ?? randomUUID())
        : { ...found, staged: new Map() };
    this.#disk.write(this.#image, { sync: true });
    this.#sizes.append(this.#image.entries.slice(0, this.#image.entryCount));
    this.#generationHighest = this.#image.state.log.generation;
  }

  identity(): StoreIdentity {
    return this.#image.state.identity;
  }

  initialState(): InitialState {
    const { hardState, applied } = this.#image.state;
    return { hardState, confState: applied.confState };
  }

  memberBook(): MemberBook {
    return this.#image.state.applied.memberBook;
  }

  appliedIndex(): LogIndex {
    return this.#image.state.applied.index;
  }

  firstIndex(): LogIndex {
    return this.#image.state.log.firstIndex;
  }

  lastIndex(): LogIndex {
    return this.#image.state.log.lastIndex;
  }

  term(index: LogIndex): TermResult {
    this.#checkOpen();
    const { log } = this.#image.state;
    if (index === log.firstIndex - 1) {
      return { kind: "term", term: log.previousTerm };
    }
    const failure = whyNotReadable(log, { low: index, high: index + 1 });
    return failure === null ? { kind: "term", term: this.#entry(index).term } : { kind: failure };
  }

  entries(low: LogIndex, high: LogIndex, maxBytes: number): EntriesResult {
    this.#checkOpen();
    const { log } = this.#image.state;
    const failure = whyNotReadable(log, { low, high });
    if (failure !== null) {
      return { kind: failure };
    }
    const start = low - log.firstIndex;
    return limitEntries(this.#image.entries.slice(start, start + high - low), maxBytes);
  }

  snapshot(): Snapshot | null {
    const { index, term, confState, isMissing } = this.#image.state.applied;
    if (isMissing === true) {
      return null;
    }
    return { metadata: { index, term, confState }, data: EMPTY_BYTES };
  }

  async assign(assignment: IdentityAssignment): Promise<void> {
    await this.#write("assign", async () => {
      const { state } = this.#image;
      if (isSameAssignment(state.identity, assignment)) {
        return;
      }
      if (state.identity.kind === "assigned") {
        throw createIdentityConflict(state.identity, assignment);
      }
      const rows = this.#image.rows.written(assignment.initial?.rows?.writes ?? []);
      this.#crashPoint("before-assign");
      await this.#commit({ ...this.#image, state: stateAssigned(state, assignment), rows }, true);
      this.#crashPoint("after-assign");
    });
  }

  async recover(recovery: ClusterRecovery): Promise<void> {
    await this.#write("recover", async () => {
      const { state, entries, entryCount } = this.#image;
      const replaced = new Map(recovery.replaced.map((entry) => [entry.index, entry]));
      const image = {
        ...this.#image,
        state: stateRecovered(state, recovery),
        entries: [
          ...entries.slice(0, entryCount).map((entry) => replaced.get(entry.index) ?? entry),
          ...recovery.appended,
        ],
        entryCount: entryCount + recovery.appended.length,
      };
      this.#crashPoint("before-recover");
      await this.#commit(image, true);
      this.#crashPoint("after-recover");
      this.#sizes.append(recovery.appended);
    });
  }

  async writeBatch(operations: PersistOperations): Promise<void> {
    const isAppend = isOnlyAppend(this.#image.state, operations);
    await this.#write(isAppend ? "append" : "writeBatch", async () => {
      const image = imagePersisted(this.#image, operations);
      this.#crashPoint("before-persist");
      const { mustSync, entries } = operations;
      await (isAppend
        ? this.#append(image, operations)
        : this.#commit(image, mustSync, entries.length));
      this.#crashPoint("after-persist-write");
      if (operations.snapshot !== null) {
        this.#sizes.clear();
      }
      this.#sizes.append(operations.entries);
    });
  }

  async apply(operations: ApplyOperations): Promise<void> {
    await this.#write("apply", async () => {
      const state = stateApplied(this.#image.state, operations);
      const rows = this.#image.rows.written(operations.stateWrites);
      this.#crashPoint("before-apply");
      const [image, sync] = [{ ...this.#image, state, rows }, operations.confState !== null];
      await (this.#latch.isAppending
        ? this.#applyDuringSync(image, sync)
        : this.#commit(image, sync));
      this.#crashPoint("after-apply");
    });
  }

  async giveUpState(): Promise<void> {
    await this.#write("giveUpState", async () => {
      const state = stateGivenUp(this.#image.state);
      this.#crashPoint("before-give-up");
      await this.#commit({ ...this.#image, state, rows: OrderedRows.EMPTY }, true);
      this.#crashPoint("after-give-up");
    });
  }

  isStateMissing(): boolean {
    return this.#image.state.applied.isMissing === true;
  }

  async compact(index: LogIndex): Promise<void> {
    await this.#write("compact", async () => {
      const { state, entries, entryCount } = this.#image;
      if (index < state.log.firstIndex) {
        return;
      }
      const { term } = this.#entry(index);
      const kept = entries.slice(index + 1 - state.log.firstIndex, entryCount);
      await this.#commit(
        {
          ...this.#image,
          state: stateCompacted(state, { index, term }),
          entries: kept,
          entryCount: kept.length,
        },
        false,
      );
      this.#sizes.compact(index + 1);
    });
  }

  logSizes(): LogSizesView {
    return this.#sizes;
  }

  async stage(): Promise<StagedState> {
    this.#checkOpen();
    this.#generationHighest += 1;
    const generation = this.#generationHighest;
    await this.#writeStaged(generation, OrderedRows.EMPTY);
    return {
      generation,
      write: async (writes: readonly KeyValueWrite[]): Promise<void> => {
        const rows = this.#image.staged.get(generation);
        assert(
          rows !== undefined,
          "generation {} is discarded or has become the state",
          generation,
        );
        await this.#writeStaged(generation, rows.written(writes));
      },
      discard: async (): Promise<void> => {
        assert(
          generation !== this.#image.state.log.generation,
          "generation {} has become the state",
          generation,
        );
        await this.#writeStaged(generation, null);
      },
    };
  }

  readRows({ keys, bytesMax }: RowsRequest): readonly RowRead[] {
    this.#checkOpen();
    const { rows } = this.#image;
    let bytes = 0;
    return keys.map((key) => {
      if (bytes >= bytesMax) {
        return undefined;
      }
      const value = rows.get(key);
      bytes += value?.byteLength ?? 0;
      return value;
    });
  }

  stateView(): KeyValueView & { readonly appliedIndex: LogIndex } {
    this.#checkOpen();
    return createView(this.#image.rows, this.#image.state.applied.index);
  }

  usage(): { readonly diskBytes: number; readonly memoryBytes: number } {
    const { entries, entryCount } = this.#image;
    let memoryBytes = 0;
    for (const entry of entries.slice(0, entryCount)) {
      memoryBytes += entryPayloadBytes(entry);
    }
    return { diskBytes: 0, memoryBytes };
  }

  close(): Promise<void> {
    if (!this.#closed) {
      this.#closed = true;
      this.#disk.release();
    }
    return Promise.resolve();
  }

  #entry(index: LogIndex): Entry {
    const entry = this.#image.entries[index - this.#image.state.log.firstIndex];
    assert(entry !== undefined, "entry {} must be in the log", index);
    return entry;
  }

  async #write(name: string, write: () => Promise<void>): Promise<void> {
    this.#checkOpen();
    await this.#latch.exclusive(name, write);
  }

  /**
   * Writes new contents to the simulated disk. Reads see them only once the write is complete. Rows
   * of an incoming snapshot that were written meanwhile are kept.
   */
  async #commit(image: MemoryImage, sync: boolean, appendedCount = 0): Promise<void> {
    this.#disk.begin({ ...image, staged: this.#image.staged }, appendedCount);
    await this.#latch.run(() => this.#beforeWrite({ sync }));
    this.#disk.end();
    const staged = new Map(this.#image.staged);
    staged.delete(image.state.log.generation);
    this.#image = { ...image, staged };
    this.#disk.write(this.#image, { sync });
  }

  /** As on a real disk, the sync does not cover the entries that are applied while it runs. */
  async #append(image: MemoryImage, { mustSync, entries }: PersistOperations): Promise<void> {
    const before = this.#image.state;
    this.#disk.begin(image, entries.length);
    await this.#latch.run(() => this.#beforeWrite({ sync: mustSync }));
    this.#disk.end();
    const hasApplied = this.#image.state !== before;
    this.#image = withLogOf(image, this.#image);
    this.#disk.write(hasApplied ? image : this.#image, { sync: mustSync });
    if (hasApplied) {
      this.#disk.write(this.#image, { sync: false });
    }
  }

  async #applyDuringSync(image: MemoryImage, sync: boolean): Promise<void> {
    await this.#latch.run(() => this.#beforeWrite({ sync }));
    this.#image = { ...withLogOf(this.#image, image), staged: this.#image.staged };
    this.#disk.write(this.#image, { sync });
  }

  async #writeStaged(generation: number, rows: OrderedRows | null): Promise<void> {
    this.#checkOpen();
    await this.#latch.run(async () => {
      await this.#beforeWrite({ sync: false });
      const staged = new Map(this.#image.staged);
      if (rows === null) {
        staged.delete(generation);
      } else {
        staged.set(generation, rows);
      }
      this.#image = { ...this.#image, staged };
      this.#disk.write(this.#image, { sync: false });
    });
  }

  #checkOpen(): void {
    if (this.#closed) {
      throw createClosedError();
    }
  }
}

function createImage(storeId: string): MemoryImage {
  return {
    state: createStoreState(storeId),
    entries: [],
    entryCount: 0,
    rows: OrderedRows.EMPTY,
    staged: new Map(),
  };
}

function withLogOf({ state, entries, entryCount }: MemoryImage, rest: MemoryImage): MemoryImage {
  return { ...rest, state: { ...rest.state, log: state.log }, entries, entryCount };
}

function imagePersisted(image: MemoryImage, operations: PersistOperations): MemoryImage {
  const state = statePersisted(image.state, operations);
  let { rows } = image;
  let entries = image.entries;
  let kept = image.entryCount;
  if (operations.snapshot !== null) {
    const staged = image.staged.get(operations.snapshot.generation);
    assert(
      staged !== undefined,
      "generation {} was never staged, or is discarded",
      operations.snapshot.generation,
    );
    rows = staged;
    entries = [];
    kept = 0;
  }
  const first = operations.entries[0];
  if (first !== undefined) {
    kept = first.index - state.log.firstIndex;
    // Older versions of the simulated disk's contents share the array of log entries, and must not
    // change. So the array is copied unless the new entries go at its very end.
    if (kept !== entries.length) {
      entries = entries.slice(0, kept);
    }
    entries.push(...operations.entries);
    kept = entries.length;
  }
  return { ...image, state, rows, entries, entryCount: kept };
}

function createView(
  rows: OrderedRows,
  appliedIndex: LogIndex,
): KeyValueView & { readonly appliedIndex: LogIndex } {
  let isOpen = true;
  const open = (): OrderedRows => {
    assert(isOpen, "a closed view must not be read");
    return rows;
  };
  return {
    appliedIndex,
    get: (key: Uint8Array): Uint8Array | null => open().get(key),
    scan: (range: ScanRange) => open().scan(range),
    close: (): void => {
      isOpen = false;
    },
  };
}
