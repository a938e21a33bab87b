import type { AssignedNodeStatus } from "../../../operator/admin/admin-client.ts";
import { type RaftCluster, RECOVER_FROM } from "../../../operator/crd/api-types.ts";
import { LOST_REVISIONS } from "../../../model/raised-revision.ts";
import { HostError } from "../../../operator/crd/host-error.ts";
import { formatRecoverFrom } from "../../../operator/crd/recovery-request.ts";
import { isAbandoned } from "../../../operator/facts/abandoned-clusters.ts";
import { majorityOf } from "../../../operator/members/membership-view.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { NodeAnswer } from "../status/cluster-view.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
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
  newerBackupWarning,
  revisionNotes,
  type RevisionOutlook,
} from "./recovery-notes.ts";

const ASK_DEADLINE_MS = 5000;

interface Survivor {
  readonly podName: string;
  readonly node: AssignedNodeStatus;
}

/**
 * Runs `raftctl recover`: shows the log position of each surviving member, and asks the operator to
 * start a new cluster with the data of the chosen one. This is never automatic, because only a
 * person can know that the lost members will not return.
 */
export async function recover(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, clock, signal } = context;
  timeoutSeconds(command);
  const sinceMs = clock.now();
  const cluster = await findHandle(context);
  const endpoints = await cluster.admins();
  const answers = await askSupportedNodes(endpoints, { deadlineMs: ASK_DEADLINE_MS, signal });
  const before = await cluster.read();
  const survivors = survivorsIn(answers, before);
  const isJson = command.flags.has("json");
  for (const line of describeSurvivors(survivors, answers)) {
    terminal[isJson ? "note" : "out"](line);
  }
  requireLoss(survivors, before);
  const from = command.values.get("from");
  await warnOfNewerBackup(context, cluster, {
    before,
    survivor: survivors.find(({ podName }) => podName === from) ?? survivors[0],
  });
  const { name } = before.metadata;
  const result = { cluster: name, survivors: survivors.map(survivorToJson), recovered: false };
  if (from === undefined && survivors.length > 0) {
    const names = survivors.map(({ podName }) => podName).join(", ");
    terminal.note(`to begin a new cluster, choose the survivor to keep with --from: ${names}`);
    if (isJson) {
      terminal.out(JSON.stringify(result));
    }
    return EXIT_CODE.ok;
  }
  const chosen = chooseSurvivor(survivors, from);
  terminal.note(whatIsLost(chosen, survivors));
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
  const { podName, node } = chosen;
  await cluster.request(
    RECOVER_FROM,
    formatRecoverFrom({
      clusterId: node.clusterId,
      podName,
      storeId: node.storeId,
      keepsRevision,
      down: [],
    }),
  );
  const clusterID = await follow(context, { cluster, sinceMs, judge: (now) => judge(now, before) });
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

async function warnOfNewerBackup(
  { terminal }: CommandContext,
  cluster: ClusterHandle,
  { before, survivor }: { readonly before: RaftCluster; readonly survivor: Survivor | undefined },
): Promise<void> {
  if (survivor === undefined) {
    return;
  }
  const backups = await cluster.backups().catch((error: unknown) => {
    if (!(error instanceof HostError)) {
      throw error;
    }
    // A recovery must also be possible for somebody who may not read the backups.
    terminal.note(`the RaftBackups were not compared with the survivor: ${error.message}`);
    return [];
  });
  const { podName, node } = survivor;
  const position =
    node.revision === 0
      ? { revision: node.appliedIndex, unit: "log index" }
      : { revision: node.revision };
  const warning = newerBackupWarning(before, backups, { podName, ...position });
  if (warning !== null) {
    terminal.note(warning);
  }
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
      `WARNING: ${podName} did not say whether it has raised the revision. Unless status shows a revision above ${node.revision + LOST_REVISIONS}, restart all clients that watch or cache keys.`,
    );
    return false;
  }
  const isRaised = after.revision >= node.revision + LOST_REVISIONS;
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
  if (after < node.appliedIndex + LOST_REVISIONS) {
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
      const why = status === null ? problem : "it has no data of this cluster";
      return `${endpoint.name} is not there: ${why}`;
    });
  return [
    ...table([["POD", "REVISION", "LAST INDEX", "LAST TERM", "BEHIND"], ...rows]),
    ...missing,
  ];
}

/**
 * Checks that the cluster has really lost its quorum. @throws CliError if it has a leader, or
 * enough voters to elect one.
 */
function requireLoss(survivors: readonly Survivor[], { status }: RaftCluster): void {
  if (status?.clusterID === undefined && survivors.some(({ node }) => isAbandoned(node))) {
    // A restore had abandoned these members when the resource was deleted, so they never resume.
    return;
  }
  const leader = survivors.find(({ node }) => node.leading);
  if (leader !== undefined) {
    throw new CliError(
      `the cluster has a leader, ${leader.podName}: there is nothing to recover`,
      EXIT_CODE.failure,
    );
  }
  const earlier = status?.recovery;
  if (earlier !== undefined && survivors.every(({ node }) => node.storeId !== earlier.storeID)) {
    // Skip the check of whether the surviving voters still form a quorum, and allow a new recovery.
    // An earlier recovery from quorum loss is unfinished, and the member whose data it was going to
    // use is now lost too. That recovery may already have taken the member out of the old cluster,
    // so the remaining members never resume by themselves, even if they have a quorum.
    return;
  }
  const members = survivors.flatMap(({ node }) => node.members);
  const voters = new Set(
    members.filter(({ role }) => role === "Voter").map(({ nodeId }) => nodeId),
  );
  const present = survivors.filter(
    ({ node }) => voters.has(node.nodeId) && node.divergence === undefined,
  );
  if (survivors.length > 0 && present.length >= majorityOf(voters.size)) {
    throw new CliError(
      `${present.length} of ${voters.size} voters answer, which is a quorum: find out why they elect no leader`,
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

function whatIsLost(chosen: Survivor, survivors: readonly Survivor[]): string {
  const best = survivors[0] ?? chosen;
  const isBest = compareLogs(best.node, chosen.node) === 0;
  return isBest
    ? `${chosen.podName} has the newest data of all survivors; writes that reached only the lost members are lost`
    : `${best.podName} has newer entries than ${chosen.podName}, which would be lost: --from ${best.podName} keeps them`;
}

/** The recovery is done when the new cluster is available. Its result is that cluster's id. */
function judge({ status, metadata }: RaftCluster, before: RaftCluster): Verdict<string> {
  const isNew = status?.clusterID !== before.status?.clusterID;
  const condition = status?.conditions?.find(({ type }) => type === "Available");
  const isPending =
    status?.recovery !== undefined || metadata.annotations?.[RECOVER_FROM] !== undefined;
  if (isNew && !isPending && condition?.status === "True") {
    return { kind: "done", result: status?.clusterID ?? "" };
  }
  if (!isNew && !isPending) {
    throw new CliError(
      "the operator refused the request: the events of the RaftCluster say why",
      EXIT_CODE.failure,
    );
  }
  return {
    kind: "waiting",
    progress: isNew ? (condition?.message ?? "") : "waiting for the operator",
    late: () =>
      new CliError(
        "the cluster is not available yet, and the operator continues: see status",
        EXIT_CODE.unavailable,
      ),
  };
}
