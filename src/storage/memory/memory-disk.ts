import type { Entry } from "../../raft/types.ts";
import { assert } from "../../utils/assert.ts";
import type { OrderedRows } from "../../model/ordered-rows.ts";
import { type StoreState, stateTorn } from "../store-state.ts";

/**
 * The contents of a MemoryStorage at one moment. Immutable, so that a crash can return to any
 * earlier one.
 */
export interface MemoryImage {
  readonly state: StoreState;
  /**
   * The Raft log on the simulated disk. Later versions of the disk's contents may share this array
   * and append to it, so only its first `entryCount` entries belong to this version.
   */
  readonly entries: Entry[];
  readonly entryCount: number;
  readonly rows: OrderedRows;
  /**
   * The rows of snapshots that are being received, by the generation number that each was given.
   * Nothing reads them before they are installed.
   */
  readonly staged: ReadonlyMap<number, OrderedRows>;
}

/**
 * The simulated disk keeps one version of its contents for each unsynced write, so that a crash can
 * return to any of them. Beyond this many versions, the oldest becomes durable, as would happen on
 * a real disk.
 */
const UNSYNCED_IMAGES_MAX = 1024;

/**
 * The disk of a MemoryStorage, for tests and simulation. It outlives the store that uses it, and
 * loses unsynced writes in a crash.
 */
export class MemoryDisk {
  #durable: MemoryImage | null = null;
  #unsynced: MemoryImage[] = [];
  #inFlight: MemoryImage | null = null;
  #inFlightEntries = 0;
  #isOpen = false;

  /** The simulated disk's contents after the last write, synced or not; null on a new disk. */
  get image(): MemoryImage | null {
    return this.#unsynced.at(-1) ?? this.#durable;
  }

  /** The simulated disk's contents that survive any crash; null on a new disk. */
  get durable(): MemoryImage | null {
    return this.#durable;
  }

  /**
   * The simulated disk's contents once the write in progress completes. After a crash the disk may
   * have all of that write or nothing.
   */
  get inFlight(): MemoryImage | null {
    return this.#inFlight;
  }

  /** The number of unsynced writes, which a crash may lose. */
  get unsyncedCount(): number {
    return this.#unsynced.length;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  acquire(): void {
    assert(!this.#isOpen, "a memory disk is open in one store at a time");
    this.#isOpen = true;
  }

  release(): void {
    this.#isOpen = false;
  }

  /**
   * Begins a write after which the disk's contents are `image`. The write appends the last
   * `entryCount` log entries of `image`.
   */
  begin(image: MemoryImage, entryCount: number): void {
    this.#inFlight = image;
    this.#inFlightEntries = entryCount;
  }

  end(): void {
    this.#inFlight = null;
  }

  write(image: MemoryImage, { sync }: { readonly sync: boolean }): void {
    if (sync) {
      this.#durable = image;
      this.#unsynced = [];
      return;
    }
    this.#unsynced.push(image);
    if (this.#unsynced.length > UNSYNCED_IMAGES_MAX) {
      this.#durable = this.#unsynced.shift() ?? this.#durable;
    }
  }

  /**
   * Simulates a killed process or a power failure. The store that used this disk must not be used
   * any more.
   *
   * The oldest `unsyncedKept` writes that were not synced survive, complete and in order, as with a
   * write-ahead log. If all of them survive and `inFlightKept` is set, the write in progress
   * survives too, but loses the last `tornEntries` log entries that it appends. That can happen to
   * the real store, which writes the data of large entries to a separate file, outside RocksDB's
   * atomic write.
   */
  crash({
    unsyncedKept,
    inFlightKept = false,
    tornEntries = 0,
  }: {
    readonly unsyncedKept: number;
    readonly inFlightKept?: boolean;
    readonly tornEntries?: number;
  }): void {
    const kept = this.#unsynced.slice(0, unsyncedKept);
    const isWhole = kept.length === this.#unsynced.length;
    this.#durable =
      (inFlightKept && isWhole ? this.#tornInFlight(tornEntries) : null) ??
      kept.at(-1) ??
      this.#durable;
    this.#unsynced = [];
    this.#inFlight = null;
    this.#isOpen = false;
  }

  #tornInFlight(tornEntries: number): MemoryImage | null {
    const image = this.#inFlight;
    const torn = Math.min(tornEntries, this.#inFlightEntries);
    if (image === null || torn === 0) {
      return image;
    }
    const { state, entryCount } = image;
    return {
      ...image,
      state: stateTorn(state, state.log.lastIndex - torn + 1),
      entryCount: entryCount - torn,
    };
  }
}
