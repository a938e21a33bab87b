import { type ConditionFacts, conditionOf, kept, no, type VerdictOf, yes } from "./verdict.ts";

/**
 * Computes the status condition ZonesBalanced, which warns if one zone holds at least half of the
 * voters and a better spread is possible. A cluster has it only with three voters and three usable
 * zones.
 */
export function zonesBalancedVerdict({
  observation: { cluster, zones },
  assessment: { members },
}: ConditionFacts): VerdictOf<"ZonesBalanced"> | null {
  const voters = members.filter(({ role }) => role === "Voter");
  if (voters.length < 3 || (zones !== undefined && zones.usable.size < 3)) {
    return null;
  }
  const places = voters.map(({ machine = "" }) => zones?.ofMachine.get(machine));
  // While a pod is being replaced or the members are changing, the placement is not final.
  if (
    zones === undefined ||
    places.includes(undefined) ||
    cluster.status?.operation !== undefined ||
    cluster.status?.replacements?.volumeChange !== undefined
  ) {
    const before = conditionOf(cluster, "ZonesBalanced");
    return before === undefined ? null : kept(before);
  }
  const usable = [...zones.usable].toSorted();
  const bySize = usable
    .map((zone) => ({ zone, held: voters.filter((_, at) => places[at] === zone) }))
    .toSorted((one, other) => other.held.length - one.held.length);
  const [fullest] = bySize;
  if (fullest === undefined || fullest.held.length < voters.length / 2) {
    return yes("NoZoneHasMajority", "no zone holds a majority of the voters");
  }
  const { zone, held } = fullest;
  const names = held.map(({ podName }) => podName).join(", ");
  const risk = `the zone ${zone} holds ${held.length} of ${voters.length} voters (${names}), so its loss would stop all writes`;
  if (bySize.every((other) => held.length - other.held.length <= 1)) {
    return yes(
      "NoZoneHasMajority",
      `${risk}, but ${usable.length} zones allow no better spread: use an odd number of members`,
    );
  }
  return no(
    held.length > voters.length / 2 ? "MajorityInOneZone" : "HalfInOneZone",
    `${risk}, although the members could use the zones ${usable.join(", ")}: see docs/operating/zones.md`,
  );
}
