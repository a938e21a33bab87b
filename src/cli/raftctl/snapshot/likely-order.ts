import { clusterOfSnapshot } from "../../../backup/adapters/snapshot-cluster.ts";
import type { ArchiveFolder } from "../../../backup/archive/archive-index.ts";
import type { History } from "../../../backup/archive/histories.ts";
import { timeText } from "../../../backup/archive/timeline.ts";
import { hasCode } from "../../../backup/backup-error.ts";
import { isUnreadable } from "../../../backup/unreadable-file.ts";
import { isAhead, SKEW_MAX_MS, withLikelyTimes } from "../../../backup/wrong-clocks.ts";

export interface OrderNotes {
  /** Prints a message that the user must see. */
  readonly note: (sentence: string) => void;
  /** Is told why the state that counts as the newest may not be. By default, that is a warning. */
  readonly doubt?: (sentence: string) => void;
}

export function reportDoubt({ note, doubt }: OrderNotes, sentence: string): void {
  if (doubt === undefined) {
    note(`warning: ${sentence}`);
  } else {
    doubt(sentence);
  }
}

/**
 * Corrects the order of a backup folder's histories, which are sorted by the times in their names,
 * if some of those times come from a wrong clock. The newest comes first.
 *
 * @throws BackupError
 */
export async function inLikelyOrder(
  folder: ArchiveFolder,
  histories: readonly History[],
  notes: OrderNotes,
): Promise<readonly History[]> {
  const sorted = await reordered(folder, histories, notes);
  const [newest, ...others] = sorted;
  if (newest !== undefined && isInFuture(newest)) {
    const sentence = `the time of revision ${newest.revision} (${timeText(newest.untilMs)}) is in the future, so a clock is wrong`;
    // A later backup has a higher revision, or is marked because the cluster was set back.
    const mayBeLater = ({ revision, snapshots }: History): boolean =>
      revision > newest.revision || snapshots.some(({ isRewound }) => isRewound);
    if (others.some(mayBeLater)) {
      reportDoubt(notes, `${sentence}, and another backup may be newer`);
    } else {
      notes.note(sentence);
    }
  }
  return sorted;
}

function isInFuture({ untilMs }: History): boolean {
  return untilMs > Date.now() + SKEW_MAX_MS;
}

async function reordered(
  folder: ArchiveFolder,
  histories: readonly History[],
  notes: OrderNotes,
): Promise<readonly History[]> {
  const [named] = histories;
  if (named === undefined || histories.length === 1) {
    return histories;
  }
  const timed = histories.map((history) => {
    const { timeline, snapshots, files, untilMs, revision } = history;
    const times = [...snapshots, ...files.slice(-1)].map(({ storedMs }) => storedMs ?? untilMs);
    const lastMs = times.reduce((latest, ms) => Math.max(latest, ms), 0);
    return {
      history,
      revision,
      timeMs: untilMs,
      // Change files may wait in a buffer for hours, so a late upload is no sign of a wrong clock.
      storedMs: timeline === null ? lastMs : Math.min(lastMs, untilMs),
      // A timeline that has no snapshot yet may have begun because of a rollback.
      isRewound: snapshots.length === 0 || snapshots.some(({ isRewound }) => isRewound),
    };
  });
  const sorted = withLikelyTimes(timed, Date.now())
    .toSorted((a, b) => Math.floor(b.likelyMs / 1000) - Math.floor(a.likelyMs / 1000))
    .map(({ history }) => history);
  const [likely = named] = sorted;
  if (likely === named) {
    return sorted;
  }
  // Revisions say little about the order of two clusters' backups, so the names decide, unless the
  // latest name cannot be true.
  const isMisnamed = isInFuture(named) || timed.slice(0, 1).some(isAhead);
  const [own, other] = await Promise.all([named, likely].map((one) => clusterOf(folder, one)));
  if (!isMisnamed && own !== null && other !== null && own !== other) {
    reportDoubt(
      notes,
      `revision ${named.revision} of cluster ${own} counts as the newest because of its name, but revision ${likely.revision} of cluster ${other} was stored later`,
    );
    return histories;
  }
  notes.note(
    `revision ${likely.revision} (${timeText(likely.untilMs)}) counts as newer than revision ${named.revision} (${timeText(named.untilMs)}), because one of these times comes from a wrong clock`,
  );
  return sorted;
}

/** Returns null if the id cannot be read, as when encrypted backups are listed without a key. */
async function clusterOf(folder: ArchiveFolder, { snapshots }: History): Promise<string | null> {
  const [first] = snapshots;
  try {
    return first === undefined
      ? null
      : await clusterOfSnapshot({ ...folder, key: `${folder.key}${first.name}` });
  } catch (error) {
    if (isUnreadable(error) || hasCode(error, "MISSING")) {
      return null;
    }
    throw error;
  }
}
