import {
  type ArchiveFolder,
  type ArchiveIndex,
  archiveIndexOf,
  type BaseMarker,
  type ChangeFileEntry,
  firstFileOf,
  type Place,
  sortedFiles,
} from "./archive-index.ts";
import type { WallClock } from "./change-source.ts";
import { withCheckedTimes } from "./checked-times.ts";
import { FolderContents } from "./folder-contents.ts";
import { historiesOf, type History, historyOfRun, lacksSnapshot, reachesOf } from "./histories.ts";
import { indexOf } from "./list-archive.ts";
import { recentIndexes, recentNames } from "./recent-archive.ts";
import { containedIn } from "./spans.ts";
import { type Timeline, timelineOf } from "./timeline.ts";

/**
 * How often all change files of a long archive are listed. In between, only the recent ones are,
 * since older ones change only if somebody else deletes them.
 */
const WHOLE_LISTING_MS = 86_400_000;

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
  /** The change files of `#listed` with the times in their names, which may be wrong. */
  #named: readonly ChangeFileEntry[] = [];
  #wholeListingMs = -Infinity;
  #uploaded: ChangeFileEntry[] = [];
  /**
   * Caches results that are computed from the index on demand. Each change of the index clears it.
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

  /** True until all files have been listed once. */
  get isPartial(): boolean {
    return this.#wholeListingMs === -Infinity;
  }

  /** The earliest name of a snapshot, or null if there is none or it is not known yet. */
  get oldestSnapshot(): string | null {
    const [oldest = null] = this.#listed.snapshots.map(({ name }) => name).sort();
    return this.isPartial ? null : oldest;
  }

  get timeline(): Timeline {
    this.#derived.timeline ??= timelineOf(historiesOf(this.index));
    return this.#derived.timeline;
  }

  /** Returns the index of the archive as it will be once the `buffered` files are uploaded. */
  indexWith(buffered: readonly ChangeFileEntry[]): ArchiveIndex {
    const added = new Map([...this.#uploaded, ...buffered].map((file) => [file.name, file]));
    const isListed = containedIn(this.#listed.files);
    const unlisted = [...added.values()].filter((file) => !isListed(file));
    return { ...this.#listed, files: sortedFiles([...this.#listed.files, ...unlisted]) };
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

  /**
   * Lists enough of the folder to continue its newest history, and returns false if that takes a
   * call of `list`. Listing a year takes minutes, in which no changes would be recorded.
   *
   * @throws BackupError
   */
  async listNewest(nowMs: number): Promise<boolean> {
    const contents = await FolderContents.of(this.#folder);
    for await (const part of recentIndexes(contents, { kind: "newest" }, nowMs)) {
      this.#listed = part;
      this.#derived = {};
      return true;
    }
    return false;
  }

  /**
   * Lists the folder again and replaces the cached index.
   *
   * @param single The files that must not become part of a span.
   * @throws BackupError
   */
  async list(clock: Pick<WallClock, "now" | "steadyMs">, single: readonly Place[]): Promise<void> {
    const before = new Set(this.#uploaded);
    const begunMs = clock.steadyMs();
    const contents = await FolderContents.of(this.#folder);
    const recent = begunMs - this.#wholeListingMs < WHOLE_LISTING_MS ? recentNames(contents) : "";
    // After a rollback, this archiver's new files may have lower revisions than all snapshots.
    const after = [...before].every(({ name }) => name > recent) ? recent : "";
    const known = this.#named.filter((entry) => firstFileOf(entry).name <= after);
    const index = await indexOf(contents, { after, known, single });
    this.#named = index.files;
    this.#listed = withCheckedTimes(index, clock.now());
    this.#wholeListingMs = after === "" ? begunMs : this.#wholeListingMs;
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

  /** Forgets deleted files. A span is outdated as a whole, so it goes with its first file. */
  deleted(names: readonly string[]): void {
    const gone = new Set(names);
    const isLeft = ({ name }: { readonly name: string }): boolean => !gone.has(name);
    const isWhole = (entry: ChangeFileEntry): boolean => isLeft(firstFileOf(entry));
    const { snapshots, files, markers, receipts, strays, claims } = this.#listed;
    this.#listed = {
      claims,
      strays: strays.filter(isLeft),
      receipts: receipts.filter(isLeft),
      snapshots: snapshots.filter(isLeft),
      files: files.filter(isWhole),
      markers: markers.filter(isLeft),
    };
    // A span whose deletion stops halfway is found again by the next listing of all files.
    this.#named = this.#named.filter(isWhole);
    this.#uploaded = this.#uploaded.filter(isLeft);
    this.#derived = {};
  }
}
