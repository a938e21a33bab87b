import {
  type ArchiveFolder,
  type ArchiveIndex,
  archiveIndexOf,
  type BaseMarker,
  type ChangeFileEntry,
  sortedFiles,
} from "./archive-index.ts";
import { listTimedArchive } from "./checked-times.ts";
import { historiesOf, type History, historyOfRun, lacksSnapshot, reachesOf } from "./histories.ts";
import { type Timeline, timelineOf } from "./timeline.ts";

/** The snapshots and change files that an archiver is adding to, as far as they are uploaded. */
export interface OwnHistory extends History {
  readonly run: string;
  /** True if the history's last changes cannot be restored until a new snapshot is saved. */
  readonly lacksSnapshot: boolean;
  /** The last revision that can be restored; null if there is none. */
  readonly restorableRevision: number | null;
}

/**
 * An archiver's cached index of its folder: the last listing, plus the archiver's own uploads and
 * deletions since.
 */
export class KnownIndex {
  readonly #folder: ArchiveFolder;
  #listed: ArchiveIndex = archiveIndexOf([]);
  #uploaded: ChangeFileEntry[] = [];
  /**
   * Caches results that are computed from the index on demand. Each change of the index clears it.
   * Computing them is expensive, since a week has over 100,000 files.
   */
  #derived: {
    index?: ArchiveIndex;
    timeline?: Timeline;
    own?: { readonly run: string; readonly history: OwnHistory | null };
  } = {};

  constructor(folder: ArchiveFolder) {
    this.#folder = folder;
  }

  get index(): ArchiveIndex {
    this.#derived.index ??= this.indexWith([]);
    return this.#derived.index;
  }

  get timeline(): Timeline {
    this.#derived.timeline ??= timelineOf(historiesOf(this.index));
    return this.#derived.timeline;
  }

  /** Returns the index of the archive as it will be once the `buffered` files are uploaded. */
  indexWith(buffered: readonly ChangeFileEntry[]): ArchiveIndex {
    const added = new Map([...this.#uploaded, ...buffered].map((file) => [file.name, file]));
    const listed = this.#listed.files.filter(({ name }) => !added.has(name));
    return { ...this.#listed, files: sortedFiles([...listed, ...added.values()]) };
  }

  /**
   * Returns the snapshots and change files that belong to `run` (one archiver process's sequence of
   * files), or null until the run has uploaded a file.
   */
  historyOf(run: string): OwnHistory | null {
    if (this.#derived.own?.run !== run) {
      const found = historyOfRun(this.index, run);
      const history = found && {
        ...found,
        run,
        lacksSnapshot: lacksSnapshot(found),
        restorableRevision: reachesOf(found).at(-1)?.untilRevision ?? null,
      };
      this.#derived.own = { run, history };
    }
    return this.#derived.own.history;
  }

  /** Lists the folder again and replaces the cached index. @throws BackupError */
  async list(now: () => number): Promise<void> {
    const before = new Set(this.#uploaded);
    this.#listed = await listTimedArchive(this.#folder, now);
    // A file that was uploaded while the folder was being listed may be missing from the listing,
    // so such files stay in the archiver's own list of uploads.
    this.#uploaded = this.#uploaded.filter((file) => !before.has(file));
    this.#derived = {};
  }

  uploaded(entry: ChangeFileEntry): void {
    this.#uploaded.push(entry);
    this.#derived = {};
  }

  marked(marker: BaseMarker): void {
    this.#listed = { ...this.#listed, markers: [...this.#listed.markers, marker] };
    this.#derived = {};
  }

  deleted(names: readonly string[]): void {
    const gone = new Set(names);
    const isLeft = ({ name }: { readonly name: string }): boolean => !gone.has(name);
    const { snapshots, files, markers, receipts, claims } = this.#listed;
    this.#listed = {
      claims,
      receipts: receipts.filter(isLeft),
      snapshots: snapshots.filter(isLeft),
      files: files.filter(isLeft),
      markers: markers.filter(isLeft),
    };
    this.#uploaded = this.#uploaded.filter(isLeft);
    this.#derived = {};
  }
}
