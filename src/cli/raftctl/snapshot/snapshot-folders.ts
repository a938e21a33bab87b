import { BackupError } from "../../../backup/backup-error.ts";
import { type ClusterFolder, listClusterFolders } from "../../../backup/cluster-folders.ts";
import { rfc3339 } from "../../../operator/crd/rfc3339.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import type { CommandContext } from "../shell/context.ts";
import { table } from "../shell/terminal.ts";
import { destinationFailed, findStoredFolder } from "./snapshot-destination.ts";

/** The operator reads the result from a pod's termination message, which holds 4096 bytes. */
const FOLDERS_MAX = 20;

/** Runs `raftctl snapshot folders`. Finding no backup is a success, unlike a failed listing. */
export async function snapshotFolders(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const [path = ""] = command.arguments;
  let all: readonly ClusterFolder[];
  try {
    all = await listClusterFolders(
      await findStoredFolder(context, path.replace(/(?<=[^/])$/, "/")),
    );
  } catch (error) {
    throw error instanceof BackupError ? destinationFailed(error) : error;
  }
  // Among the oldest folders, the highest revision is the one that a restore has to know about.
  const older = all.slice(FOLDERS_MAX - 1).toSorted((one, other) => other.revision - one.revision);
  const folders = [...all.slice(0, FOLDERS_MAX - 1), ...older.slice(0, 1)].map(
    ({ clusterID, timeMs, revision }) => ({ clusterID, time: rfc3339(timeMs), revision }),
  );
  const omitted = all.length - folders.length;
  const rows = folders.map(({ clusterID, time, revision }) => [clusterID, time, `${revision}`]);
  if (command.flags.has("json")) {
    terminal.out(JSON.stringify({ folders, omitted }));
  } else if (rows.length === 0) {
    terminal.out(`no folder in ${path} has backups`);
  } else {
    const more = omitted === 0 ? [] : [`and ${omitted} older folders`];
    for (const line of [...table([["FOLDER", "NEWEST BACKUP", "REVISION"], ...rows]), ...more]) {
      terminal.out(line);
    }
  }
  return EXIT_CODE.ok;
}
