import {
  isFolderKey,
  isIntact,
  type SnapshotObject,
} from "../../../backup/adapters/snapshot-object.ts";
import { BackupError } from "../../../backup/backup-error.ts";
import type { BackupDestination } from "../../../backup/backup-destination.ts";
import { pruneFolder, type PruneRequest } from "../../../backup/retention.ts";
import { timeText } from "../../../backup/archive/timeline.ts";
import { SKEW_MAX_MS } from "../../../backup/wrong-clocks.ts";
import { EtcdError, type EtcdFailure } from "../../../etcd-client/etcd-error.ts";
import { KEPT_FOLDER, withoutKeptFolder } from "../../../utils/kept-backups.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { clientTarget } from "../connect/client-target.ts";
import { notesOf } from "../connect/failure-texts.ts";
import { integerOption, usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { runAmended } from "../shell/refusal.ts";
import {
  memberAheadMs,
  saveFromAnyMember,
  type SnapshotRequest,
} from "../../../backup/adapters/member-snapshot.ts";
import { type BackupNotes, saveBackup } from "../../../backup/adapters/save-backup.ts";
import { etcdClusterId } from "../../../api/response-header.ts";
import { harmlessFolder } from "../../../backup/adapters/folder-takeover.ts";
import { ownersIn } from "../../../backup/adapters/snapshot-owners.ts";
import { saveAbandoned } from "./abandoned-snapshot.ts";
import { asKeptFolder } from "./backup-path.ts";
import { findDestination, findFolder, isFolderInBucket } from "./snapshot-destination.ts";
import { SnapshotOutput } from "./snapshot-output.ts";
import { asCliError, describeSnapshot, type PruneReport } from "./snapshot-status.ts";

/** The result has to fit into a pod's termination message of 4096 bytes. */
const DELETED_NAMES_MAX = 20;
const NOT_FOR_ABANDONED = ["keep", "keep-days", "keep-forever", "endpoint", "endpoints"] as const;

/**
 * Runs `raftctl snapshot save`. The file or object gets its final name only once it is complete.
 */
export async function snapshotSave(context: CommandContext): Promise<ExitCode> {
  const [path = ""] = context.command.arguments;
  const retention = retentionOf(context);
  let isForFolder = false;
  try {
    const abandoned = context.command.values.get("abandoned");
    if (abandoned !== undefined) {
      await saveOldCluster(context, { path, abandoned });
      return EXIT_CODE.ok;
    }
    const kept = await asKeptFolder(path);
    if (context.command.flags.has("keep-forever") || kept !== null) {
      return await saveToFolder(
        context,
        await keptFolderAt(context, kept ?? path, retention),
        null,
      );
    }
    const found = await folderAt(context, path);
    isForFolder = found !== null;
    if (found === null) {
      if (retention !== null) {
        throw usage("--keep and --keep-days are for a folder: end its name with a slash");
      }
      using output = await SnapshotOutput.open(context, path, { replaces: true });
      // A standby is saved to a folder only on request, because there its state could push out
      // newer backups.
      const request = { ...(await requestOf(context)), entersClosed: true };
      const saved = await saveFromAnyMember(request, (pieces) => output.save(pieces));
      describeSnapshot(context, { path, saved, print: output.print });
      return EXIT_CODE.ok;
    }
    return await saveToFolder(context, found, retention);
  } catch (error) {
    if (isForFolder && error instanceof EtcdError && isAtStandby(error.failure)) {
      context.terminal.note(
        "to save a standby, name a file instead of a folder, or add --standby for a folder of its own",
      );
    }
    throw asCliError(error, path);
  }
}

/** An abandoned cluster is never saved to a folder, where it could push out newer backups. */
async function saveOldCluster(
  context: CommandContext,
  { path, abandoned }: { readonly path: string; readonly abandoned: string },
): Promise<void> {
  const { values, flags } = context.command;
  const other = NOT_FOR_ABANDONED.find((option) => values.has(option) || flags.has(option));
  if (other !== undefined) {
    throw usage(`--abandoned cannot be used with --${other}`);
  }
  if ((await folderAt(context, path)) !== null) {
    throw usage(`--abandoned saves to a file, and ${path} is a folder`);
  }
  using output = await SnapshotOutput.open(context, path, { replaces: true });
  const saved = await saveAbandoned(context, abandoned, (pieces) => output.save(pieces));
  describeSnapshot(context, { path, saved, print: output.print });
}

function isAtStandby(failure: EtcdFailure | null): boolean {
  return failure?.kind === "everyMember"
    ? failure.members.some((member) => isAtStandby(member.failure))
    : failure?.kind === "call" &&
        failure.problem.kind === "closed" &&
        failure.problem.state === "target";
}

/**
 * A snapshot never takes the place of another cluster's backups by mistake. It goes into a
 * subfolder then, because a refusal would leave this cluster without a backup.
 */
async function saveToFolder(
  context: CommandContext,
  named: SnapshotObject,
  retention: Retention | null,
): Promise<ExitCode> {
  const { destination } = named;
  let folder = named;
  const request = await requestOf(context);
  // If this machine and the member disagree about the time, each use takes the safer one. A name
  // that is too early would get this snapshot deleted, and a present that is too late the others.
  let aheadMs = 0;
  const { key, saved, noHash } = await saveBackup(named, {
    ...request,
    folderFor: async ({ clusterId, replacedClusterIds = [] }) => {
      const hasReplaced = (id: string): boolean => replacedClusterIds.includes(etcdClusterId(id));
      if (!context.command.flags.has("take-over")) {
        folder = await harmlessFolder(named, { clusterId, hasReplaced });
      }
      return folder;
    },
    timeAt: async (member) => {
      const foundMs = (await memberAheadMs(member, request)) ?? 0;
      aheadMs = Math.abs(foundMs) > SKEW_MAX_MS ? foundMs : 0;
      return Date.now() + Math.max(0, aheadMs);
    },
  });
  if (noHash !== null) {
    context.terminal.note(`the snapshot has no hash, so trial restores skip it: ${noHash}`);
  }
  const ownMs = Date.now();
  const nowMs = ownMs + Math.min(0, aheadMs);
  const checks: Pick<PruneRequest, "ownerOf" | "isIntact"> = {
    ownerOf: ownersIn(folder, saved.clusterId),
    isIntact: (other) => isIntact({ destination, key: other }, context.signal),
  };
  const pruned =
    retention === null
      ? {}
      : await prune(context, destination, { key, nowMs, ...checks, ...retention });
  const wrongClock = `a clock is wrong: it is ${timeText(ownMs)} on the machine that saved the backup, but ${timeText(ownMs + aheadMs)} on the member`;
  const warnings = aheadMs === 0 ? [] : [wrongClock];
  describeSnapshot(context, { path: destination.locationOf(key), saved, warnings, ...pruned });
  if (folder === named) {
    return EXIT_CODE.ok;
  }
  context.terminal.note(
    `${destination.locationOf(named.key)} has the backups of another cluster, so the snapshot was saved in a subfolder. Give each cluster a folder of its own. If this cluster replaces the other, ${runAmended(context, { options: { "take-over": true } })}`,
  );
  return EXIT_CODE.failure;
}

/**
 * Opens the subfolder of kept snapshots through its backup folder, so that plaintext is refused
 * there too if the backup folder is encrypted.
 */
async function keptFolderAt(
  context: CommandContext,
  path: string,
  retention: Retention | null,
): Promise<SnapshotObject> {
  if (retention !== null) {
    throw usage(
      "a snapshot that is kept forever deletes no others: leave out --keep and --keep-days",
    );
  }
  const found = await folderAt(context, withoutKeptFolder(path) || "./");
  if (found === null) {
    throw usage("--keep-forever is for a folder: end its name with a slash");
  }
  return { ...found, key: `${found.key}${KEPT_FOLDER}` };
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
    entersClosed: context.command.flags.has("standby"),
    ...notesOf(context),
  };
}

type Retention = Pick<PruneRequest, "keep" | "keepDays">;

function retentionOf({ command }: Pick<CommandContext, "command">): Retention | null {
  if (!command.values.has("keep") && !command.values.has("keep-days")) {
    return null;
  }
  return {
    keep: integerOption(command, "keep"),
    keepDays: integerOption(command, "keep-days"),
  };
}

/**
 * Deletes outdated snapshots from the folder. A failure is returned rather than thrown, because the
 * new snapshot is already complete.
 */
async function prune(
  { terminal }: Pick<CommandContext, "terminal">,
  destination: BackupDestination,
  request: PruneRequest,
): Promise<PruneReport> {
  const names: string[] = [];
  const onDeleted = (key: string, why: string): void => {
    names.push(key.slice(key.lastIndexOf("/") + 1));
    terminal.note(`deleted ${destination.locationOf(key)}, because ${why}`);
  };
  try {
    const { oldest, refusal } = await pruneFolder(destination, { ...request, onDeleted });
    return {
      oldestKept: destination.locationOf(oldest),
      deletedCount: names.length,
      deleted: names.sort().slice(-DELETED_NAMES_MAX),
      ...(refusal === null ? {} : { notPruned: refusal }),
    };
  } catch (error) {
    if (!(error instanceof BackupError)) {
      throw error;
    }
    return { notPruned: error.message };
  }
}
