import { zoneWithMajority } from "../facts/placement.ts";
import { type ConditionFacts, conditionOf, kept, no, type VerdictOf, yes } from "./verdict.ts";

/**
 * Computes the status condition ZonesBalanced, which warns if one zone holds a majority of the
 * voters. A cluster has it only if it could avoid that, with three voters and three usable zones.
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
  const zone = zoneWithMajority(places);
  if (zone === null) {
    return yes("NoZoneHasMajority", "no zone holds a majority of the voters");
  }
  const crowded = voters.filter((_, at) => places[at] === zone).map(({ podName }) => podName);
  return no(
    "MajorityInOneZone",
    `the zone ${zone} holds ${crowded.length} of ${voters.length} voters (${crowded.join(", ")}), so its loss would stop all writes, although the members could use the zones ${[...zones.usable].toSorted().join(", ")}: see "Zones" in docs/operating/production.md`,
  );
}
