/** What the commands for backups need only for a custom state machine. */
import { resolve } from "node:path";
import { headerOfSnapshot } from "../../../backup/adapters/snapshot-cluster.ts";
import { type ArchiveFolder, indexBeside } from "../../../backup/archive/archive-index.ts";
import { FolderContents } from "../../../backup/archive/folder-contents.ts";
import { BackupError } from "../../../backup/backup-error.ts";
import { machineText, type SavedMachine } from "../../../model/saved-machine.ts";
import type { SnapshotContent, SnapshotFacts } from "../../../snapshot-files/snapshot.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { asCliError } from "./snapshot-status.ts";

/** Returns "revision 7", or "log index 7" for a custom state machine, which has no revisions. */
export function positionText(saved: Pick<SnapshotFacts, "revision" | "stateMachine">): string {
  return `${saved.stateMachine === undefined ? "revision" : "log index"} ${saved.revision}`;
}

/** Returns the error for an option that selects an earlier state of a custom state machine. */
export function noEarlierState(option: string, machine: SavedMachine): CliError {
  return new CliError(
    `${option} is only for the key-value store, and the backup is of ${machineText(machine)}, which has no history: omit the option, and name the snapshot to restore`,
    EXIT_CODE.configuration,
  );
}

/**
 * Returns the state machine of a folder's last snapshot, or null for the key-value store. It only
 * serves to choose a message, so a snapshot that cannot be read also gives null.
 */
export async function machineOfFolder(folder: ArchiveFolder): Promise<SavedMachine | null> {
  try {
    const { others, hasChangeFiles } = await FolderContents.of(folder);
    const last = hasChangeFiles ? undefined : indexBeside([...others.values()]).snapshots.at(-1);
    const header = last && (await headerOfSnapshot({ ...folder, key: folder.key + last.name }));
    return header?.stateMachine ?? null;
  } catch (error) {
    if (error instanceof BackupError) {
      return null;
    }
    throw error;
  }
}

/**
 * Checks that the module of `--state-machine` can continue from the snapshot, and returns its path.
 * Returns null without that option.
 *
 * @throws CliError
 */
export async function checkedModule(
  { command }: Pick<CommandContext, "command">,
  { stateMachine: saved }: SnapshotContent,
): Promise<string | null> {
  const given = command.values.get("state-machine");
  if (given === undefined) {
    return null;
  }
  const path = resolve(given);
  const { whyWrongMachine } = await import("../../../process/hosting/trial-machine.ts");
  const wrong = await whyWrongMachine(saved ?? null, { kind: "module", path, options: {} }).catch(
    (error: unknown) => {
      throw asCliError(error, path);
    },
  );
  if (wrong !== null) {
    throw new CliError(`nothing was restored: ${wrong}`, EXIT_CODE.configuration);
  }
  return path;
}
