import {
  type ChangeFileEntry,
  changeFileEntry,
} from "../../../src/backup/archive/archive-index.ts";
import { OpenFile } from "../../../src/backup/archive/open-file.ts";
import type { ListedObject, ListingOptions } from "../../../src/backup/backup-destination.ts";
import { baseMarkerName, snapshotName } from "../../../src/backup/snapshot-names.ts";
import { MapDestination } from "./world.ts";

export const FILES_PER_DAY = 17_280;
export const DAY_MS = 86_400_000;
const FILE_MS = DAY_MS / FILES_PER_DAY;
const PAGE = 1000;
/** The archive goes on for this many files after its last snapshot. */
const LAST_FILES = 12;

/**
 * A bucket with an archive that has a snapshot for each day, and a change file for every five
 * seconds. The change files are computed when they are asked for, so they take no memory.
 */
export class LongBucket extends MapDestination {
  readonly fileCount: number;
  /** The time of the last change file. */
  readonly endMs: number = Date.UTC(2026, 0, 1);
  /** How many pages of listings were requested. */
  pages = 0;
  /** The change files before this number are deleted. */
  deletedCount = 0;
  readonly #revisionsPerFile: number;

  constructor(days: number, { revisionsPerFile }: { readonly revisionsPerFile: number }) {
    super(new Map());
    this.fileCount = days * FILES_PER_DAY + LAST_FILES;
    this.#revisionsPerFile = revisionsPerFile;
    for (let day = 0; day <= days; day += 1) {
      // The snapshot's revision lies in the middle of a change file.
      const { first, last, sinceMs } = this.file(day * FILES_PER_DAY);
      const name = snapshotName(sinceMs + 2000, Math.floor((first + last) / 2));
      for (const key of [name, `${name}.hash`, baseMarkerName(name, "a")]) {
        this.objects.set(key, Buffer.of());
      }
    }
  }

  file(number: number): ChangeFileEntry {
    const untilMs = this.endMs - (this.fileCount - 1 - number) * FILE_MS;
    return changeFileEntry({
      first: 2 + number * this.#revisionsPerFile,
      last: 1 + (number + 1) * this.#revisionsPerFile,
      sinceMs: untilMs - FILE_MS,
      untilMs,
      place: { timeline: 1, run: "a", number, parent: null },
    });
  }

  override async *listing(prefix: string, options?: ListingOptions): AsyncIterable<ListedObject> {
    let count = 0;
    this.pages += 1;
    for (const object of this.#objectsAfter(options?.after ?? "")) {
      if (object.key.startsWith(prefix)) {
        this.pages += Number(count > 0 && count % PAGE === 0);
        count += 1;
        yield object;
      } else if (object.key > prefix) {
        return;
      }
    }
  }

  override async *read(key: string): AsyncGenerator<Uint8Array, void, void> {
    const number = numberOf(key);
    if (number === null) {
      yield* super.read(key);
      return;
    }
    const { first, last, sinceMs, untilMs, place } = this.file(number);
    const file = new OpenFile(place, { revision: first - 1, timeMs: sinceMs });
    file.addRevision(last, Buffer.of());
    for (let timeMs = sinceMs + 1000; timeMs <= untilMs; timeMs += 1000) {
      file.addMark({ timeMs, revision: last, users: [] });
    }
    const facts = { clusterId: "c1", formatVersion: 1, hasDiverged: false, fingerprint: null };
    yield file.encode({ timeMs: untilMs, revision: last, users: [] }, facts).bytes;
  }

  override async delete(key: string): Promise<void> {
    const number = numberOf(key);
    if (number === null) {
      await super.delete(key);
    } else if (number === this.deletedCount) {
      this.deletedCount += 1;
    } else {
      throw new Error(`${key} is deleted before file ${this.deletedCount}`);
    }
  }

  *#objectsAfter(after: string): Generator<ListedObject, void, void> {
    const stored = [...this.objects.keys()].filter((key) => key > after).sort();
    let [number, end] = [this.deletedCount, this.fileCount];
    while (number < end) {
      const middle = (number + end) >> 1;
      [number, end] = this.file(middle).name > after ? [number, middle] : [middle + 1, end];
    }
    const unknown = { storedMs: null, isCold: false };
    for (; number < this.fileCount; number += 1) {
      const { name, untilMs } = this.file(number);
      while ((stored[0] ?? name) < name) {
        yield { key: stored.shift()!, ...unknown };
      }
      yield { key: name, storedMs: untilMs, isCold: false };
    }
    yield* stored.map((key) => ({ key, ...unknown }));
  }
}

function numberOf(key: string): number | null {
  const number = /-a_1_(\d+)_\d+\.changes$/.exec(key)?.[1];
  return number === undefined ? null : Number(number);
}
