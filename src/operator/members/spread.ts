import type { MemberStatus } from "../crd/api-types.ts";
import { activeRestore, isIrreversible } from "../crd/restore.ts";
import type { PodCounting, Zones } from "../facts/host.ts";
import { zoneWithMajority } from "../facts/placement.ts";
import { type Blocked, blockedBy } from "./decision.ts";
import { countedBesideUnplaced, unplacedMembers } from "./kept-out.ts";
import { isMemberless } from "./memberless.ts";
import type { MembershipView, PlanFacts, ViewMember } from "./membership-view.ts";
import { wantedOrdinals } from "./ordinals.ts";

/**
 * Returns the pods that the scheduler counts although it should not, or the other way round.
 *
 * A new volume stays in the zone of its first pod, and the scheduler chooses that zone by counting
 * the cluster's pods. Pods that are about to go would make their zones look taken, so they are left
 * out of the count. The choice itself remains the scheduler's, within the user's constraints.
 *
 * The labels must be written in the order of the result.
 */
export function miscountedPods(facts: PlanFacts): readonly PodCounting[] {
  const pods = facts.observation.pods.map(({ pod }) => pod);
  if (pods.every(({ isCounted }) => isCounted === undefined)) {
    return [];
  }
  const present = pods.filter(({ terminating }) => !terminating);
  const staying = present.map(({ ordinal }) => ordinal).filter(stayingRule(facts));
  const counted = countedBesideUnplaced(facts, staying);
  const wrong = present
    .filter(({ ordinal, isCounted }) => isCounted !== counted.has(ordinal))
    .map(({ ordinal }) => ordinal);
  if (wrong.length === 0) {
    return [];
  }
  // The scheduler of Kubernetes 1.30 retries a pod when that pod changes, but not when the labels
  // of its neighbours do. So the waiting pods are written last, even if they have their label.
  const waiting = unplacedMembers(facts)
    .map(({ ordinal }) => ordinal)
    .filter((ordinal) => !counted.has(ordinal));
  // Labels are removed before others are added, so that no zone looks too empty in between.
  return [...wrong.filter((ordinal) => !waiting.includes(ordinal)), ...waiting]
    .map((ordinal) => ({ ordinal, isCounted: counted.has(ordinal) }))
    .toSorted((one, other) => Number(other.isCounted) - Number(one.isCounted));
}

function stayingRule(facts: PlanFacts): (ordinal: number) => boolean {
  const { cluster, pods } = facts.observation;
  const restore = activeRestore(cluster);
  const restored = pods.find(({ pod }) => pod.ordinal === restore?.ordinal)?.pod;
  const isPlaced = restored !== undefined && restored.machine !== null && !restored.terminating;
  // The restored member begins a new cluster, so the old ones must not keep it out of any zone.
  // Once it has a place they count again until the switch, because their pods may be recreated.
  if (restore !== null && restore.phase !== "Undoing" && (isIrreversible(restore) || !isPlaced)) {
    return (ordinal) => ordinal === restore.ordinal;
  }
  const wanted = wantedOrdinals(facts);
  const givingWay = restore === null ? voterGivingWay(facts, wanted) : null;
  return (ordinal) =>
    ordinal !== restore?.ordinal &&
    ordinal !== givingWay?.ordinal &&
    (wanted.includes(ordinal) || !isMemberless(ordinal, facts));
}

/**
 * Returns the voter that leaves once one more member has been added, if that member belongs in its
 * zone. This is the extra member of a change of volumes, or the survivor of a recovery.
 *
 * In every other case the voter has to count. Otherwise its zone could get more pods than a strict
 * constraint allows.
 */
function voterGivingWay(
  { observation: { cluster, zones }, assessment }: PlanFacts,
  wanted: readonly number[],
): MemberStatus | null {
  const voters = assessment.members.filter(({ role }) => role === "Voter");
  const [leaving, ...others] = voters.filter(({ ordinal }) => !wanted.includes(ordinal));
  const staying = voters
    .filter(({ ordinal }) => wanted.includes(ordinal))
    .filter(({ ordinal }) => ordinal !== cluster.status?.operation?.ordinal)
    .map((voter) => zoneOf(voter, zones));
  const own = leaving && zoneOf(leaving, zones);
  if (own === undefined || others.length > 0 || staying.length !== wanted.length - 1) {
    return null;
  }
  const countIn = (zone: string): number => staying.filter((one) => one === zone).length;
  const isEmptiest = [...(zones?.usable ?? [])].every(
    (zone) => zone === own || countIn(own) < countIn(zone),
  );
  return isEmptiest ? (leaving ?? null) : null;
}

function zoneOf({ machine = "" }: MemberStatus, zones: Zones | undefined): string | undefined {
  return zones?.ofMachine.get(machine);
}

/**
 * Keeps the extra member at the end of a change of volumes, if one zone would otherwise hold a
 * majority that the cluster could avoid. An unhealthy extra member goes anyway, because it only
 * raises the number of votes that a majority needs.
 */
export function whyExtraMemberStays(view: MembershipView, extra: ViewMember): Blocked | null {
  const { volumeChange, zones, spec } = view;
  const staying = view.voters.filter(({ nodeID }) => nodeID !== extra.nodeID);
  const isLastStep = volumeChange?.outdated.length === 0 && staying.length === spec.replicas;
  if (!isLastStep || !extra.isHealthy || spec.replicas < 3 || (zones?.usable.size ?? 0) < 3) {
    return null;
  }
  const zone = zoneWithMajority(staying.map((voter) => zoneOf(voter, zones)));
  const crowded = staying.filter((voter) => zoneOf(voter, zones) === zone);
  const commandFor = (member: ViewMember | undefined): string =>
    view.podAt(member?.ordinal ?? -1)?.pod.rescue.replace ?? "kubectl raft member replace";
  return zone === null
    ? null
    : blockedBy(
        "MajorityInOneZone",
        `the extra member ${extra.podName} stays, because without it the zone ${zone} would hold ${crowded.length} of ${staying.length} voters: make sure that a new pod and its volume fit into another zone, and then run ${commandFor(crowded.at(-1))}; to accept this spread instead, remove the extra member with ${commandFor(extra)}`,
      );
}

/**
 * Returns the zone of a member if its replacement could not go there now, and fewer than three
 * zones would be left. Returns null otherwise, and if that is unknown.
 */
export function closedZoneOf({ zones }: MembershipView, member: ViewMember): string | null {
  const zone = zoneOf(member, zones);
  const open = zones?.open;
  return zone !== undefined && open !== undefined && open.size < 3 && !open.has(zone) ? zone : null;
}
