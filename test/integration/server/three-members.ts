import { rm } from "node:fs/promises";
import { expect, onTestFinished } from "vitest";
import { ChaosCluster } from "../../suites/chaos/members.ts";
import { MembershipKeeper } from "../../suites/chaos/membership.ts";
import { eventually } from "../../support/eventually.ts";
import { createNodeFolder } from "../../support/raft-node-process.ts";

/** Starts three voters with the default timers, whose links can be disturbed one by one. */
export async function startThree(): Promise<ChaosCluster> {
  const folder = await createNodeFolder();
  const cluster = new ChaosCluster({
    folder,
    places: 3,
    tickMs: 100,
    args: [],
    environment: {},
  });
  onTestFinished(async () => {
    await cluster.close();
    await rm(folder, { recursive: true, force: true });
  });
  await cluster.start();
  const keeper = new MembershipKeeper({ cluster });
  await eventually(async () => {
    await keeper.step();
    const leader = await cluster.findLeader();
    expect(leader?.status.members.filter(({ voter }) => voter)).toHaveLength(3);
  });
  return cluster;
}
