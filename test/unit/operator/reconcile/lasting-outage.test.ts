import { expect, it } from "vitest";
import { settle, startCluster } from "./scaling-world.ts";

const START_MS = 1_000_000;

it.each([
  ["Unschedulable: no node fits", 60],
  ["ImagePullBackOff: not found", 0],
  ["ContainerCreating", 600],
])("is Stalled if a majority has the problem %s for %i s", async (problem, seconds) => {
  const world = await startCluster(3);
  world.podsMadeMs = START_MS;
  world.starting.add(1).add(2);
  await settle(world, { nowMs: () => START_MS });
  expect(world.condition("Stalled")).toBe("False/NotStalled");
  expect(world.message("Stalled")).toContain("the quorum is lost");

  const later = { nowMs: () => START_MS + seconds * 1000 };
  world.problems.set(1, problem).set(2, problem);
  await settle(world, later);
  expect(world.condition("Stalled")).toBe("True/QuorumLost");
  expect(world.message("Stalled")).toContain(`demo-2 (${problem})`);

  world.starting.delete(1);
  await settle(world, later);
  expect(world.message("Stalled")).toBe("nothing needs human action");
});

it.each([[[2]], [[1, 2]]])("records why the pods %j cannot be scheduled", async (ordinals) => {
  const world = await startCluster(3);
  for (const ordinal of ordinals) {
    world.starting.add(ordinal);
    world.problems.set(ordinal, "Unschedulable: no node fits");
  }
  await settle(world);
  expect(world.current().status?.members?.[2]?.notReadyReason).toBe("Unschedulable: no node fits");
});
