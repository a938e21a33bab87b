import { basename, join } from "node:path";
import { clusterFolder, logFolder } from "../../../operator/local-host/local-host.ts";
import { logsIn } from "../../../operator/local-host/log-file.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import {
  findCluster,
  listClusters,
  listKept,
  type LocalCluster,
  namespaceOf,
  rootFolder,
} from "../clusters/local-clusters.ts";
import { CliError } from "../shell/cli-error.ts";
import { integerOption, withValue } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { pause } from "../../../utils/pause.ts";
import { type LogLine, LogReader } from "./log-reader.ts";

const FOLLOW_EVERY_MS = 200;
/** The fields that are the same in all lines of a process, and only clutter the text. */
const CONSTANT_FIELDS: ReadonlySet<string> = new Set(["pid", "hostname", "name"]);

/** Runs `raftctl local logs`, which prints the logs of a cluster's processes, sorted by time. */
export async function localLogs(given: CommandContext): Promise<ExitCode> {
  const context = await withMemberAsName(given);
  const { command, terminal, signal } = context;
  let tail = integerOption(command, "tail");
  const cluster = await findPlace(context);
  const folder = logFolder(cluster.folder);
  const member = await chosenMember(context, cluster);
  const readers = new Map<string, LogReader>();
  do {
    const lines: (readonly LogLine[])[] = [];
    // The folder is listed each time, because a cluster that is scaled up gets new logs.
    for (const source of member === null ? await sourcesIn(folder) : [member]) {
      const reader = readers.get(source) ?? new LogReader(join(folder, `${source}.log`), source);
      readers.set(source, reader);
      lines.push(await reader.read());
    }
    const sorted = lines
      .flat()
      .sort((left, right) => Number(left.time > right.time) - Number(left.time < right.time));
    for (const line of sorted.slice(Math.max(0, sorted.length - tail))) {
      terminal.out(command.flags.has("json") ? JSON.stringify(line) : lineText(line));
      await terminal.drained?.(signal);
    }
    if (!command.flags.has("follow")) {
      break;
    }
    tail = Infinity;
    await pause(FOLLOW_EVERY_MS, signal);
  } while (!signal.aborted);
  if (readers.size === 0) {
    terminal.note(`${cluster.key.name} has no logs, because it has never run`);
  }
  return EXIT_CODE.ok;
}

/** Finds the cluster, or the folder that a deleted cluster has left with its volumes. */
async function findPlace(context: CommandContext): Promise<Pick<LocalCluster, "key" | "folder">> {
  const { command, environment } = context;
  const [root, namespace] = [rootFolder(command, environment), namespaceOf(command)];
  const name = (await listKept(root, namespace)).find(
    (one) => one === command.values.get("cluster"),
  );
  return name === undefined
    ? await findCluster(context)
    : { key: { namespace, name }, folder: clusterFolder(root, { namespace, name }) };
}

/** Accepts the name of a member in the place of a cluster's name, as `kubectl logs` does. */
async function withMemberAsName(context: CommandContext): Promise<CommandContext> {
  const { command, environment } = context;
  const name = command.values.get("cluster") ?? "";
  const [, owner] = /^(.+)-\d+$/.exec(name) ?? [];
  if (owner === undefined || command.values.has("member")) {
    return context;
  }
  const clusters = await listClusters(rootFolder(command, environment), namespaceOf(command));
  const names = clusters.map(({ key }) => key.name);
  return names.includes(owner) && !names.includes(name)
    ? { ...context, command: withValue(withValue(command, "cluster", owner), "member", name) }
    : context;
}

/** Returns the member that `--member` names. @throws CliError if it has no log. */
async function chosenMember(
  { command }: CommandContext,
  { key, folder }: Pick<LocalCluster, "key" | "folder">,
): Promise<string | null> {
  const given = command.values.get("member");
  const sources = await sourcesIn(logFolder(folder));
  if (given === undefined || sources.includes(given)) {
    return given ?? null;
  }
  const choice = sources.length === 0 ? "" : `: choose from ${sources.join(", ")}`;
  throw new CliError(
    `${key.name} has no log of the member ${JSON.stringify(given)}${choice}`,
    EXIT_CODE.failure,
  );
}

async function sourcesIn(folder: string): Promise<readonly string[]> {
  return (await logsIn(folder)).map((name) => basename(name, ".log")).sort();
}

function lineText({ time, source, level, msg, ...fields }: LogLine): string {
  const pairs = Object.entries(fields)
    .filter(([name]) => !CONSTANT_FIELDS.has(name))
    .map(([name, value]) => ` ${name}=${JSON.stringify(value)}`);
  return `${time} ${source} ${level.toUpperCase().padEnd(5)} ${msg}${pairs.join("")}`;
}
