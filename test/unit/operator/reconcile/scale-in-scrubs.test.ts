import { describe, expect, it } from "vitest";
import type { NodeScrub } from "../../../../src/operator/admin/node-integrity.ts";
import type { FakeWorld } from "./fake-world.ts";
import { ReplacementWorld } from "./replacement-world.ts";
import { expectReady, scale, settle, startCluster, voterOrdinals } from "./scaling-world.ts";

const NOW_SECONDS = 1_000_000;

function after(minutes: number): { readonly nowMs: () => number } {
  return { nowMs: () => (NOW_SECONDS + 60 * minutes) * 1000 };
}

/** Starts a cluster whose processes have run for a day, and whose scrubs the test ends. */
async function start(replicas: number): Promise<FakeWorld> {
  const world = await startCluster(replicas);
  world.scrubsEnd = false;
  for (const ordinal of world.pods.keys()) {
    restart(world, ordinal, -24 * 60);
  }
  return world;
}

function restart(world: FakeWorld, ordinal: number, minutes: number): void {
  const runsSince = new Date(after(minutes).nowMs()).toISOString();
  world.restarts.set(world.pods.get(ordinal)?.uid ?? "", { count: 0, runsSince });
  world.changeIntegrity(ordinal, { runningScrub: null });
}

function runningScrubOf(world: FakeWorld, ordinal: number): NodeScrub {
  const scrub = world.integrity.get(world.volumes.get(ordinal)?.storeId ?? "")?.runningScrub;
  return scrub ?? expect.unreachable(`demo-${ordinal} does not scrub`);
}

function endScrub(world: FakeWorld, ordinal: number, { passed = true, minutes = 0 } = {}): void {
  const lastScrub = { ...runningScrubOf(world, ordinal), finishedAtSeconds: 60 * minutes, passed };
  world.changeIntegrity(ordinal, { runningScrub: null, lastScrub });
}

/** Gives demo-0 the result of a scrub that the operator has not asked for. */
function addRegularScrub(world: FakeWorld, minutes: number): void {
  const seconds = NOW_SECONDS + 60 * minutes;
  const times = { startedAtSeconds: seconds, finishedAtSeconds: seconds };
  const counts = { bytesRead: 1, bytesExpected: 1, damagedValues: 0 };
  world.changeIntegrity(0, { lastScrub: { ids: [], ...times, ...counts, passed: true } });
}

/** Returns the ordinal for each scrub that the operator has asked for. */
function scrubbed(world: FakeWorld): readonly number[] {
  return world.writes.flatMap((write) => /^startScrub (\d)/.exec(write)?.[1] ?? []).map(Number);
}

describe("scaling in", () => {
  it("scrubs only the members that remain at the end, and only once", async () => {
    const world = await start(5);

    await scale(world, 1, after(0));
    expect(voterOrdinals(world)).toEqual([0, 1, 2, 3, 4]);
    endScrub(world, 0, { minutes: 180 });
    await settle(world, after(185));

    expectReady(world, [0]);
    expect(scrubbed(world)).toEqual([0]);
  });

  it("starts all scrubs in one step, and reports the progress of the slowest", async () => {
    const world = await start(5);
    const points: string[] = [];
    await scale(world, 3, { ...after(0), crashPoint: (name) => void points.push(name) });
    expect(points.filter((name) => name === "operator-after-start-scrub")).toHaveLength(1);
    endScrub(world, 0);
    for (const [ordinal, bytesRead] of [47, 81].entries()) {
      const runningScrub = { ...runningScrubOf(world, ordinal + 1), bytesRead, bytesExpected: 100 };
      world.changeIntegrity(ordinal + 1, { runningScrub });
    }

    await settle(world, after(60));

    expect(scrubbed(world)).toEqual([0, 1, 2]);
    expect(world.condition("Progressing")).toBe("True/RemovingMember");
    expect(world.message("Progressing")).toBe(
      "waiting for the scrub of demo-1 (node 2), demo-2 (node 3) before demo-4 is removed (40% done)",
    );
  });

  it("removes a dead member at once, but waits before it removes the next", async () => {
    const world = await start(5);
    world.starting.add(4);

    await scale(world, 3, after(0));

    expect(voterOrdinals(world)).toEqual([0, 1, 2, 3]);
  });

  it("keeps a member that is only silent towards the operator", async () => {
    const world = await start(3);
    world.silent.add(2);

    await scale(world, 2, after(0));

    expect(voterOrdinals(world)).toEqual([0, 1, 2]);
    expect(scrubbed(world)).toEqual([0, 1]);
  });

  it.each([
    { what: "is recent", minutes: -9, startedMinutes: -60, counts: true },
    { what: "is old", minutes: -11, startedMinutes: -60, counts: false },
    { what: "is from before a restart", minutes: -2, startedMinutes: -1, counts: false },
    { what: "lies in the future", minutes: 60, startedMinutes: -60, counts: false },
  ])("accepts a regular scrub that $what: $counts", async ({ minutes, startedMinutes, counts }) => {
    const world = await start(2);
    addRegularScrub(world, minutes);
    restart(world, 0, startedMinutes);

    await scale(world, 1, after(0));

    expect(voterOrdinals(world)).toEqual(counts ? [0] : [0, 1]);
    expect(scrubbed(world)).toEqual(counts ? [] : [0]);
  });

  it.each<[string, (world: FakeWorld) => void, number]>([
    ["a member has restarted", (world) => restart(world, 0, 1), 2],
    ["the operator was away for long", () => undefined, 11],
  ])("scrubs all remaining members again if %s", async (_what, cause, minutes) => {
    const world = await start(3);
    await scale(world, 2, after(0));
    endScrub(world, 0);
    endScrub(world, 1);
    cause(world);

    await settle(world, after(minutes));

    expect(voterOrdinals(world)).toEqual([0, 1, 2]);
    expect(scrubbed(world)).toEqual([0, 1, 0, 1]);
  });

  it("scrubs again if a member restarts after the removal was recorded", async () => {
    const world = await start(2);
    addRegularScrub(world, -2);
    const crashPoint = (name: string): void => {
      if (name === "operator-after-reserve-removal") {
        restart(world, 0, -1);
      }
    };

    await scale(world, 1, { ...after(0), crashPoint });

    expect(voterOrdinals(world)).toEqual([0, 1]);
    endScrub(world, 0);
    await settle(world, after(0));
    expectReady(world, [0]);
  });

  it("repeats a failed scrub a minute later", async () => {
    const world = await start(2);
    await scale(world, 1, after(0));
    endScrub(world, 0, { passed: false });

    await settle(world, after(0.5));
    expect(world.message("Progressing")).toContain("did not pass");
    expect(scrubbed(world)).toEqual([0]);
    await settle(world, after(1));

    expect(scrubbed(world)).toEqual([0, 0]);
    expect(voterOrdinals(world)).toEqual([0, 1]);
  });

  it("does not hold up the replacement of a member that fails during the scrubs", async () => {
    const world = await ReplacementWorld.start({ replicas: 5 });
    world.scrubsEnd = false;
    await scale(world, 3);

    world.scrubsEnd = true;
    world.starting.add(1);
    world.request(2);
    await settle(world);

    expect(world.voterIds).not.toContain(2);
  });
});

describe("a replacement", () => {
  it("does not count a scrub from before a member's restart", async () => {
    const world = await ReplacementWorld.start({});
    world.scrubsEnd = false;
    world.request(3);
    await settle(world, after(0));
    endScrub(world, 0);
    endScrub(world, 1);
    restart(world, 0, 1);

    await settle(world, after(2));

    expect(world.voterIds).toEqual([1, 2, 3]);
    expect(scrubbed(world)).toEqual([0, 1, 0]);
  });
});
