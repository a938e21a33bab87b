import { expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { LocalCluster } from "./local-cluster.ts";
import { SteadyWriter } from "./steady-writer.ts";

it("three real members are scaled out and in under writes, and lose none of them", async () => {
  const cluster = await LocalCluster.create();
  const scaleTo = async (replicas: number): Promise<void> => {
    await cluster.setReplicas(replicas);
    await cluster.operate();
    const { quorum } = await cluster.status();
    expect(quorum).toMatchObject({ voters: replicas, healthyVoters: replicas });
  };
  await scaleTo(3);
  await using writer = new SteadyWriter({ cluster });
  const writeMore = async (): Promise<void> => {
    const before = writer.acknowledged;
    await eventually(() => expect(writer.acknowledged).toBeGreaterThan(before + 2));
  };
  await writeMore();

  for (const replicas of [4, 3]) {
    await scaleTo(replicas);
    await writeMore();
  }

  expect(await writer.findLost()).toEqual([]);
});
