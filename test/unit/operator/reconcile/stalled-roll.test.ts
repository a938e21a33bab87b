import { describe, expect, it } from "vitest";
import { type FakeWorld, KEY } from "./fake-world.ts";
import {
  expectReady,
  look,
  makeReconciler,
  settle,
  SIGNAL,
  startCluster,
} from "./scaling-world.ts";

const START_MS = 1_000_000;
const UNSCHEDULABLE = "Unschedulable: 2 node(s) didn't satisfy existing pods anti-affinity rules";

function after(seconds: number): { readonly nowMs: () => number } {
  return { nowMs: () => START_MS + seconds * 1000 };
}

/** Starts a rolling update whose last pod has the new spec, but does not start. */
async function startStuck(replicas: number, problem: string): Promise<FakeWorld> {
  const world = await startCluster(replicas);
  const last = replicas - 1;
  world.changeSpec({ logLevel: "debug" });
  world.starting.add(last);
  world.problems.set(last, problem);
  world.podsMadeMs = START_MS;
  await settle(world);
  expect(world.pods.get(last)?.upToDate).toBe(true);
  world.removals.length = 0;
  return world;
}

describe("a rolling update of a cluster without a leader", () => {
  it("replaces the old pod of two once the new one has long found no room", async () => {
    const world = await startStuck(2, UNSCHEDULABLE);
    world.podsMadeMs = START_MS - 600_000;
    const volumes = structuredClone([...world.volumes]);
    await look(world, after(119));
    expect(world.removals).toEqual([]);

    await look(world, after(120));
    expect(world.removals).toEqual([{ ordinal: 0, evict: false }]);

    world.starting.clear();
    world.problems.clear();
    await settle(world, after(130));
    expectReady(world, [0, 1]);
    expect([...world.volumes]).toEqual(volumes);
  });

  it("replaces the old pod if a quota refuses the new one", async () => {
    const world = await startStuck(2, UNSCHEDULABLE);
    world.unmade.add(1);
    world.pods.delete(1);
    await look(world, after(120));
    expect(world.removals).toEqual([]);

    world.whyPodIsMissing = "exceeded quota";
    await look(world, after(240));
    expect(world.removals).toEqual([{ ordinal: 0, evict: false }]);
  });

  it("corrects voters that elect nobody while a third one is down", async () => {
    const world = await startCluster(3);
    world.starting.add(2);
    world.problems.set(2, "CrashLoopBackOff");
    world.amendStatus = (status, ordinal) =>
      world.pods.get(ordinal)?.upToDate === true && world.current().spec.logLevel === "debug"
        ? status
        : { ...status, leading: false, leaderId: null, ready: false };
    world.unready.add(0).add(1);
    world.changeSpec({ logLevel: "debug" });
    await settle(world);
    expect(world.pods.get(0)?.upToDate).toBe(false);

    await settle(world, after(120));

    expect(world.pods.get(0)?.upToDate).toBe(true);
  });

  it("corrects a pod that cannot start while another never finishes terminating", async () => {
    const world = await startStuck(3, "ImagePullBackOff");
    world.terminatesAtOnce = false;
    world.pods.get(1)!.terminating = true;
    world.silent.add(1);
    world.terminationDueAt = new Date(START_MS - 600_000).toISOString();
    world.changeSpec({ logLevel: "info" });
    await makeReconciler(world).reconcile(KEY, SIGNAL);
    expect(world.removals).toEqual([]);

    await makeReconciler(world, after(120)).reconcile(KEY, SIGNAL);

    expect(world.removals[0]).toEqual({ ordinal: 2, evict: false });
  });

  it("gives a young pod time to find room", async () => {
    const world = await startStuck(2, UNSCHEDULABLE);
    world.podsMadeMs = START_MS + 590_000;

    await look(world, after(600));

    expect(world.removals).toEqual([]);
  });

  it.each([
    "ImagePullBackOff",
    "Unschedulable: 3 Insufficient memory",
    "Unschedulable: 2 node(s) had volume node affinity conflict",
    `${UNSCHEDULABLE}, 1 node(s) didn't match PersistentVolume's node affinity`,
  ])("keeps the last running voter if the new pod has the problem %s", async (problem) => {
    const world = await startStuck(2, problem);

    await look(world, after(600));

    expect(world.removals).toEqual([]);
  });

  it("keeps a voter that follows a leader which the operator cannot see", async () => {
    const world = await startStuck(2, UNSCHEDULABLE);
    world.amendStatus = (status) => ({ ...status, leaderId: 2 });

    await look(world, after(600));

    expect(world.removals).toEqual([]);
  });
});

it("keeps the unready voters of a working quorum while a new pod finds no room", async () => {
  const world = await startStuck(3, UNSCHEDULABLE);
  world.unready.add(0).add(1);

  await look(world, after(600));
  await look(world, after(1200));

  expect(world.removals).toEqual([]);
});
