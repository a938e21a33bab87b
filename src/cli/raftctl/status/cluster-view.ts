import type { AssignedNodeStatus, NodeStatus } from "../../../operator/facts/admin-client.ts";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { isGone } from "../../../operator/reconcile/other-operator.ts";
import { damageSummary, integrityView, type IntegrityView } from "./integrity-view.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";

/** The response of one endpoint. */
export interface NodeAnswer {
  readonly endpoint: AdminEndpoint;
  /** Null if it did not answer; `problem` then says why. */
  readonly status: NodeStatus | null;
  readonly problem: string;
}

export type MemberRole =
  | "Leader"
  | "Voter"
  | "Learner"
  | "Joining"
  | "Removed"
  | "Unassigned"
  | "-";

/**
 * One row of the table: a member, or a node that is not a member yet or any more. Unknown values
 * are null.
 */
export interface MemberView {
  /** The pod's name, or the address if the name is unknown. */
  readonly pod: string;
  readonly address: string | null;
  readonly nodeId: string | null;
  readonly role: MemberRole;
  readonly term: number | null;
  readonly commit: number | null;
  readonly applied: number | null;
  /** Committed entries that this member lacks, according to the leader. */
  readonly lag: number | null;
  readonly ready: boolean;
  /** Why it is not ready, refuses writes or has damaged data; empty if all is well. */
  readonly problem: string;
  /** Why it refuses writes for lack of disk space; null if it does not, or if that is unknown. */
  readonly spaceShortage: string | null;
  /** Null if unknown. */
  readonly volume: VolumeUse | null;
  /** Absent if the member did not answer, or runs a release that does not check its data. */
  readonly integrity?: IntegrityView;
}

export interface VolumeUse {
  readonly usedBytes: number;
  /** The size at which the member begins to refuse writes. */
  readonly limitBytes: number;
}

export interface ClusterView {
  readonly name: string;
  /** "nodes": every node was asked. "resource": from the status that the operator last wrote. */
  readonly source: "nodes" | "resource";
  /** Sorted by pod. */
  readonly members: readonly MemberView[];
  /**
   * The current membership change, or what keeps the cluster from being Ready; empty if there is
   * neither.
   */
  readonly doing: string;
  /** Absent if it is not known how clients connect. */
  readonly clients?: ClientAccess;
}

export interface ClientAccess {
  /** Sorted by pod. */
  readonly endpoints: readonly string[];
  /** For the user, in a form that can be pasted. */
  readonly line: string;
}

/** What the nodes together know about the cluster. */
interface Known {
  /** Null if no node that leads has answered. */
  readonly leader: AssignedNodeStatus | null;
  /** The node whose configuration counts: the leader, or else the one with the newest. */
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
  const asked = answers.map((answer) => memberOf(answer, known));
  const shown = new Set(asked.map(({ nodeId }) => nodeId));
  const notAsked = (known.book?.members ?? [])
    .filter(({ nodeId }) => !shown.has(String(nodeId)))
    .map(
      (member): MemberView => ({
        pod: member.address,
        address: member.address,
        nodeId: String(member.nodeId),
        role: member.role,
        term: null,
        commit: null,
        applied: null,
        lag: lagOf(leader, member.nodeId, 0),
        ready: false,
        problem: "no node at this address",
        spaceShortage: null,
        volume: null,
      }),
    );
  return {
    name,
    source: "nodes",
    members: [...asked, ...notAsked],
    doing: resource === null ? "" : doingOf(resource),
  };
}

/** The leader with the highest term. */
export function leaderOf(answers: readonly NodeAnswer[]): AssignedNodeStatus | null {
  return answers
    .flatMap(({ status }) => (status?.state === "Assigned" && status.leading ? [status] : []))
    .reduce<AssignedNodeStatus | null>(
      (best, next) => (best === null || next.term > best.term ? next : best),
      null,
    );
}

/** Without a leader, the survivors still know how many members there are. */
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

/** From the status that the operator wrote: without indexes, and as old as its last reconcile. */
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
      term: leads ? Number(leader.term) : null,
      commit: null,
      applied: null,
      lag: member.lagEntries ?? null,
      ready: member.ready,
      problem: member.ready ? "" : "not ready",
      spaceShortage: null,
      volume: null,
    };
  });
  return {
    name: metadata.name,
    source: "resource",
    members: [...members, ...joiningOf(resource)],
    doing: outdatedSince(resource, nowMs) ?? doingOf(resource),
  };
}

/** Says that no operator keeps the status up to date; null if one does, or never recorded it. */
function outdatedSince({ status }: RaftCluster, nowMs: number): string | null {
  const seenAt = status?.operator?.seenAt;
  return seenAt === undefined || !isGone(seenAt, nowMs)
    ? null
    : `no operator has checked it since ${seenAt}, so this may be outdated`;
}

/** The member that the operator is adding, before the leader knows of it. */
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
      term: null,
      commit: null,
      applied: null,
      lag: null,
      ready: false,
      problem: operation.phase ?? "not a member yet",
      spaceShortage: null,
      volume: null,
    },
  ];
}

/** The line above the table. */
export function headline({ name, members, doing }: ClusterView): string {
  const voters = members.filter(({ role }) => role === "Leader" || role === "Voter");
  const ready = voters.filter((member) => member.ready).length;
  const leader = members.find(({ role }) => role === "Leader");
  const term = leader?.term ?? null;
  const led =
    leader === undefined
      ? "no leader known"
      : `${leader.pod} leads${term === null ? "" : ` in term ${term}`}`;
  if (voters.length === 0) {
    return `${name}: no voter known${doing === "" ? "" : `; ${doing}`}`;
  }
  const count = `${ready} of ${voters.length} voter${voters.length === 1 ? "" : "s"} ready`;
  return `${name}: ${count}, ${led}${doing === "" ? "" : `; ${doing}`}`;
}

/** For programs; with the field names of the resource. */
export function viewToJson(view: ClusterView): Readonly<Record<string, unknown>> {
  const leader = view.members.find(({ role }) => role === "Leader");
  return {
    cluster: view.name,
    source: view.source,
    leader: leader?.pod ?? null,
    term: leader?.term ?? null,
    doing: view.doing,
    ...(view.clients === undefined ? {} : { clientEndpoints: view.clients.endpoints }),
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
    })),
  };
}

function memberOf({ endpoint, status, problem }: NodeAnswer, known: Known): MemberView {
  const { leader, book } = known;
  const place = { pod: endpoint.name, address: endpoint.address };
  const silent = {
    term: null,
    commit: null,
    applied: null,
    ready: false,
    spaceShortage: null,
    volume: null,
  };
  if (status === null) {
    // A node that does not answer cannot tell its id, so it is looked up by its address in the
    // member book of another.
    const member = book?.members.find(({ address }) => address === endpoint.peerAddress);
    const nodeId = member === undefined ? null : String(member.nodeId);
    const lag = member === undefined ? null : lagOf(leader, member.nodeId, 0);
    return { ...place, ...silent, nodeId, role: member?.role ?? "-", lag, problem };
  }
  if (status.state === "Unassigned") {
    const waits = "waits for an identity";
    return { ...place, ...silent, nodeId: null, role: "Unassigned", lag: null, problem: waits };
  }
  const integrity = status.integrity && integrityView(status.integrity);
  return {
    ...place,
    ...(integrity === undefined ? {} : { integrity }),
    nodeId: String(status.nodeId),
    role: roleOf(status, known),
    term: status.term,
    commit: status.commitIndex,
    applied: status.appliedIndex,
    lag: lagOf(leader, status.nodeId, status.appliedIndex),
    ready: status.ready && !status.stopping,
    problem:
      problemOf(status, leader) || (integrity?.damage ? damageSummary(integrity.damage) : ""),
    spaceShortage: shortageOf(status) || null,
    volume: null,
  };
}

function roleOf(status: AssignedNodeStatus, known: Known): MemberRole {
  if (known.leader?.nodeId === status.nodeId) {
    return "Leader";
  }
  const book = known.book ?? status;
  if (book.members.length === 0 && status.integrity?.damage?.stopped === true) {
    // A member that cannot open its database does not know the configuration.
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
    return `still believes it leads, in term ${status.term}`;
  }
  const member = leader?.members.find(({ nodeId }) => nodeId === status.nodeId);
  if (member?.receivingSnapshot === true) {
    return "is receiving a snapshot";
  }
  return status.ready ? shortageOf(status) : status.notReadyReason;
}

/** True if it is ready, accepts writes and has no known damage. */
export function isHealthy({ ready, problem }: MemberView): boolean {
  return ready && problem === "";
}

/** Why a node refuses writes for lack of disk space; empty if it does not. */
export function shortageOf(status: NodeStatus): string {
  return status.state === "Assigned" ? (status.spaceShortage ?? "") : "";
}

/** Entries after the last one that a member is known to have; null if none is. */
export function behind(commitIndex: number, has: number): number | null {
  return has === 0 ? null : Math.max(0, commitIndex - has);
}

/**
 * What a member has applied counts, even if a new leader has not heard from it yet. Null if neither
 * is known: a member that has been away since before the election may lack anything or nothing.
 */
function lagOf(leader: AssignedNodeStatus | null, nodeId: number, applied: number): number | null {
  if (leader === null) {
    return null;
  }
  if (leader.nodeId === nodeId) {
    return Math.max(0, leader.commitIndex - leader.appliedIndex);
  }
  const matchIndex = leader.members.find((one) => one.nodeId === nodeId)?.matchIndex ?? 0;
  return behind(leader.commitIndex, Math.max(matchIndex, applied));
}

function doingOf({ status }: RaftCluster): string {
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
  return ready?.status === "True" ? "" : (ready?.message ?? "the operator has not checked it yet");
}
