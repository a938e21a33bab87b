import {
  type ArchiveIndex,
  begunMs,
  type ChangeFileEntry,
  fileId,
  type SnapshotEntry,
} from "./archive-index.ts";
import { continues, filesAfter, filesAfterHoles, isSequence } from "./following-files.ts";
import { historiesOf, type History } from "./histories.ts";
import { timeText } from "./timeline.ts";

export interface Loss {
  /** Says which files are lost, as a phrase such as `the change files before NAME`. */
  readonly what: string;
  /** The lost files ended at about this time. Later snapshots do not need them. */
  readonly untilMs: number;
}

/**
 * Finds the change files that were uploaded and are still needed, but are no longer in the folder.
 * It judges by names alone. Changes that an archiver never read are no loss, because it then begins
 * a new timeline, and neither are files that were deleted as outdated.
 */
export function lostFiles(index: ArchiveIndex): readonly Loss[] {
  const histories = historiesOf(index);
  const archived = histories.filter(({ files }) => files.length > 0 && isSequence(files));
  const followers = new Set(archived.flatMap((history) => filesAfterLosses(history, archived)));
  const holes = [...followers].map(({ name, untilMs }) => ({
    what: `the change files just before ${name}`,
    untilMs,
  }));
  return [...holes, ...lostByReceipts(index), ...lostByMarkers(index, histories)];
}

/** Returns the files of a history whose predecessors are lost. */
function filesAfterLosses(history: History, all: readonly History[]): readonly ChangeFileEntry[] {
  const { snapshots, files } = history;
  const others = all.filter((other) => other !== history && other.snapshots.length > 0);
  const [oldest] = snapshots;
  const found = oldest === undefined ? [] : [...filesAfterHoles(files, oldest)];
  const next = oldest && filesAfter(files, oldest)[0];
  if (oldest && next && next.first > oldest.revision + 1) {
    found.push(...(continues(next, files[files.indexOf(next) - 1]) ? [] : [next]));
  }
  const lost = found.filter((file) => !others.some((other) => replaces(other, history, file)));
  // If all files of one archiver process are lost, the history falls into two. Retention would have
  // deleted the earlier part before it touched the later one.
  const [first] = files;
  if (first === undefined || continues(first, undefined)) {
    return lost;
  }
  const startMs = oldest === undefined ? first.untilMs : begunMs(oldest);
  const isTorn = others.some(
    (other) =>
      other.files.at(-1)?.place.timeline === first.place.timeline && other.untilMs < startMs,
  );
  return isTorn ? [...lost, first] : lost;
}

/**
 * Returns true if the files before `file` may have been deleted as outdated. That happens when two
 * archivers run at once, and the older snapshot is kept only for the files of the other one.
 */
function replaces(other: History, { snapshots }: History, file: ChangeFileEntry): boolean {
  const later = snapshots.filter(({ revision }) => revision >= file.first - 1);
  return (
    !other.files.includes(file) &&
    other.snapshots.some((snapshot) => snapshots.includes(snapshot)) &&
    later.some(
      (snapshot) => begunMs(snapshot) >= file.sinceMs - 1000 && begunMs(snapshot) <= other.untilMs,
    )
  );
}

function lostByReceipts(index: ArchiveIndex): readonly Loss[] {
  const present = new Set(index.files.map(({ place }) => fileId(place)));
  const sinceMs = Math.min(...markedSnapshots(index).map(begunMs));
  return index.receipts
    .filter((receipt) => !present.has(fileId(receipt)) && receipt.untilMs >= sinceMs)
    .map(({ name, untilMs }) => ({
      what: `the change file of ${timeText(untilMs)}, whose upload ${name} confirms`,
      untilMs,
    }));
}

/** An archiver marks a snapshot only after it has uploaded a change file. */
function lostByMarkers(index: ArchiveIndex, histories: readonly History[]): readonly Loss[] {
  const runs = new Set(index.files.map(({ place }) => place.run));
  const continued = new Set([
    ...index.markers.flatMap(({ snapshot, run }) => (runs.has(run) ? [snapshot] : [])),
    ...histories.flatMap(({ timeline, snapshots }) =>
      timeline === null ? [] : snapshots.map(({ name }) => name),
    ),
  ]);
  return markedSnapshots(index)
    .filter(({ name }) => !continued.has(name))
    .map(({ name, timeMs }) => ({ what: `the change files after ${name}`, untilMs: timeMs }));
}

function markedSnapshots({ snapshots, markers }: ArchiveIndex): readonly SnapshotEntry[] {
  const marked = new Set(markers.map(({ snapshot }) => snapshot));
  return snapshots.filter(({ name }) => marked.has(name));
}
