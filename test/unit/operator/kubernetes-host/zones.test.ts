import { expect, it } from "vitest";
import { warningsOf } from "../../../../src/cli/raftctl/status/findings.ts";
import type { Zones } from "../../../../src/operator/facts/host.ts";
import { judge } from "../../../../src/operator/verdicts/judge.ts";
import { computeStatus } from "../../../../src/operator/verdicts/status.ts";
import { statusEvents } from "../../../../src/operator/verdicts/transition-events.ts";
import { observe, startCluster } from "../reconcile/scaling-world.ts";
import { LABELS, startWorld } from "./kubernetes-world.ts";

const READY = { conditions: [{ type: "Ready", status: "True" }] };
const CORDONED = {
  unschedulable: true,
  taints: [{ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }],
};
const TAINTED = { taints: [{ key: "gpu", effect: "NoSchedule" }] };

/** A machine's zone is the first letter of its name. `third` is the spec of the machine c1. */
async function zonesOf(
  machines: readonly string[],
  third: object,
  more: readonly string[] = [],
): Promise<Zones | undefined> {
  await using world = await startWorld();
  for (const name of ["a1", "a2", "b1", "c1", ...more]) {
    const labels = { "topology.kubernetes.io/zone": name.slice(0, 1) };
    world.server.create("nodes", {
      metadata: { name, labels },
      spec: name === "c1" ? third : {},
      status: READY,
    });
  }
  for (const [ordinal, nodeName] of machines.entries()) {
    world.server.create("pods", {
      metadata: { name: `demo-${ordinal}`, labels: LABELS },
      spec: { nodeName },
    });
  }
  return (await world.observe()).zones;
}

it("looks for a fourth zone for four members", async () => {
  const zones = await zonesOf(["a1", "a2", "b1", "c1"], {}, ["d1"]);

  expect(zones?.usable).toEqual(new Set(["a", "b", "c", "d"]));
});

it.each([
  ["a third zone is free", ["a1", "a2", "b1"], {}, "MajorityInOneZone"],
  ["the third zone is only cordoned", ["a1", "a2", "b1"], CORDONED, "MajorityInOneZone"],
  ["each member has its zone", ["a1", "b1", "c1"], {}, "NoZoneHasMajority"],
  [
    "a member's machine is cordoned",
    ["a1", "b1", "c1"],
    { unschedulable: true },
    "NoZoneHasMajority",
  ],
  ["five members are spread", ["a1", "a2", "b1", "b1", "c1"], {}, "NoZoneHasMajority"],
  ["three of five share a zone", ["a1", "a2", "a2", "b1", "c1"], {}, "MajorityInOneZone"],
  ["four cannot be spread better", ["a1", "a2", "b1", "c1"], {}, "NoZoneHasMajority"],
  ["four leave a zone empty", ["a1", "a2", "b1", "b1"], {}, "HalfInOneZone"],
  ["three of six share a zone", ["a1", "a2", "a2", "b1", "b1", "c1"], {}, "HalfInOneZone"],
  ["the pods may not use the third zone", ["a1", "a2", "b1"], TAINTED, undefined],
  ["a zone is unknown", ["a1", "a2", "gone"], {}, undefined],
])("warns only of a poor spread that is avoidable: %s", async (_when, machines, third, reason) => {
  const running = await startCluster(machines.length);
  const seen = await observe(running, running);
  const pods = seen.pods.map((one) => ({
    ...one,
    pod: { ...one.pod, machine: machines[one.pod.ordinal] ?? null },
  }));
  const zones = await zonesOf(machines, third);

  const verdicts = judge({ ...seen, pods, zones }, { nowMs: Date.now(), mayMove: false });
  const status = computeStatus(verdicts, { failure: null, image: undefined, operator: null });

  expect(status.conditions?.find(({ type }) => type === "ZonesBalanced")?.reason).toBe(reason);
  const warned =
    reason?.endsWith("InOneZone") === true
      ? [expect.stringMatching(/the zone a holds .*demo-0, demo-1.* zones a, b, c: .*zones\.md/)]
      : [];
  const events = statusEvents(seen.cluster, status).filter(({ type }) => type === "Warning");
  expect(events.map(({ message }) => message)).toEqual(warned);
  expect(warningsOf({ ...seen.cluster, status })).toEqual(warned);
});
