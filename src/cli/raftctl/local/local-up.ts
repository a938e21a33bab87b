import { checkMembersCanRun } from "../shell/members-check.ts";
import type { ClusterEvent } from "../../../operator/crd/api-types.ts";
import { AdminClient } from "../../../operator/admin/admin-client.ts";
import { OPERATOR_CRASH_POINTS } from "../../../operator/reconcile/crash-points.ts";
import type { ClusterKey } from "../../../operator/crd/names.ts";
import { clusterFolder, runLock } from "../../../operator/local-host/local-host.ts";
import { LocalOperator } from "../../../operator/local-operator.ts";
import { createLogger } from "../../../utils/logger.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds } from "../shell/command-line.ts";
import { hintLine } from "../shell/context.ts";
import type { CommandContext } from "../shell/context.ts";
import {
  clientEndpoints,
  clientFiles,
  clientUrls,
  endpointsLine,
  isUp,
  listClusters,
  rootFolder,
} from "../clusters/local-clusters.ts";
import type { LocalCluster } from "../clusters/local-clusters.ts";
import { isAuthConfirmed } from "../../../operator/crd/custom-machine.ts";
import { CLOSED_TEXTS, closedAs } from "../../../operator/crd/closed-cluster.ts";
import { machinesOf } from "./local-module.ts";
import { indexWarning } from "../status/machine-view.ts";
import { prepareCluster } from "./local-prepare.ts";
import { isAsleep, type ReadyRequest, untilReady } from "./local-ready.ts";
import { startSupervisor } from "./local-supervisor.ts";
import { troubleSentence, untilStuck } from "../status/local-trouble.ts";
import type { Supervisor } from "./local-supervisor.ts";
import { untilUsersReady } from "./users-ready.ts";
import { nodeEnvironment } from "../shell/node-command.ts";
import { resultLine } from "../shell/result.ts";
import type { Terminal } from "../shell/terminal.ts";
import {
  type CrashPointHook,
  createCrashPointHook,
  parseCrashPoint,
} from "../../../utils/crash-point.ts";
import { CallDeadline } from "../../../utils/call-deadline.ts";

const STOP_GRACE_MS = 15_000;
const CLIENT_PORT_DEFAULT = 2379;
/** Only root may listen on a port below this one. */
const CLIENT_PORT_MIN = 1024;
/** The highest first port leaves room for the ports of further members. */
const CLIENT_PORT_MAX = 65_000;

interface ClusterLocation {
  readonly root: string;
  readonly key: ClusterKey;
}

/**
 * Runs `raftctl local up`, which runs a cluster until Ctrl-C and prints its events. With --detach,
 * a supervisor process in the background runs the cluster.
 */
export async function localUp(context: CommandContext): Promise<ExitCode> {
  const { command } = context;
  const isDetached = command.flags.has("detach");
  const timeout = timeoutSeconds(command);
  // The background process reads the variable again, but a bad value must not get that far.
  const clientPortFirst = firstClientPort(context.environment);
  await checkMembersCanRun();
  const location = await prepareCluster(context, { mayRun: isDetached });
  return isDetached
    ? leaveRunning(context, location, timeout)
    : runHere(context, location, clientPortFirst);
}

/**
 * Returns the client port that the first member prefers, or null for any free port.
 *
 * @throws CliError if RAFTCTL_CLIENT_PORT is not valid.
 */
function firstClientPort(environment: NodeJS.ProcessEnv): number | null {
  const text = environment["RAFTCTL_CLIENT_PORT"] ?? "";
  if (text === "") {
    return CLIENT_PORT_DEFAULT;
  }
  if (text === "0") {
    return null;
  }
  const port = Number(text);
  if (!/^\d+$/.test(text) || port < CLIENT_PORT_MIN || port > CLIENT_PORT_MAX) {
    throw new CliError(
      `RAFTCTL_CLIENT_PORT must be a port from ${CLIENT_PORT_MIN} to ${CLIENT_PORT_MAX}, or 0 to pick free ports, found ${JSON.stringify(text)}`,
      EXIT_CODE.usage,
    );
  }
  return port;
}

async function runHere(
  context: CommandContext,
  location: ClusterLocation,
  clientPortFirst: number | null,
): Promise<ExitCode> {
  const { terminal, environment, clock, signal, nodeCommand } = context;
  const { name } = location.key;
  terminal.note(
    `${name} in ${clusterFolder(location.root, location.key)}; Ctrl-C stops it and keeps the data`,
  );
  const operator = new LocalOperator(
    {
      ...location,
      nodeCommand,
      nodeEnvironment: nodeEnvironment(environment),
      stopGraceMs: STOP_GRACE_MS,
      clientPortFirst,
    },
    {
      admin: new AdminClient(),
      clock,
      logger: createLogger({ level: "warn", name: "raftctl" }),
      now: Date.now,
      event: (event) => printEvent(terminal, event),
      crashPoint: crashPointHook(environment),
    },
  );
  const ended = new AbortController();
  const printed = printWhenReady(context, location, AbortSignal.any([signal, ended.signal]));
  try {
    const outcome = await operator.run(signal);
    terminal.note(
      outcome === "deleted"
        ? `${name} is deleted`
        : `${name} is stopped; ${hintLine(context, `local up ${name}`)} starts it again`,
    );
    return EXIT_CODE.ok;
  } finally {
    ended.abort(new Error("the cluster is no longer run"));
    await printed;
  }
}

export function printEvent(terminal: Terminal, event: ClusterEvent): void {
  const now = new Date().toISOString();
  // Output to a file may be read days later, so it includes the date.
  const time = terminal.screen === null ? `${now.slice(0, 19)}Z` : now.slice(11, 19);
  const mark = event.type === "Warning" ? "! " : "";
  terminal.note(`${time} ${mark}${event.reason}: ${event.message}`);
}

/**
 * Waits until the cluster is ready, and then prints how clients connect. It never rejects, because
 * the cluster must keep running even if this fails.
 */
async function printWhenReady(
  context: CommandContext,
  location: ClusterLocation,
  signal: AbortSignal,
): Promise<void> {
  const { terminal } = context;
  try {
    const cluster = await untilUsable(context, {
      ...location,
      signal,
      partly: (sentence, endpoints) =>
        terminal.note(`${sentence}: clients can connect to ${endpoints.join(",")}`),
    });
    if (cluster !== null) {
      await printReady(context, cluster);
    }
  } catch (error) {
    if (!signal.aborted) {
      terminal.note(
        error instanceof CliError
          ? error.message
          : `cannot tell whether the cluster is ready: ${String(error)}`,
      );
    }
  }
}

/** Waits until the cluster and then its users are ready. Returns null if it is deleted. */
async function untilUsable(
  context: CommandContext,
  request: ReadyRequest,
): Promise<LocalCluster | null> {
  const cluster = await untilReady(request);
  if (cluster !== null && !isAsleep(cluster)) {
    await untilUsersReady(context, cluster, request.signal);
  }
  return cluster;
}

async function printReady(context: CommandContext, cluster: LocalCluster): Promise<void> {
  const { terminal } = context;
  if (isAsleep(cluster)) {
    const sentence = `${cluster.key.name} is suspended by its manifest: no member runs`;
    terminal.out(resultLine(context, sentence, { ...cluster.key, replicas: 0, endpoints: [] }));
    return;
  }
  const closed = closedAs(cluster.resource);
  if (closed !== null) {
    terminal.note(`${cluster.key.name} is ${CLOSED_TEXTS[closed]}`);
  }
  const open = cluster.resource.status?.conditions?.find((one) => one.reason === "AuthNotEnforced");
  // The status may not show yet that this very command has confirmed the switch.
  if (open !== undefined && !isAuthConfirmed(cluster.resource)) {
    terminal.note(open.message);
  }
  const count = cluster.state.pods.length;
  const members = count === 1 ? "1 member accepts" : `${count} members accept`;
  // The "ready" line and the line with the endpoints are printed in one write. Otherwise a reader
  // such as `head -1`, which closes the pipe after the first line, would make this process exit at
  // the second, although it runs the cluster.
  const text = `${cluster.key.name} is ready: ${members} connections and writes\n${endpointsLine(cluster)}`;
  const json = { ...cluster.key, replicas: count, endpoints: clientUrls(cluster) };
  terminal.out(resultLine(context, text, { ...json, ...clientFiles(cluster) }));
  const byDefault = `127.0.0.1:${CLIENT_PORT_DEFAULT}`;
  if (!clientEndpoints(cluster).includes(byDefault)) {
    terminal.note(
      `${byDefault}, the default address of clients, does not belong to this cluster: give clients the endpoints above`,
    );
  }
  const root = rootFolder(context.command, context.environment);
  const others = (await listClusters(root, cluster.key.namespace)).filter(isUp).length - 1;
  const which = others > 0 ? ` --cluster ${cluster.key.name}` : "";
  const [machine] =
    cluster.state.stateMachine === undefined ? [] : await machinesOf(cluster, context.signal);
  const failures = (machine?.indexes ?? []).flatMap(indexWarning);
  if (failures.length > 0) {
    throw new CliError(failures.join("\n"), EXIT_CODE.failure);
  }
  let commands = ["kv put greeting hello", "kv get greeting"];
  if (cluster.state.stateMachine !== undefined) {
    commands = machine?.calls ? ["call NAME INPUT"] : ["propose COMMAND", "query REQUEST"];
  }
  terminal.note(`try: ${commands.map((one) => hintLine(context, `${one}${which}`)).join("; ")}`);
}

/**
 * Starts a background process that runs the cluster, unless there already is one, and waits until
 * every member accepts writes.
 */
async function leaveRunning(
  context: CommandContext,
  location: ClusterLocation,
  timeoutSeconds: number,
): Promise<ExitCode> {
  const { terminal, signal } = context;
  const { name } = location.key;
  const stop = hintLine(context, `local stop ${name}`);
  const holder = await runLock(clusterFolder(location.root, location.key)).holder();
  const supervisor = holder === null ? startSupervisor(context, location) : null;
  terminal.note(
    supervisor === null
      ? `${name} keeps running as process ${holder?.pid}; ${stop} stops it`
      : `${name} runs in the background as process ${supervisor.pid}; ${stop} stops it; its log is ${supervisor.logFile}`,
  );
  using deadline = new CallDeadline({ timeoutMs: timeoutSeconds * 1000 }, { parent: signal });
  const over = new AbortController();
  const waiting = AbortSignal.any([deadline.signal, over.signal]);
  try {
    const cluster = await Promise.race([
      untilUsable(context, {
        ...location,
        signal: waiting,
        partly: (sentence) => terminal.note(sentence),
      }),
      failWhenStuck(context, location, waiting),
      ...(supervisor === null ? [] : [failWhenEnded(context, location, supervisor)]),
    ]);
    if (cluster === null) {
      throw new CliError(`${name} was deleted meanwhile`, EXIT_CODE.failure);
    }
    await printReady(context, cluster);
    return EXIT_CODE.ok;
  } catch (error) {
    if (!waiting.aborted) {
      throw error;
    }
    const why = signal.aborted ? "stopped waiting" : `not ready after ${timeoutSeconds} seconds`;
    throw new CliError(
      `${why}: ${name} is still starting in the background; ${hintLine(context, `status ${name}`)} shows its progress`,
      signal.aborted ? EXIT_CODE.interrupted : EXIT_CODE.unavailable,
      { cause: error },
    );
  } finally {
    over.abort(new Error("the command no longer waits for the cluster"));
  }
}

async function failWhenStuck(
  context: CommandContext,
  location: ClusterLocation,
  signal: AbortSignal,
): Promise<never> {
  const trouble = await untilStuck(
    location,
    (failing) =>
      context.terminal.note(
        `${troubleSentence(failing)}\nwaiting until the operator has replaced ${failing.pod}, as spec.membership.autoReplace asks`,
      ),
    signal,
  );
  const { name } = location.key;
  const stop = hintLine(context, `local stop ${name}`);
  throw new CliError(
    `${name} is not ready: ${troubleSentence(trouble)}\nit keeps running in the background and becomes ready once that is fixed; ${stop} stops it`,
    trouble.exitCode,
  );
}

/**
 * Rejects when the background process that this command started to run the cluster exits. It never
 * settles if that process exited because another one had taken over the cluster at the same time.
 */
async function failWhenEnded(
  { terminal }: CommandContext,
  { root, key }: ClusterLocation,
  supervisor: Supervisor,
): Promise<never> {
  const { problem, exitCode } = await supervisor.ended;
  const holder = await runLock(clusterFolder(root, key)).holder();
  if (holder !== null) {
    terminal.note(`${key.name} is already run by process ${holder.pid}`);
    return new Promise<never>(() => undefined);
  }
  throw new CliError(problem, exitCode);
}

/**
 * Returns a hook for crash tests, which kills the local operator at the place in the code that
 * RAFT_CRASH_AT names. @throws CliError if the operator has no such place.
 */
function crashPointHook(environment: NodeJS.ProcessEnv): CrashPointHook {
  const parsed = parseCrashPoint(environment["RAFT_CRASH_AT"], OPERATOR_CRASH_POINTS);
  if (parsed.kind === "invalid") {
    throw new CliError(parsed.problem, EXIT_CODE.usage);
  }
  return createCrashPointHook(parsed.point);
}
