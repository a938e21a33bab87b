import type { PlanFacts } from "./membership-view.ts";

/**
 * Whether the pod at this ordinal has no member and is not about to get one. Such pods exist after
 * a recovery from quorum loss, until the members have consecutive ordinals again, and where a
 * member was never added or has left. They cannot become ready, and nothing waits for them.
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
