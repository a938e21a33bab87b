import { commandsIn } from "../../../utils/failed-command.ts";
import type { AssignedNodeStatus, NodeStatus } from "../../../operator/admin/admin-client.ts";
import { type ClusterView, leaderOf, reportOfStatus } from "./cluster-view.ts";
import type { MemberView } from "./member-view.ts";
import { damageSummary, integrityOfGauges } from "./integrity-view.ts";
import { machineOfGauges } from "./machine-view.ts";
import { type AskedMember, type MemberReport, membersOf } from "./member-view.ts";
import { type Gauges, NOSPACE_ALARM, volumeUseOf } from "./node-gauges.ts";
import { isUnschedulable } from "../../../operator/facts/placement.ts";
import type { KubernetesClusters } from "../clusters/kubernetes-clusters.ts";

/** What has come of asking a pod about its member. */
export type PodAnswer =
  | { readonly kind: "status"; readonly status: NodeStatus }
  /** Members of 0.7.0 have no `/status`, so their metrics and their readiness are read instead. */
  | {
      readonly kind: "gauges";
      readonly gauges: Gauges;
      /** Why the member says that it is not ready. It is absent if the member does not say so. */
      readonly notReadyReason?: string;
    }
  /** The pod cannot be reached at the moment. */
  | { readonly kind: "away"; readonly problem: string }
  /**
   * The user has no permission to reach the pod, so only the status that the operator wrote is
   * known.
   */
  | { readonly kind: "forbidden"; readonly problem: string };

/**
 * Updates the member list that was built from the RaftCluster's status with the members' own
 * answers. The operator's verdict on a member counts only if no leader has given its own.
 */
export function withAnswers(
  view: ClusterView,
  answers: ReadonlyMap<string, PodAnswer>,
): ClusterView {
  const leader = leaderOf([...answers.values()].filter((answer) => answer.kind === "status"));
  const asked = view.members.map((recorded) => {
    const judged = leader?.members.find(({ nodeId }) => String(nodeId) === recorded.nodeId);
    const answer = answers.get(recorded.pod);
    const listed =
      judged === undefined || answer?.kind !== "status"
        ? recorded
        : { ...recorded, ready: judged.shortfall === undefined };
    return { listed, answer: answerOf(answer, listed, leader) };
  });
  const { clusterId, closedAs } = leader ?? view;
  return { ...view, members: membersOf(asked), clusterId, closedAs };
}

/**
 * Says why the Pending pods have not started. The API server's errors for requests to such pods
 * read like problems of the network or of permissions.
 */
export async function withPendingPods(
  view: ClusterView,
  clusters: Pick<KubernetesClusters, "pendingPods">,
  signal: AbortSignal,
): Promise<ClusterView> {
  if (view.members.every(({ ready }) => ready)) {
    return view;
  }
  const pending = await clusters.pendingPods(view.name, signal);
  const members = view.members.map((member) => {
    const problem = pending.get(member.pod);
    return problem === undefined ? member : { ...member, ready: false, problem };
  });
  return { ...view, members };
}

function answerOf(
  answer: PodAnswer | undefined,
  listed: MemberView,
  leader: AssignedNodeStatus | null,
): AskedMember["answer"] {
  if (answer === undefined || answer.kind === "forbidden") {
    return { kind: "unasked" };
  }
  // A command that stops the member explains why it is silent or has no leader.
  const blame = commandsIn(listed.problem) === null ? {} : { problem: listed.problem };
  if (answer.kind === "away") {
    const problem = isUnschedulable(listed) ? listed.problem : answer.problem;
    return { kind: "silent", problem, ...blame };
  }
  if (answer.kind === "gauges") {
    return { kind: "reported", report: { ...reportOfGauges(answer, listed), ...blame } };
  }
  if (answer.status.state === "Unassigned") {
    return { kind: "silent", problem: listed.problem || "waits for an identity" };
  }
  const report = reportOfStatus(answer.status, leader);
  const isReady = report.ready && listed.ready;
  const problem = report.problem || (isReady ? "" : listed.problem);
  return { kind: "reported", report: { ...report, problem, ...(!isReady && blame) } };
}

function reportOfGauges(
  { gauges, notReadyReason }: Extract<PodAnswer, { kind: "gauges" }>,
  listed: MemberView,
): MemberReport {
  const applied = gauges.get("raft_applied_index") ?? null;
  const hasLeader = gauges.get("raft_has_leader") === 1;
  const spaceShortage = shortageOf(gauges);
  const integrity = integrityOfGauges(gauges);
  const damage = integrity?.damage ? damageSummary(integrity.damage) : null;
  return {
    leads: gauges.get("raft_is_leader") === 1,
    term: gauges.get("raft_term") ?? null,
    commit: gauges.get("raft_commit_index") ?? null,
    applied,
    has: applied,
    ready: hasLeader && notReadyReason === undefined,
    problem: hasLeader
      ? (spaceShortage ?? damage ?? notReadyReason ?? listed.problem)
      : (damage ?? notReadyReason ?? "it has no leader"),
    spaceShortage,
    volume: volumeUseOf(gauges),
    integrity,
    machine: machineOfGauges(gauges),
  };
}

function shortageOf(gauges: Gauges): string | null {
  const isShort = gauges.get(NOSPACE_ALARM) === 1;
  return isShort ? "its volume is nearly full, so writes are refused" : null;
}
