import { Buffer } from "node:buffer";
import { close, openSync, readdirSync, readSync, readv, statSync, unlinkSync } from "node:fs";
import { open } from "node:fs/promises";
import { basename, join } from "node:path";
import { crc32 } from "../../utils/crc32.ts";
import { readOpenFilesMax } from "../../utils/connection-limit.ts";
import { syncFolder } from "../../utils/durable-file.ts";
import { errorCode, errorText, isDiskFull } from "../../utils/thrown.ts";
import { DISK_FULL } from "../space/full-volume.ts";
import { rewriteDurably } from "../files/rewrite-durably.ts";
import { SharedDescriptor } from "../files/shared-descriptor.ts";
import { createClosedError } from "../storage-errors.ts";
import { StorageError } from "../types.ts";
import { type FilePin, FilePins } from "./file-pins.ts";
import { DamageReports, valueIdOf } from "./damage-reports.ts";
import { readsMaxFor, type TailFiles, TailReader } from "./tail-reader.ts";
import { RUN_GAP_BYTES_MAX, type TailRun } from "./tail-runs.ts";
import type { ValuePlace } from "./value-place.ts";

/**
 * Matches the names of the files that hold large values. They can be in the database's folder,
 * because RocksDB ignores files with unknown names.
 */
const NAME = /^(\d+)\.values$/;
/**
 * The highest number of a file of large values. The keys of the index of those values have 32 bits
 * for it, and the next higher number must fit too, because it ends the range of the file's keys.
 */
const FILE_NUMBER_MAX = 0xffff_fffe;
/**
 * The most files of large values that are kept open, which is enough for 32 GiB. Keeping them open
 * pays off, because reads go to any file and opening one takes as long as the read.
 */
const OPEN_FILES_MAX = 1024;
/**
 * The share of the process's file descriptor limit that the files of large values may use.
 * Connections and RocksDB need the rest.
 */
const OPEN_FILES_SHARE = 1 / 16;
const PROCESS_FILES_USUAL = 1024;
/**
 * A scratch buffer for the unneeded bytes between two values that are read together. Nobody looks
 * at its content, so all reads can share it.
 */
const GAP = Buffer.allocUnsafeSlow(RUN_GAP_BYTES_MAX);

interface KnownBytes {
  readonly start: number;
  readonly end: number;
  readonly place: ValuePlace;
}

/**
 * The files of large values in a store's folder: reads them, and deletes those that nobody needs.
 * Each is written once, from its start to its end, by a `ValueStream`.
 */
export class ValueFiles implements TailFiles {
  /**
   * Whether rows may refer to separate files of large values. If not, every row is stored whole in
   * the database, and its first byte never marks such a reference.
   */
  readonly hasRows: boolean;
  readonly tails: TailReader = new TailReader(
    { readsMax: readsMaxFor(process.env) },
    { files: this, now: () => performance.now() },
  );
  readonly damage: DamageReports = new DamageReports();
  readonly #path: string;
  readonly #sizes: Map<number, number>;
  /** The files that are open for reading, the least recently used first. */
  readonly #open = new Map<number, SharedDescriptor>();
  readonly #openMax = Math.min(
    OPEN_FILES_MAX,
    (readOpenFilesMax() ?? PROCESS_FILES_USUAL) * OPEN_FILES_SHARE,
  );
  /** For each buffer in memory, the parts of it that are also stored in a value file, and where. */
  readonly #known = new WeakMap<ArrayBufferLike, KnownBytes[]>();
  #isClosed = false;
  #highest: number;
  /** The number of the last new file, once the numbers have wrapped around. */
  #wrapped = 0;
  #createdCount = 0;
  /** For each file that this process has created, its position in the order of creation, from 1. */
  readonly #ordinals = new Map<number, number>();
  readonly #pins = new FilePins({ deleteFile: (file) => this.#delete(file) });

  constructor({ path, hasRows }: { readonly path: string; readonly hasRows: boolean }) {
    this.hasRows = hasRows;
    this.#path = path;
    const files = readdirSync(path)
      .flatMap((name) => NAME.exec(name)?.slice(1).map(Number) ?? [])
      .toSorted((left, right) => left - right);
    this.#sizes = new Map(files.map((file) => [file, statSync(this.pathOf(file)).size]));
    this.#highest = files.at(-1) ?? 0;
  }

  /** The size of every value file that has not been removed, by its number. */
  get sizes(): ReadonlyMap<number, number> {
    return this.#sizes;
  }

  pathOf(file: number): string {
    return join(this.#path, `${String(file).padStart(6, "0")}.values`);
  }

  /**
   * Allocates the number for a new value file, above all that the store has had since it was
   * opened. After the highest possible number, the numbers of deleted files are used again.
   */
  create(): number {
    const file = this.#highest < FILE_NUMBER_MAX ? this.#nextNumber() : this.#nextFreeNumber();
    this.#createdCount += 1;
    this.#ordinals.set(file, this.#createdCount);
    this.#sizes.set(file, 0);
    return file;
  }

  #nextNumber(): number {
    this.#highest += 1;
    return this.#highest;
  }

  #nextFreeNumber(): number {
    do {
      this.#wrapped = (this.#wrapped % FILE_NUMBER_MAX) + 1;
    } while (this.#sizes.has(this.#wrapped) || this.#pins.isHeld(this.#wrapped));
    return this.#wrapped;
  }

  /** Returns a function that tells whether a file already existed at the time of this call. */
  existingNow(): (file: number) => boolean {
    const count = this.#createdCount;
    return (file) => (this.#ordinals.get(file) ?? 0) <= count;
  }

  grew(file: number, size: number): void {
    this.#sizes.set(file, size);
  }

  /**
   * Notes that these bytes in memory are, or are about to be, stored at `place`, so that `find` can
   * return their location.
   */
  remember(bytes: Uint8Array, place: ValuePlace): void {
    const start = bytes.byteOffset;
    const known = { start, end: start + bytes.byteLength, place };
    const others = this.#known.get(bytes.buffer);
    if (others === undefined) {
      this.#known.set(bytes.buffer, [known]);
    } else {
      others.push(known);
    }
  }

  /**
   * Returns the location in a value file of bytes that were passed to `remember`, or of a part of
   * them. Returns null for any other bytes.
   */
  find(bytes: Uint8Array): ValuePlace | null {
    const start = bytes.byteOffset;
    const end = start + bytes.byteLength;
    const known = this.#known
      .get(bytes.buffer)
      ?.findLast((one) => one.start <= start && end <= one.end);
    if (known === undefined) {
      return null;
    }
    const { place } = known;
    return place.length === bytes.byteLength
      ? place
      : {
          file: place.file,
          offset: place.offset + start - known.start,
          length: bytes.byteLength,
          checksum: crc32(bytes),
        };
  }

  /**
   * Reads and verifies a value, synchronously. @throws StorageError VALUE_DAMAGED or READ_FAILED.
   */
  read(place: ValuePlace): Uint8Array {
    const bytes = Buffer.allocUnsafeSlow(place.length);
    this.readInto(bytes, place);
    return bytes;
  }

  /**
   * Reads a value into `target` and verifies it, synchronously.
   *
   * @throws StorageError VALUE_DAMAGED or READ_FAILED.
   */
  readInto(target: Uint8Array, place: ValuePlace): void {
    const { file, offset, length } = place;
    let count: number;
    try {
      count = readSync(this.#openFile(file).descriptor, target, 0, length, offset);
    } catch (error) {
      throw this.#readError(place, error);
    }
    this.#check(target, { count, place });
  }

  /**
   * Reads adjacent values in the thread pool, and verifies them.
   *
   * @throws StorageError VALUE_DAMAGED, READ_FAILED or CLOSED.
   */
  async readInBackground(run: TailRun): Promise<void> {
    if (this.#isClosed) {
      throw createClosedError();
    }
    const [{ place: first }] = run;
    let count: number;
    try {
      const opened = this.#openFile(first.file);
      count = await opened.use<number>((done) =>
        readv(opened.descriptor, targetsOf(run), first.offset, done),
      );
    } catch (error) {
      if (run.length === 1) {
        throw this.#readError(first, error);
      }
      count = 0;
    }
    for (const tail of run) {
      const { target, place } = tail;
      if (place.offset + place.length <= first.offset + count) {
        this.#check(target, { count: place.length, place });
      } else if (run.length === 1) {
        throw this.#damaged(place);
      } else {
        // Only a read of a single value tells which one is lost, and why.
        await this.readInBackground([tail]);
      }
    }
  }

  #check(bytes: Uint8Array, read: { readonly count: number; readonly place: ValuePlace }): void {
    if (read.count !== read.place.length || crc32(bytes) !== read.place.checksum) {
      throw this.#damaged(read.place);
    }
  }

  /**
   * Reads values of one file, in the order of their offsets, without blocking the thread.
   *
   * @throws StorageError VALUE_DAMAGED or READ_FAILED.
   */
  async readTogether(places: readonly ValuePlace[]): Promise<readonly Uint8Array[]> {
    const [first, last] = [places[0], places.at(-1)];
    if (first === undefined || last === undefined) {
      return [];
    }
    const { file, offset: start } = first;
    const bytes = Buffer.allocUnsafeSlow(last.offset + last.length - start);
    try {
      await using handle = await open(this.pathOf(file), "r");
      await handle.read(bytes, { position: start });
    } catch (error) {
      throw this.#readError(first, error);
    }
    return places.map((place) => {
      const at = place.offset - start;
      const value = bytes.subarray(at, at + place.length);
      if (crc32(value) !== place.checksum) {
        throw this.#damaged(place);
      }
      return value;
    });
  }

  #readError(place: ValuePlace, error: unknown): StorageError {
    if (errorCode(error) === "ENOENT") {
      return this.#damaged(place, "are in a file that is missing");
    }
    // A disk reports an unreadable sector in this way, and replaces the sector when it is written.
    if (errorCode(error) === "EIO") {
      return this.#damaged(place, "cannot be read from the disk");
    }
    return new StorageError(
      `cannot read ${this.pathOf(place.file)}: ${errorText(error)}`,
      { code: "READ_FAILED" },
      { cause: error },
    );
  }

  /**
   * Makes durable what an earlier process has written to a file from this offset on, if the file
   * exists.
   */
  async syncAgain({ file, offset }: Pick<ValuePlace, "file" | "offset">): Promise<void> {
    if (!this.#sizes.has(file)) {
      return;
    }
    try {
      await rewriteDurably(this.pathOf(file), offset);
      await syncFolder(this.#path);
    } catch (error) {
      throw this.writeError(file, error);
    }
  }

  writeError(file: number, error: unknown): StorageError {
    const where = `cannot write to ${this.pathOf(file)}`;
    return isDiskFull(error)
      ? new StorageError(
          `${where}: ${DISK_FULL}, then start again`,
          { code: "DISK_FULL" },
          { cause: error },
        )
      : new StorageError(
          `${where}: ${errorText(error)}`,
          { code: "WRITE_FAILED" },
          { cause: error },
        );
  }

  /** Whether the file has these bytes, undamaged. Unlike a read, this reports no damage. */
  isWhole(place: ValuePlace): boolean {
    const bytes = Buffer.allocUnsafeSlow(place.length);
    try {
      const { descriptor } = this.#openFile(place.file);
      const count = readSync(descriptor, bytes, 0, place.length, place.offset);
      return count === place.length && crc32(bytes) === place.checksum;
    } catch (error) {
      if (errorCode(error) === "ENOENT" || errorCode(error) === "EIO") {
        return false;
      }
      throw this.#readError(place, error);
    }
  }

  /**
   * Makes the next read open the file by its name again. The open file may have been deleted or
   * replaced from outside.
   */
  reopen(file: number): void {
    this.#open.get(file)?.leave();
    this.#open.delete(file);
  }

  /**
   * Notes that a row or log entry refers to this file. If the file is missing, its number must not
   * be given to a new one: repairs would overwrite the new values.
   */
  expect(file: number): void {
    this.#highest = Math.max(this.#highest, file);
    this.#sizes.set(file, this.#sizes.get(file) ?? 0);
  }

  #damaged(place: ValuePlace, problem = "do not match their checksum"): StorageError {
    this.damage.add({ place, index: null });
    return new StorageError(
      `a stored value is damaged: the ${place.length} bytes at ${place.offset} of ${basename(this.pathOf(place.file))} ${problem}; this member repairs it if another member has a good copy, so try again or use another member`,
      { code: "VALUE_DAMAGED", valueId: valueIdOf(place) },
    );
  }

  /**
   * Keeps the files for which `needs` returns true on disk until the pin is disposed of. By default
   * these are the files that exist now.
   */
  pin(needs: (file: number) => boolean = this.existingNow()): FilePin {
    return this.#pins.add(needs);
  }

  /**
   * Deletes a file as soon as no open view needs it. Call it only once nothing durable refers to
   * the file.
   */
  remove(file: number): void {
    const bytes = this.#sizes.get(file) ?? 0;
    this.#sizes.delete(file);
    this.#pins.remove(file, bytes);
  }

  /** Deletes a file that no view can refer to. */
  discard(file: number): void {
    this.#sizes.delete(file);
    this.#delete(file);
  }

  close(): void {
    this.#isClosed = true;
    for (const opened of this.#open.values()) {
      opened.leave();
    }
    this.#open.clear();
  }

  /**
   * Deletes a file without blocking for long. Freeing a file's blocks and cached pages takes many
   * milliseconds. Unlinking it while it is open leaves that work to the pool thread that closes it.
   */
  #delete(file: number): void {
    this.#ordinals.delete(file);
    try {
      const { descriptor } = this.#openFile(file);
      this.#open.delete(file);
      unlinkSync(this.pathOf(file));
      close(descriptor);
    } catch (error) {
      // The file is missing if it could never be created.
      if (errorCode(error) !== "ENOENT") {
        throw this.writeError(file, error);
      }
    }
  }

  #openFile(file: number): SharedDescriptor {
    const opened = this.#open.get(file) ?? new SharedDescriptor(openSync(this.pathOf(file), "r"));
    this.#open.delete(file);
    this.#open.set(file, opened);
    if (this.#open.size > this.#openMax) {
      for (const [oldest, unused] of this.#open) {
        this.#open.delete(oldest);
        unused.leave();
        break;
      }
    }
    return opened;
  }
}

/**
 * Returns the buffers for one `readv` of adjacent values, with the scratch buffer `GAP` for the
 * bytes between them.
 */
function targetsOf(run: TailRun): Uint8Array[] {
  let at = run[0].place.offset;
  return run.flatMap(({ target, place }) => {
    const gapBytes = place.offset - at;
    at = place.offset + place.length;
    return gapBytes === 0 ? [target] : [GAP.subarray(0, gapBytes), target];
  });
}
