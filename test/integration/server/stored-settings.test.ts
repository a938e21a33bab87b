import { expect, it, onTestFinished } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { LedgerWriter } from "../../support/ledger-writer.ts";
import { putKey, range } from "../../support/raft-node-process.ts";
import { startCluster } from "../../support/test-members.ts";
import { UserClient } from "../../support/user-client.ts";

it("compacts by the operator's limits after kill -9, without another call", async () => {
  const cluster = await startCluster({ size: 1 });
  const historyBounds = { maxRevisions: 1000 };
  const request = raft.v1.StatusRequest.encode({ historyBounds }).finish();
  await cluster.node(1).admin("Status", request, Boolean);
  await cluster.kill(1);
  const node = await cluster.start(1);
  await cluster.put(1, "first", "1");
  expect((await node.status()).historyBounds).toMatchObject(historyBounds);

  const connection = await node.connectClient();
  onTestFinished(() => connection.close());
  await new LedgerWriter(
    async ({ key }) =>
      (await putKey(connection, { key, value: "" })) ? "acknowledged" : "unknown",
    { loops: 50, keysMax: 2000, pauseMs: 0, repeats: true },
  ).ended();

  const key = Buffer.from("first");
  await eventually(async () => expect(await range(connection, { key, revision: 2 })).toBeNull());
  expect((await range(connection, { key }))?.kvs).toMatchObject([{ modRevision: 2 }]);
});

it("keeps the operator's limit on the lag of readers after kill -9", async () => {
  const { HoldRequest, HoldResponse, ListHoldsRequest, ListHoldsResponse } = raft.v1;
  const cluster = await startCluster({ size: 1 });
  const tell = (maxLagSeconds: number) => {
    const request = raft.v1.StatusRequest.encode({ holdPolicy: { maxLagSeconds } }).finish();
    return cluster.node(1).admin("Status", request, Boolean);
  };
  // Of all limits, only 0 has an effect without any waiting: no hold is in force.
  await tell(0);
  await cluster.kill(1);
  const client = new UserClient((await cluster.start(1)).addresses.client);
  onTestFinished(() => client.close());
  await cluster.put(1, "first", "1");
  await client.call("raft.v1.Holds/Hold", [HoldRequest, HoldResponse], {
    name: "r",
    revisions: [1],
  });
  const list = () => client.call("raft.v1.Holds/List", [ListHoldsRequest, ListHoldsResponse], {});

  expect((await list()).holds).toEqual([]);
  await tell(3600);
  expect((await list()).holds).toMatchObject([{ name: "r" }]);
});
