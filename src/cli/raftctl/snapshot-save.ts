import { type FileHandle, open, rm, stat } from "node:fs/promises";
import { BackupError } from "../../backup/backup-error.ts";
import type { BackupDestination } from "../../backup/backup-destination.ts";
import { pruneFolder } from "../../backup/retention.ts";
import { openSnapshot } from "../../process/snapshots/open-snapshot.ts";
import type { Snapshot } from "../../process/snapshots/snapshot.ts";
import { renameDurably } from "../../utils/durable-file.ts";
import { errorCode } from "../../utils/thrown.ts";
import { EXIT_CODE, type ExitCode } from "../exit-codes.ts";
import { clientTarget } from "./client-target.ts";
import { integerOption, usage } from "./command-line.ts";
import type { CommandContext } from "./context.ts";
import { saveFromAnyMember } from "./member-snapshot.ts";
import { saveBackup } from "./save-backup.ts";
import { findDestination } from "./snapshot-destination.ts";
import { asCliError, describeSnapshot } from "./snapshot-status.ts";

/** These links lead to a regular file if the shell has redirected the stream to one. */
const STANDARD_STREAM = /^\/dev\/(std(in|out|err)|fd\/\d+)$/;

/** The file or object has its name only once it is complete. */
export async function snapshotSave(context: CommandContext): Promise<ExitCode> {
  const [path = ""] = context.command.arguments;
  const found = await findDestination(context, path);
  const retention = retentionOf(context);
  if (retention !== null && !path.endsWith("/")) {
    throw usage("--keep and --keep-days are for a folder: end its name with a slash");
  }
  const request = {
    options: (await clientTarget(context)).options,
    serializable: context.command.flags.has("serializable"),
    note: (sentence: string) => context.terminal.note(sentence),
  };
  try {
    if (found === null) {
      describeSnapshot(context, {
        path,
        saved: await saveFromAnyMember(request, (pieces) => saveFile(path, pieces)),
      });
      return EXIT_CODE.ok;
    }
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

export async function saveFile(path: string, pieces: AsyncIterable<Uint8Array>): Promise<Snapshot> {
  await refuseStream(path);
  const part = `${path}.part`;
  try {
    const file = await open(part, "w", 0o600);
    try {
      await writePieces(file, pieces);
    } finally {
      await file.close();
    }
    const saved = await openSnapshot(part);
    await renameDurably(part, path);
    return saved;
  } catch (error) {
    await rm(part, { force: true });
    throw error;
  }
}

/**
 * Bytes that were written to a pipe cannot be taken back when a member fails halfway. Renaming the
 * finished file would also replace the pipe or device itself.
 */
async function refuseStream(path: string): Promise<void> {
  try {
    const found = await stat(path);
    if ((found.isFile() || found.isDirectory()) && !STANDARD_STREAM.test(path)) {
      return;
    }
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return;
    }
    throw error;
  }
  throw usage(
    `${path} is a pipe or a device, but a snapshot must be checked and may have to start over: give the name of a regular file`,
  );
}

async function writePieces(file: FileHandle, pieces: AsyncIterable<Uint8Array>): Promise<void> {
  for await (const piece of pieces) {
    await file.writeFile(piece);
  }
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

/** The new snapshot is complete, so a failure here is reported beside it. */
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
