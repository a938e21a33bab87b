import type { PlanFacts } from "../members/membership-view.ts";
import { conditionOf } from "../verdicts/verdict.ts";

/** The time over which the pause between two reconciles grows to its usual length. */
const SLOWS_DOWN_MS = 8000;
const SHORTEST_PART = 1 / 8;

/**
 * Returns the pause between two reconciles while the members change. No watch reports that a node
 * listens, has caught up or has finished a scrub, and that mostly takes less than a second. So the
 * pause starts short, and grows with the time since the change began or its process started. For
 * example, a usual pause of 2 s is 250 ms in the first second, and 1 s after four seconds.
 */
export function scalingPauseMs({ observation, nowMs }: PlanFacts, usualMs: number): number {
  const { cluster, pods } = observation;
  const operation = cluster.status?.operation;
  const pod = pods.find((seen) => seen.pod.ordinal === operation?.ordinal)?.pod;
  // The host does report when a pod starts to run, and when it is gone.
  if (operation !== undefined && pod?.running !== true) {
    return usualMs;
  }
  const began = operation?.startedAt ?? conditionOf(cluster, "Progressing")?.lastTransitionTime;
  const ages = [began, pod?.runsSince].map((time) => nowMs - Date.parse(time ?? ""));
  // A time that is unknown, or that a wrong clock has put far into the future, does not count.
  const ageMs = Math.min(SLOWS_DOWN_MS, ...ages.filter((age) => age > -SLOWS_DOWN_MS));
  return Math.round(usualMs * Math.max(SHORTEST_PART, ageMs / SLOWS_DOWN_MS));
}
