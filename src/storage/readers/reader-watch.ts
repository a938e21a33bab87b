import type { Logger } from "../../utils/logger.ts";
import { FULL_VOLUME_EVENTS, readerEnded } from "../space/full-volume.ts";
import { StorageError, type StorageSpace } from "../types.ts";
import type { OpenReaders, Reader } from "./open-readers.ts";
import { chooseReaders, type PinnedSpace, isCritical } from "./reader-choice.ts";
import { TableFiles, type Tables } from "./table-files.ts";

const LOOK_EVERY_MS = 1000;
/**
 * On a nearly full volume, how long the garbage collector of large values gets to free space by
 * itself before long-running reads are aborted. The same pause applies again after reads were
 * aborted.
 */
const PATIENCE_MS = 2000;
/**
 * The longest time that a nearly full volume keeps refusing writes for the sake of a read that
 * holds disk space but is about to finish, such as a backup.
 */
const SPARED_MS_MAX = 120_000;
/**
 * The speed of a long-running read is not judged until it has been open this long, since it says
 * little before.
 */
const JUDGED_AFTER_MS = 5000;
/**
 * The number of recent samples, one per second, over which the speed of a long-running read is
 * measured.
 */
const SPEED_LOOKS = 10;
/**
 * On a nearly full volume, long-running reads may be aborted to free disk space. That decision uses
 * the highest of this many recent samples of the free space, so that a brief dip aborts nothing.
 */
const FREE_SPACE_LOOKS = 10;

interface Progress {
  readonly atMs: number;
  readonly readBytes: number;
}

interface Watched {
  /**
   * The size of the store when the progress of this long-running read was first measured. It is
   * about the most that the read can have to cover, so it is used to estimate when the read will
   * finish.
   */
  readonly storeBytes: number;
  /** The most recent samples of how many bytes this long-running read has read, oldest first. */
  readonly progress: Progress[];
  /**
   * The RocksDB table files that the reader's iterator may keep on disk, or null until they are
   * known.
   */
  tables: ReadonlySet<number> | null;
}

export interface ReaderWatchDependencies {
  readonly readers: OpenReaders;
  /**
   * Returns the unused space in files of large values that garbage collection cannot free yet,
   * because open read snapshots still need those files.
   */
  readonly postponed: () => readonly PinnedSpace<Reader>[];
  readonly logger: Logger;
}

/**
 * Aborts the readers (open read snapshots) that hold back the disk space which a nearly full volume
 * needs to accept writes.
 */
export class ReaderWatch {
  readonly #dependencies: ReaderWatchDependencies;
  readonly #tableFiles: TableFiles;
  #watched = new Map<Reader, Watched>();
  #obsolete: Tables["obsolete"] = new Map();
  #readingTables: Promise<void> | null = null;
  #hasWarned = false;
  #lookedAtMs = -Infinity;
  /**
   * The time since which writes have been refused for lack of disk space although aborting
   * long-running reads would help.
   */
  #blockedSinceMs: number | null = null;
  #endedAtMs = -Infinity;
  /** The most recent samples of the free space since the volume became short of space. */
  #recentFreeBytes: readonly number[] = [];

  constructor({ path }: { readonly path: string }, dependencies: ReaderWatchDependencies) {
    this.#dependencies = dependencies;
    this.#tableFiles = new TableFiles(path);
  }

  /**
   * Samples the free disk space and the progress of long-running reads, and aborts reads if a
   * nearly full volume needs the space that they hold. The store's single writer calls this between
   * its writes. It never waits for the disk.
   */
  look(measured: StorageSpace): void {
    const now = performance.now();
    if (now - this.#lookedAtMs < LOOK_EVERY_MS) {
      return;
    }
    this.#lookedAtMs = now;
    const space = this.#withoutDips(measured);
    this.#follow(space, now);
    if (space.isShort) {
      this.#dependencies.readers.renewCurrent();
    }
    const pinned = space.isShort ? this.#pinnedSpace() : [];
    if (!space.isShort || chooseReaders(pinned, { space, isSpared: () => false }).size === 0) {
      this.#blockedSinceMs = null;
      return;
    }
    this.#blockedSinceMs ??= now;
    if (now - Math.max(this.#blockedSinceMs, this.#endedAtMs) >= PATIENCE_MS) {
      const waitMs = isCritical(space) ? 0 : this.#blockedSinceMs + SPARED_MS_MAX - now;
      this.#endReaders(pinned, { space, waitMs });
    }
  }

  async close(): Promise<void> {
    await this.#readingTables;
  }

  /**
   * Replaces the free disk space by the highest recent sample. Flushing memtables takes much of the
   * remaining space for a moment, which must not cause a read to be aborted.
   */
  #withoutDips(space: StorageSpace): StorageSpace {
    const recent = [...this.#recentFreeBytes, space.freeBytes].slice(-FREE_SPACE_LOOKS);
    this.#recentFreeBytes = space.isShort ? recent : [];
    return space.isShort ? { ...space, freeBytes: Math.max(...recent) } : space;
  }

  #follow(space: StorageSpace, now: number): void {
    const watched = new Map<Reader, Watched>();
    for (const reader of this.#dependencies.readers.lasting()) {
      const one = this.#watched.get(reader) ?? {
        storeBytes: space.usedBytes,
        progress: [{ atMs: reader.openedAtMs, readBytes: 0 }],
        tables: null,
      };
      one.progress.push({ atMs: now, readBytes: reader.readBytes });
      one.progress.splice(0, one.progress.length - SPEED_LOOKS - 1);
      watched.set(reader, one);
    }
    this.#watched = watched;
    if (watched.size > 0) {
      this.#readingTables ??= this.#readTables().finally(() => {
        this.#readingTables = null;
      });
    }
  }

  async #readTables(): Promise<void> {
    try {
      const { live, obsolete } = await this.#tableFiles.read();
      const all = [...this.#watched.values()];
      // An open read snapshot keeps on disk the SST files that were live when it began. If no
      // snapshot seen earlier accounts for an obsolete file, the newly seen snapshots are assumed
      // to keep it: RocksDB compacted it after they began, but before they were first sampled.
      const unexplained = [...obsolete.keys()].filter(
        (table) => !all.some(({ tables }) => tables?.has(table) === true),
      );
      const tables = new Set([...live, ...unexplained]);
      for (const one of all) {
        one.tables ??= tables;
      }
      this.#obsolete = obsolete;
    } catch (error) {
      // A failure to find out which SST files the open read snapshots keep is only logged, once.
      // The store works without that knowledge, and if the disk is broken, the store's own writes
      // will fail.
      if (!this.#hasWarned) {
        this.#hasWarned = true;
        this.#dependencies.logger.warn("the table files that readers keep cannot be found", {
          error,
        });
      }
    }
  }

  /**
   * Aborts as many long-running reads as needed to free disk space, but spares those that will
   * probably finish within `waitMs`.
   */
  #endReaders(
    pinned: readonly PinnedSpace<Reader>[],
    facts: { readonly space: StorageSpace; readonly waitMs: number },
  ): void {
    const { space, waitMs } = facts;
    const chosen = chooseReaders(pinned, {
      space,
      isSpared: (reader) => {
        const watched = this.#watched.get(reader);
        const isNew = performance.now() - reader.openedAtMs < JUDGED_AFTER_MS;
        return watched === undefined || (isNew && waitMs > 0) || willFinish(watched, waitMs);
      },
    });
    for (const [reader, heldBytes] of chosen) {
      this.#endedAtMs = performance.now();
      this.#dependencies.logger.warn(FULL_VOLUME_EVENTS.readerEnded, {
        heldBytes,
        readBytes: reader.readBytes,
        openSeconds: Math.round((this.#endedAtMs - reader.openedAtMs) / 1000),
        freeBytes: space.freeBytes,
      });
      reader.end(new StorageError(readerEnded(space, heldBytes), { code: "READER_ENDED" }));
    }
  }

  #pinnedSpace(): readonly PinnedSpace<Reader>[] {
    const files = new Map<number, { readonly bytes: number; readonly holders: Reader[] }>();
    for (const reader of this.#watched.keys()) {
      for (const [file, bytes] of reader.pinnedFiles) {
        const pinned = files.get(file) ?? { bytes, holders: [] };
        pinned.holders.push(reader);
        files.set(file, pinned);
      }
    }
    const watched = [...this.#watched];
    const tables = [...this.#obsolete].map(([table, bytes]) => ({
      bytes,
      holders: watched.flatMap(([reader, one]) =>
        one.tables?.has(table) === true ? [reader] : [],
      ),
    }));
    return [...files.values(), ...tables, ...this.#dependencies.postponed()];
  }
}

/**
 * Estimates whether a long-running read would finish within `waitMs` at its recent speed, assuming
 * that it reads the whole store.
 */
function willFinish({ storeBytes, progress }: Watched, waitMs: number): boolean {
  const [first, last] = [progress[0], progress.at(-1)];
  if (first === undefined || last === undefined) {
    return false;
  }
  const bytesPerMs = (last.readBytes - first.readBytes) / (last.atMs - first.atMs);
  return bytesPerMs * waitMs > Math.max(0, storeBytes - last.readBytes);
}
