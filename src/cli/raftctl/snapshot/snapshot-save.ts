import { isFolderKey, type SnapshotObject } from "../../../backup/adapters/snapshot-object.ts";
import { BackupError } from "../../../backup/backup-error.ts";
import type { BackupDestination } from "../../../backup/backup-destination.ts";
import { pruneFolder } from "../../../backup/retention.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { clientTarget } from "../connect/client-target.ts";
import { notesOf } from "../connect/failure-texts.ts";
import { integerOption, usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import {
  saveFromAnyMember,
  type SnapshotRequest,
} from "../../../backup/adapters/member-snapshot.ts";
import { type BackupNotes, saveBackup } from "../../../backup/adapters/save-backup.ts";
import { findDestination, findFolder, isFolderInBucket } from "./snapshot-destination.ts";
import { SnapshotOutput } from "./snapshot-output.ts";
import { asCliError, describeSnapshot } from "./snapshot-status.ts";

/**
 * Runs `raftctl snapshot save`. The file or object gets its final name only once it is complete.
 */
export async function snapshotSave(context: CommandContext): Promise<ExitCode> {
  const [path = ""] = context.command.arguments;
  const retention = retentionOf(context);
  try {
    const found = await folderAt(context, path);
    if (found === null) {
      if (retention !== null) {
        throw usage("--keep and --keep-days are for a folder: end its name with a slash");
      }
      using output = await SnapshotOutput.open(context, path, { replaces: true });
      const saved = await saveFromAnyMember(await requestOf(context), (pieces) =>
        output.save(pieces),
      );
      describeSnapshot(context, { path, saved, print: output.print });
      return EXIT_CODE.ok;
    }
    const request = await requestOf(context);
    const { key, saved, noHash } = await saveBackup(found, request);
    if (noHash !== null) {
      context.terminal.note(`the snapshot has no hash, so trial restores skip it: ${noHash}`);
    }
    const pruned = retention === null ? {} : await prune(found.destination, { key, ...retention });
    describeSnapshot(context, { path: found.destination.locationOf(key), saved, ...pruned });
    return EXIT_CODE.ok;
  } catch (error) {
    throw asCliError(error, path);
  }
}

/** Returns the backup folder that the path names, or null if it names a single snapshot. */
async function folderAt(context: CommandContext, path: string): Promise<SnapshotObject | null> {
  const found = await findDestination(context, path);
  if (found === null || isFolderKey(found.key)) {
    return found;
  }
  return (await isFolderInBucket(found)) ? await findFolder(context, path) : null;
}

async function requestOf(context: CommandContext): Promise<SnapshotRequest & BackupNotes> {
  return {
    options: (await clientTarget(context)).options,
    serializable: context.command.flags.has("serializable"),
    ...notesOf(context),
  };
}

function retentionOf({
  command,
}: Pick<CommandContext, "command">): { readonly keep: number; readonly keepDays: number } | null {
  if (!command.values.has("keep") && !command.values.has("keep-days")) {
    return null;
  }
  const range = { min: 1, max: 1_000_000, otherwise: Infinity };
  return {
    keep: integerOption(command, "keep", range),
    keepDays: integerOption(command, "keep-days", range),
  };
}

/**
 * Deletes outdated snapshots from the folder. A failure is returned rather than thrown, because the
 * new snapshot is already complete.
 */
async function prune(
  destination: BackupDestination,
  request: Omit<Parameters<typeof pruneFolder>[1], "nowMs">,
): Promise<Pick<Parameters<typeof describeSnapshot>[1], "oldestKept" | "notPruned">> {
  try {
    const { oldest, refusal } = await pruneFolder(destination, { ...request, nowMs: Date.now() });
    const oldestKept = destination.locationOf(oldest);
    return refusal === null ? { oldestKept } : { oldestKept, notPruned: refusal };
  } catch (error) {
    if (!(error instanceof BackupError)) {
      throw error;
    }
    return { notPruned: error.message };
  }
}
