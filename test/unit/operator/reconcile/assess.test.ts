import { expect, it, vi } from "vitest";
import { AdminError } from "../../../../src/operator/admin/admin-client.ts";
import { assess } from "../../../../src/operator/members/assess.ts";
import { KEY } from "./fake-world.ts";
import { startCluster, observe } from "./scaling-world.ts";

it("only the member that was killed is called unhealthy while the others elect a leader", async () => {
  const world = await startCluster(3);
  const killed = (await world.observe())?.pods[0]?.adminAddress;
  const status = world.status.bind(world);
  vi.spyOn(world, "status").mockImplementation(async (target) => {
    if (target.address === killed) {
      throw new AdminError("gone", { code: "UNREACHABLE", address: target.address });
    }
    const answer = await status(target);
    return answer.state === "Assigned" ? { ...answer, leading: false } : answer;
  });
  const observation = await observe(world, world);

  const { leader, unhealthy } = assess(observation);

  expect(leader).toBeNull();
  expect(unhealthy).toEqual([`${KEY.name}-0`]);
});
