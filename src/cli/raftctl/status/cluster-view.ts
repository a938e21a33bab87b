import type { AssignedNodeStatus, NodeStatus } from "../../../operator/admin/admin-client.ts";
import { whyNotKeepingUp } from "../../../operator/admin/shortfall.ts";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { activeRestore } from "../../../operator/crd/restore.ts";
import { isGone } from "../../../operator/reconcile/other-operator.ts";
import { CLOSED_TEXTS, type ClosedAs, closedAs } from "../../../operator/crd/closed-cluster.ts";
import { damageSummary, integrityView } from "./integrity-view.ts";
import { machineView } from "./machine-view.ts";
import {
  type AskedMember,
  type MemberReport,
  type MemberRole,
  membersOf,
  type MemberView,
  newestLeader,
  UNREPORTED,
  votersOf,
} from "./member-view.ts";
import { writeStateOf } from "./write-state.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";

/** The result of asking one node for its status. */
export interface NodeAnswer {
  readonly endpoint: AdminEndpoint;
  /** The node's status, or null if it did not respond; `problem` then says why. */
  readonly status: NodeStatus | null;
  readonly problem: string;
}

export interface ClusterView {
  readonly name: string;
  /**
   * Where this view of the cluster comes from: "nodes" if every node was asked directly, or
   * "resource" if it is built from the status that the operator last wrote to the RaftCluster.
   */
  readonly source: "nodes" | "resource";
  /** The rows of the table that `raftctl status` prints, sorted by pod. */
  readonly members: readonly MemberView[];
  /**
   * The current membership change, what keeps the cluster from being Ready, or an unfinished
   * rotation of credentials. It is empty if there is none of these.
   */
  readonly doing: string;
  /** A restore gives the cluster a new id. It is absent if it is unknown. */
  readonly clusterId?: string | undefined;
  /** Why a mirror has closed the whole cluster. Absent if the cluster is open. */
  readonly closedAs?: ClosedAs | undefined;
  /** How clients connect to the cluster. Absent if that is unknown. */
  readonly clients?: ClientAccess;
}

export interface ClientAccess {
  /** The client endpoints of the members, sorted by pod. */
  readonly endpoints: readonly string[];
  /** A line that tells the user how clients connect, in a form that can be pasted into a shell. */
  readonly line: string;
}

/**
 * What the status responses of all nodes together say about the cluster's leader and its Raft
 * configuration.
 */
interface Known {
  /** The leader's status, or null if no leader has responded. */
  readonly leader: AssignedNodeStatus | null;
  /**
   * The status of the node whose Raft configuration is shown: the leader, or else the node with the
   * newest configuration.
   */
  readonly book: AssignedNodeStatus | null;
}

/**
 * Combines the responses of all nodes. The committed configuration is that of the leader with the
 * highest term.
 */
export function viewOfAnswers(
  name: string,
  answers: readonly NodeAnswer[],
  resource: RaftCluster | null,
): ClusterView {
  const leader = leaderOf(answers);
  const known = { leader, book: leader ?? newestBook(answers) };
  const asked = membersOf(answers.map((answer) => askedMember(answer, known)));
  const shown = new Set(asked.map(({ nodeId }) => nodeId));
  // A silent address from `--admin-endpoint` may belong to any of the remaining members.
  const isPartial = answers.every(
    ({ endpoint, status }) => endpoint.peerAddress === null && status !== null,
  );
  const notAsked = (known.book?.members ?? [])
    .filter(({ nodeId }) => !shown.has(String(nodeId)))
    .map(
      (member): MemberView => ({
        pod: member.address,
        address: member.address,
        nodeId: String(member.nodeId),
        role: member.role,
        ...UNREPORTED,
        lag: lagOf(leader, member.nodeId),
        ready: false,
        ...(isPartial
          ? { isUnasked: true, problem: "not asked: add its admin address to --admin-endpoint" }
          : { problem: "no node at this address" }),
      }),
    );
  return {
    name,
    source: "nodes",
    members: [...asked, ...notAsked],
    doing: resource === null ? "" : doingOf(resource, [...asked, ...notAsked]),
    clusterId: known.book?.clusterId,
    closedAs: known.book?.closedAs,
  };
}

/**
 * Returns the status of the node that claims to lead with the highest term, or null if none claims
 * to.
 */
export function leaderOf(
  answers: readonly Pick<NodeAnswer, "status">[],
): AssignedNodeStatus | null {
  return newestLeader(
    answers.flatMap(({ status }) =>
      status?.state === "Assigned" && status.leading ? [status] : [],
    ),
  );
}

/**
 * Returns the status of the node with the newest Raft configuration. It tells who the members are
 * when there is no leader.
 */
function newestBook(answers: readonly NodeAnswer[]): AssignedNodeStatus | null {
  return answers
    .flatMap(({ status }) => (status?.state === "Assigned" ? [status] : []))
    .reduce<AssignedNodeStatus | null>(
      (best, next) =>
        best === null || (next.configurationIndex ?? 0) > (best.configurationIndex ?? 0)
          ? next
          : best,
      null,
    );
}

/**
 * Builds the output of `raftctl status` from the status that the operator wrote to the RaftCluster.
 * That status has no log indexes, and is as old as the operator's last reconcile.
 */
export function viewOfResource(resource: RaftCluster, nowMs: number): ClusterView {
  const { status, metadata } = resource;
  const leader = status?.leader;
  const members = (status?.members ?? []).map((member): MemberView => {
    const leads = leader?.nodeID === member.nodeID;
    return {
      pod: member.podName,
      address: member.address,
      nodeId: member.nodeID,
      role: leads ? "Leader" : member.role,
      ...UNREPORTED,
      term: leads ? Number(leader.term) : null,
      lag: member.lagEntries ?? null,
      ready: member.ready,
      problem: member.ready ? "" : (member.notReadyReason ?? "not ready"),
    };
  });
  return {
    name: metadata.name,
    source: "resource",
    members: [...members, ...joiningOf(resource)],
    doing: outdatedSince(resource, nowMs) ?? doingOf(resource, members),
    clusterId: status?.clusterID,
    closedAs: closedAs(resource) ?? undefined,
  };
}

/**
 * Returns a warning if no operator keeps the cluster's status up to date. Returns null if one does,
 * or if the status has no record of an operator.
 */
function outdatedSince({ status }: RaftCluster, nowMs: number): string | null {
  const seenAt = status?.operator?.seenAt;
  return seenAt === undefined || !isGone(seenAt, nowMs)
    ? null
    : `no operator has checked it since ${seenAt}, so this may be outdated`;
}

/**
 * Returns a row for the member that the operator is adding, as long as the leader does not know of
 * it yet.
 */
function joiningOf({ metadata, status }: RaftCluster): readonly MemberView[] {
  const operation = status?.operation;
  const isMember = status?.members?.some(({ nodeID }) => nodeID === operation?.nodeID) ?? false;
  if (operation?.type !== "AddMember" || isMember) {
    return [];
  }
  return [
    {
      pod: `${metadata.name}-${operation.ordinal}`,
      address: null,
      nodeId: operation.nodeID,
      role: "Joining",
      ...UNREPORTED,
      lag: null,
      ready: false,
      problem: operation.phase ?? "not a member yet",
    },
  ];
}

/**
 * Returns the summary above the table of members, such as "demo: 3 of 3 voters ready, demo-0 leads
 * in term 2".
 */
export function headline(view: ClusterView): string {
  const { name, members, doing, closedAs: closed } = view;
  const { voters, count } = votersOf(members);
  const leader = members.find(({ role }) => role === "Leader");
  const term = leader?.term ?? null;
  const led =
    leader === undefined
      ? "no leader known"
      : `${leader.pod} leads${term === null ? "" : ` in term ${term}`}`;
  if (voters.length === 0) {
    return `${name}: no voter known${doing === "" ? "" : `; ${doing}`}`;
  }
  const parts = [
    `${name}: ${count}, ${led}`,
    writeStateOf(view).kind === "noMajority" ? "writes fail without a majority" : "",
    closed === undefined ? "" : CLOSED_TEXTS[closed],
    doing,
  ];
  return parts.filter((part) => part !== "").join("; ");
}

/**
 * Converts the cluster's state to the output of `raftctl status --json`, using the same field names
 * as the RaftCluster's status.
 */
export function viewToJson(view: ClusterView): Readonly<Record<string, unknown>> {
  const leader = view.members.find(({ role }) => role === "Leader");
  const stateMachine = machineView(view);
  return {
    cluster: view.name,
    source: view.source,
    leader: leader?.pod ?? null,
    term: leader?.term ?? null,
    doing: view.doing,
    ...(view.closedAs === undefined ? {} : { closedAs: view.closedAs }),
    ...(view.clients === undefined ? {} : { clientEndpoints: view.clients.endpoints }),
    ...(stateMachine === null ? {} : { stateMachine }),
    members: view.members.map((member) => ({
      nodeID: member.nodeId,
      podName: member.pod,
      address: member.address,
      role: member.role === "-" ? null : member.role,
      term: member.term,
      commitIndex: member.commit,
      appliedIndex: member.applied,
      lagEntries: member.lag,
      ready: member.ready,
      problem: member.problem,
      spaceShortage: member.spaceShortage,
      volume: member.volume,
      integrity: member.integrity ?? null,
      ...(member.machine === undefined ? {} : { stateMachine: member.machine }),
    })),
  };
}

/** Converts the answer of an admin port. The member is listed as the Raft configuration has it. */
function askedMember({ endpoint, status, problem }: NodeAnswer, known: Known): AskedMember {
  const { leader, book } = known;
  const row = {
    ...UNREPORTED,
    pod: endpoint.name,
    address: endpoint.address,
    lag: null,
    ready: false,
    problem: "",
  };
  if (status === null) {
    // A node that does not respond cannot tell its id, so its address is looked up in another
    // node's Raft configuration.
    const member = book?.members.find(({ address }) => address === endpoint.peerAddress);
    const nodeId = member === undefined ? null : String(member.nodeId);
    const lag = member === undefined ? null : lagOf(leader, member.nodeId);
    return {
      listed: { ...row, nodeId, role: member?.role ?? "-", lag },
      answer: { kind: "silent", problem },
    };
  }
  if (status.state === "Unassigned") {
    const answer = { kind: "silent", problem: "waits for an identity" } as const;
    return { listed: { ...row, nodeId: null, role: "Unassigned" }, answer };
  }
  const member = leader?.members.find((one) => one.nodeId === status.nodeId);
  const ready = member?.shortfall === undefined;
  const listed = { ...row, nodeId: String(status.nodeId), role: roleOf(status, known), ready };
  return { listed, answer: { kind: "reported", report: reportOfStatus(status, leader) } };
}

/** Converts a member's status, whether it comes from its admin port or from its `/status`. */
export function reportOfStatus(
  status: AssignedNodeStatus,
  leader: AssignedNodeStatus | null,
): MemberReport {
  const { nodeId, appliedIndex: applied, diskBytes: usedBytes = 0, diskLimitBytes } = status;
  const integrity = status.integrity === undefined ? null : integrityView(status.integrity);
  const member = leader?.members.find((one) => one.nodeId === nodeId);
  return {
    leads: status.leading,
    term: status.term,
    commit: status.commitIndex,
    applied,
    // A new leader may not have heard from the member yet, so its match index may be too low.
    has: leader?.nodeId === nodeId ? applied : Math.max(member?.matchIndex ?? 0, applied) || null,
    ready: status.ready && !status.stopping,
    problem:
      problemOf(status, leader) || (integrity?.damage ? damageSummary(integrity.damage) : ""),
    spaceShortage: shortageOf(status) || null,
    volume: diskLimitBytes === undefined ? null : { usedBytes, limitBytes: diskLimitBytes },
    integrity,
    machine: status.machine ?? null,
  };
}

function roleOf(status: AssignedNodeStatus, known: Known): MemberRole {
  const book = known.book ?? status;
  if (book.members.length === 0 && status.integrity?.damage?.stopped === true) {
    // A member that cannot open its database does not know the Raft configuration, so its role is
    // unknown.
    return "-";
  }
  const member = book.members.find(({ nodeId }) => nodeId === status.nodeId);
  return member?.role ?? (status.nodeId > book.highestNodeId ? "Joining" : "Removed");
}

function problemOf(status: AssignedNodeStatus, leader: AssignedNodeStatus | null): string {
  if (status.stopping) {
    return "stopping";
  }
  if (status.leading && leader?.nodeId !== status.nodeId) {
    const belief = `still believes it leads, in term ${status.term}`;
    return status.ready ? belief : `${status.notReadyReason}; it ${belief}`;
  }
  const member = leader?.members.find(({ nodeId }) => nodeId === status.nodeId);
  if (member?.receivingSnapshot === true) {
    return "is receiving a snapshot";
  }
  return status.ready ? (whyNotKeepingUp(member) ?? shortageOf(status)) : status.notReadyReason;
}

/** Returns true if the member is ready, accepts writes and has no known data corruption. */
export function isHealthy({ ready, problem }: MemberView): boolean {
  return ready && problem === "";
}

/** Why a node refuses writes for lack of disk space; empty if it does not. */
export function shortageOf(status: NodeStatus): string {
  return status.state === "Assigned" ? status.spaceShortage : "";
}

/**
 * Returns how many committed entries a member lacks. `has` is the last log index that the member is
 * known to have. Returns null if `has` is 0, which means unknown.
 */
export function behind(commitIndex: number, has: number): number | null {
  return has === 0 ? null : Math.max(0, commitIndex - has);
}

/**
 * Returns how many committed entries a silent member lacks. Returns null if the leader does not
 * know, as for a member that has been down since before the election.
 */
function lagOf(leader: AssignedNodeStatus | null, nodeId: number): number | null {
  const matchIndex = leader?.members.find((one) => one.nodeId === nodeId)?.matchIndex ?? 0;
  return leader === null ? null : behind(leader.commitIndex, matchIndex);
}

function doingOf(resource: RaftCluster, members: readonly MemberView[]): string {
  const { status } = resource;
  const restore = activeRestore(resource);
  if (restore !== null) {
    return `restoring a backup: ${restore.message}`;
  }
  const blocked = status?.conditions?.find(({ type }) => type === "ScaleBlocked");
  if (blocked?.status === "True") {
    return blocked.message;
  }
  const operation = status?.operation;
  if (operation !== undefined) {
    const phase = "phase" in operation && operation.phase !== undefined ? operation.phase : "";
    return `${operation.type} node ${operation.nodeID}${phase === "" ? "" : `: ${phase}`}`;
  }
  const ready = status?.conditions?.find(({ type }) => type === "Ready");
  // The members' own answers are newer than what the operator has last written.
  const isOutdated =
    ready?.reason === "MembersNotReady" && members.length > 0 && members.every((one) => one.ready);
  if (ready?.status !== "True" && !isOutdated) {
    return ready?.message ?? "the operator has not checked it yet";
  }
  const rotated = status?.conditions?.find(({ type }) => type === "CredentialsRotated");
  return rotated?.status === "False" ? rotated.message : "";
}
