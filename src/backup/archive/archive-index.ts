import { withoutKeptFolder } from "../../utils/kept-backups.ts";
import type { BackupDestination } from "../backup-destination.ts";
import { type ClusterClaim, parseClaim } from "../cluster-claims.ts";
import {
  compactTime,
  HASH_SUFFIX,
  originalName,
  OTHER_CLUSTERS_FOLDER,
  parseBaseMarkerName,
  parseCompactTime,
  parseSnapshotName,
  REWOUND_SUFFIX,
} from "../snapshot-names.ts";

/** The folder, on a disk or in a bucket, that holds one cluster's snapshots and change files. */
export interface ArchiveFolder {
  readonly destination: BackupDestination;
  /** The folder's key prefix in the destination. It ends with a slash, or is empty. */
  readonly key: string;
  /**
   * An archive with more change files than this is long: its files are streamed and folded into
   * spans. The default is one page of a bucket's listing.
   */
  readonly shortFilesMax?: number;
}

export interface SnapshotEntry {
  /** The snapshot's file name, relative to the archive's folder. */
  readonly name: string;
  readonly revision: number;
  /** The end of the second in which the snapshot was begun. Its state is no newer than that. */
  readonly timeMs: number;
  /** When the destination stored the file, by its own clock, if that is known. */
  readonly storedMs?: number | undefined;
  readonly hasHash: boolean;
  /**
   * True if the archive's folder already held a higher revision than the cluster had when this
   * snapshot was saved, as happens after the cluster's data is rolled back.
   */
  readonly isRewound: boolean;
}

/**
 * Says where a change file belongs in the archive. A timeline is one unbroken history of the
 * cluster's data, and a run is the sequence of files that one archiver process writes into one
 * timeline. Runs are never joined, except at a point where the later one has proved that the
 * cluster has the state of the earlier one.
 */
export interface Place {
  readonly timeline: number;
  /**
   * The name of the run (the sequence of files from one archiver process) that this file is part
   * of. It consists of letters and digits, and is never used twice.
   */
  readonly run: string;
  /**
   * The position of this file in the sequence that one archiver process has written, counted from
   * 0.
   */
  readonly number: number;
  /**
   * The change file after which this run (one archiver process's sequence of files) carries on. It
   * is null if the run has started a new history of the cluster's data.
   */
  readonly parent: Pick<Place, "run" | "number"> | null;
}

/** A change file, or a span of consecutive ones, which has the name and place of its last file. */
export interface ChangeFileEntry {
  /** The change file's name, relative to the archive's folder. */
  readonly name: string;
  /** The name under which the file is stored, if somebody has compressed it. */
  readonly storedName?: string;
  readonly first: number;
  readonly last: number;
  /**
   * Once this change file is stored, the archive has every change that the cluster made up to this
   * time.
   */
  readonly untilMs: number;
  /** The archiver polled the cluster without a break from this time to `untilMs`. */
  readonly sinceMs: number;
  readonly place: Place;
  /** When the destination stored the file, by its own clock, if that is known. */
  readonly storedMs?: number | undefined;
  /** True if the times in the file come from a wrong clock, and `untilMs` replaces them all. */
  readonly hasWrongTimes?: boolean;
  /** Present if the entry stands for several files, which `singleFiles` yields. */
  readonly span?: {
    readonly firstFile: ChangeFileEntry;
    readonly lastFile: ChangeFileEntry;
    /** The least and the most by which a time in a name is ahead of the file's `storedMs`. */
    readonly leadMinMs: number;
    readonly leadMaxMs: number;
  };
}

export function firstFileOf(entry: ChangeFileEntry): ChangeFileEntry {
  return entry.span?.firstFile ?? entry;
}

export function lastFileOf(entry: ChangeFileEntry): ChangeFileEntry {
  return entry.span?.lastFile ?? entry;
}

/** A file whose name says that the change file with this run and number was uploaded. */
export interface Receipt extends Pick<Place, "run" | "number"> {
  readonly name: string;
  /** The time of that change file, or when the receipt was stored if that is earlier. */
  readonly untilMs: number;
}

/**
 * A change file written by release 0.3.0. Its name tells neither which history it continues nor
 * when the cluster was observed.
 */
export interface UnplacedFileEntry extends Omit<ChangeFileEntry, "sinceMs" | "place"> {
  readonly writer: string;
}

/**
 * A marker file which says that a restore may apply the change files of `run` (the sequence that
 * one archiver process has written) on top of `snapshot`.
 */
export interface BaseMarker {
  readonly name: string;
  readonly snapshot: string;
  readonly run: string;
}

/**
 * The contents of an archive's folder, as far as the file names tell. Snapshots and change files
 * are sorted by revision, then by time. Consecutive change files may be folded into spans.
 */
export interface ArchiveIndex {
  readonly snapshots: readonly SnapshotEntry[];
  readonly files: readonly ChangeFileEntry[];
  readonly markers: readonly BaseMarker[];
  readonly receipts: readonly Receipt[];
  readonly claims: readonly ClusterClaim[];
  /** The hashes and other files that an interrupted deletion of their snapshot has left behind. */
  readonly strays: readonly { readonly name: string; readonly timeMs: number }[];
  /** The time of the last snapshot in `OTHER_CLUSTERS_FOLDER`, if there is one. */
  readonly otherClusterMs?: number;
}

/**
 * Release 0.3.0 did not record which run (one archiver process's sequence of files) a change file
 * is part of, so all its files are assigned to a run of this name. The name contains dots, so no
 * real run can have it.
 */
export const UNPLACED_RUN = "0.3.0";

const CHANGE_FILE = /^changes\/(\d{16})-(\d{16})-(\d{8}T\d{6})\.(\d{3})Z-(\w+)\.changes$/;
const PLACE = /^([^_]+)_(\d{1,9})_(\d{1,15})_(\d{1,15})(?:_([^_]+)_(\d{1,15}))?$/;
const RECEIPT = /^changes\/(\d{8}T\d{6})Z\.([0-9A-Za-z]+)\.(\d{1,15})\.uploaded$/;
const REVISION_DIGITS = 16;
/**
 * The longest time between two change files of release 0.3.0 that does not indicate an outage.
 * While that release could observe the cluster, it wrote a file at least once a minute.
 */
export const UNPLACED_APART_MAX_MS = 63_000;

/**
 * Returns the last part of a change file's name, which encodes the sequence of files that it is
 * part of, its timeline, and the file that the sequence continues. Release 0.3.0 parses this part
 * as the id of the archiver process that wrote the file.
 */
export function placeText({ place, sinceMs, untilMs }: Omit<ChangeFileEntry, "name">): string {
  const { run, timeline, number, parent } = place;
  const continued = parent === null ? [] : [parent.run, parent.number];
  return [run, timeline, number, untilMs - sinceMs, ...continued].join("_");
}

export function changeFileEntry(file: Omit<ChangeFileEntry, "name">): ChangeFileEntry {
  const { first, last, untilMs } = file;
  const milliseconds = String(untilMs % 1000).padStart(3, "0");
  const start = nameStart(first, last, untilMs);
  return { ...file, name: `${start}.${milliseconds}Z-${placeText(file)}.changes` };
}

function nameStart(first: number, last: number, untilMs: number): string {
  const revisions = [first, last].map((one) => String(one).padStart(REVISION_DIGITS, "0"));
  return `changes/${revisions.join("-")}-${compactTime(untilMs)}`;
}

/** Returns a text that sorts before the names of the change files that begin after a snapshot. */
export function namesAfter(snapshot: Pick<SnapshotEntry, "revision" | "timeMs">): string {
  return nameStart(snapshot.revision + 1, snapshot.revision, begunMs(snapshot));
}

export function receiptName({ untilMs, place }: ChangeFileEntry): string {
  return `changes/${compactTime(untilMs)}Z.${place.run}.${place.number}.uploaded`;
}

/** Returns a text that identifies a change file within its archive. */
export function fileId({ run, number }: Pick<Place, "run" | "number">): string {
  return `${run} ${number}`;
}

/** A file of an archive's folder, whose names are relative to that folder. */
interface NamedFile {
  readonly name: string;
  readonly storedName?: string;
  readonly storedMs?: number | undefined;
}

/** Builds the index of a few files from their names, without spans. */
export function archiveIndexOf(names: readonly string[]): ArchiveIndex {
  const named = names.map((name) => ({ name }));
  const files = named.flatMap((file) => parseChangeFile(file) ?? []);
  return { ...indexBeside(named), files: withPlaces(sortedFiles(files)) };
}

/** Builds an index of everything except the change files. */
export function indexBeside(files: readonly NamedFile[]): ArchiveIndex {
  const storedTimes = new Map(files.map(({ name, storedMs }) => [name, storedMs]));
  const names = [...storedTimes.keys()].sort();
  const snapshots = names.flatMap((name) => {
    const found = parseSnapshotName(name);
    const hasHash = storedTimes.has(`${name}${HASH_SUFFIX}`);
    const isRewound = storedTimes.has(`${name}${REWOUND_SUFFIX}`);
    const storedMs = storedTimes.get(name);
    return found === null
      ? []
      : [{ ...found, name, timeMs: found.timeMs + 1000, storedMs, hasHash, isRewound }];
  });
  const otherClusterMs = names
    .filter((name) => name.startsWith(OTHER_CLUSTERS_FOLDER))
    .flatMap((name) => parseSnapshotName(name.slice(name.lastIndexOf("/") + 1)) ?? [])
    .reduce((latest, { timeMs }) => Math.max(latest, timeMs + 1000), 0);
  return {
    ...(otherClusterMs > 0 && { otherClusterMs }),
    snapshots: snapshots.sort((a, b) => a.revision - b.revision || a.timeMs - b.timeMs),
    files: [],
    markers: names.flatMap((name) => {
      const found = parseBaseMarkerName(name);
      return found === null ? [] : [{ ...found, name }];
    }),
    receipts: names.flatMap((name) => parseReceipt(name, storedTimes.get(name))),
    claims: names.flatMap(parseClaim),
    strays: straysAmong(names),
  };
}

/**
 * A compressed or kept copy of a snapshot still needs the files beside the original. A kept one
 * gets them first when it is released.
 */
function straysAmong(names: readonly string[]): ArchiveIndex["strays"] {
  const copies = new Set(names.map((name) => originalName(withoutKeptFolder(name))));
  return names.flatMap((name) => {
    const suffix = [HASH_SUFFIX, REWOUND_SUFFIX].find((one) => name.endsWith(one));
    const snapshot = suffix === undefined ? "" : name.slice(0, -suffix.length);
    const found = parseSnapshotName(snapshot);
    return found === null || copies.has(snapshot) ? [] : [{ name, timeMs: found.timeMs }];
  });
}

function parseReceipt(name: string, storedMs = Infinity): readonly Receipt[] {
  const [, time = "", run, number] = RECEIPT.exec(name) ?? [];
  const namedMs = run === undefined ? Number.NaN : parseCompactTime(time);
  return run === undefined || Number.isNaN(namedMs)
    ? []
    : [{ name, run, number: Number(number), untilMs: Math.min(namedMs, storedMs) }];
}

/** Returns the start of the second in which a snapshot was begun. */
export function begunMs({ timeMs }: Pick<SnapshotEntry, "timeMs">): number {
  return timeMs - 1000;
}

export function sortedFiles<File extends Pick<ChangeFileEntry, "first" | "untilMs">>(
  files: readonly File[],
): readonly File[] {
  return files.toSorted((a, b) => a.first - b.first || a.untilMs - b.untilMs);
}

/**
 * Returns the change file with the highest last revision, or null if there are no files. All files
 * must belong to one history.
 */
export function newestFile(files: readonly ChangeFileEntry[]): ChangeFileEntry | null {
  return files.reduce<ChangeFileEntry | null>(
    (best, file) => (best === null || file.last >= best.last ? file : best),
    null,
  );
}

/** Returns what the name of a change file says, or null for another file. */
export function parseChangeFile(named: NamedFile): ChangeFileEntry | UnplacedFileEntry | null {
  const { name, storedName = name, storedMs } = named;
  const [, from, to, time = "", milliseconds, writer = ""] = CHANGE_FILE.exec(name) ?? [];
  const untilMs = parseCompactTime(time) + Number(milliseconds);
  if (Number.isNaN(untilMs)) {
    return null;
  }
  const [first, last] = [Number(from), Number(to)];
  const [, run, timeline, number, observedMs, parentRun, parentNumber] = PLACE.exec(writer) ?? [];
  if (run === undefined) {
    return {
      name,
      first,
      last,
      untilMs,
      storedMs,
      writer,
      ...(storedName !== name && { storedName }),
    };
  }
  const parent = parentRun === undefined ? null : { run: parentRun, number: Number(parentNumber) };
  const place = { timeline: Number(timeline), run, number: Number(number), parent };
  const file = {
    name,
    first,
    last,
    sinceMs: untilMs - Number(observedMs),
    untilMs,
    place,
    storedMs,
  };
  return storedName === name ? file : { ...file, storedName };
}

/**
 * Assigns a timeline (an unbroken history of the cluster's data) and a run (one process's sequence
 * of files) to the change files of release 0.3.0, whose names have neither. Such files normally
 * form timeline 0. But after a downgrade, a 0.3.0 archiver continues a file of a later release, and
 * its files then join that file's timeline.
 */
export function withPlaces(
  files: readonly (ChangeFileEntry | UnplacedFileEntry)[],
): readonly ChangeFileEntry[] {
  const endingAt = new Map<number, ChangeFileEntry>();
  const lastOfWriter = new Map<string, ChangeFileEntry>();
  let unplacedUntilMs = -Infinity;
  return files.map((file) => {
    if ("place" in file) {
      endingAt.set(file.last, file);
      return file;
    }
    const { writer, ...facts } = file;
    const own = lastOfWriter.get(writer);
    const before = own ?? endingAt.get(file.first - 1);
    let place: Place = { timeline: 0, run: UNPLACED_RUN, number: 0, parent: null };
    let beforeMs = unplacedUntilMs;
    if (before !== undefined && before.place.run !== UNPLACED_RUN) {
      const parent = own === undefined ? before.place : own.place.parent;
      const number = own === undefined ? 0 : own.place.number + 1;
      place = { timeline: before.place.timeline, run: writer, number, parent };
      beforeMs = before.untilMs;
    } else {
      unplacedUntilMs = Math.max(unplacedUntilMs, file.untilMs);
    }
    // The first file that an archiver process of release 0.3.0 wrote holds the changes that were
    // made before the process started. Their times are unknown, so that file does not count as a
    // period in which the cluster was polled.
    const isFirst = own === undefined && file.last >= file.first;
    const sinceMs = Math.min(own?.untilMs ?? beforeMs, file.untilMs);
    const isObserved = !isFirst && file.untilMs - sinceMs <= UNPLACED_APART_MAX_MS;
    const entry = { ...facts, place, sinceMs: isObserved ? sinceMs : file.untilMs };
    endingAt.set(file.last, entry);
    lastOfWriter.set(writer, entry);
    return entry;
  });
}
