import { expect, it } from "vitest";
import { note } from "../../../support/note.ts";
import { sized } from "../../../support/test-size.ts";
import { GOOD, isReady, type RolloutWorld, SimulatedFleet } from "./rollout-world.ts";

/** Starts clusters, of which the first two share a namespace, and gives all of them an image. */
async function upgrade(count: number, image: string): Promise<SimulatedFleet> {
  const fleet = new SimulatedFleet();
  for (let at = 0; at < count; at += 1) {
    (await fleet.add({}, `team-${Math.max(at, 1)}`)).setField({ image });
  }
  return fleet;
}

function phases({ worlds }: SimulatedFleet): readonly (string | undefined)[] {
  return worlds.map(({ phase }) => phase);
}

function at({ worlds }: SimulatedFleet, index: number): RolloutWorld {
  return worlds[index]!;
}

it("gives a bad image to one member of one of ten clusters, also after a restart", async () => {
  const fleet = await upgrade(10, "late");
  await fleet.pass(40);
  fleet.restartOperator();
  await fleet.pass(sized({ short: 120, full: 1200 }));
  at(fleet, 5).evict(0);

  expect(phases(fleet)).toEqual(["TakenBack", ...Array<string>(9).fill("Queued")]);
  expect(fleet.worlds.flatMap(({ reached }) => [...(reached.get("late") ?? [])])).toEqual([1]);
  expect(at(fleet, 5).images).toEqual([GOOD, GOOD, GOOD]);
  expect(at(fleet, 1).message("Ready")).toContain("late has failed in the cluster demo,");
  expect(at(fleet, 2).message("Ready")).toContain("late has failed in another namespace,");
  expect(["Ready", "Progressing", "Stalled"].map((type) => at(fleet, 2).condition(type))).toEqual([
    "False/RolloutQueued",
    "True/RolloutQueued",
    "False/NotStalled",
  ]);
});

it.each(["changed", "annotated"])("continues once the held cluster is %s", async (how) => {
  const fleet = await upgrade(2, "new");
  await fleet.pass(30);
  at(fleet, 0).crash(1);
  await fleet.pass(100);
  expect(phases(fleet)).toEqual(["TakenBack", "Queued"]);

  if (how === "changed") {
    at(fleet, 0).setField({ image: GOOD });
  } else {
    at(fleet, 0).skipWaiting();
  }
  await fleet.until(() => fleet.worlds.every(isReady));
  expect(at(fleet, 1).phase).toBe("Complete");
});

it.each([
  ["changed more than its image", (world) => world.setField({ logLevel: "debug" })],
  ["was not ready", (world) => world.notReadyReasons.set(3, "it is behind")],
] satisfies [string, (world: RolloutWorld) => unknown][])(
  "does not blame the image for a cluster that %s",
  async (_what, change) => {
    const fleet = await upgrade(2, "late");
    change(at(fleet, 0));
    await fleet.pass(5);
    at(fleet, 0).notReadyReasons.clear();
    await fleet.pass(250);

    expect(phases(fleet)).toEqual(["TakenBack", "TakenBack"]);
  },
);

it("keeps a cluster waiting through a suspension, and while it has no pod", async () => {
  const fleet = await upgrade(2, "late");
  await fleet.pass(100);
  at(fleet, 1).setField({ suspend: true });
  await fleet.pass(60);
  at(fleet, 1).setField({ suspend: false });
  await fleet.pass(60);

  expect([at(fleet, 1).phase, at(fleet, 1).images]).toEqual(["Queued", [GOOD, GOOD, GOOD]]);
});

it("admits another cluster if the first is stuck", async () => {
  const fleet = await upgrade(2, "new");
  await fleet.pass(5);
  at(fleet, 0).setField({ paused: true });

  expect(await fleet.until(() => at(fleet, 1).phase === "Canary", 1100)).toBeGreaterThan(1000);
});

it("lets repairs and new clusters pass a failed image", async () => {
  const fleet = await upgrade(1, "new");
  await fleet.pass(30);
  at(fleet, 0).crash(1);
  await fleet.pass(5);
  const broken = await fleet.add();
  broken.crash(1);
  broken.crash(2);
  broken.setField({ image: "new" });
  const created = await fleet.add({ image: "new" });
  await fleet.pass(60);

  expect([at(fleet, 0).phase, isReady(broken), isReady(created)]).toEqual([
    "TakenBack",
    true,
    true,
  ]);
  expect(broken.images).toEqual(["new", "new", "new"]);
});

const COUNT = sized({ short: 8, full: 500 });

it(`upgrades ${COUNT} clusters, and admits one more with each success`, async () => {
  const fleet = await upgrade(COUNT, "new");
  let most = 0;
  const seconds = await fleet.until(() => {
    const count = (...wanted: string[]): number =>
      phases(fleet).filter((phase = "") => wanted.includes(phase)).length;
    expect(count("Canary", "Rolling")).toBeLessThanOrEqual(1 + count("Complete"));
    most = Math.max(most, count("Canary", "Rolling"));
    return fleet.worlds.every(isReady);
  }, 10_000);
  note(`${COUNT} clusters take ${Math.round(seconds / 60)} minutes, with ${most} at a time`);

  expect(most).toBe(sized({ short: 4, full: 20 }));
  expect(new Set(fleet.worlds.flatMap(({ images }) => images))).toEqual(new Set(["new"]));
  expect(fleet.violations).toEqual([]);
});
