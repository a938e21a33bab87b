import { expect, it, onTestFinished } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { LedgerWriter } from "../../support/ledger-writer.ts";
import { putKey, range } from "../../support/raft-node-process.ts";
import { startCluster } from "../../support/test-members.ts";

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
