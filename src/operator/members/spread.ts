import type { MemberStatus } from "../crd/api-types.ts";
import { activeRestore, isIrreversible } from "../crd/restore.ts";
import type { PodCounting, Zones } from "../facts/host.ts";
import { isUnschedulable, zoneWithMajority } from "../facts/placement.ts";
import { type Blocked, blockedBy } from "./decision.ts";
import { isMemberless } from "./memberless.ts";
import type { MembershipView, PlanFacts, ViewMember } from "./membership-view.ts";
import { wantedOrdinals } from "./ordinals.ts";

/**
 * Returns the pods that the scheduler counts although it should not, or the other way round.
 *
 * A new volume stays in the zone of its first pod, and the scheduler chooses that zone by counting
 * the cluster's pods. Pods that are about to go would make their zones look taken, so they are left
 * out of the count. The choice itself remains the scheduler's, within the user's constraints.
 */
export function miscountedPods(facts: PlanFacts): readonly PodCounting[] {
  const pods = facts.observation.pods.map(({ pod }) => pod);
  if (pods.every(({ isCounted }) => isCounted === undefined)) {
    return [];
  }
  const isCounted = countingRule(facts);
  return pods
    .filter((pod) => !pod.terminating && pod.isCounted !== isCounted(pod.ordinal))
    .map(({ ordinal }) => ({ ordinal, isCounted: isCounted(ordinal) }));
}

function countingRule(facts: PlanFacts): (ordinal: number) => boolean {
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
  const inTheWay = [...emptyPodsInTheWay(facts), ...podOnEarlierVolume(facts)];
  return (ordinal) =>
    ordinal !== restore?.ordinal &&
    !inTheWay.includes(ordinal) &&
    ordinal !== givingWay?.ordinal &&
    (wanted.includes(ordinal) || !isMemberless(ordinal, facts));
}

/**
 * Returns the ordinals of the pods on empty volumes, while a member's pod finds no place. If all
 * pods start at once, a lost volume may be created anew in the zone of a member whose pod comes a
 * moment later. That member cannot go elsewhere, and the quorum may depend on it.
 */
function emptyPodsInTheWay(facts: PlanFacts): readonly number[] {
  const { pods, volumes } = facts.observation;
  const isKeptOut = pods.some(
    ({ pod }) =>
      isUnschedulable(pod) &&
      !isMemberless(pod.ordinal, facts) &&
      volumes.some(({ ordinal, claim }) => ordinal === pod.ordinal && claim?.isUnused === false),
  );
  return pods
    .filter(({ report }) => report.kind === "answered" && report.status.state === "Unassigned")
    .flatMap(({ pod }) => (isKeptOut ? [pod.ordinal] : []));
}

/**
 * Returns the ordinal of a new member whose pod finds no place on a volume from earlier, such as a
 * retained one. Only that pod can tell whether the volume is stale, and the volume's zone may have
 * filled up meanwhile.
 */
function podOnEarlierVolume({ observation }: PlanFacts): readonly number[] {
  const { cluster, pods, volumes } = observation;
  const operation = cluster.status?.operation;
  if (operation?.type !== "AddMember" || operation.storeID !== undefined) {
    return [];
  }
  const { ordinal, volumeUID } = operation;
  const isEarlier = volumes.some(
    ({ uid, claim }) => uid === volumeUID && claim?.isUnused === false,
  );
  const isKeptOut = pods.some(({ pod }) => pod.ordinal === ordinal && isUnschedulable(pod));
  return isEarlier && isKeptOut ? [ordinal] : [];
}

/**
 * Returns the voter that leaves once one more member has been added, if that member belongs in its
 * zone. This is the extra member of a change of volumes, or the survivor of a recovery.
 *
 * In every other case the voter has to count. Otherwise its zone could get more pods than a strict
 * constraint allows, and its own pod could not be scheduled again after a restart.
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
