import type { ArchiveFolder, ArchiveIndex } from "../../../backup/archive/archive-index.ts";
import { listTimedArchive } from "../../../backup/archive/list-archive.ts";
import { historiesOf } from "../../../backup/archive/histories.ts";
import { type Loss, lostFiles } from "../../../backup/archive/lost-files.ts";
import {
  timelineOf,
  type TimelineText,
  timelineText,
  timeText,
} from "../../../backup/archive/timeline.ts";
import { BackupError } from "../../../backup/backup-error.ts";

/** A trial restore's error has to fit into the status of its cluster. */
const LOSSES_NAMED_MAX = 3;
const GAPS_NAMED_MAX = 20;

/**
 * Checks that no change file of an archive is lost. Names and returns the gaps that remain, in
 * which the archiver could not record the cluster.
 *
 * @throws BackupError MISSING if files are lost.
 */
export async function checkContinuity(
  folder: ArchiveFolder,
  listed: ArchiveIndex,
  note: (sentence: string) => void,
): Promise<TimelineText["gaps"]> {
  const { index, losses } = await confirmedLosses(folder, listed);
  if (losses.length > 0) {
    const untilMs = losses.reduce((latest, loss) => Math.max(latest, loss.untilMs), 0);
    throw new BackupError(
      "MISSING",
      `${lossText(folder, losses)}. Put them back, or give up that period by saving a new snapshot and moving those up to ${timeText(untilMs)} to another folder`,
    );
  }
  const { gaps } = timelineText(timelineOf(historiesOf(index)));
  if (gaps.length > GAPS_NAMED_MAX) {
    note(`the archive has ${gaps.length} gaps, of which only the last ${GAPS_NAMED_MAX} are named`);
  }
  for (const { from, until } of gaps.slice(-GAPS_NAMED_MAX)) {
    note(
      `the archive has a gap from ${from} ${until === null ? "until its next snapshot" : `to ${until}`}, which cannot be restored because the archiver did not record it`,
    );
  }
  // The result must fit into the termination message of a trial restore's pod.
  return gaps.slice(-GAPS_NAMED_MAX);
}

/**
 * Warns of lost change files, because their period cannot be restored.
 *
 * @throws BackupError
 */
export async function warnOfLosses(
  folder: ArchiveFolder,
  listed: ArchiveIndex,
  note: (sentence: string) => void,
): Promise<readonly Loss[]> {
  const { losses } = await confirmedLosses(folder, listed);
  if (losses.length > 0) {
    note(`warning: ${lossText(folder, losses)}`);
  }
  return losses;
}

async function confirmedLosses(
  folder: ArchiveFolder,
  listed: ArchiveIndex,
): Promise<{ readonly index: ArchiveIndex; readonly losses: readonly Loss[] }> {
  // A listing is not atomic, so it may show a hole while an archiver uploads or deletes files.
  const index = lostFiles(listed).length === 0 ? listed : await listTimedArchive(folder);
  return { index, losses: lostFiles(index) };
}

function lossText({ destination, key }: ArchiveFolder, losses: readonly Loss[]): string {
  const named = losses.slice(0, LOSSES_NAMED_MAX).map(({ what }) => what);
  const more = losses.length > named.length ? `; and ${losses.length - named.length} more` : "";
  return `files of the archive in ${destination.locationOf(key)} are missing, so their period cannot be restored: ${named.join("; ")}${more}`;
}
