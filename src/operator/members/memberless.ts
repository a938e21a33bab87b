import type { PlanFacts } from "./membership-view.ts";

/**
 * Whether the pod of this ordinal has no member, and gets none now. A recovery leaves such pods
 * until the members have ordinals in a row again, and so does a member that was never added or has
 * left. They cannot become ready, and nothing waits for them.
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
