import { assertNever } from "../../../utils/assert.ts";
import { commandsIn } from "../../../utils/failed-command.ts";
import type { ClusterView, MemberView } from "./cluster-view.ts";
import { damageSummary, integrityOfGauges } from "./integrity-view.ts";
import { machineOfGauges } from "./machine-view.ts";
import { type Gauges, NOSPACE_ALARM, volumeUseOf } from "./node-gauges.ts";

/** What a pod has answered to the requests for its metrics and its readiness. */
export type PodAnswer =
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
 * Updates the member list that was built from the RaftCluster's status with the members' current
 * metrics and readiness. Whether the leader sees a member keep up is known only from that status.
 */
export function withAnswers(
  view: ClusterView,
  answers: ReadonlyMap<string, PodAnswer>,
): ClusterView {
  const leader = leaderOf(answers);
  const isAsked = [...answers.values()].some(({ kind }) => kind !== "forbidden");
  return {
    ...view,
    members: view.members.map((member) => {
      const answer = answers.get(member.pod);
      // The RaftCluster's status may still name a member as leader whose pod's metrics do not
      // confirm that. Such a member is shown as an ordinary voter.
      const isFormer = isAsked && member.role === "Leader" && member.pod !== leader?.pod;
      const known: MemberView = isFormer ? { ...member, role: "Voter", term: null } : member;
      if (answer === undefined) {
        return known;
      }
      // A command that stops the member explains why it is silent or has no leader.
      const blame = commandsIn(known.problem) === null ? {} : { problem: known.problem };
      switch (answer.kind) {
        case "gauges":
          return { ...withGauges(known, answer, leader), ...blame };
        case "away":
          return { ...known, term: null, ready: false, problem: answer.problem, ...blame };
        case "forbidden":
          return known;
        default:
          return assertNever(answer);
      }
    }),
  };
}

interface Leader {
  readonly pod: string;
  readonly term: number;
  readonly commit: number;
}

/**
 * Finds the leader from the pods' metrics. If several members believe that they lead, the one with
 * the highest term counts.
 */
function leaderOf(answers: ReadonlyMap<string, PodAnswer>): Leader | null {
  const leaders = [...answers].flatMap(([pod, answer]) =>
    answer.kind === "gauges" && answer.gauges.get("raft_is_leader") === 1
      ? [
          {
            pod,
            term: answer.gauges.get("raft_term") ?? 0,
            commit: answer.gauges.get("raft_commit_index") ?? 0,
          },
        ]
      : [],
  );
  return leaders.toSorted((left, right) => right.term - left.term)[0] ?? null;
}

function withGauges(
  member: MemberView,
  { gauges, notReadyReason }: Extract<PodAnswer, { kind: "gauges" }>,
  leader: Leader | null,
): MemberView {
  const applied = gauges.get("raft_applied_index") ?? null;
  const hasLeader = gauges.get("raft_has_leader") === 1;
  const spaceShortage = shortageOf(gauges);
  const integrity = integrityOfGauges(gauges);
  const machine = machineOfGauges(gauges);
  const damage = integrity?.damage ? damageSummary(integrity.damage) : null;
  return {
    ...member,
    ...(integrity === null ? {} : { integrity }),
    ...(machine === null ? {} : { machine }),
    role: leader?.pod === member.pod ? "Leader" : member.role,
    term: gauges.get("raft_term") ?? null,
    commit: gauges.get("raft_commit_index") ?? null,
    applied,
    lag: leader === null || applied === null ? null : Math.max(0, leader.commit - applied),
    ready: member.ready && hasLeader && notReadyReason === undefined,
    problem: hasLeader
      ? (spaceShortage ?? damage ?? notReadyReason ?? member.problem)
      : (damage ?? notReadyReason ?? "it has no leader"),
    spaceShortage,
    volume: volumeUseOf(gauges),
  };
}

function shortageOf(gauges: Gauges): string | null {
  const free = gauges.get("raft_storage_free_bytes") ?? Number.POSITIVE_INFINITY;
  const quota = gauges.get("raft_storage_quota_bytes") ?? Number.POSITIVE_INFINITY;
  const isFull =
    free < (gauges.get("raft_storage_margin_bytes") ?? 0) ||
    (gauges.get("rocksdb_disk_bytes") ?? 0) >= quota;
  // Nodes of the first releases have no metric for the NOSPACE alarm, so it is derived from their
  // free space and quota.
  const isShort = gauges.has(NOSPACE_ALARM) ? gauges.get(NOSPACE_ALARM) === 1 : isFull;
  return isShort ? "its volume is nearly full, so writes are refused" : null;
}
