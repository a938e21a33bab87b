import { expect, it } from "vitest";
import { SteppedCluster } from "./stepped-cluster.ts";

it("three real members are scaled out and in under writes, and lose none of them", async () => {
  const cluster = await SteppedCluster.create();
  const scaleTo = async (replicas: number): Promise<void> => {
    await cluster.setReplicas(replicas);
    await cluster.operate();
    const { quorum } = await cluster.status();
    expect(quorum).toMatchObject({ voters: replicas, healthyVoters: replicas });
  };
  await scaleTo(3);
  await using writer = cluster.writer();
  await writer.untilMore(3);

  for (const replicas of [4, 3]) {
    await scaleTo(replicas);
    await writer.untilMore(3);
  }

  expect(await cluster.findLost(writer)).toEqual([]);
});
