import type { OpenReaders, Reader } from "../readers/open-readers.ts";
import type { HeldSpace } from "../readers/reader-choice.ts";
import { resumeBytesOf } from "../space/space-watch.ts";
import type { StorageSpace } from "../types.ts";
import { MIB } from "../../utils/byte-units.ts";

/** A copy always leaves this share of the margin free for RocksDB, within the two limits below. */
const FLOOR_SHARE = 1 / 8;
const FLOOR_BYTES_MIN = 4 * MIB;
const FLOOR_BYTES_MAX = 32 * MIB;

interface Postponed {
  /** The space that rewriting the file would free. */
  readonly unusedBytes: number;
  /** The readers that needed the file when it was first postponed. */
  readonly awaited: readonly WeakRef<Reader>[];
}

/**
 * Decides whether the collector may copy the values of a file now. Until the file is deleted, the
 * copies only take more space, and a reader that needs the file delays its deletion.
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

  /** If the answer is no, the file counts as postponed until `forget` is called. */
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
    // On a nearly full volume, a short loan from the margin is the only way to free space. With
    // enough space, later readers are not awaited: if they overlap, there would be no end to it.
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

  /** The space that the collector could free if these readers had finished. */
  heldSpace(): readonly HeldSpace<Reader>[] {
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
