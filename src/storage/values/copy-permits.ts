import type { OpenReaders, Reader } from "../readers/open-readers.ts";
import type { PinnedSpace } from "../readers/reader-choice.ts";
import { resumeBytesOf } from "../space/space-watch.ts";
import type { StorageSpace } from "../types.ts";
import { MIB } from "../../utils/byte-units.ts";

/**
 * When the garbage collector copies large values, it always leaves this share of the volume's
 * safety margin (the disk space kept free of new data) for RocksDB, clamped to FLOOR_BYTES_MIN and
 * FLOOR_BYTES_MAX.
 */
const FLOOR_SHARE = 1 / 8;
const FLOOR_BYTES_MIN = 4 * MIB;
const FLOOR_BYTES_MAX = 32 * MIB;

interface Postponed {
  /**
   * The disk space that garbage collection would free by copying the live values out of this file
   * of large values and deleting it.
   */
  readonly unusedBytes: number;
  /**
   * The read snapshots that still needed this file of large values when its garbage collection was
   * first postponed. The collection waits for these to close, but not for snapshots opened later.
   */
  readonly awaited: readonly WeakRef<Reader>[];
}

/**
 * Decides whether the garbage collector may copy the live values out of a file of large values now.
 * Until the file is deleted, the copies only take more space, and a read snapshot that needs the
 * file delays its deletion.
 */
export class CopyPermits {
  readonly #readers: OpenReaders;
  readonly #postponed = new Map<number, Postponed>();

  constructor(dependencies: { readonly readers: OpenReaders }) {
    this.#readers = dependencies.readers;
  }

  get hasPostponed(): boolean {
    return this.#postponed.size > 0;
  }

  /**
   * Returns whether the garbage collector may copy the live values of a file now. If not, the
   * file's collection counts as postponed until `forget` is called.
   */
  mayCopy(
    file: number,
    facts: {
      readonly space: StorageSpace;
      readonly copyBytes: number;
      readonly unusedBytes: number;
    },
  ): boolean {
    const { space, copyBytes, unusedBytes } = facts;
    const leftBytes = space.freeBytes - copyBytes;
    const holders = this.#readers.lasting().filter((reader) => reader.mayNeed(file));
    const awaited = this.#postponed.get(file)?.awaited ?? holders.map((one) => new WeakRef(one));
    // Garbage collection copies a file's live values elsewhere and then deletes the file. If no
    // read snapshot needs the file, it can be deleted right away, so the copies may use the disk
    // space that is normally kept free; that is the only way to free space on a nearly full volume.
    // Otherwise the copies must fit without that space, and the collection waits for the snapshots
    // that were open at its first attempt. It does not wait for later ones, because overlapping
    // snapshots could delay it for ever.
    const isAllowed =
      holders.length === 0
        ? leftBytes >= floorBytesOf(space)
        : leftBytes >= resumeBytesOf(space) &&
          !holders.some((holder) => awaited.some((one) => one.deref() === holder));
    if (!isAllowed) {
      this.#postponed.set(file, { unusedBytes, awaited });
    }
    return isAllowed;
  }

  forget(file: number): void {
    this.#postponed.delete(file);
  }

  /**
   * Returns, for each file whose garbage collection is postponed, the space that it could free and
   * the read snapshots that prevent it.
   */
  pinnedSpace(): readonly PinnedSpace<Reader>[] {
    const readers = this.#readers.lasting();
    return [...this.#postponed].map(([file, { unusedBytes }]) => ({
      bytes: unusedBytes,
      holders: readers.filter((reader) => reader.mayNeed(file)),
    }));
  }
}

function floorBytesOf({ marginBytes }: StorageSpace): number {
  return Math.min(Math.max(marginBytes * FLOOR_SHARE, FLOOR_BYTES_MIN), FLOOR_BYTES_MAX);
}
