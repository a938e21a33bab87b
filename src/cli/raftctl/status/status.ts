import { HostError } from "../../../operator/crd/host-error.ts";
import { diskProblem } from "../../../operator/local-host/disk-space.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import {
  type ClusterView,
  headline,
  viewOfAnswers,
  viewOfResource,
  viewToJson,
} from "./cluster-view.ts";
import { secondsOption, timeoutSeconds, withValue } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { withAdminDetails } from "./admin-details.ts";
import { hasIntegrityProblem } from "./differences.ts";
import { assess } from "./assessment.ts";
import { warningsOf } from "./findings.ts";
import { lastCheckLines } from "./last-checks.ts";
import { machineFacts, machineProblems, machineView } from "./machine-view.ts";
import { LiveScreen } from "../shell/live-screen.ts";
import { withAnswers, withPendingPods } from "./kubernetes-members.ts";
import { PodReader } from "./pod-answers.ts";
import { MemberChanges } from "./member-changes.ts";
import { drawMembers, fit } from "./member-table.ts";
import { askNodes, askedOf, describeAll, requirePods } from "./node-answers.ts";
import { pause } from "../../../utils/pause.ts";
import type { Screen } from "../shell/terminal.ts";

interface ClusterReading {
  readonly view: ClusterView;
  /**
   * A message that lists the nodes that did not answer the status request, each with the reason.
   * Empty if all answered.
   */
  readonly away: string;
  /** A message if the disk of a local cluster is full, and otherwise null. */
  readonly disk: string | null;
  /** The operator's warnings about risks that the table of members does not show. */
  readonly warnings: readonly string[];
}

/**
 * Gets the current status of the cluster. Every call reads the same cluster, even if others are
 * created meanwhile.
 *
 * @throws CliError, HostError
 */
type ClusterReader = (options: { readonly deadlineMs: number }) => Promise<ClusterReading>;

/**
 * The timeout of a status request with --watch. It is enough for a working node, and short so that
 * a node that is gone does not delay the next update.
 */
const WATCH_DEADLINE_MS = 2000;
const CHANGES_SHOWN = 8;
const NO_NOTES: ReadonlyMap<string, string> = new Map();

/**
 * Runs `raftctl status`. The exit code is 0 only if every node responds, is ready and keeps up with
 * the leader, so scripts can use it to wait for a cluster. A node that refuses writes for lack of
 * disk space still counts as ready; the JSON shows that in `spaceShortage`. Unrepaired data
 * corruption or a difference between the members' states gives 74, whatever else is wrong. With
 * --watch the code is always 0, because only Ctrl-C ends it.
 */
export async function status(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const read = await readerOf(context);
  if (command.flags.has("watch")) {
    // The default interval is longer in Kubernetes, where each member is asked through an API
    // server that others use too.
    const otherwise = isInKubernetes(context) ? 2 : 1;
    const seconds = secondsOption(command, "interval", { max: 3600, otherwise });
    return watch(context, { read, intervalMs: seconds * 1000 });
  }
  const { view, away, disk, warnings } = await read({ deadlineMs: timeoutSeconds(command) * 1000 });
  if (command.flags.has("json")) {
    terminal.out(JSON.stringify(viewToJson(view)));
  } else {
    const { screen } = terminal;
    for (const line of drawOnce(view, screen)) {
      // On an interactive terminal, write with `screen.write`. `terminal.out` escapes control
      // characters, which would destroy the ANSI colour codes in the table.
      if (screen === null) {
        terminal.out(line);
      } else {
        screen.write(`${line}\n`);
      }
    }
  }
  if (disk !== null) {
    terminal.note(disk);
  }
  for (const { pod, ready, problem, spaceShortage, integrity } of view.members) {
    // Print the problems of members that are ready nevertheless, such as a lack of disk space. A
    // problem that is only about corrupted data is skipped here, because it is explained in detail
    // afterwards.
    if (ready && problem !== "" && (spaceShortage !== null || !integrity?.damage)) {
      // Repeat the member's problem in full, because the table of members may have cut it off.
      terminal.note(`${pod}: ${problem}`);
    }
  }
  if (away !== "") {
    terminal.note(away);
  }
  const assessed = assess(context, view);
  [
    ...(assessed.nextStep === null ? [] : [assessed.nextStep]),
    ...warnings,
    ...assessed.warnings.map((sentence) => `warning: ${sentence}`),
    ...assessed.findings,
  ].forEach((line) => terminal.note(line));
  if (hasIntegrityProblem(view) || (machineView(view)?.writeDifference ?? null) !== null) {
    return EXIT_CODE.io;
  }
  if (away !== "") {
    return EXIT_CODE.unavailable;
  }
  const isReady = view.members.length > 0 && view.members.every(({ ready }) => ready);
  return isReady ? EXIT_CODE.ok : EXIT_CODE.failure;
}

/**
 * Formats the whole output of `status`. For a terminal the table is cut to its width; other outputs
 * get whole lines.
 */
function drawOnce(view: ClusterView, screen: Screen | null): readonly string[] {
  const columns = screen === null ? null : screen.columns - 1;
  const colour = screen?.colour ?? false;
  return [
    fit(headline(view), columns),
    ...drawMembers(view.members, { columns, colour, notes: NO_NOTES }),
    // The lines below the table of members are not cut to the terminal's width, because the last
    // one tells clients how to connect and is meant to be copied.
    ...[...factLines(view), ...clientLines(view)].map((line) => fit(line, null)),
  ];
}

function factLines(view: ClusterView): readonly string[] {
  const machine = machineView(view);
  const facts = machine === null ? [] : machineFacts(machine);
  return [
    ...facts.map(({ name, text }) => `${name}: ${text}`),
    ...lastCheckLines(view, Date.now()),
  ];
}

function clientLines({ clients, members }: ClusterView): readonly string[] {
  return clients !== undefined && members.some(({ ready }) => ready) ? [clients.line] : [];
}

async function readerOf(context: CommandContext): Promise<ClusterReader> {
  const { command } = context;
  if (isInKubernetes(context)) {
    return kubernetesReader(context, command.values.get("cluster") ?? null);
  }
  let asking = context;
  return async ({ deadlineMs }) => {
    const asked = await askedOf(asking);
    if (asked.resource !== null) {
      asking = { ...context, command: withValue(command, "cluster", asked.name) };
    }
    const { endpoints, advice } = command.flags.has("watch") ? asked : requirePods(asked);
    const options = { deadlineMs, signal: context.signal };
    const answers = await askNodes(endpoints, options);
    const away = answers.filter(({ status }) => status === null);
    const view = viewOfAnswers(asked.name, answers, asked.resource);
    return {
      view: asked.clients === null ? view : { ...view, clients: asked.clients },
      away: away.length === 0 ? "" : describeAll(away, advice),
      disk: asked.folder === null ? null : diskProblem(asked.folder),
      warnings: warningsOf(asked.resource, answers),
    };
  };
}

async function kubernetesReader(
  context: CommandContext,
  given: string | null,
): Promise<ClusterReader> {
  // The Kubernetes client is imported lazily, because it takes half a second to load.
  const { KubernetesClusters } = await import("../clusters/kubernetes-clusters.ts");
  const { PodProxy } = await import("../clusters/pod-proxy.ts");
  const { ForwardedPods } = await import("../clusters/forwarded-pods.ts");
  const { command, clock, signal } = context;
  const clusters = new KubernetesClusters(command, { clock });
  const { namespace, config } = clusters;
  const proxy = new PodProxy({ namespace }, { config, clock });
  const pods = new PodReader({ proxy, forwards: new ForwardedPods({ namespace }, { config }) });
  let name = given;
  return async ({ deadlineMs }) => {
    const resource = await clusters.read(name, signal);
    ({ name } = resource.metadata);
    const recorded = viewOfResource(resource, Date.now());
    const answers = await pods.ask(resource, signal);
    // The pods are asked through the API server. If no pod responds, the
    // route may be at fault rather than the pods, so the status that the operator wrote to the
    // RaftCluster is shown instead (except with --watch).
    const isReached = [...answers.values()].some((answer) => !("problem" in answer));
    const asked =
      isReached || command.flags.has("watch") ? withAnswers(recorded, answers) : recorded;
    const view = await withPendingPods(asked, clusters, signal);
    const silent = (resource.status?.members ?? [])
      .filter(({ podName }) => answers.get(podName)?.kind === "away")
      .map(({ podName, machine }) =>
        machine === undefined ? podName : `${podName} on the Kubernetes node ${machine}`,
      );
    const away = isReached && silent.length > 0 ? `no answer from ${silent.join(", ")}` : "";
    const warnings = warningsOf(resource);
    if (command.flags.has("watch") || !hasIntegrityProblem(view)) {
      return { view, away, disk: null, warnings };
    }
    const named = { ...context, command: withValue(command, "cluster", name) };
    return { view: await withAdminDetails(named, view, deadlineMs), away, disk: null, warnings };
  };
}

/**
 * Runs `status --watch`, which updates the output until Ctrl-C. If the first poll fails, the
 * command fails. Later failures are only shown, because the next poll may succeed.
 */
async function watch(
  context: CommandContext,
  { read, intervalMs }: { readonly read: ClusterReader; readonly intervalMs: number },
): Promise<ExitCode> {
  const { signal, clock } = context;
  using output = watchOutput(context);
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    const startMs = clock.now();
    try {
      output.show((await read({ deadlineMs: WATCH_DEADLINE_MS })).view);
    } catch (error) {
      if (signal.aborted) {
        break;
      }
      if (isFirst || !(error instanceof CliError || error instanceof HostError)) {
        throw error;
      }
      output.fail(error.message);
    }
    const leftMs = Math.max(0, intervalMs - (clock.now() - startMs));
    await pause(leftMs, signal);
  }
  return EXIT_CODE.ok;
}

interface WatchOutput extends Disposable {
  show(view: ClusterView): void;
  /** Shows that this poll of the status failed. */
  fail(message: string): void;
}

function watchOutput(context: CommandContext): WatchOutput {
  const { command, terminal, clock } = context;
  if (command.flags.has("json")) {
    return {
      show: (view) => terminal.out(JSON.stringify({ time: now(), ...viewToJson(view) })),
      fail: (problem) => terminal.out(JSON.stringify({ time: now(), problem })),
      [Symbol.dispose]: () => undefined,
    };
  }
  const changes = new MemberChanges();
  if (terminal.screen === null) {
    return linesOutput({ terminal, changes, nowMs: () => clock.now() });
  }
  return liveOutput({ screen: terminal.screen, changes, nowMs: () => clock.now() });
}

/**
 * Returns the output of `status --watch` for a file or pipe. It prints the table of members once,
 * and then one line for each change, so that a log file is not filled with repeated tables.
 */
function linesOutput({
  terminal,
  changes,
  nowMs,
}: Pick<CommandContext, "terminal"> & {
  readonly changes: MemberChanges;
  readonly nowMs: () => number;
}): WatchOutput {
  let printed: string | null = null;
  return {
    show: (seen) => {
      const { view, changes: happened } = changes.observe(seen, nowMs());
      if (printed === null) {
        drawOnce(view, null).forEach((line) => terminal.out(line));
      }
      const lines = happened.map(({ pod, text }) => `${pod} ${text}`);
      const title = headline(view);
      if (printed !== null && (lines.length > 0 || title !== printed)) {
        [...lines, title].forEach((line) => terminal.out(`${clockTime()} ${fit(line, null)}`));
      }
      printed = title;
    },
    fail: (problem) => {
      if (problem !== printed) {
        terminal.out(`${clockTime()} ${fit(problem, null)}`);
      }
      printed = problem;
    },
    [Symbol.dispose]: () => undefined,
  };
}

function liveOutput({
  screen,
  changes,
  nowMs,
}: {
  readonly screen: Screen;
  readonly changes: MemberChanges;
  readonly nowMs: () => number;
}): WatchOutput {
  const live = new LiveScreen({ screen });
  let log: readonly string[] = [];
  let table: readonly string[] = [];
  const draw = (title: string): void => {
    const columns = screen.columns - 1;
    const lines = [`${clockTime()} ${title}`, ...(log.length === 0 ? [] : ["", ...log])];
    const [head = "", ...rest] = lines.map((line) => fit(line, columns));
    live.draw([head, ...table, ...rest]);
  };
  return {
    show: (seen) => {
      const { view, changes: happened } = changes.observe(seen, nowMs());
      const lines = happened.map(({ pod, text }) => `${clockTime()} ${pod} ${text}`);
      log = [...log, ...lines].slice(-CHANGES_SHOWN);
      const { columns, colour } = screen;
      const notes = changes.notes(nowMs());
      table = [
        ...drawMembers(view.members, { columns: columns - 1, colour, notes }),
        ...factLines(view).map((line) => fit(line, columns - 1)),
        ...machineProblems(machineView(view)).map((line) => fit(`warning: ${line}`, columns - 1)),
        ...clientLines(view)
          .filter((line) => line.length < columns)
          .map((line) => fit(line, null)),
      ];
      draw(headline(view));
    },
    fail: draw,
    [Symbol.dispose]: () => live[Symbol.dispose](),
  };
}

function now(): string {
  return new Date().toISOString();
}

export function clockTime(): string {
  return now().slice(11, 19);
}
