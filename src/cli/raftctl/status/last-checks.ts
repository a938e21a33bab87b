import type { ClusterView } from "./cluster-view.ts";
import type { MemberView } from "./member-view.ts";
import { newestComparison, stillDiffers } from "./differences.ts";
import { type ComparisonView, countOf, type IntegrityView } from "./integrity-view.ts";

/**
 * Returns the lines that `raftctl status` prints below its table, about each member's last scrub (a
 * full check of its stored data) and the last comparison of state hashes. There are none if no
 * member has reported its checks.
 */
export function lastCheckLines(view: ClusterView, nowMs: number): readonly string[] {
  if (view.members.every(({ integrity }) => integrity === undefined)) {
    return [];
  }
  const scrubs = view.members.map((member) => `${member.pod} ${scrubText(member, nowMs)}`);
  const comparison = newestComparison(view);
  const compared =
    comparison === null
      ? "none yet"
      : `${ageText(comparison.finishedAt, nowMs)}, ${outcomeText(comparison, view)}`;
  return [`last scrub: ${scrubs.join(", ")}`, `last comparison: ${compared}`];
}

export function percentOf({
  bytesRead,
  bytesExpected,
}: NonNullable<IntegrityView["runningScrub"]>): string {
  return `${Math.floor((100 * bytesRead) / Math.max(1, bytesExpected))}%`;
}

function scrubText({ integrity }: MemberView, nowMs: number): string {
  if (integrity === undefined) {
    return "unknown";
  }
  const { lastScrub, runningScrub, repairedValues } = integrity;
  const remarks = [
    ...(lastScrub?.passed === false ? ["failed"] : []),
    ...(runningScrub === null ? [] : [`running now, ${percentOf(runningScrub)}`]),
    ...(repairedValues === 0 ? [] : [`${countOf(repairedValues, "value")} repaired so far`]),
  ];
  const when = lastScrub === null ? "none yet" : ageText(lastScrub.finishedAt, nowMs);
  return remarks.length === 0 ? when : `${when} (${remarks.join("; ")})`;
}

function outcomeText(comparison: ComparisonView, { members }: ClusterView): string {
  return {
    Equal: "all members were equal",
    NoDifference: "no difference was found",
    Incomplete: "no difference was found, but not every member took part",
    Different: stillDiffers(comparison, members)
      ? "the members differ"
      : "only members that have since left were different",
  }[comparison.outcome];
}

function ageText(time: string, nowMs: number): string {
  // The time was reported by a member, whose clock may be ahead of this machine's. A negative age
  // is therefore shown as 0.
  const minutes = Math.max(0, Math.floor((nowMs - Date.parse(time)) / 60_000));
  if (minutes < 120) {
    return minutes === 0 ? "just now" : `${minutes} min ago`;
  }
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h ago` : `${Math.floor(hours / 24)} days ago`;
}
