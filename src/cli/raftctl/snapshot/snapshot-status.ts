import { isFolderKey, type SnapshotObject } from "../../../backup/adapters/snapshot-object.ts";
import { BackupError } from "../../../backup/backup-error.ts";
import { machineText } from "../../../model/saved-machine.ts";
import { failureReason } from "../../../process/process-outcome.ts";
import {
  type OpenedSnapshot,
  type SavedFacts,
  verified,
} from "../../../snapshot-files/snapshot.ts";
import { describeExhaustion } from "../../../utils/exhaustion.ts";
import { errorCode, isDiskFull } from "../../../utils/thrown.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { worded } from "../connect/failure-texts.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { encryptionWarnings, hasUsedEncryption } from "./encryption-options.ts";
import { findDestination, destinationFailed } from "./snapshot-destination.ts";
import { openInput } from "./snapshot-input.ts";

export async function snapshotStatus(context: CommandContext): Promise<ExitCode> {
  const [path = ""] = context.command.arguments;
  const object = await findDestination(context, path);
  if (object !== null && isFolderKey(object.key)) {
    throw new CliError(
      `${path} is a folder: give the file of a snapshot, or check the folder with ${context.invocation} snapshot verify`,
      EXIT_CODE.configuration,
    );
  }
  const saved = await verified(await openSaved(context, { path, object }));
  try {
    if (saved.isUnchecked === true) {
      // The snapshot file has no digest that could be verified. Read every record and discard it,
      // since only that shows that the file can be restored.
      await saved.stageTo({ write: async () => context.signal.throwIfAborted() });
    }
  } catch (error) {
    throw asCliError(error, path);
  }
  describeSnapshot(context, { path, saved });
  return EXIT_CODE.ok;
}

const FILE_PROBLEMS: ReadonlyMap<unknown, (path: string) => string> = new Map([
  ["ENOENT", (path: string) => `no file ${path}`],
  [
    "EACCES",
    (path: string) => `${path} cannot be read by this user: check its permissions (ls -l)`,
  ],
]);

/**
 * Opens a snapshot, which may not be verified yet. Its verification fails in the same way as this.
 *
 * @throws CliError if the file, pipe or object cannot be read, or is not a complete snapshot.
 */
export async function openSaved(
  context: CommandContext,
  { path, object }: { readonly path: string; readonly object: SnapshotObject | null },
): Promise<OpenedSnapshot> {
  const fail = (error: unknown): never => {
    const sentence = FILE_PROBLEMS.get(errorCode(error))?.(path);
    throw sentence === undefined
      ? asCliError(error, path)
      : new CliError(sentence, EXIT_CODE.configuration, { cause: error });
  };
  const saved = await openInput(context, { path, object }).catch(fail);
  return "verify" in saved ? { ...saved, verify: () => saved.verify().catch(fail) } : saved;
}

interface DescribedSnapshot extends PruneReport {
  readonly path: string;
  readonly saved: SavedFacts;
  /** Prints the result. The default is standard output. */
  readonly print?: (line: string) => void;
  readonly warnings?: readonly string[];
}

export interface PruneReport {
  readonly deletedCount?: number;
  /** The file names of the deleted snapshots, or only the last ones if there are many. */
  readonly deleted?: readonly string[];
  /**
   * The location of the oldest snapshot that remains in the backup folder after outdated ones were
   * deleted (`--keep`, `--keep-days`).
   */
  readonly oldestKept?: string;
  /** Why some or all of the outdated snapshots were not deleted. */
  readonly notPruned?: string;
}

export function describeSnapshot(
  { command, terminal }: Pick<CommandContext, "command" | "terminal">,
  { path, saved, print = (line) => terminal.out(line), ...more }: DescribedSnapshot,
): void {
  const { oldestKept, deletedCount, deleted, notPruned, warnings = [] } = more;
  const allWarnings = [...warnings, ...encryptionWarnings(command)];
  const { bytes, revision, formatVersion, origin, sha256, stateMachine } = saved;
  const content =
    stateMachine === undefined
      ? `${revision === undefined ? "a snapshot" : `revision ${revision}`} of ${origin}`
      : `log index ${revision} of ${origin}, for ${machineText(stateMachine)}`;
  const isEncrypted = hasUsedEncryption(command);
  const isUnchecked = saved.isUnchecked === true;
  print(
    command.flags.has("json")
      ? JSON.stringify({
          path,
          bytes,
          revision,
          formatVersion,
          origin,
          sha256,
          stateMachine,
          ...(isEncrypted ? { encrypted: true } : {}),
          ...(isUnchecked ? { digestChecked: false } : {}),
          oldestKept,
          deletedCount,
          deleted,
          notPruned,
          ...(allWarnings.length === 0 ? {} : { warnings: allWarnings }),
        })
      : `${path} is ${isUnchecked ? "readable" : "complete"}${isEncrypted ? " and encrypted" : ""}: ${bytes} bytes, ${content}`,
  );
  if (isUnchecked) {
    terminal.note(
      "no digest was checked, so a changed value would go unnoticed; to restore a copy of an etcd's member/snap/db, add --skip-hash-check (in Kubernetes, skipHashCheck)",
    );
  }
  warnings.forEach((warning) => terminal.note(`warning: ${warning}`));
  if (notPruned !== undefined) {
    terminal.note(`not all outdated snapshots were deleted: ${notPruned}`);
  }
}

/** Codes of errors that concern the folder or file to write to. */
const TARGET_PROBLEMS: ReadonlySet<unknown> = new Set(["ENOENT", "EISDIR"]);

/**
 * Turns an error that the user can fix, while a file or folder is written, into a CliError. Returns
 * others unchanged.
 */
export function asCliError(error: unknown, target: string): unknown {
  const known = worded(error);
  if (!(error instanceof Error) || known instanceof CliError) {
    return known;
  }
  const exhaustion = describeExhaustion(error);
  if (exhaustion !== null) {
    return new CliError(exhaustion, EXIT_CODE.exhausted, { cause: error });
  }
  if (error instanceof BackupError) {
    return destinationFailed(error);
  }
  if (isDiskFull(error)) {
    return new CliError(
      `${target} cannot be written: its disk is full; free some space on it`,
      EXIT_CODE.io,
      { cause: error },
    );
  }
  const reason = TARGET_PROBLEMS.has(errorCode(error)) ? "configuration" : failureReason(error);
  return reason === "configuration" || reason === "storage"
    ? new CliError(error.message, reason === "storage" ? EXIT_CODE.io : EXIT_CODE.configuration, {
        cause: error,
      })
    : error;
}
