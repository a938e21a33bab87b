import type { ClusterView } from "./cluster-view.ts";
import type { MemberView } from "./member-view.ts";
import type { ComparisonView } from "./integrity-view.ts";

type Members = readonly Pick<MemberView, "pod" | "nodeId" | "role">[];

/**
 * Returns the newest comparison of state hashes that any member reports. A member that was down has
 * an older result than the others.
 */
export function newestComparison({ members }: ClusterView): ComparisonView | null {
  const [newest] = members
    .flatMap(({ integrity }) => integrity?.lastComparison ?? [])
    .toSorted(
      // Sort the comparisons of state hashes newest first, by their Raft log index if both have
      // one. The finish time is only a fallback, because the members' clocks may disagree.
      (left, right) =>
        (left.index === null || right.index === null ? 0 : right.index - left.index) ||
        right.finishedAt.localeCompare(left.finishedAt),
    );
  return newest ?? null;
}

/**
 * Returns the names of the members, grouped by their state hash, with the largest group first.
 * Nodes that have left the cluster since the hashes were compared are omitted.
 */
function groupsByHash(
  comparison: ComparisonView,
  members: Members,
): readonly (readonly string[])[] {
  const groups = new Map<string, string[]>();
  for (const { nodeID, hash } of comparison.members) {
    const member = members.find(({ nodeId, role }) => nodeId === nodeID && role !== "Removed");
    if (hash !== null && member !== undefined) {
      groups.set(hash, [...(groups.get(hash) ?? []), member.pod]);
    }
  }
  return [...groups.values()].toSorted((left, right) => right.length - left.length);
}

/**
 * Returns true if a comparison of state hashes found a difference between members that are still in
 * the cluster. A difference ends once the differing members have been replaced.
 */
export function stillDiffers(comparison: ComparisonView, members: Members): boolean {
  return (
    comparison.outcome === "Different" &&
    (comparison.members.length === 0 || groupsByHash(comparison, members).length > 1)
  );
}

/**
 * Returns true if a member has corrupted data that is not repaired, or if the members' states
 * differ.
 */
export function hasIntegrityProblem(view: ClusterView): boolean {
  const comparison = newestComparison(view);
  return (
    view.members.some(({ integrity }) => integrity?.damage) ||
    (comparison !== null && stillDiffers(comparison, view.members))
  );
}

export function differenceSentence(comparison: ComparisonView, { members }: ClusterView): string {
  const groups = groupsByHash(comparison, members).map((group) => group.join(", "));
  const which = groups.length === 0 ? "" : `: ${groups.join(" against ")}`;
  return `The members had different states in the comparison of ${comparison.finishedAt}${which}.`;
}
