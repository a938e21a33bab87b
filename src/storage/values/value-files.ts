import { Buffer } from "node:buffer";
import { close, openSync, readdirSync, readSync, readv, statSync, unlinkSync } from "node:fs";
import { open } from "node:fs/promises";
import { basename, join } from "node:path";
import { crc32 } from "../../utils/crc32.ts";
import { readOpenFilesMax } from "../../utils/connection-limit.ts";
import { syncFolder } from "../../utils/durable-file.ts";
import { errorCode, errorText, isDiskFull } from "../../utils/thrown.ts";
import { noSpaceError } from "../space/full-volume.ts";
import { rewriteDurably } from "../files/rewrite-durably.ts";
import { SharedDescriptor } from "../files/shared-descriptor.ts";
import { createClosedError } from "../storage-errors.ts";
import { StorageError } from "../types.ts";
import { type FilePin, FilePins } from "./file-pins.ts";
import { DamageReports, valueIdOf } from "./damage-reports.ts";
import { readsMaxFor, type TailFiles, TailReader } from "./tail-reader.ts";
import { RUN_SKIP_BYTES_MAX, type TailRun } from "./tail-runs.ts";
import type { ValuePlace } from "./value-place.ts";

/**
 * Matches the names of the files that hold large values. They can be in the database's folder,
 * because RocksDB ignores files with unknown names.
 */
const NAME = /^(\d+)\.values$/;
/**
 * The highest number that a file of large values can have. Database keys store the file number in
 * 32 bits, and the next higher number must fit too, because it serves as the exclusive end of the
 * key range for that file.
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
 * When one `readv` call reads several large values from a file, the unneeded bytes between them go
 * into this scratch buffer. Nobody looks at its content, so all reads can share it.
 */
const SKIPPED = Buffer.allocUnsafeSlow(RUN_SKIP_BYTES_MAX);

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
  /**
   * The descriptors of the files of large values that are open for reading, by file number, the
   * least recently used first.
   */
  readonly #open = new Map<number, SharedDescriptor>();
  readonly #openMax = Math.min(
    OPEN_FILES_MAX,
    (readOpenFilesMax() ?? PROCESS_FILES_USUAL) * OPEN_FILES_SHARE,
  );
  /**
   * For each memory buffer, the byte ranges that were also written to a file of large values, and
   * their locations in that file. It lets a row refer to a log entry's data instead of storing a
   * copy.
   */
  readonly #known = new WeakMap<ArrayBufferLike, KnownBytes[]>();
  #isClosed = false;
  #highest: number;
  /**
   * Files of large values get ascending 32-bit numbers. Once the highest number has been used, the
   * numbers of deleted files are reused, starting from 1. This is the number that was reused last,
   * or 0 if none has been.
   */
  #wrapped = 0;
  #createdCount = 0;
  /**
   * For each file of large values that this process has created, its position in the order of
   * creation, from 1. File numbers cannot tell that order, because they are eventually reused.
   */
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

  /**
   * Maps the number of each file of large values that has not been removed to its size in bytes.
   */
  get sizes(): ReadonlyMap<number, number> {
    return this.#sizes;
  }

  pathOf(file: number): string {
    return join(this.#path, `${String(file).padStart(6, "0")}.values`);
  }

  /**
   * Allocates the number for a new file of large values. It is higher than any file number that the
   * store has had since it was opened. Once the highest possible number has been used, the numbers
   * of deleted files are reused.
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

  /**
   * Returns a function that tells whether a given file of large values already existed at the time
   * of this call.
   */
  existingNow(): (file: number) => boolean {
    const count = this.#createdCount;
    return (file) => (this.#ordinals.get(file) ?? 0) <= count;
  }

  grew(file: number, size: number): void {
    this.#sizes.set(file, size);
  }

  /**
   * Records that this buffer's bytes are, or are about to be, stored at `place` in a file of large
   * values. A later write of the same bytes can then look up that location with the method `find`,
   * and store a reference instead of a copy.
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
   * Returns the location at which a file of large values already stores these bytes, or null if
   * none is known. Bytes are recognized by their address in memory: they must be all or part of a
   * buffer that was passed to the method `remember`.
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
   * Reads the large value at `place` from its file synchronously, and verifies its checksum.
   *
   * @throws StorageError VALUE_DAMAGED or READ_FAILED.
   */
  read(place: ValuePlace): Uint8Array {
    const bytes = Buffer.allocUnsafeSlow(place.length);
    this.readInto(bytes, place);
    return bytes;
  }

  /**
   * Reads the large value at `place` from its file into `target` synchronously, and verifies its
   * checksum.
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
   * Reads large values that are adjacent in one file into their target buffers, using the Node.js
   * thread pool, and verifies their checksums.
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
        // One system call for several adjacent values failed or ended early, before this value. The
        // value is read again on its own, because only that shows whether it is lost, and why.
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
   * Reads several large values from one file with a single asynchronous read. `places` must all be
   * in that file, sorted by offset.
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
    // EIO means an unreadable disk sector. The value is reported as damaged instead of failing the
    // node, because a repair can fix it: the disk replaces such a sector when it is written again.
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
   * Rewrites and syncs a file of large values from `offset` on, because a crashed process may have
   * left that part only in the page cache. It does nothing if the file does not exist.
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
      ? noSpaceError(error, { where, path: this.#path })
      : new StorageError(
          `${where}: ${errorText(error)}`,
          { code: "WRITE_FAILED" },
          { cause: error },
        );
  }

  /**
   * Returns true if the large value at `place` is completely in its file and matches its checksum.
   * Unlike a normal read, this does not report a damaged value for repair.
   */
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
   * Closes the cached descriptor of a file of large values, so that the next read opens the file by
   * its name again. Something outside this process may have deleted or replaced the file.
   */
  reopen(file: number): void {
    this.#open.get(file)?.leave();
    this.#open.delete(file);
  }

  /**
   * Records that a row or log entry refers to this file of large values, so that its number counts
   * as taken even if the file is missing. If a new file got that number, repairs of the missing
   * file's values would overwrite the new file's values.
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
   * Keeps files of large values on disk for a reader, even if they are garbage collected, until the
   * returned object is disposed of. `needs` selects the files, by default all that exist now.
   */
  pin(needs: (file: number) => boolean = this.existingNow()): FilePin {
    return this.#pins.add(needs);
  }

  /**
   * Deletes a file of large values as soon as no open read snapshot needs it. Call it only once no
   * row or log entry on disk refers to the file, even after a power failure.
   */
  remove(file: number): void {
    const bytes = this.#sizes.get(file) ?? 0;
    this.#sizes.delete(file);
    this.#pins.remove(file, bytes);
  }

  /**
   * Deletes a file of large values at once, without waiting for open read snapshots. Call it only
   * for a file that none of them can refer to, such as one of a Raft snapshot that was never
   * installed.
   */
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
      // It is not an error if the file to be deleted does not exist, which happens if its creation
      // had failed.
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
    const skippedBytes = place.offset - at;
    at = place.offset + place.length;
    return skippedBytes === 0 ? [target] : [SKIPPED.subarray(0, skippedBytes), target];
  });
}
