import { existsSync } from "node:fs";
import { historiesOf } from "../../../backup/archive/histories.ts";
import {
  type PeriodText,
  timelineOf,
  type TimelineText,
  timelineText,
} from "../../../backup/archive/timeline.ts";
import { machineText } from "../../../model/saved-machine.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { newestFirst, withoutRemovedArchive } from "../snapshot/archived-state.ts";
import { warnOfLosses } from "../snapshot/archive-continuity.ts";
import { machineOfFolder } from "../snapshot/custom-backups.ts";
import { usage } from "../shell/command-line.ts";
import { type CommandContext, givenOptions } from "../shell/context.ts";
import { BUCKET_SERVERS } from "../shell/options.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { quoteWord } from "../shell/invocation.ts";
import { findSavedFolder, whyNoSnapshot } from "../snapshot/saved-folder.ts";
import { asCliError } from "../snapshot/snapshot-status.ts";
import { timelineLines, timelineNames } from "./timeline-lines.ts";
import { listFolder, type UnreadableFiles, unreadableText } from "../snapshot/unreadable-files.ts";

/**
 * Runs `raftctl backups`, which shows what can be restored. The exit code is 1 if nothing can be
 * restored.
 */
export async function backups(context: CommandContext): Promise<ExitCode> {
  const [given] = context.command.arguments;
  const cluster = context.command.values.get("cluster");
  if (cluster !== undefined && (given ?? cluster) !== cluster) {
    throw usage(`--cluster cannot be combined with the argument ${given}: give one of them`);
  }
  // The argument of `raftctl backups` is either a backup folder or the name of a cluster in
  // Kubernetes. A cluster name never has a slash or a leading dot. Outside Kubernetes, any existing
  // path counts as a folder too.
  const isFolder = (path: string): boolean =>
    /^\.|\//.test(path) || (!isInKubernetes(context) && existsSync(path));
  if (given !== undefined && cluster === undefined && isFolder(given)) {
    return await folderBackups(context, given);
  }
  if (!isInKubernetes(context)) {
    throw usage(
      `${given === undefined || cluster !== undefined ? "" : `the folder ${given} does not exist: `}give a folder of backups, such as backups/ or s3://BUCKET/FOLDER/, or add --kubernetes for a cluster there`,
    );
  }
  // The Kubernetes client is imported lazily, because it takes half a second to load.
  const { clusterBackups } = await import("./kubernetes-backups.ts");
  return await clusterBackups(context, given ?? cluster ?? null);
}

async function folderBackups(context: CommandContext, path: string): Promise<ExitCode> {
  const { command, terminal, invocation, signal } = context;
  const folder = await findSavedFolder(context, path);
  let timeline: TimelineText;
  let newest: PeriodText | undefined;
  let unreadable: readonly UnreadableFiles[];
  let kept: readonly string[];
  const note = (sentence: string): void => terminal.note(sentence);
  try {
    const listing = await listFolder(folder);
    ({ unreadable } = listing);
    const { index } = listing;
    const all = historiesOf(index);
    // `withoutRemovedArchive` drops change files whose predecessors were deleted. Skip it if some
    // files are only unreadable for now (in cold storage, or compressed in an unsupported format),
    // because those are missing from the listing and would be mistaken for deleted files.
    const listed = unreadable.length > 0 ? all : withoutRemovedArchive(all, note);
    if (unreadable.length === 0) {
      await warnOfLosses(folder, index, note);
    }
    timeline = timelineText(timelineOf(listed));
    kept = listing.kept.map((name) => folder.destination.locationOf(`${folder.key}${name}`));
    const [first] = await newestFirst(folder, listed, { signal, note });
    const own = first === undefined ? [] : timelineText(timelineOf([first])).periods;
    newest = own.at(-1) ?? timeline.periods.at(-1);
    if (newest === undefined && unreadable.length === 0) {
      note(await whyNoSnapshot(folder));
    }
  } catch (error) {
    throw asCliError(error, path);
  }
  unreadable.map(unreadableText).forEach(note);
  const machine = await machineOfFolder(folder);
  if (command.flags.has("json")) {
    const found = { folder: path, ...timeline, newest: newest ?? null, unreadable, kept };
    terminal.out(JSON.stringify({ ...found, ...(machine && { stateMachine: machine }) }));
  } else if (newest !== undefined) {
    const host = command.flags.has("s3-virtual-host") ? " --s3-virtual-host" : "";
    const options = `${givenOptions(command, ["encryption-key", ...BUCKET_SERVERS])}${host}`;
    const choice = machine === null ? `--to-time ${newest.until}` : "--state-machine=MODULE";
    const restore = `${invocation} snapshot restore ${quoteWord(path)} back ${choice}${options}`;
    const how =
      machine === null
        ? ["To restore one of these seconds:"]
        : [
            `These are backups of ${machineText(machine)}.`,
            "To restore an older one, name its file. To restore the newest one:",
          ];
    const periods = timelineLines(timeline, { isCustom: machine !== null });
    const keptLines = kept.map((file) => `kept forever: ${file}`);
    for (const line of [...periods, ...keptLines, "", ...how]) {
      terminal.out(line);
    }
    terminal.out(`  ${restore}`);
    if (timelineNames(timeline).length > 1) {
      terminal.out("To restore the end or a revision of an older timeline, use --timeline NAME.");
    }
  }
  return newest === undefined ? EXIT_CODE.failure : EXIT_CODE.ok;
}
