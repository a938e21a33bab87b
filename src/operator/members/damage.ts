import type { ClusterObservation } from "../facts/ask.ts";
import type { NodeComparison, NodeDamage } from "../admin/node-integrity.ts";
import { describeWriteDifference } from "../admin/node-machine.ts";
import type { MemberStatus } from "../crd/api-types.ts";
import { type AssignedPod, assignedPods } from "./identity.ts";

export interface DamagedMember {
  readonly member: MemberStatus;
  readonly damage: NodeDamage;
  /** The shell command with which the user can have the member replaced. */
  readonly replaceCommand: string;
}

/** Returns the pod whose node reports this member's node id and store id, if there is one. */
export function answerOf(
  observation: ClusterObservation,
  { nodeID, storeID }: Pick<MemberStatus, "nodeID" | "storeID">,
): AssignedPod | undefined {
  return assignedPods(observation).find(
    ({ node }) => String(node.nodeId) === nodeID && node.storeId === storeID,
  );
}

/** Returns the members that report any kind of damage to their stored data. */
export function damagedMembers(
  observation: ClusterObservation,
  members: readonly MemberStatus[],
): readonly DamagedMember[] {
  return members.flatMap((member) => {
    const answer = answerOf(observation, member);
    const damage = answer?.node.integrity?.damage ?? null;
    return answer === undefined || damage === null
      ? []
      : [{ member, damage, replaceCommand: answer.pod.rescue.replace }];
  });
}

/** Whether the node answers, but neither votes nor replicates because its volume is damaged. */
export function isStoppedByDamage({ integrity }: AssignedPod["node"]): boolean {
  return integrity?.damage?.stopped === true;
}

/** Describes which members of a custom state machine have written different rows, if any have. */
export function writeDifferenceSentence(
  observation: ClusterObservation,
  members: readonly MemberStatus[],
): string | null {
  return describeWriteDifference(
    members.map((member) => ({
      nodeID: member.nodeID,
      name: member.podName,
      machine: answerOf(observation, member)?.node.machine,
    })),
  );
}

/**
 * Describes the difference between the members' states that their latest hash comparison found, or
 * returns null if there is none. A difference counts as resolved once all remaining members had the
 * same hash in that comparison.
 */
export function differenceSentence(
  observation: ClusterObservation,
  members: readonly MemberStatus[],
): string | null {
  const latest = members
    .flatMap((member) => answerOf(observation, member)?.node.integrity?.lastComparison ?? [])
    .reduce<NodeComparison | null>(
      (best, next) => (best === null || isLater(next, best) ? next : best),
      null,
    );
  if (latest?.outcome !== "Different") {
    return null;
  }
  const podsByHash = new Map<string, readonly string[]>();
  for (const { nodeId, hash } of latest.members) {
    const member = members.find(({ nodeID }) => nodeID === String(nodeId));
    if (member !== undefined && hash !== null) {
      podsByHash.set(hash, [...(podsByHash.get(hash) ?? []), member.podName]);
    }
  }
  const groups = [...podsByHash].map(([hash, pods]) => `${hash.slice(0, 8)} on ${pods.join(", ")}`);
  return groups.length < 2
    ? null
    : `the last comparison found different states at index ${latest.index} (hash ${groups.join("; hash ")})`;
}

/**
 * Whether `one` is the more recent of two comparisons of the members' state hashes. The log index
 * at which the states were hashed decides first, because the members' clocks may differ.
 */
function isLater(one: NodeComparison, other: NodeComparison): boolean {
  return one.index === other.index
    ? one.finishedAtSeconds > other.finishedAtSeconds
    : one.index > other.index;
}
