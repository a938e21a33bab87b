import { type ArchiveIndex, parseChangeFile } from "../../../backup/archive/archive-index.ts";
import { withCheckedTimes } from "../../../backup/archive/checked-times.ts";
import { FolderContents, type ListedFile } from "../../../backup/archive/folder-contents.ts";
import { indexOf } from "../../../backup/archive/list-archive.ts";
import { timeText } from "../../../backup/archive/timeline.ts";
import { parseSnapshotName } from "../../../backup/snapshot-names.ts";
import { KEPT_FOLDER } from "../../../utils/kept-backups.ts";
import type { SavedFolder } from "./saved-folder.ts";

/**
 * Backup files (snapshots and files of changes) that a restore cannot read until the user fetches
 * them from a cold storage class such as Glacier, or unpacks them.
 */
export interface UnreadableFiles {
  readonly reason: "storageClass" | "compression";
  readonly count: number;
  /** The time of the oldest of the unreadable backup files. `until` is the time of the newest. */
  readonly from: string;
  readonly until: string;
}

/**
 * Lists a backup folder, and leaves the files that a restore cannot read out of its index. `kept`
 * has the names of the snapshots that are kept forever. @throws BackupError
 */
export async function listFolder(folder: SavedFolder): Promise<{
  readonly index: ArchiveIndex;
  readonly kept: readonly string[];
  readonly unreadable: readonly UnreadableFiles[];
}> {
  const whyNotRead = ({ isCold, storedName }: ListedFile): UnreadableFiles["reason"] | null =>
    isCold ? "storageClass" : folder.destination.canUnpack(storedName) ? null : "compression";
  const none = { count: 0, fromMs: Infinity, untilMs: -Infinity };
  const found = { storageClass: { ...none }, compression: { ...none } };
  const includes = (file: ListedFile): boolean => {
    const reason = whyNotRead(file);
    // Only snapshots and files of backed-up changes must be readable. For the folder's other files,
    // such as marker files, a restore needs only the names.
    const timeMs =
      reason && (parseSnapshotName(file.name)?.timeMs ?? parseChangeFile(file)?.untilMs);
    if (reason === null || typeof timeMs !== "number") {
      return true;
    }
    const { count, fromMs, untilMs } = found[reason];
    found[reason] = {
      count: count + 1,
      fromMs: Math.min(fromMs, timeMs),
      untilMs: Math.max(untilMs, timeMs),
    };
    return false;
  };
  const contents = await FolderContents.of(folder, { wantsCold: true });
  const index = withCheckedTimes(await indexOf(contents, { includes }), Date.now());
  const kept = [...contents.others.values()]
    .filter((file) => file.name.startsWith(KEPT_FOLDER) && file.name.endsWith(".snapshot"))
    .flatMap((file) => (whyNotRead(file) === null ? file.name : []));
  const unreadable = (["storageClass", "compression"] as const).flatMap((reason) => {
    const { count, fromMs, untilMs } = found[reason];
    return count === 0 ? [] : [{ reason, count, from: timeText(fromMs), until: timeText(untilMs) }];
  });
  return { index, kept, unreadable };
}

export function unreadableText({ reason, count, from, until }: UnreadableFiles): string {
  const files =
    count === 1 ? `the file of ${from} is` : `${count} files from ${from} to ${until} are`;
  const them = count === 1 ? "it" : "them";
  const [problem, advice] =
    reason === "storageClass"
      ? ["in an archive storage class such as Glacier", `restore ${them} in the bucket first`]
      : ["compressed in another format than gzip or zip", `unpack ${them} into the same folder`];
  return `${files} ${problem}, so the states that need ${them} are not listed: ${advice}`;
}
