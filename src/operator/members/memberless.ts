import type { PlanFacts } from "./membership-view.ts";

/**
 * Whether the pod at this ordinal runs no member of the Raft cluster and is not about to get one. A
 * StatefulSet runs a pod for every ordinal of its range, so such pods exist between the
 * members' ordinals: after a recovery from quorum loss, or where a member was never added or has
 * left. The upcoming pods of a scale-up count too, until their member is being added. Such pods
 * cannot become ready, and nothing waits for them.
 */
export function isMemberless(
  ordinal: number,
  { observation, assessment }: Pick<PlanFacts, "observation" | "assessment">,
): boolean {
  const { members } = assessment;
  return (
    members.length > 0 &&
    members.every((member) => member.ordinal !== ordinal) &&
    observation.cluster.status?.operation?.ordinal !== ordinal
  );
}
