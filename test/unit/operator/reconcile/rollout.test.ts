import { describe, expect, it } from "vitest";
import type { RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import { GOOD, isReady, type RolloutWorld, SimulatedFleet } from "./rollout-world.ts";
import { Killed, reasons, uids } from "./scaling-world.ts";

const ALL_GOOD = [GOOD, GOOD, GOOD];
const TOO_SMALL = { resources: { limits: { memory: "1Mi" } } };

async function start(
  spec: Partial<RaftClusterSpec> = {},
): Promise<readonly [SimulatedFleet, RolloutWorld]> {
  const fleet = new SimulatedFleet();
  const world = await fleet.add(spec);
  expect(isReady(world)).toBe(true);
  return [fleet, world];
}

function imageOf(world: RolloutWorld): string | undefined {
  return world.current().status?.image;
}

describe("a good template", () => {
  it("is led by one member for two minutes, and is proven only when all have it", async () => {
    const [fleet, world] = await start();
    world.setField({ image: "new" });

    await fleet.pass(130);
    expect(world.images).toEqual([GOOD, "new", GOOD]);
    expect([world.phase, imageOf(world)]).toEqual(["Canary", GOOD]);
    expect(world.message("Ready")).toContain("demo-1 leads with the new pod template");
    await fleet.until(() => isReady(world), 50);

    expect(world.images).toEqual(["new", "new", "new"]);
    expect([world.phase, imageOf(world)]).toEqual(["Complete", "new"]);
    expect(world.leaders).toEqual(["demo-0", "demo-1"]);
    expect(fleet.violations).toEqual([]);
  });

  it("is tested anew, and does not fail, if the canary is evicted", async () => {
    const [fleet, world] = await start();
    world.setField({ image: "new" });
    await fleet.pass(100);
    world.evict(1);

    expect(await fleet.until(() => world.phase !== "Canary")).toBeGreaterThan(120);
    expect(world.phase).toBe("Rolling");
  });

  it("is not given to a member that only falls behind during the test", async () => {
    const [fleet, world] = await start({ replicas: 5 });
    world.setField({ image: "new" });
    await fleet.pass(30);
    world.unready.add(3);
    await fleet.pass(60);

    expect(world.reached.get("new")).toEqual(new Set([1]));
  });

  it("keeps a single member unready until it is proven", async () => {
    const [fleet, world] = await start({ replicas: 1 });
    world.setField({ image: "new" });

    expect(await fleet.until(() => isReady(world))).toBeGreaterThan(120);
  });
});

describe("a bad template", () => {
  it.each([
    [{ image: "late" }, "demo-1 has crashed with exit code 1 (Error): it broke"],
    [{ image: "leader" }, "demo-1 has crashed"],
    [TOO_SMALL, "demo-1 has crashed"],
    [{ image: "missing" }, "demo-1 was not ready within 120 s (ImagePullBackOff)"],
    [{ image: "slow" }, "demo-1 was not ready within 600 s"],
  ])("reaches one member and is taken back: %j", async (change, why) => {
    const [fleet, world] = await start();
    const [first, , last] = uids(world);
    world.setField(change);
    const { spec } = world.current();

    await fleet.until(() => world.phase === "TakenBack");
    await fleet.pass(300);
    expect(uids(world)).toEqual(expect.arrayContaining([first, last]));
    world.evict(2);
    await fleet.pass(60);

    expect(world.images).toEqual(ALL_GOOD);
    expect(world.current().status?.members?.map(({ ready }) => ready)).toEqual([true, true, true]);
    expect([world.current().spec, imageOf(world)]).toEqual([spec, GOOD]);
    expect(world.condition("Ready")).toBe("False/CanaryFailed");
    expect(world.condition("Stalled")).toBe("True/CanaryFailed");
    expect(world.message("Stalled")).toContain(why);
    expect(reasons(world)).toContain("CanaryFailed");
    expect(fleet.violations).toEqual([]);

    world.setField({ image: GOOD, resources: {} });
    expect(await fleet.until(() => isReady(world))).toBe(1);
  });

  it("fails if its member cannot take the leadership", async () => {
    const [fleet, world] = await start();
    world.theRaft().refusesTransfer = true;
    world.setField({ image: "new" });
    await fleet.until(() => world.phase === "TakenBack");

    expect(world.message("Stalled")).toContain("did not take the leadership in 6 attempts");
  });

  it("fails if Kubernetes refuses its pod", async () => {
    const [fleet, world] = await start();
    world.unmade.add(1);
    world.whyPodIsMissing = "exceeded quota";
    world.setField({ image: "new" });
    await fleet.until(() => world.phase === "TakenBack");

    expect(world.workload?.image).toBe(GOOD);
  });

  it("is taken back if the second member crashes with it", async () => {
    const [fleet, world] = await start();
    world.setField({ image: "new" });
    await fleet.until(() => world.phase === "Rolling");
    world.crash(0);
    await fleet.pass(120);

    expect([world.phase, world.images]).toEqual(["TakenBack", ALL_GOOD]);
  });

  it("is only reported if no voter has the proven one", async () => {
    const [fleet, world] = await start({ replicas: 1 });
    world.setField({ image: "late" });
    await fleet.pass(200);

    expect([world.phase, world.images, imageOf(world)]).toEqual(["Held", ["late"], GOOD]);
    expect(world.message("Stalled")).toContain("is not taken back");
  });

  it("is not taken back once drains have brought it to every voter", async () => {
    const [fleet, world] = await start();
    world.setField({ image: "late" });
    fleet.crashPoint = (name) => {
      if (name === "operator-after-record-rollout" && world.phase === "TakenBack") {
        [0, 2].forEach((ordinal) => world.evict(ordinal));
      }
    };
    await fleet.pass(100);

    expect([world.phase, world.images]).toEqual(["Held", ["late", "late", "late"]]);
  });

  it("is only reported across a change of the TLS policy", async () => {
    const [fleet, world] = await start();
    world.setField({ image: "late" });
    await fleet.pass(30);
    const { status } = world.current();
    const rollout = status?.rollout?.phase && { ...status.rollout, tlsHash: "an earlier policy" };
    world.setStatus({ ...status, ...(rollout && { rollout }) });
    await fleet.pass(300);

    expect([world.phase, world.images]).toEqual(["Held", [GOOD, "late", GOOD]]);
  });

  it("does not make the next one a repair", async () => {
    const [fleet, world] = await start();
    world.setField(TOO_SMALL);
    fleet.crashPoint = (name) => {
      if (name === "operator-before-record-rollout" && world.phase === "Canary") {
        world.setField({ image: "late", resources: {} });
        fleet.crashPoint = () => undefined;
      }
    };
    await fleet.pass(300);

    expect([world.phase, world.reached.get("late")]).toEqual(["TakenBack", new Set([1])]);
  });

  it("is tested although one member has crashed twice", async () => {
    const [fleet, world] = await start();
    world.crash(2);
    world.crash(2);
    await fleet.pass(30);
    world.setField({ image: "late" });
    await fleet.pass(300);

    expect([world.phase, world.reached.get("late")?.size]).toEqual(["TakenBack", 1]);
  });

  it("stays on its member if the spec is changed again during the test", async () => {
    const [fleet, world] = await start();
    world.setField({ image: "late" });
    await fleet.pass(30);
    world.setField({ logLevel: "warn" });
    await fleet.pass(300);

    expect([world.phase, world.reached.get("late")]).toEqual(["TakenBack", new Set([1])]);
  });

  it("is not given to the members of a scale-up", async () => {
    const [fleet, world] = await start();
    world.setField({ image: "late", replicas: 5 });
    await fleet.pass(400);

    expect([world.phase, world.reached.get("late")]).toEqual(["TakenBack", new Set([1])]);
    expect(world.current().status?.quorum?.voters).toBe(5);
  });

  it("is taken back while another pod is stuck in its termination", async () => {
    const [fleet, world] = await start({ replicas: 5 });
    world.setField({ image: "late" });
    await fleet.pass(30);
    world.terminatesAtOnce = false;
    world.pods.set(4, { ...world.pods.get(4)!, terminating: true });
    await fleet.pass(100);

    expect(world.phase).toBe("TakenBack");
    expect([1, 4].map((ordinal) => world.pods.get(ordinal)?.terminating)).toEqual([true, true]);
    world.evict(1);
    expect(world.images[1]).toBe(GOOD);
  });

  it("is not given to the members of a restore, and is tested afterwards", async () => {
    const [fleet, world] = await start();
    world.setField({ image: "late" });
    await fleet.pass(20);
    const restore = {
      id: "a1",
      phase: "Restoring",
      since: "2027-01-01T00:00:00Z",
      message: "",
      clusterID: "new",
      replacedClusterID: "old",
      firstOrdinal: 0,
      size: 3,
      ordinal: 3,
    } as const;
    world.setStatus({ ...world.current().status, restore });
    await fleet.pass(200);
    expect([world.phase, world.workload?.image]).toEqual(["Queued", GOOD]);

    world.setStatus({ ...world.current().status, restore: { ...restore, phase: "Complete" } });
    await fleet.pass(200);
    expect([world.phase, world.images]).toEqual(["TakenBack", ALL_GOOD]);
  });

  it("is tested if it arrived before the operator that records templates", async () => {
    const [fleet, world] = await start();
    world.setStatus({ ...world.current().status, rollout: {} });
    world.setField({ image: "late" });
    await fleet.pass(200);

    expect([world.phase, world.images]).toEqual(["TakenBack", ALL_GOOD]);
  });
});

describe("a change that does not wait", () => {
  it("is a repair of crashing members, which is never taken back", async () => {
    const [fleet, world] = await start();
    for (const ordinal of [1, 1, 2, 2]) {
      world.crash(ordinal);
      await fleet.pass(30);
    }
    world.setField({ image: "late" });
    await fleet.pass(400);

    expect([world.phase, world.images]).toEqual(["Repairing", ["late", "late", "late"]]);
    expect(imageOf(world)).toBe(GOOD);
  });

  it("is a repair of a lost quorum, whose image is proven later", async () => {
    const [fleet, world] = await start();
    world.setField({ image: "missing" });
    world.skipWaiting();
    await fleet.pass(5);
    world.evict(2);
    await fleet.pass(5);
    world.setField({ image: "new" });

    expect(await fleet.until(() => isReady(world))).toBeLessThan(60);
    expect(imageOf(world)).toBe(GOOD);
    await fleet.pass(150);
    expect([world.phase, imageOf(world)]).toEqual([undefined, "new"]);
  });

  it("has the annotation for its generation, which ends a hold", async () => {
    const [fleet, world] = await start();
    world.skipWaiting();
    world.setField({ image: "new" });
    await fleet.pass(30);
    world.crash(1);
    await fleet.pass(60);
    expect(world.message("Stalled")).toContain("--overwrite raft.crabmq.io/rollout-now=2");
    world.skipWaiting();

    expect(await fleet.until(() => isReady(world))).toBeLessThan(60);
    expect([world.images, imageOf(world)]).toEqual([["new", "new", "new"], "new"]);
  });

  it("has a canary of no seconds", async () => {
    const [fleet, world] = await start({ rollout: { canarySeconds: 0 } });
    world.setField({ image: "new" });

    expect(await fleet.until(() => isReady(world))).toBeLessThan(60);
  });

  it("has a CRD that cannot store the record", async () => {
    const [fleet, world] = await start();
    const { rollout: _dropped, ...status } = world.current().status ?? {};
    world.setStatus(status);
    world.setField({ image: "new" });

    expect(await fleet.until(() => isReady(world))).toBeLessThan(60);
  });
});

it.each([
  ["new", "Complete", "new", 3],
  ["late", "TakenBack", GOOD, 1],
])("ends a rollout of %s alike if the operator dies at every step", async (image, ...expected) => {
  const [fleet, world] = await start();
  const passed = new Set<string>();
  fleet.crashPoint = (name) => {
    const point = `${name} ${JSON.stringify([world.current().status?.rollout, uids(world)])}`;
    if (passed.size < passed.add(point).size) {
      throw new Killed();
    }
  };
  world.setField({ image });
  await fleet.pass(400);

  const [phase, final, reached] = expected;
  expect([world.phase, world.images]).toEqual([phase, [final, final, final]]);
  expect(world.reached.get(image)?.size).toBe(reached);
  expect(fleet.violations).toEqual([]);
});
