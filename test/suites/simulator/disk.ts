import type { EntriesResult, InitialState, TermResult } from "../../../src/raft/storage.ts";
import type { LogIndex, Snapshot } from "../../../src/raft/types.ts";
import { MemoryDisk, type MemoryImage } from "../../../src/storage/memory/memory-disk.ts";
import { MemoryStorage } from "../../../src/storage/memory/memory-storage.ts";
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
  StoreIdentity,
} from "../../../src/storage/types.ts";
import {
  createStoreState,
  FIRST_GENERATION,
  isFilled,
  stateAssigned,
  stateFilled,
} from "../../../src/storage/store-state.ts";
import { StorageError } from "../../../src/storage/types.ts";
import type {
  KeyValueView,
  KeyValueWrite,
  RowRead,
  RowsRequest,
} from "../../../src/model/key-value.ts";
import { assert } from "../../../src/utils/assert.ts";
import { FORMAT_VERSIONS } from "../../../src/model/format-versions.ts";
import { OrderedRows } from "../../../src/model/ordered-rows.ts";
import type { Random } from "../../support/random.ts";
import { SimChecks } from "./damage/sim-checks.ts";
import { VolumeDamage } from "./damage/volume-damage.ts";

/** Far above what a simulated write takes. */
const MARGIN_BYTES = 2 ** 40;

/**
 * `failing`: the next write ends all writing of this life. `full`: every write does, until it is
 * good again.
 */
export type VolumeHealth = "good" | "failing" | "full";

export interface SimVolumeOptions {
  readonly storeId: string;
  /** It has no room for a second copy of the state. */
  readonly isSmall: boolean;
  /** Of a sync, on average. */
  readonly syncMeanUs: number;
  /** Percent of the writes without a sync that take time at all. */
  readonly slowWritePercent: number;
}

/** What of the process that has a volume open matters to it. */
export interface VolumeUser {
  readonly isDead: boolean;
  sleep(delayUs: number): Promise<void>;
}

/** Told of each write, before the store is asked and after it has written. */
export interface StorageObserver {
  persisting(operations: PersistOperations): void;
  persisted(operations: PersistOperations): void;
  applying(operations: ApplyOperations): void;
  applied(operations: ApplyOperations): void;
  compacted(index: LogIndex): void;
  gaveUp(): void;
}

/**
 * A disk that outlives its processes. What was written and not synced may be gone after a crash, a
 * suffix of whole batches.
 */
export class SimVolume {
  readonly storeId: string;
  readonly isSmall: boolean;
  readonly damage: VolumeDamage = new VolumeDamage();
  readonly #options: SimVolumeOptions;
  readonly #random: Random;
  #disk = new MemoryDisk();
  readonly #copies: MemoryImage[] = [];
  health: VolumeHealth = "good";
  /** How much slower than usual. */
  slowness = 1;
  /** The writes that wait for a hung disk, or null while the disk works. */
  #hungWrites: (() => void)[] | null = null;

  constructor(options: SimVolumeOptions, dependencies: { readonly random: Random }) {
    this.storeId = options.storeId;
    this.isSmall = options.isSmall;
    this.#options = options;
    this.#random = dependencies.random;
  }

  /**
   * No write completes until `release`, even if the process is restarted meanwhile. The returned
   * function ends this hang, but not one that has begun since.
   */
  hang(): () => void {
    const hung = [...(this.#hungWrites ?? [])];
    this.#hungWrites = hung;
    return () => {
      if (this.#hungWrites === hung) {
        this.release();
      }
    };
  }

  release(): void {
    for (const resume of this.#hungWrites ?? []) {
      resume();
    }
    this.#hungWrites = null;
  }

  /** What no crash can take away. */
  get durable(): MemoryImage | null {
    return this.#disk.durable;
  }

  /** What was written last. */
  get written(): MemoryImage | null {
    return this.#disk.image;
  }

  get identity(): StoreIdentity {
    return this.#disk.image?.state.identity ?? { kind: "unassigned", storeId: this.storeId };
  }

  /**
   * As a snapshot of a volume is taken: of one moment, whatever runs on it. Not of an empty log: a
   * cluster that begins anew from there uses its first terms again.
   */
  keepCopy(): void {
    const { durable } = this.#disk;
    if (durable !== null && durable.entryCount > 0 && durable !== this.#copies.at(-1)) {
      this.#copies.push(durable);
    }
  }

  get copies(): readonly MemoryImage[] {
    return this.#copies;
  }

  /** The process must not run. */
  putBack(copy: MemoryImage): void {
    this.#disk = new MemoryDisk();
    this.#disk.write(copy, { sync: true });
  }

  /** Gives an empty volume its identity before anybody runs on it, as if that had been long ago. */
  assign(assignment: IdentityAssignment): void {
    this.#disk.write(
      {
        state: stateAssigned(createStoreState(this.storeId), assignment),
        entries: [],
        entryCount: 0,
        rows: OrderedRows.EMPTY,
        staged: new Map(),
      },
      { sync: true },
    );
  }

  /** As `raftctl snapshot restore` does it with an empty volume that no process uses. */
  fill(rows: OrderedRows): void {
    const filling = { generation: FIRST_GENERATION + 1, formatVersion: FORMAT_VERSIONS.min };
    const state = stateFilled(createStoreState(this.storeId), filling);
    this.#disk.write(
      { state, entries: [], entryCount: 0, rows, staged: new Map() },
      { sync: true },
    );
  }

  /** It holds a restored snapshot with which no cluster has begun. */
  get isFilled(): boolean {
    const { image } = this.#disk;
    return image !== null && isFilled(image.state);
  }

  open(user: VolumeUser, observer: StorageObserver): SimStorage {
    const inner = new MemoryStorage(
      { disk: this.#disk, storeId: this.storeId },
      { beforeWrite: async ({ sync }) => await this.#write(user, sync) },
    );
    const disk = this.#disk;
    const image = (): MemoryImage => {
      assert(disk.image !== null, "a disk has an image once it is open");
      return disk.image;
    };
    const { damage, isSmall } = this;
    const checks = new SimChecks({
      damage,
      image,
      isFull: () => this.health === "full",
      access: () => user.sleep(this.#options.syncMeanUs * this.slowness),
    });
    return new SimStorage(inner, { user, observer, isSmall, checks });
  }

  /** The process has died. Returns how many unsynced writes are gone. */
  crash(): number {
    const { unsyncedCount } = this.#disk;
    const unsyncedKept = this.#random.weighted([
      [4, 0],
      [3, this.#random.below(unsyncedCount + 1)],
      [3, unsyncedCount],
    ]);
    this.#disk.crash({
      unsyncedKept,
      inFlightKept: this.#random.chance(50),
      tornEntries: this.#random.weighted([
        [3, 0],
        [1, 1 + this.#random.below(8)],
      ]),
    });
    // What the dead life still holds is not this disk any more.
    const { durable } = this.#disk;
    this.#disk = new MemoryDisk();
    if (durable !== null) {
      this.#disk.write(durable, { sync: true });
    }
    this.damage.crashed(durable);
    return unsyncedCount - unsyncedKept;
  }

  async #write(user: VolumeUser, sync: boolean): Promise<void> {
    const { syncMeanUs, slowWritePercent } = this.#options;
    if (sync || this.#random.chance(slowWritePercent)) {
      await user.sleep((1 + this.#random.exponential(syncMeanUs)) * this.slowness);
    }
    while (this.#hungWrites !== null) {
      await new Promise<void>((resolve) => {
        this.#hungWrites?.push(resolve);
      });
      // A process that has died or is paused must not go on with its write.
      await user.sleep(0);
    }
    const { health } = this;
    if (health === "good") {
      return;
    }
    if (health === "failing") {
      this.health = "good";
      throw new StorageError("the simulated disk has failed a write", { code: "WRITE_FAILED" });
    }
    throw new StorageError("the simulated disk is full", { code: "DISK_FULL" });
  }
}

/** A process's view of its volume; nothing is written any more once the process is dead. */
export class SimStorage implements Storage {
  /** Reads of this store meet no damage. */
  readonly inner: MemoryStorage;
  readonly checks: SimChecks;
  readonly appliesDuringSync: boolean;
  readonly #user: VolumeUser;
  readonly #observer: StorageObserver;
  readonly #isSmall: boolean;
  readonly #staged = new Set<number>();

  constructor(
    inner: MemoryStorage,
    dependencies: {
      readonly user: VolumeUser;
      readonly observer: StorageObserver;
      readonly isSmall: boolean;
      readonly checks: SimChecks;
    },
  ) {
    this.#isSmall = dependencies.isSmall;
    // Small volumes also stand for the stores of users, which get one write at a time.
    this.appliesDuringSync = !dependencies.isSmall;
    this.inner = inner;
    this.checks = dependencies.checks;
    this.#user = dependencies.user;
    this.#observer = dependencies.observer;
  }

  identity(): StoreIdentity {
    return this.inner.identity();
  }
  initialState(): InitialState {
    return this.inner.initialState();
  }
  entries(low: LogIndex, high: LogIndex, maxBytes: number): EntriesResult {
    return this.checks.checkEntries(this.inner.entries(low, high, maxBytes));
  }
  term(index: LogIndex): TermResult {
    return this.inner.term(index);
  }
  firstIndex(): LogIndex {
    return this.inner.firstIndex();
  }
  lastIndex(): LogIndex {
    return this.inner.lastIndex();
  }
  snapshot(): Snapshot | null {
    return this.inner.snapshot();
  }
  memberBook(): MemberBook {
    return this.inner.memberBook();
  }
  appliedIndex(): LogIndex {
    return this.inner.appliedIndex();
  }
  readRows(request: RowsRequest): readonly RowRead[] {
    return this.inner.readRows(request);
  }
  stateView(): KeyValueView & { readonly appliedIndex: LogIndex } {
    return this.checks.checkView(this.inner.stateView());
  }
  logSizes(): LogSizesView {
    return this.inner.logSizes();
  }
  usage(): { readonly diskBytes: number; readonly memoryBytes: number } {
    return this.inner.usage();
  }
  isStateMissing(): boolean {
    return this.inner.isStateMissing();
  }
  /** More than enough for writes, always. */
  space(): StorageSpace {
    const isCramped = this.#isSmall && this.#staged.size > 0 && !this.inner.isStateMissing();
    return {
      volumeBytes: 16 * MARGIN_BYTES,
      usedBytes: 0,
      freeBytes: (isCramped ? 1.2 : 8) * MARGIN_BYTES,
      marginBytes: MARGIN_BYTES,
      isShort: false,
      isSettling: false,
    };
  }
  close(): Promise<void> {
    return this.#user.isDead ? Promise.resolve() : this.inner.close();
  }

  async assign(assignment: IdentityAssignment): Promise<void> {
    await this.#write(() => this.inner.assign(assignment));
  }

  async recover(recovery: ClusterRecovery): Promise<void> {
    await this.#write(() => this.inner.recover(recovery));
  }

  async writeBatch(operations: PersistOperations): Promise<void> {
    this.#observer.persisting(operations);
    await this.#write(() => this.inner.writeBatch(operations));
    if (operations.snapshot !== null) {
      this.#staged.delete(operations.snapshot.generation);
    }
    this.#observer.persisted(operations);
  }

  async apply(operations: ApplyOperations): Promise<void> {
    this.#observer.applying(operations);
    await this.#write(() => this.inner.apply(operations));
    this.checks.noteWrites(operations.stateWrites);
    this.#observer.applied(operations);
  }

  async giveUpState(): Promise<void> {
    await this.#write(() => this.inner.giveUpState());
    this.#observer.gaveUp();
  }

  async compact(index: LogIndex): Promise<void> {
    await this.#write(() => this.inner.compact(index));
    this.#observer.compacted(index);
  }

  async stage(): Promise<StagedState> {
    const staged = await this.#write(() => this.inner.stage());
    this.#staged.add(staged.generation);
    return {
      generation: staged.generation,
      write: (writes: readonly KeyValueWrite[]) => {
        this.checks.noteWrites(writes, staged.generation);
        return this.#write(() => staged.write(writes));
      },
      discard: async () => {
        await this.#write(() => staged.discard());
        this.#staged.delete(staged.generation);
      },
    };
  }

  /** A dead process waits for ever: it is not there to be told anything. */
  async #write<T>(write: () => Promise<T>): Promise<T> {
    if (!this.#user.isDead) {
      const written = await write();
      if (!this.#user.isDead) {
        return written;
      }
    }
    return await new Promise<T>(() => undefined);
  }
}
