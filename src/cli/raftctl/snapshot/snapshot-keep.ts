import { keepSnapshot, releaseSnapshot } from "../../../backup/kept-snapshots.ts";
import { parseSnapshotName } from "../../../backup/snapshot-names.ts";
import { withoutKeptFolder } from "../../../utils/kept-backups.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { findStoredFolder } from "./snapshot-destination.ts";
import { asCliError } from "./snapshot-status.ts";

/** Runs `raftctl snapshot keep` if `kept` is true, and otherwise `raftctl snapshot release`. */
export async function snapshotKeep(context: CommandContext, kept: boolean): Promise<ExitCode> {
  const { command, terminal } = context;
  const [given = ""] = command.arguments;
  const [, folder = "./", name = ""] = /^(.*\/)?([^/]*)$/s.exec(withoutKeptFolder(given)) ?? [];
  if (parseSnapshotName(name) === null) {
    throw usage(
      `FILE must be a snapshot in a backup folder, such as backups/20260310T030000Z-1200.snapshot, found ${given}: retention never deletes files with other names`,
    );
  }
  try {
    const { destination, key } = await findStoredFolder(context, folder);
    const change = kept ? keepSnapshot : releaseSnapshot;
    const path = destination.locationOf(await change(destination, `${key}${name}`));
    const text = kept ? "is kept until you release it" : "is released, so retention may delete it";
    terminal.out(command.flags.has("json") ? JSON.stringify({ path, kept }) : `${path} ${text}`);
    return EXIT_CODE.ok;
  } catch (error) {
    throw asCliError(error, given);
  }
}
