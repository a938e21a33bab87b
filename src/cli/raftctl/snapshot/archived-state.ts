import { type SnapshotObject, readObject } from "../../../backup/adapters/snapshot-object.ts";
import type {
  ArchiveFolder,
  ArchiveIndex,
  SnapshotEntry,
} from "../../../backup/archive/archive-index.ts";
import { historiesFor, historiesNamed } from "../../../backup/archive/choose-history.ts";
import { withCheckedTimes } from "../../../backup/archive/checked-times.ts";
import { FolderContents } from "../../../backup/archive/folder-contents.ts";
import { historiesOf, type History } from "../../../backup/archive/histories.ts";
import { indexOf } from "../../../backup/archive/list-archive.ts";
import { plannedLeases } from "../../../backup/archive/planned-leases.ts";
import { readChangeFiles } from "../../../backup/archive/read-files.ts";
import { recentIndexes } from "../../../backup/archive/recent-archive.ts";
import {
  planRestore,
  type RestorePlan,
  type RestoreTarget,
  snapshotsBefore,
  targetText,
} from "../../../backup/archive/restore-plan.ts";
import { timeText } from "../../../backup/archive/timeline.ts";
import { BackupError, hasCode } from "../../../backup/backup-error.ts";
import { isUnreadable } from "../../../backup/unreadable-file.ts";
import { OTHER_CLUSTERS_FOLDER } from "../../../backup/snapshot-names.ts";
import { ConfigurationError } from "../../../process/process-outcome.ts";
import { earlierSnapshot } from "../../../snapshot-files/earlier-snapshot.ts";
import type { OwnSnapshot } from "../../../snapshot-files/own-snapshot.ts";
import { type ChangeGroup, replayedSnapshot } from "../../../snapshot-files/replayed-snapshot.ts";
import { haveSameKeys } from "../../../snapshot-files/same-keys.ts";
import type { Snapshot } from "../../../snapshot-files/snapshot.ts";
import { FORMAT_VERSIONS } from "../../../model/format-versions.ts";
import { warnOfLosses } from "./archive-continuity.ts";
import { inLikelyOrder, type OrderNotes, reportDoubt } from "./likely-order.ts";
import { whyNoSnapshot } from "./saved-folder.ts";
import { clusterOfSnapshot, headerOfSnapshot } from "../../../backup/adapters/snapshot-cluster.ts";

interface OpenedHistory {
  readonly snapshot: Snapshot;
  /**
   * A time (in Unix milliseconds) by which the backed-up cluster had reached the state that is
   * being restored. The cluster may have reached that state earlier.
   */
  readonly timeMs: number;
  /**
   * The location of the base snapshot, to which the changes from the continuous backup are applied.
   */
  readonly base: string;
}

export interface ArchivedState extends OpenedHistory {
  /** The timeline that has the state, or null if the state is a single snapshot. */
  readonly timeline: string | null;
  /** True if no other history of the folder has a state with this revision. */
  readonly isOnlyMatch: boolean;
}

export interface ArchivedStateRequest extends OrderNotes {
  readonly target: RestoreTarget;
  readonly signal: AbortSignal;
  /** Reports progress. The receiver may drop these messages. */
  readonly progress?: (sentence: string) => void;
  /**
   * The name of the only timeline (branch of the cluster's history) to restore from. By default it
   * is the newest one that contains the requested time or revision.
   */
  readonly timeline?: string | undefined;
}

/**
 * Opens the cluster's state at the requested time or revision from a backup folder, as a snapshot
 * plus the changes that were backed up after it. All files that are needed belong to one unbroken
 * sequence of revisions, and are read and verified before any data is used.
 *
 * @throws BackupError; ConfigurationError if no snapshot is intact.
 */
export async function openArchivedState(
  folder: ArchiveFolder,
  request: ArchivedStateRequest,
): Promise<ArchivedState> {
  const contents = await FolderContents.of(folder);
  // The names of timelines depend on all files.
  const parts = request.timeline === undefined ? recentIndexes(contents, request.target) : [];
  for await (const part of parts) {
    const state = await openWithoutDoubt(folder, part, request);
    if (state !== null) {
      return state;
    }
  }
  const index = withCheckedTimes(await indexOf(contents), Date.now());
  return await openIndexedState(folder, index, request);
}

/**
 * Opens a state from a part of an archive. Returns null, without having told the user anything, if
 * the rest of the archive might give a better result.
 */
async function openWithoutDoubt(
  folder: ArchiveFolder,
  part: ArchiveIndex,
  request: ArchivedStateRequest,
): Promise<ArchivedState | null> {
  const [notes, doubts]: [string[], string[]] = [[], []];
  let tell = (sentence: string): void => void notes.push(sentence);
  try {
    const state = await openIndexedState(folder, part, {
      ...request,
      note: (sentence) => tell(sentence),
      doubt: (sentence) => doubts.push(sentence),
    });
    if (doubts.length > 0) {
      return null;
    }
    // More notes may follow while the changes are replayed.
    tell = request.note;
    notes.forEach((sentence) => tell(sentence));
    return state;
  } catch (error) {
    if (isUnusable(error)) {
      return null;
    }
    throw error;
  }
}

/** Like `openArchivedState`, for a folder that is already listed. */
export async function openIndexedState(
  folder: ArchiveFolder,
  index: ArchiveIndex,
  request: ArchivedStateRequest,
): Promise<ArchivedState> {
  const { target, timeline, note } = request;
  if (index.snapshots.length === 0) {
    throw new BackupError("MISSING", await whyNoSnapshot(folder));
  }
  const losses = await warnOfLosses(folder, index, note);
  const all = historiesOf(index);
  const choosesNewest = timeline === undefined && target.kind === "newest";
  const allowed = choosesNewest
    ? await newestFirst(folder, withoutRemovedArchive(all, note), request)
    : timeline === undefined
      ? all
      : historiesNamed(all, timeline);
  const matching = historiesFor(allowed, target);
  const { state, history } = await openFirst(folder, matching, request);
  if (choosesNewest) {
    // A loss that ends when a timeline does is a hole in it, which the restore has got past.
    const sinceMs = history.untilMs + (history.timeline === null ? 0 : 1);
    const isRemovedLater = (other: History): boolean =>
      !allowed.includes(other) && other.revision > history.revision && other.untilMs >= sinceMs;
    if (losses.some(({ untilMs }) => untilMs >= sinceMs) || all.some(isRemovedLater)) {
      reportDoubt(request, "change files of a later time are missing");
    }
    if ((index.otherClusterMs ?? 0) > history.untilMs) {
      reportDoubt(request, `the subfolder ${OTHER_CLUSTERS_FOLDER} has a later snapshot`);
    }
  }
  const others = new Set(all.flatMap((other) => other.timeline ?? []));
  if (history.timeline !== null && others.delete(history.timeline) && others.size > 0) {
    note(
      `the state is from timeline ${history.timeline}; to restore from another one (${[...others].join(", ")}), add --timeline`,
    );
  }
  const matches = historiesFor(all, { kind: "revision", revision: state.snapshot.revision });
  return { ...state, timeline: history.timeline, isOnlyMatch: matches.length === 1 };
}

/**
 * Leaves out those of a backup folder's histories (chains of snapshots and change files) whose
 * first change files were deleted. This happens if somebody deletes the subfolder `changes/` while
 * a continuous backup runs. The change files written afterwards cannot be restored, and must not
 * prevent a restore from the folder's snapshots.
 *
 * A history that has no snapshot but still has its first change file is kept. Its snapshot is still
 * being written, and the folder's other snapshots may hold data that the cluster has since
 * abandoned, so a restore must not silently fall back to them.
 */
export function withoutRemovedArchive(
  histories: readonly History[],
  note: (sentence: string) => void,
): readonly History[] {
  if (histories.some(({ timeline, snapshots }) => timeline !== null && snapshots.length > 0)) {
    return histories;
  }
  const removed = histories.filter(
    ({ files: [first] }) =>
      first !== undefined && (first.place.number > 0 || first.place.parent !== null),
  );
  const [last] = removed;
  if (last !== undefined) {
    note(
      `the archive reached revision ${last.revision} (${timeText(last.untilMs)}), but its earlier files were removed from changes/, so only the snapshots can be restored`,
    );
  }
  return histories.filter((history) => !removed.includes(history));
}

/**
 * Reorders the histories of a backup folder (each a standalone snapshot, or a chain of snapshots
 * and change files) so that the one with the cluster's latest state comes first. The input is
 * sorted by time, which can mislead: a snapshot from a lagging member, or with a wrong clock, has a
 * later time but an older state. So if the first entry is a standalone snapshot and another history
 * has a higher revision, their keys are compared, and that history goes first if the snapshot is
 * one of its earlier states. Files are read only in that rare case.
 *
 * @throws BackupError; ConfigurationError
 */
export async function newestFirst(
  folder: ArchiveFolder,
  listed: readonly History[],
  request: Pick<ArchivedStateRequest, "signal" | "note" | "doubt">,
): Promise<readonly History[]> {
  const histories = await inLikelyOrder(folder, listed, request);
  let [newest] = histories;
  for (const history of histories) {
    const [single] = newest?.timeline === null ? newest.snapshots : [];
    if (single === undefined || single.isRewound) {
      break;
    }
    if (history.revision > single.revision) {
      if (!(await passesThrough(folder, { history, single }, request))) {
        break;
      }
      request.note(
        `${single.name} has a later time, but is an earlier state of the history that reaches revision ${history.revision}`,
      );
      newest = history;
    }
    if (history.snapshots.some(({ isRewound }) => isRewound)) {
      break;
    }
  }
  return newest === undefined ? [] : [newest, ...histories.filter((other) => other !== newest)];
}

/**
 * Returns true if the standalone snapshot `single` is proved to be an earlier state of `history` (a
 * chain of backup files), by comparing their keys at the snapshot's revision.
 */
async function passesThrough(
  folder: ArchiveFolder,
  { history, single }: { readonly history: History; readonly single: SnapshotEntry },
  request: Pick<ArchivedStateRequest, "signal" | "note" | "doubt">,
): Promise<boolean> {
  const { signal } = request;
  const objectOf = ({ name }: SnapshotEntry): SnapshotObject => ({
    ...folder,
    key: `${folder.key}${name}`,
  });
  const { revision } = single;
  const target = { kind: "revision", revision } as const;
  const [base] = history.snapshots;
  try {
    if (base === undefined) {
      return false;
    }
    const header = await headerOfSnapshot(objectOf(single));
    if ((await clusterOfSnapshot(objectOf(base))) !== (header?.clusterId ?? null)) {
      return false;
    }
    if (header?.stateMachine !== undefined) {
      // A custom state machine has no keys to compare, but one cluster has only one log.
      return true;
    }
    const earlier =
      base.revision > revision
        ? await earlierSnapshot(await readObject(objectOf(base), signal), target)
        : (await openHistory(folder, history, { target, signal, note: () => undefined })).snapshot;
    return await haveSameKeys(earlier, await readObject(objectOf(single), signal));
  } catch (error) {
    if (!isUnusable(error) && !isUnreadable(error)) {
      throw error;
    }
    reportDoubt(
      request,
      `${single.name} counts as the newest because of its time; an earlier backup has revision ${history.revision}, but cannot be compared with it: ${error.message}`,
    );
    return false;
  }
}

/**
 * Opens the state to restore from the first of the given histories (chains of backup files). If one
 * of its files is damaged or missing, this falls back to the other histories of the same timeline,
 * which are copies of the same revisions that another continuous backup process wrote.
 */
async function openFirst(
  folder: ArchiveFolder,
  [best, ...others]: readonly [History, ...History[]],
  request: ArchivedStateRequest,
): Promise<{ readonly state: OpenedHistory; readonly history: History }> {
  try {
    return { state: await openHistory(folder, best, request), history: best };
  } catch (error) {
    const [next, ...rest] = others.filter(
      ({ timeline }) => timeline !== null && timeline === best.timeline,
    );
    if (next === undefined || !isUnusable(error)) {
      throw error;
    }
    request.note(`${error.message}; other files of timeline ${next.timeline} are tried`);
    return await openFirst(folder, [next, ...rest], request);
  }
}

function isUnusable(error: unknown): error is Error {
  return error instanceof ConfigurationError || hasCode(error, "DAMAGED", "MISSING");
}

/**
 * Opens the state at the requested time or revision from one given history (a chain of backup
 * files), as a snapshot plus the later changes.
 */
export async function openHistory(
  folder: ArchiveFolder,
  history: History,
  request: ArchivedStateRequest,
): Promise<OpenedHistory> {
  const { target, signal, note, progress } = request;
  const { entry, saved } = await openBase(folder, history, request);
  const plan = await planRestore(folder, {
    history,
    base: { ...entry, clusterId: saved.clusterId },
    target,
    signal,
    progress: (revision) => progress?.(`checked the changes up to revision ${revision}`),
  });
  if (plan.formatVersion > FORMAT_VERSIONS.max) {
    throw new ConfigurationError(
      `the changes need format version ${plan.formatVersion} and this program knows up to ${FORMAT_VERSIONS.max}: restore them with the cluster's release, or a newer one`,
    );
  }
  for (const sentence of plan.notes) {
    note(sentence);
  }
  const groups = (): AsyncIterable<ChangeGroup> =>
    plannedGroups(folder, { plan, base: entry }, request);
  // Print each message only once, because the backed-up changes may be replayed several times.
  const noted = new Set<string>();
  const noteOnce = (sentence: string): void => {
    if (!noted.has(sentence)) {
      noted.add(sentence);
      note(sentence);
    }
  };
  return {
    snapshot:
      plan.users === null ? saved : replayedSnapshot(saved, { ...plan, groups, note: noteOnce }),
    timeMs: plan.timeMs,
    base: folder.destination.locationOf(`${folder.key}${entry.name}`),
  };
}

/**
 * Opens the base snapshot of a point-in-time restore, to which later changes are applied. If it is
 * damaged, an older snapshot is tried, which needs more changes.
 */
async function openBase(
  { destination, key }: ArchiveFolder,
  history: History,
  { target, signal, note }: ArchivedStateRequest,
): Promise<{ readonly entry: SnapshotEntry; readonly saved: OwnSnapshot }> {
  const entries = snapshotsBefore(history, target);
  for (const entry of entries) {
    try {
      const saved = await readObject({ destination, key: `${key}${entry.name}` }, signal);
      if (saved.revision !== entry.revision) {
        const location = destination.locationOf(`${key}${entry.name}`);
        throw new ConfigurationError(`${location} has revision ${saved.revision}, unlike its name`);
      }
      return { entry, saved };
    } catch (error) {
      if (!(error instanceof ConfigurationError) || entry === entries.at(-1)) {
        throw error;
      }
      note(`${error.message}; an older snapshot is tried`);
    }
  }
  throw new BackupError(
    "MISSING",
    `${targetText(target)} cannot be restored: no snapshot of timeline ${history.timeline} is that old`,
  );
}

async function* plannedGroups(
  folder: ArchiveFolder,
  { plan, base }: { readonly plan: RestorePlan; readonly base: SnapshotEntry },
  { signal, progress }: ArchivedStateRequest,
): AsyncGenerator<ChangeGroup, void, void> {
  for await (const { entry, read } of readChangeFiles(folder, plan.files.in(folder))) {
    signal.throwIfAborted();
    const file = await read;
    if (file instanceof BackupError) {
      throw file;
    }
    yield { ...file, leases: plannedLeases({ entry, file }, { plan, base }) };
    progress?.(
      `applied the changes up to revision ${Math.min(file.last, plan.revision)} of ${plan.revision}`,
    );
  }
}
