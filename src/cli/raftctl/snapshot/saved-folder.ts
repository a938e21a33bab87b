import type { ArchiveFolder } from "../../../backup/archive/archive-index.ts";
import { FolderContents } from "../../../backup/archive/folder-contents.ts";
import { parseLocation } from "../../../backup/bucket-providers.ts";
import { exists } from "../../../backup/folder-destination.ts";
import { parseSnapshotName } from "../../../backup/snapshot-names.ts";
import type { CommandContext } from "../shell/context.ts";
import { encryptionOf } from "./encryption-options.ts";
import { findFolder } from "./snapshot-destination.ts";
import { scratchFolderOf } from "./snapshot-input.ts";
import { UnpackingDestination } from "./unpacking-destination.ts";

export interface SavedFolder extends ArchiveFolder {
  readonly destination: UnpackingDestination;
}

/** Opens a folder of backups for reading, including its compressed files. @throws CliError */
export async function findSavedFolder(context: CommandContext, path: string): Promise<SavedFolder> {
  const { destination, key } = await findFolder(context, path);
  const options = {
    encryption: await encryptionOf(context),
    scratchFolder: () => scratchFolderOf(context),
  };
  return { destination: new UnpackingDestination(destination, options), key };
}

/** Explains why a folder has no snapshot, and what to give instead. @throws BackupError */
export async function whyNoSnapshot({ destination, key }: ArchiveFolder): Promise<string> {
  const location = destination.locationOf(key);
  const { others, hasChangeFiles } = await FolderContents.of({ destination, key });
  const names = [...others.keys()].sort();
  if (names.length === 0 && !hasChangeFiles) {
    if (parseLocation(location) !== null) {
      return `the bucket has no objects under ${location}: check the path`;
    }
    return (await exists(location))
      ? `${location} is empty, so it has no snapshot`
      : `the folder ${location} does not exist: check the path`;
  }
  const deeper = names.findLast((name) => parseSnapshotName(name.replace(/.*\//s, "")) !== null);
  if (deeper !== undefined) {
    const example = destination.locationOf(`${key}${deeper.replace(/[^/]*$/, "")}`);
    return `${location} has no snapshot of its own: give the folder of one cluster's backups, such as ${example}`;
  }
  return hasChangeFiles
    ? `${location} has changes, but no snapshot to which they could be applied`
    : `${location} has no snapshot with a name such as 20260310T030000Z-1200.snapshot: to use a file with another name, give the file instead of its folder`;
}
