import { stat } from "node:fs/promises";
import { basename } from "node:path";
import { isFolderKey, type SnapshotObject } from "../../../backup/adapters/snapshot-object.ts";
import type { ArchiveFolder } from "../../../backup/archive/archive-index.ts";
import type { RestoreTarget } from "../../../backup/archive/restore-plan.ts";
import { timeText } from "../../../backup/archive/timeline.ts";
import { BackupError } from "../../../backup/backup-error.ts";
import { parseSnapshotName } from "../../../backup/snapshot-names.ts";
import { WHOLE_KEYSPACE } from "../../../model/keyspaces.ts";
import { parseTime, TIME_FORMS } from "../../../operator/crd/rfc3339.ts";
import { earlierSnapshot } from "../../../snapshot-files/earlier-snapshot.ts";
import { namingClosedTenants } from "../../../snapshot-files/restored-users.ts";
import {
  type OpenedSnapshot,
  reportingDamage,
  type Snapshot,
  verified,
} from "../../../snapshot-files/snapshot.ts";
import { type ArchivedState, openArchivedState } from "./archived-state.ts";
import { machineOfFolder, noEarlierState, positionText } from "./custom-backups.ts";
import { CliError } from "../shell/cli-error.ts";
import { type Command, integerOption, usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { progressNotes } from "../shell/progress-notes.ts";
import { Refusal } from "../shell/refusal.ts";
import { findSavedFolder } from "./saved-folder.ts";
import { findDestination, isFolderInBucket } from "./snapshot-destination.ts";
import { asCliError, openSaved } from "./snapshot-status.ts";
import { checkingCopies } from "./unfinished-copy.ts";

/**
 * Opens and verifies the state to restore from a snapshot file or a backup folder: the newest
 * state, or the one that `--to-revision` or `--to-time` selects.
 *
 * @throws CliError
 */
export async function readState(context: CommandContext, path: string): Promise<Snapshot> {
  return await verified(await openUnverifiedState(context, path));
}

/**
 * Like `readState`, but may leave the verification of a single file to the pass that fills a new
 * volume. Use the result within `reportingDamage`. The files of a folder are always verified first,
 * because a damaged one is replaced by an older one.
 *
 * @throws CliError
 */
export async function openUnverifiedState(
  context: CommandContext,
  path: string,
): Promise<OpenedSnapshot> {
  // A tenant that was being copied stays closed in a restored cluster, but the cluster is opened.
  const isWhole = (keyspace: string): boolean => keyspace === WHOLE_KEYSPACE;
  return checkingCopies(context, await openState(context, path), isWhole);
}

async function openState(context: CommandContext, path: string): Promise<OpenedSnapshot> {
  const target = targetOf(context.command);
  try {
    const object = await findDestination(context, path);
    const whole =
      object !== null && isFolderKey(object.key)
        ? null
        : await readSingle(context, { path, object }, target);
    if (whole === null) {
      const folder = await findSavedFolder(context, path);
      return namingClosedTenants(await fromFolder(context, { folder, path }, target));
    }
    const state = target.kind === "revision" ? await rewound(whole, target) : whole;
    return namingClosedTenants({ ...state, ...(await timeOf(path)) });
  } catch (error) {
    throw asCliError(error, path);
  }
}

/** The pass that finds out which revisions the snapshot has also verifies it. */
async function rewound(
  whole: OpenedSnapshot,
  target: { readonly revision: number },
): Promise<OpenedSnapshot> {
  return await reportingDamage(whole, async () => {
    if (whole.stateMachine !== undefined) {
      throw noEarlierState("--to-revision", whole.stateMachine);
    }
    return await earlierSnapshot(whole, target);
  });
}

/** A snapshot holds no time. Its name in a backup folder does, and a file has one of its own. */
async function timeOf(path: string): Promise<Pick<Snapshot, "savedAtMs" | "fileTimeMs">> {
  const named = parseSnapshotName(basename(path).replace(/(\.snapshot)\..*$/, "$1"));
  if (named !== null) {
    return { savedAtMs: named.timeMs };
  }
  const [found] = await Promise.allSettled([stat(path)]);
  return found.status === "fulfilled" && found.value.isFile()
    ? { fileTimeMs: found.value.mtimeMs }
    : {};
}

/**
 * Reads the path as a single snapshot. Returns null if it turns out to be a folder in a bucket,
 * typed without its final slash.
 */
async function readSingle(
  context: CommandContext,
  place: { readonly path: string; readonly object: SnapshotObject | null },
  target: RestoreTarget,
): Promise<OpenedSnapshot | null> {
  const { path, object } = place;
  if (target.kind === "time" || context.command.values.has("timeline")) {
    if (object !== null && (await isFolderInBucket(object))) {
      return null;
    }
    const option = target.kind === "time" ? "--to-time" : "--timeline";
    throw usage(`${option} is for a folder of backups, and ${path} is not one`);
  }
  try {
    return await openSaved(context, place);
  } catch (error) {
    const cause = error instanceof CliError ? error.cause : null;
    const isMissing = cause instanceof BackupError && cause.code === "MISSING";
    if (isMissing && object !== null && (await isFolderInBucket(object))) {
      return null;
    }
    throw error;
  }
}

async function fromFolder(
  context: CommandContext,
  { folder, path }: { readonly folder: ArchiveFolder; readonly path: string },
  target: RestoreTarget,
): Promise<Snapshot> {
  const { terminal, signal } = context;
  const option = (["to-time", "to-revision", "timeline"] as const).find((name) =>
    context.command.values.has(name),
  );
  const machine = option === undefined ? null : await machineOfFolder(folder);
  if (machine !== null) {
    throw noEarlierState(`--${option}`, machine);
  }
  const doubts: string[] = [];
  const state = await openArchivedState(folder, {
    target,
    timeline: context.command.values.get("timeline"),
    signal,
    note: (sentence) => terminal.note(sentence),
    doubt: (sentence) => doubts.push(sentence),
    progress: progressNotes(context),
  });
  if (doubts.length > 0) {
    throw unsureOfNewest(context, { path, state, doubts });
  }
  const { snapshot, timeMs, base } = state;
  terminal.note(`found ${positionText(snapshot)} (${timeText(timeMs)}), from ${base}`);
  return { ...snapshot, savedAtMs: timeMs };
}

/** Whoever names the state has made the choice. That also works in the spec of a RaftCluster. */
function unsureOfNewest(
  context: CommandContext,
  found: { path: string; state: ArchivedState; doubts: readonly string[] },
): CliError {
  const { snapshot, timeMs, base, timeline, isOnlyMatch } = found.state;
  const why = (field: string): string =>
    `${positionText(snapshot)} (${timeText(timeMs)}) may not be the newest state: ${found.doubts.join("; ")}. Choose a state from those that the command backups lists, in spec.bootstrap.restore with ${field}`;
  if (timeline !== null || (isOnlyMatch && snapshot.stateMachine === undefined)) {
    const options = { "to-revision": String(snapshot.revision), ...(timeline && { timeline }) };
    return new Refusal(context, why("toRevision"), { options });
  }
  const { values, arguments: given } = context.command;
  return new Refusal(
    context,
    why("the path of a file"),
    values.has("from")
      ? { options: { from: base } }
      : { arguments: given.with(given.indexOf(found.path), base) },
  );
}

/** @throws CliError */
export function targetOf(command: Command): RestoreTarget {
  const revision = integerOption(command, "to-revision");
  const time = command.values.get("to-time");
  if (time === undefined) {
    return revision === 0 ? { kind: "newest" } : { kind: "revision", revision };
  }
  if (revision !== 0) {
    throw usage("--to-time and --to-revision both name the state to restore: give one of them");
  }
  const timeMs = parseTime(time);
  if (timeMs === null) {
    throw usage(`--to-time must be ${TIME_FORMS}, found ${JSON.stringify(time)}`);
  }
  return { kind: "time", timeMs };
}
