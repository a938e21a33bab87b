/** Spread constraints decide where a new volume goes, and never keep a member from its own. */
import type { SpreadLimit, UnplacedPod } from "../facts/host.ts";
import { isMemberless } from "./memberless.ts";
import type { PlanFacts } from "./membership-view.ts";

/** The time that the scheduler gets to act on new labels. Its backoff is at most ten seconds. */
const ATTEMPT_MS = 15_000;

/** Returns the pods that the scheduler has refused, and that have a member's volume. */
export function unplacedMembers(facts: PlanFacts): readonly UnplacedPod[] {
  const { unplacedPods = [] } = facts.observation;
  return unplacedPods.filter(({ ordinal }) => needsItsVolume(ordinal, facts));
}

function needsItsVolume(ordinal: number, facts: PlanFacts): boolean {
  const { cluster, volumes } = facts.observation;
  const operation = cluster.status?.operation;
  if (operation?.ordinal === ordinal && operation.type === "RemoveMember") {
    return facts.assessment.members.some((member) => member.ordinal === ordinal);
  }
  // Some StorageClasses bind a new volume before its pod is placed, and the constraints still apply
  // then. A retained volume is different, because only a pod on it can tell whether it is stale.
  if (operation?.ordinal === ordinal && operation.type === "AddMember") {
    const { storeID, volumeUID } = operation;
    return storeID !== undefined || volumes.some(({ uid }) => uid === volumeUID);
  }
  return !isMemberless(ordinal, facts);
}

/**
 * Returns which of the `staying` ordinals the scheduler may count, so that every member's pod fits
 * where its volume is.
 *
 * A pod that does not fit is left out, with just enough of its neighbours. For example, with
 * 2 + 2 + 0 placed pods and a `maxSkew` of 1, a third pod for the first zone is left out with one
 * neighbour. That zone is then still full for the pod of a new volume, which counts itself. So the
 * labels can stay while the pod also lacks something else, and an autoscaler sees that a new
 * Kubernetes node would help.
 */
export function countedBesideUnplaced(
  facts: PlanFacts,
  staying: readonly number[],
): ReadonlySet<number> {
  const countedNow = facts.observation.pods
    .filter(({ pod }) => !pod.terminating && pod.isCounted === true)
    .map(({ pod }) => pod.ordinal);
  const counted = new Set(staying);
  for (const { ordinal, limits, isRefusedForSpread } of unplacedMembers(facts)) {
    // The label stays until the pod is placed, because it changes the scheduler's reasons.
    if (isRefusedForSpread || !countedNow.includes(ordinal)) {
      counted.delete(ordinal);
    }
    for (const limit of limits) {
      for (const surplus of surplusOf(ordinal, limit, counted)) {
        counted.delete(surplus);
      }
    }
  }
  // The neighbours are unknown if the operator cannot read Kubernetes nodes, or if a constraint
  // also counts other pods. No pod is counted then, but only for one attempt at a time, because new
  // volumes have to wait meanwhile.
  const refusedMs = refusedForMs(facts);
  const wasTried = countedNow.every((ordinal) => counted.has(ordinal));
  const countsNone =
    refusedMs !== null &&
    (countedNow.length === 0 ? refusedMs < ATTEMPT_MS : wasTried && refusedMs >= 2 * ATTEMPT_MS);
  return countsNone ? new Set() : counted;
}

/** Returns the pods by which the best domain for a pod would exceed a limit, that pod first. */
function surplusOf(
  ordinal: number,
  { maxSkew, domains, reachable }: SpreadLimit,
  counted: ReadonlySet<number>,
): readonly number[] {
  const emptiestOf = (some: SpreadLimit["domains"]): readonly number[] =>
    some
      .map((ordinals) => ordinals.filter((one) => counted.has(one)))
      .toSorted((one, other) => one.length - other.length)[0] ?? [];
  const pods = [ordinal, ...emptiestOf(reachable)];
  return pods.slice(0, Math.max(0, pods.length - emptiestOf(domains).length - maxSkew));
}

/**
 * Whether the scheduler is about to place a member with the help of new labels. No new volume may
 * start meanwhile. A pod that waits for something else, such as its zone, holds nothing up.
 */
export function isPlacingMember(facts: PlanFacts): boolean {
  return (refusedForMs(facts) ?? Infinity) < ATTEMPT_MS;
}

/** Returns for how long a constraint has kept out a member despite the present labels, or null. */
function refusedForMs(facts: PlanFacts): number | null {
  const times = unplacedMembers(facts)
    .filter(({ isRefusedForSpread }) => isRefusedForSpread)
    .flatMap(({ uncountedAtMs }) => uncountedAtMs ?? []);
  return times.length === 0 ? null : facts.nowMs - Math.max(...times);
}
