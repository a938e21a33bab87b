import { describe, expect, it } from "vitest";
import type { RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import { GOOD, isReady, SimulatedFleet } from "./rollout-world.ts";

/** Returns a cluster, and the images that all of its pods had whenever a switch was allowed. */
async function start(spec: Partial<RaftClusterSpec> = {}) {
  const fleet = new SimulatedFleet();
  const world = await fleet.add({ rollout: { canarySeconds: 10 }, ...spec });
  const [allowed, limits] = [new Set<string>(), new Set<number | undefined>()];
  const status = world.status.bind(world);
  world.status = (target, told) => {
    limits.add(told?.rulesLimit?.version ?? undefined);
    if (told?.rulesLimit?.isHeld === false) {
      allowed.add(`${[...new Set(world.images)].join()} ${world.phase ?? "settled"}`);
    }
    return status(target, told);
  };
  return { fleet, world, allowed, limits };
}

describe.each([1, 3])("the switch of the rules in a cluster of %i", (replicas) => {
  it("is allowed as soon as the rollout is complete, and no sooner", async () => {
    const { fleet, world, allowed } = await start({ replicas });
    world.setField({ image: "new" });

    await fleet.until(() => isReady(world) && allowed.size > 0);

    expect([...allowed]).toEqual(["new Complete"]);
  });

  it("is never allowed for an image that fails at the last member", async () => {
    const { fleet, world, allowed } = await start({ replicas });
    world.setField({ image: "new" });
    await fleet.until(() => world.images.every((image) => image === "new"));
    world.crash(0);
    await fleet.until(() => world.phase === "Held");
    await fleet.pass(30);

    world.setField({ image: GOOD });
    await fleet.until(() => isReady(world) && allowed.size > 0);

    expect([...allowed]).toEqual([`${GOOD} settled`]);
  });

  it("does not wait for a canary that the owner skips", async () => {
    const { fleet, world, allowed } = await start({ replicas, rollout: { canarySeconds: 0 } });
    world.setField({ image: "new" });

    expect(await fleet.until(() => allowed.size > 0)).toBeLessThan(60);
    expect(allowed).toContain("new Immediate");
  });
});

it("allows no switch until a canary that is taken back has gone", async () => {
  const { fleet, world, allowed } = await start({ rollout: { canarySeconds: 60 } });
  world.setField({ image: "late" });
  await fleet.until(() => allowed.size > 0);

  expect([...allowed]).toEqual([`${GOOD} TakenBack`]);
});

it("sends the members spec.maxRulesVersion, and restarts none for it", async () => {
  const { fleet, world, limits } = await start();
  const pods = [...world.pods.values()].map(({ uid }) => uid);
  await fleet.pass(1);
  world.setField({ maxRulesVersion: 2 });
  await fleet.pass(20);

  expect([...limits]).toEqual([0, 2]);
  expect([...world.pods.values()].map(({ uid }) => uid)).toEqual(pods);
});
