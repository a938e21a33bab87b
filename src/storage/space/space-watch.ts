import { readdir, stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "../../utils/logger.ts";
import { FULL_VOLUME_EVENTS } from "./full-volume.ts";
import { SpaceReserve } from "./space-reserve.ts";
import type { StorageSpace } from "../types.ts";
import { writeClaim } from "./volume-claim.ts";
import { errorCode } from "../../utils/thrown.ts";
import { MIB } from "../../utils/byte-units.ts";

/**
 * The share of the volume that is kept free of new data, as a safety margin. RocksDB merges files
 * into new ones before it deletes the old: up to 1/20 of the volume at a time for rows, about as
 * much for the log, and meanwhile two full memtables are flushed. If one of these writes fails, the
 * node stops.
 */
const MARGIN_SHARE = 1 / 8;
/**
 * The smallest safety margin (disk space kept free of new data). It must cover the 4 MiB that
 * RocksDB preallocates for each new manifest, some space for each write-ahead log, and the last put
 * accepted before writes are refused, whose value takes up to 6 MiB with all its copies.
 */
const MARGIN_BYTES_MIN = 16 * MIB;
/**
 * The largest safety margin (disk space kept free of new data). RocksDB compacts at most 1.6 GiB at
 * a time, however large the volume is.
 */
const MARGIN_BYTES_MAX = 2048 * MIB;
/**
 * The safety margin (disk space kept free of new data) never takes more than this share of a
 * volume. Tiny volumes would otherwise have no usable space.
 */
const MARGIN_SHARE_MAX = 1 / 4;
/**
 * The share of the safety margin (disk space kept free of new data) that a placeholder file
 * reserves until little other space is left.
 */
const RESERVE_SHARE = 1 / 4;
/**
 * The smallest useful size of the placeholder file that reserves disk space, because a database
 * cannot be opened with less free space.
 */
const RESERVE_BYTES_MIN = 10 * MIB;
const RESERVE_BYTES_MAX = 64 * MIB;
/**
 * The placeholder file that reserves disk space for emergencies is not created while the disk has
 * more than this free, because no other program fills that much at once.
 */
const RESERVE_BELOW_BYTES = 8192 * MIB;
/**
 * Writes are accepted again once the free disk space exceeds the safety margin (below which they
 * are refused) by this share of it. Otherwise writes would be refused and accepted in quick
 * succession.
 */
const RESUME_SHARE = 1 / 4;
/** Asking for the free space starts a new measurement if the last one is older than this. */
const MEASURE_AFTER_MS = 500;
/**
 * While the volume has room, most measurements only ask the file system for its free space. The
 * size of every file is read after this long, or once the store has written `CHANGE_SHARE` of the
 * margin, or once the free space has changed by as much.
 */
const MEASURE_FILES_AFTER_MS = 5000;
const CHANGE_SHARE = 1 / 8;
/**
 * When disk usage is estimated, each byte written to RocksDB counts this many times: it goes first
 * to the write-ahead log, and later to a table file.
 */
const WRITE_COPIES = 2;
const WRITE_AHEAD_LOG_SUFFIX = ".log";
const MANIFEST_PREFIX = "MANIFEST-";
/**
 * With the package's prebuilt RocksDB, the MANIFEST file grows until the database is reopened or
 * the file reaches 1 GiB. So a warning asks the user to restart the node
 * once the file takes this share of the safety margin (the disk space kept free of new data).
 */
const MANIFEST_SHARE_MAX = 1 / 2;
/** With fewer free inodes than this, a few compactions could use them up, so the log warns. */
const INODES_LOW = 100;

interface Measurement {
  readonly fileCount: number;
  readonly usedBytes: number;
  /** The part of `usedBytes` that the write-ahead log takes. */
  readonly writeAheadLogBytes: number;
  /** The part of `usedBytes` that RocksDB's manifest takes. */
  readonly manifestBytes: number;
  readonly freeBytes: number;
  /** Free space of the file system, however much of it this folder may use. */
  readonly diskFreeBytes: number;
  /** How many more files the file system can create; Infinity if it reports no limit. */
  readonly freeInodes: number;
  /** The smaller of `diskBytesMax` and the size of the file system, which can grow while in use. */
  readonly volumeBytes: number;
}

export interface SpaceWatchOptions {
  readonly path: string;
  /** The size that the folder may reach; Infinity if only the file system limits it. */
  readonly diskBytesMax: number;
  /** The size of the volume's PersistentVolumeClaim, if an earlier run has stored it. */
  readonly claimBytes: number | null;
}

/**
 * Tracks how much space the database's folder has left, and keeps part of it free for compactions
 * and the next start: on a completely full disk RocksDB can neither delete nor open. It never waits
 * for the disk. If the disk hangs, it returns the last figures.
 */
export class SpaceWatch {
  readonly #options: SpaceWatchOptions;
  readonly #logger: Logger;
  readonly #reserve: SpaceReserve;
  #claimBytes: number | null;
  /**
   * The size of the volume's PersistentVolumeClaim if that size is not enforced as a limit, and
   * otherwise null. It is not enforced if the volume was already too full for it when the size was
   * first reported.
   */
  #claimIgnored: number | null = null;
  #marginBytes: number;
  #measured: Measurement;
  #measuredAtMs = performance.now();
  #filesMeasuredAtMs = -Infinity;
  #measuring: Promise<void> | null = null;
  #claiming: Promise<void> = Promise.resolve();
  #writtenBytes = 0;
  #isShort = false;
  #hasWarnedOfManifest = false;
  #areInodesLow = false;
  readonly #closing = new AbortController();

  private constructor(
    options: SpaceWatchOptions,
    parts: {
      readonly logger: Logger;
      readonly reserve: SpaceReserve;
      readonly marginBytes: number;
      readonly measured: Measurement;
    },
  ) {
    this.#options = options;
    this.#claimBytes = options.claimBytes;
    this.#logger = parts.logger;
    this.#reserve = parts.reserve;
    this.#marginBytes = parts.marginBytes;
    this.#measured = parts.measured;
    this.#judge();
  }

  /**
   * Creates the watcher and measures the volume's free space for the first time. It must be called
   * before the database is opened: on a full volume it deletes the placeholder file that reserves
   * disk space, because RocksDB needs that space to open.
   */
  static async start(
    options: SpaceWatchOptions,
    { logger }: { readonly logger: Logger },
  ): Promise<SpaceWatch> {
    const { path, claimBytes } = options;
    const measured = await measure(options, claimBytes);
    const marginBytes = findMargin(Math.min(measured.volumeBytes, claimBytes ?? Infinity));
    const reserveBytes = Math.max(
      Math.min(marginBytes * RESERVE_SHARE, RESERVE_BYTES_MAX),
      Math.min(RESERVE_BYTES_MIN, marginBytes / 2),
    );
    const reserve = await SpaceReserve.find({ path, bytes: Math.floor(reserveBytes) });
    const watch = new SpaceWatch(options, { logger, reserve, marginBytes, measured });
    if (await watch.#releaseReserve()) {
      watch.#measured = await measure(options, claimBytes);
    }
    return watch;
  }

  /**
   * The latest figures of used and free disk space, without waiting. If they are too old, a new
   * measurement starts in the background. `isSettling` is always false, because this class does not
   * know about RocksDB's compactions.
   */
  get space(): StorageSpace {
    if (performance.now() - this.#measuredAtMs > MEASURE_AFTER_MS) {
      this.#remeasure("ifChanged");
    }
    return {
      volumeBytes: this.#volumeBytes,
      usedBytes: this.#measured.usedBytes + this.#writtenBytes,
      freeBytes: this.#freeBytes,
      marginBytes: this.#marginBytes,
      isShort: this.#isShort,
      isSettling: false,
    };
  }

  get writeAheadLogBytes(): number {
    return this.#measured.writeAheadLogBytes;
  }

  wrote(bytes: number, copies: number = WRITE_COPIES): void {
    this.#writtenBytes += bytes * copies;
    if (this.#writtenBytes > this.#marginBytes * CHANGE_SHARE) {
      this.#remeasure();
    }
  }

  /**
   * Sets the size of the volume's PersistentVolumeClaim. It limits the store if the file system is
   * larger, for example because it is shared. But if the volume already contains more when the
   * claim is first known, the claim is ignored, because the node would suddenly refuse all writes.
   */
  claim(claimBytes: number): void {
    if (claimBytes === this.#claimBytes || claimBytes === this.#claimIgnored) {
      return;
    }
    const marginBytes = findMargin(Math.min(this.#measured.volumeBytes, claimBytes));
    const facts = { claimBytes, usedBytes: this.#measured.usedBytes };
    if (this.#claimBytes === null && facts.usedBytes + 2 * marginBytes > claimBytes) {
      this.#claimIgnored = claimBytes;
      this.#logger.warn(
        "the volume contains more than the size of its claim: only the file system limits it",
        facts,
      );
      return;
    }
    this.#logger.info("the volume is limited to the size of its claim", facts);
    this.#claimBytes = claimBytes;
    this.#marginBytes = marginBytes;
    this.#remeasure();
    this.#claiming = this.#claiming.then(async () => {
      try {
        await writeClaim(this.#options.path, claimBytes);
      } catch (error) {
        this.#logger.warn("the size of the claim cannot be stored for the next start", { error });
      }
    });
  }

  /**
   * Measures the volume's used and free space again, and waits for the result. Call it after many
   * files have been deleted.
   */
  async refresh(): Promise<void> {
    await this.#measuring;
    this.#remeasure();
    await this.#measuring;
  }

  /**
   * Waits for the current disk operation, but not until the placeholder file that reserves space is
   * fully written.
   */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#measuring;
    await this.#claiming;
  }

  get #volumeBytes(): number {
    return Math.min(this.#measured.volumeBytes, this.#claimBytes ?? Infinity);
  }

  get #freeBytes(): number {
    return Math.max(0, this.#measured.freeBytes - this.#writtenBytes);
  }

  /** Returns true if the last measurement of the files is still good enough. */
  async #isUnchanged(): Promise<boolean> {
    const isRecent = performance.now() - this.#filesMeasuredAtMs < MEASURE_FILES_AFTER_MS;
    if (!isRecent || this.#freeBytes <= 2 * this.#marginBytes) {
      return false;
    }
    const { diskFreeBytes, freeInodes } = await measureFileSystem(this.#options.path);
    const changedBytes = Math.abs(diskFreeBytes - this.#measured.diskFreeBytes);
    return changedBytes < this.#marginBytes * CHANGE_SHARE && freeInodes >= INODES_LOW;
  }

  #remeasure(files: "always" | "ifChanged" = "always"): void {
    if (files === "always") {
      this.#filesMeasuredAtMs = -Infinity;
    }
    if (this.#closing.signal.aborted) {
      return;
    }
    this.#measuring ??= this.#measure().finally(() => {
      this.#measuring = null;
    });
  }

  async #measureFiles(): Promise<void> {
    const writtenBefore = this.#writtenBytes;
    this.#filesMeasuredAtMs = performance.now();
    this.#measured = await measure(this.#options, this.#claimBytes);
    this.#writtenBytes -= writtenBefore;
    this.#marginBytes = findMargin(this.#volumeBytes);
    this.#judge();
    this.#checkManifest();
    this.#checkInodes();
    await this.#releaseReserve();
    if (this.#isReserveWanted()) {
      await this.#reserve.hold(this.#closing.signal);
    }
  }

  async #measure(): Promise<void> {
    try {
      if (!(await this.#isUnchanged())) {
        await this.#measureFiles();
      }
    } catch (error) {
      // A failed measurement must not stop the node. If the disk is broken, the node's own writes
      // will fail.
      this.#logger.warn("the free space cannot be measured", { path: this.#options.path, error });
    }
    this.#measuredAtMs = performance.now();
  }

  #checkManifest(): void {
    const { manifestBytes } = this.#measured;
    if (!this.#hasWarnedOfManifest && manifestBytes > this.#marginBytes * MANIFEST_SHARE_MAX) {
      this.#hasWarnedOfManifest = true;
      this.#logger.warn(FULL_VOLUME_EVENTS.manifestLarge, { manifestBytes });
    }
  }

  #checkInodes(): void {
    const { freeInodes } = this.#measured;
    // Some file systems make inodes of free bytes, so a full volume has none either.
    const areLow = !this.#isShort && freeInodes < (this.#areInodesLow ? 2 : 1) * INODES_LOW;
    if (areLow && !this.#areInodesLow) {
      this.#logger.warn(FULL_VOLUME_EVENTS.inodesLow, { freeInodes });
    }
    this.#areInodesLow = areLow;
  }

  #isReserveWanted(): boolean {
    return (
      !this.#isShort &&
      !this.#areInodesLow &&
      this.#freeBytes > this.#marginBytes + 2 * this.#reserve.bytes &&
      this.#measured.diskFreeBytes < RESERVE_BELOW_BYTES
    );
  }

  #judge(): void {
    const marginBytes = this.#marginBytes;
    const wantedBytes = this.#isShort ? resumeBytesOf({ marginBytes }) : marginBytes;
    const isShort = this.#freeBytes < wantedBytes;
    if (isShort === this.#isShort) {
      return;
    }
    this.#isShort = isShort;
    const facts = { ...this.#measured, marginBytes: this.#marginBytes };
    if (isShort) {
      this.#logger.warn(FULL_VOLUME_EVENTS.writesRefused, facts);
    } else {
      this.#logger.info(FULL_VOLUME_EVENTS.writesAccepted, facts);
    }
  }

  async #releaseReserve(): Promise<boolean> {
    if (!this.#reserve.isHeld || this.#freeBytes >= this.#reserve.bytes) {
      return false;
    }
    await this.#reserve.release();
    this.#logger.warn(FULL_VOLUME_EVENTS.reserveUsed, {
      reserveBytes: this.#reserve.bytes,
    });
    return true;
  }
}

/** The free space at which a volume that was short accepts writes again. */
export function resumeBytesOf({ marginBytes }: Pick<StorageSpace, "marginBytes">): number {
  return marginBytes * (1 + RESUME_SHARE);
}

/** The space that is kept free of new data on a volume of this size. */
function findMargin(volumeBytes: number): number {
  return Math.min(
    volumeBytes * MARGIN_SHARE_MAX,
    Math.max(MARGIN_BYTES_MIN, volumeBytes * MARGIN_SHARE),
    MARGIN_BYTES_MAX,
  );
}

async function measureFileSystem(
  path: string,
): Promise<Pick<Measurement, "diskFreeBytes" | "freeInodes"> & { readonly diskBytes: number }> {
  const { blocks, bavail, bsize, files, ffree } = await statfs(path);
  return {
    diskBytes: blocks * bsize,
    diskFreeBytes: bavail * bsize,
    freeInodes: files > 0 ? ffree : Infinity,
  };
}

async function measure(
  { path, diskBytesMax }: SpaceWatchOptions,
  claimBytes: number | null,
): Promise<Measurement> {
  const { diskBytes, diskFreeBytes, freeInodes } = await measureFileSystem(path);
  let usedBytes = 0;
  let writeAheadLogBytes = 0;
  let manifestBytes = 0;
  const names = await readdir(path);
  for (const name of names) {
    const bytes = await sizeOf(join(path, name));
    usedBytes += bytes;
    writeAheadLogBytes += name.endsWith(WRITE_AHEAD_LOG_SUFFIX) ? bytes : 0;
    manifestBytes += name.startsWith(MANIFEST_PREFIX) ? bytes : 0;
  }
  const freeBytes = Math.min(
    diskFreeBytes,
    Math.max(0, Math.min(diskBytesMax, claimBytes ?? Infinity) - usedBytes),
  );
  return {
    volumeBytes: Math.min(diskBytesMax, diskBytes),
    fileCount: names.length,
    usedBytes,
    writeAheadLogBytes,
    manifestBytes,
    freeBytes,
    diskFreeBytes,
    freeInodes,
  };
}

/** Returns the size of a file, or 0 if RocksDB has deleted it since the folder was listed. */
async function sizeOf(file: string): Promise<number> {
  try {
    return (await stat(file)).size;
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return 0;
    }
    throw error;
  }
}
