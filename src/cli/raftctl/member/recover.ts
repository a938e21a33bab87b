import type { AssignedNodeStatus } from "../../../operator/admin/admin-client.ts";
import { type RaftCluster, RECOVER_FROM } from "../../../operator/crd/api-types.ts";
import { RAISE_MIN } from "../../../model/raised-revision.ts";
import { HostError } from "../../../operator/crd/host-error.ts";
import { formatRecoverFrom } from "../../../operator/crd/recovery-request.ts";
import { podOrdinal } from "../../../operator/crd/names.ts";
import { isAbandoned } from "../../../operator/facts/abandoned-clusters.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { NodeAnswer } from "../status/cluster-view.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import { type CommandContext, givenOptions, hintLine, kubectlLine } from "../shell/context.ts";
import { KUBECTL_OPTIONS } from "../shell/options.ts";
import type { ClusterHandle } from "../clusters/cluster-handle.ts";
import { findHandle } from "../clusters/find-handle.ts";
import { follow, type Verdict } from "../clusters/follow.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";
import { askNodes, askSupportedNodes } from "../status/node-answers.ts";
import { table } from "../shell/terminal.ts";
import { resultLine } from "../shell/result.ts";
import { clusterIdOf } from "./members-cluster.ts";
import {
  KEPT_ON_REQUEST,
  keptWarning,
  newerBackup,
  type NewerBackup,
  revisionNotes,
  type RevisionOutlook,
} from "./recovery-notes.ts";
import { activeRestore } from "../../../operator/crd/restore.ts";
import { CallDeadline } from "../../../utils/call-deadline.ts";

const ASK_DEADLINE_MS = 5000;
const WITHDRAW_MAX_MS = 10_000;

interface Survivor {
  readonly podName: string;
  readonly node: AssignedNodeStatus;
}

interface Run {
  readonly context: CommandContext;
  readonly cluster: ClusterHandle;
  readonly before: RaftCluster;
  /** The members that can begin a new cluster, with the most up-to-date log first. */
  readonly survivors: readonly Survivor[];
  /** The pods that `--down` names. */
  readonly down: readonly string[];
  /** The pods that do not respond to this command, and that `--down` does not name. */
  readonly silent: readonly string[];
}

/**
 * Runs `raftctl recover`: shows the log position of each surviving member, and asks the operator to
 * start a new cluster with the data of the chosen one. This is never automatic, because only a
 * person can know that the lost members will not return. The operator alone decides whether the
 * old cluster may be abandoned.
 */
export async function recover(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, clock, signal } = context;
  timeoutSeconds(command);
  const sinceMs = clock.now();
  const cluster = await findHandle(context);
  const endpoints = await cluster.admins();
  const answers = await askSupportedNodes(endpoints, { deadlineMs: ASK_DEADLINE_MS, signal });
  const before = await cluster.read();
  const down = downPods(context, before);
  const survivors = survivorsIn(answers, before);
  const isJson = command.flags.has("json");
  for (const line of describeSurvivors(survivors, answers)) {
    terminal[isJson ? "note" : "out"](line);
  }
  checkLeaderless(survivors);
  const run = {
    context,
    cluster,
    before,
    survivors,
    down,
    silent: silentPods(answers, before, down),
  };
  const from = command.values.get("from");
  const { name } = before.metadata;
  const result = { cluster: name, survivors: survivors.map(survivorToJson), recovered: false };
  const newest = newestOf(survivors);
  if (from === undefined && newest !== undefined) {
    const loss = await whyNotBest(run, newest);
    terminal.note(
      loss === null
        ? `${provisoOf(run)}begin a new cluster with ${recoverLine(run, newest)}`
        : `WARNING: ${loss}`,
    );
    if (isJson) {
      terminal.out(JSON.stringify(result));
    }
    return EXIT_CODE.ok;
  }
  if (activeRestore(before) !== null) {
    throw new CliError(
      `nothing was changed: a restore is in progress, so finish it, or end it with ${commandLine(run, `restore ${name} --cancel`)}`,
      EXIT_CODE.failure,
    );
  }
  const chosen = chooseSurvivor(survivors, from);
  const loss = await whyNotBest(run, chosen);
  if (loss !== null && !command.flags.has("accept-data-loss")) {
    throw new CliError(`nothing was changed: ${loss}`, EXIT_CODE.failure);
  }
  terminal.note(
    loss === null
      ? `${chosen.podName} has the newest data of all survivors; writes that reached only the lost members are lost`
      : `WARNING: ${chosen.podName} lacks newer data, which is lost because --accept-data-loss is given`,
  );
  const keepsRevision = command.flags.has("keep-revision");
  const outlook = keepsRevision ? KEPT_ON_REQUEST : outlookOf(chosen);
  for (const note of revisionNotes(outlook)) {
    terminal.note(note);
  }
  const question = `Begin a new cluster ${name} with the data of ${chosen.podName}? Members that return later will serve nobody.`;
  if (!(await confirm(context, question))) {
    terminal.out(resultLine(context, "nothing was changed", result));
    return EXIT_CODE.failure;
  }
  const clusterID = await askOperator(run, chosen, sinceMs);
  const revisionRaised =
    outlook.kind === "raised" && (await confirmRaise(context, endpoints, chosen));
  if (outlook.kind === "none") {
    await confirmIndexRaise(context, endpoints, chosen);
  }
  const sentence = `${name} is available again, as cluster ${clusterID}`;
  terminal.out(
    resultLine(context, sentence, { ...result, recovered: true, clusterID, revisionRaised }),
  );
  return EXIT_CODE.ok;
}

function downPods(
  { command }: CommandContext,
  { metadata: { name } }: RaftCluster,
): readonly string[] {
  const down = command.values.get("down")?.split(",") ?? [];
  const wrong = down.find((pod) => podOrdinal(name, pod) === null);
  if (wrong !== undefined) {
    throw usage(
      `--down must name pods of ${name}, such as ${name}-0,${name}-2, found ${JSON.stringify(wrong)}`,
    );
  }
  return down;
}

/** The volumes that an earlier recovery or restore has left belong to no member. */
function silentPods(
  answers: readonly NodeAnswer[],
  { metadata, status }: RaftCluster,
  down: readonly string[],
): readonly string[] {
  const isEarlier = (pod: string): boolean =>
    status?.abandoned?.volumes.some(({ ordinal }) => ordinal === podOrdinal(metadata.name, pod)) ===
    true;
  return answers
    .flatMap(({ endpoint, status: node }) => (node === null ? [endpoint.name] : []))
    .filter((pod) => !down.includes(pod) && !isEarlier(pod));
}

/** Returns the words that must precede a suggested command if it names more pods as down. */
function provisoOf({ silent }: Run): string {
  return silent.length === 0
    ? ""
    : `${silent.join(", ")} cannot be reached, and may still accept writes: once you are certain that they are down, `;
}

/** Returns the complete command that recovers from a survivor, with the flags of this one. */
function recoverLine(run: Run, { podName }: Survivor, acceptsLoss = false): string {
  const { flags } = run.context.command;
  const down = [...run.down, ...run.silent];
  const words = [
    `recover ${run.before.metadata.name} --from ${podName}`,
    ...(down.length > 0 ? [`--down ${down.join(",")}`] : []),
    ...(acceptsLoss ? ["--accept-data-loss"] : []),
    ...(["keep-revision", "yes"] as const).flatMap((flag) =>
      flags.has(flag) ? [`--${flag}`] : [],
    ),
  ];
  return commandLine(run, words.join(" "));
}

function commandLine({ context }: Run, words: string): string {
  return `${hintLine(context, words)}${givenOptions(context.command, KUBECTL_OPTIONS)}`;
}

/** The log of a member that has diverged does not continue the others, however long it is. */
function newestOf(survivors: readonly Survivor[]): Survivor | undefined {
  return survivors.find(({ node }) => node.divergence === undefined) ?? survivors[0];
}

/** Says which newer data a recovery from this survivor would lose and what keeps it, or null. */
async function whyNotBest(run: Run, chosen: Survivor): Promise<string | null> {
  const newest = newestOf(run.survivors) ?? chosen;
  const best = compareLogs(newest.node, chosen.node) > 0 ? newest : chosen;
  const backup = await backupNewerThan(run, best);
  if (backup === null && best === chosen) {
    return null;
  }
  const [comparison, better] =
    backup === null
      ? [`${best.podName} has newer entries than ${chosen.podName}`, recoverLine(run, best)]
      : [
          backup.comparison,
          commandLine(run, `restore ${run.before.metadata.name}${backup.options}`),
        ];
  return `${comparison}\n${provisoOf(run)}keep the newer data with ${better}\nor accept its loss with ${recoverLine(run, chosen, true)}`;
}

async function backupNewerThan(
  { context: { terminal }, cluster, before }: Run,
  { podName, node }: Survivor,
): Promise<NewerBackup | null> {
  const backups = await cluster.backups().catch((error: unknown) => {
    if (!(error instanceof HostError)) {
      throw error;
    }
    // A recovery must also be possible for somebody who may not read the backups.
    terminal.note(`the RaftBackups were not compared with the survivor: ${error.message}`);
    return [];
  });
  const position =
    node.revision === 0
      ? { revision: node.appliedIndex, unit: "log index" }
      : { revision: node.revision };
  return newerBackup(before, backups, { clusterId: node.clusterId, podName, ...position });
}

/**
 * Requests the recovery, and returns the new cluster's id once it is available. A request that the
 * operator has not begun when the command ends is withdrawn, so that it has no effect later.
 */
async function askOperator(run: Run, chosen: Survivor, sinceMs: number): Promise<string> {
  const { context, cluster, down } = run;
  const { clusterId, storeId } = chosen.node;
  const keepsRevision = context.command.flags.has("keep-revision");
  const text = formatRecoverFrom({
    clusterId,
    podName: chosen.podName,
    storeId,
    keepsRevision,
    down,
  });
  const withdraw = async (): Promise<boolean> => {
    let isWithdrawn = false;
    using deadline = new CallDeadline({ timeoutMs: WITHDRAW_MAX_MS });
    await cluster.request(
      RECOVER_FROM,
      ({ metadata, status }) => {
        const present = metadata.annotations?.[RECOVER_FROM] ?? null;
        isWithdrawn = present === text && status?.recovery?.storeID !== storeId;
        return isWithdrawn ? null : present;
      },
      deadline.signal,
    );
    return isWithdrawn;
  };
  const late = async (): Promise<CliError> =>
    new CliError(
      (await withdraw())
        ? `nothing was changed: the operator has not begun the recovery; check that it runs and reaches ${chosen.podName}, and that no pod that is named as down is ready`
        : "the cluster is not available yet, and the operator continues: see status",
      EXIT_CODE.unavailable,
    );
  /** The recovery is done when the new cluster is available. */
  const judge = ({ status, metadata }: RaftCluster): Verdict<string> => {
    const isNew = status?.clusterID !== undefined && status.clusterID !== clusterId;
    const condition = status?.conditions?.find(({ type }) => type === "Available");
    const isPending =
      metadata.annotations?.[RECOVER_FROM] !== undefined || status?.recovery?.storeID === storeId;
    if (isNew && !isPending && condition?.status === "True") {
      return { kind: "done", result: status.clusterID };
    }
    if (!isNew && !isPending) {
      throw refusalOf(run, chosen);
    }
    const proviso =
      down.length > 0 ? ", which does not begin while a pod that is named as down is ready" : "";
    const progress = isNew ? (condition?.message ?? "") : `waiting for the operator${proviso}`;
    return { kind: "waiting", progress, late };
  };
  try {
    await cluster.request(RECOVER_FROM, text);
    return await follow(context, { sinceMs, look: () => cluster.read().then(judge) });
  } catch (error) {
    if (context.signal.aborted && (await withdraw())) {
      throw new CliError(
        "stopped: the recovery is cancelled, and changes nothing",
        EXIT_CODE.interrupted,
        { cause: error },
      );
    }
    throw error;
  }
}

function refusalOf(run: Run, chosen: Survivor): CliError {
  const { context, cluster, before, silent } = run;
  if (silent.length > 0) {
    const line = recoverLine(run, chosen, context.command.flags.has("accept-data-loss"));
    return new CliError(`nothing was changed: ${provisoOf(run)}run ${line}`, EXIT_CODE.unavailable);
  }
  const { name, namespace } = before.metadata;
  const place = cluster.isLocal
    ? "the output of local up, or logs/raftctl.log in the cluster's folder,"
    : kubectlLine(context, { words: `describe raft ${name}`, namespace });
  return new CliError(
    `nothing was changed: the operator refused the request, and ${place} shows why; an operator of 0.7.0 must be upgraded first`,
    EXIT_CODE.failure,
  );
}

function outlookOf({ node }: Survivor): RevisionOutlook {
  if (node.revision === 0) {
    return { kind: "none" };
  }
  return { kind: node.closedAs === undefined ? "raised" : "closed" };
}

/**
 * Returns whether the new cluster has really raised the revision, and warns if not. A survivor's
 * status does not show an entry of a mirror that is in its log but not applied yet.
 */
async function confirmRaise(
  { terminal, signal }: CommandContext,
  endpoints: readonly AdminEndpoint[],
  { podName, node }: Survivor,
): Promise<boolean> {
  const own = endpoints.filter(({ name }) => name === podName);
  const [answer] = await askNodes(own, { deadlineMs: ASK_DEADLINE_MS, signal });
  const after = answer?.status?.state === "Assigned" ? answer.status : null;
  if (after === null) {
    terminal.note(
      `WARNING: ${podName} did not say whether it has raised the revision. Unless status shows a revision above ${node.revision + RAISE_MIN}, restart all clients that watch or cache keys.`,
    );
    return false;
  }
  const isRaised = after.revision >= node.revision + RAISE_MIN;
  if (!isRaised) {
    terminal.note(
      keptWarning(
        after.closedAs === undefined
          ? "a mirror was just closing the cluster"
          : "a mirror has closed the cluster",
      ),
    );
  }
  return isRaised;
}

/** Warns unless the log of a recovered custom state machine has really skipped ahead. */
async function confirmIndexRaise(
  { terminal, signal }: CommandContext,
  endpoints: readonly AdminEndpoint[],
  { podName, node }: Survivor,
): Promise<void> {
  const own = endpoints.filter(({ name }) => name === podName);
  const [answer] = await askNodes(own, { deadlineMs: ASK_DEADLINE_MS, signal });
  const after = answer?.status?.state === "Assigned" ? answer.status.appliedIndex : 0;
  if (after < node.appliedIndex + RAISE_MIN) {
    terminal.note(
      `WARNING: ${podName} does not report a raised log index, so the ids of lost commands may be handed out again. Restart all clients.`,
    );
  }
}

function survivorToJson({ podName, node }: Survivor): object {
  const { revision, lastIndex, lastTerm } = node;
  return { podName, revision, lastIndex, lastTerm };
}

/**
 * Returns the cluster's members that respond and whose database is usable, with the most up-to-date
 * log first.
 */
function survivorsIn(answers: readonly NodeAnswer[], cluster: RaftCluster): readonly Survivor[] {
  const clusterId = clusterIdOf(cluster, answers);
  return answers
    .flatMap(({ endpoint, status: node }) =>
      node?.state === "Assigned" && node.clusterId === clusterId && !isStopped(node)
        ? [{ podName: endpoint.name, node }]
        : [],
    )
    .toSorted(({ node: one }, { node: other }) => compareLogs(other, one));
}

function isStopped({ integrity }: AssignedNodeStatus): boolean {
  return integrity?.damage?.stopped === true;
}

/** Compares two logs as a Raft election does: the later last term wins, and then the longer log. */
function compareLogs(one: AssignedNodeStatus, other: AssignedNodeStatus): number {
  return one.lastTerm - other.lastTerm || one.lastIndex - other.lastIndex;
}

function describeSurvivors(
  survivors: readonly Survivor[],
  answers: readonly NodeAnswer[],
): readonly string[] {
  const best = survivors[0]?.node;
  const rows = survivors.map(({ podName, node }) => [
    podName,
    String(node.revision),
    String(node.lastIndex),
    String(node.lastTerm),
    // Show how many log entries this member is behind the most up-to-date survivor. That number is
    // meaningless if their last log terms differ, so "older term" is shown then.
    node.lastTerm === best?.lastTerm
      ? String((best?.lastIndex ?? 0) - node.lastIndex)
      : "older term",
  ]);
  const missing = answers
    .filter(({ endpoint }) => !survivors.some(({ podName }) => podName === endpoint.name))
    .map(({ endpoint, problem, status }) => {
      if (status?.state === "Assigned" && isStopped(status)) {
        return `${endpoint.name} cannot be the survivor: its database is damaged`;
      }
      if (status?.state === "Assigned") {
        return `${endpoint.name} cannot be the survivor: it has the data of cluster ${status.clusterId}`;
      }
      return status === null
        ? `${endpoint.name} does not respond: ${problem}`
        : `${endpoint.name} cannot be the survivor: it has no data of this cluster`;
    });
  return [
    ...table([["POD", "REVISION", "LAST INDEX", "LAST TERM", "BEHIND"], ...rows]),
    ...missing,
  ];
}

/** @throws CliError if a member leads. The members of an abandoned cluster never serve again. */
function checkLeaderless(survivors: readonly Survivor[]): void {
  const leader = survivors.find(({ node }) => node.leading && !isAbandoned(node));
  if (leader !== undefined) {
    throw new CliError(
      `the cluster has a leader, ${leader.podName}: there is nothing to recover`,
      EXIT_CODE.failure,
    );
  }
}

/**
 * Returns the surviving member that `--from` names. @throws CliError if no member has survived, or
 * that pod is not among them.
 */
function chooseSurvivor(survivors: readonly Survivor[], from: string | undefined): Survivor {
  const names = survivors.map(({ podName }) => podName).join(", ");
  if (survivors.length === 0) {
    throw new CliError(
      "no member with data responds: bring a volume back, or restore a backup with the command restore",
      EXIT_CODE.unavailable,
    );
  }
  const chosen = survivors.find(({ podName }) => podName === from);
  if (chosen === undefined) {
    throw usage(`${from} is not a survivor: choose from ${names}`);
  }
  return chosen;
}
