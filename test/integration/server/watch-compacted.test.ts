import { afterAll, beforeAll, expect, it } from "vitest";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { GrpcChannel } from "../../support/grpc-channel.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { WatchClient } from "../../support/watch-client.ts";

const NODES = [1, 2, 3];
let cluster: RaftCluster;

beforeAll(async () => {
  cluster = await RaftCluster.bootstrap({ size: 3 });
});

afterAll(async () => {
  await cluster.close();
});

async function call(method: string, request: Uint8Array): Promise<void> {
  const channel = GrpcChannel.open(cluster.node(await cluster.leader()).addresses.client);
  try {
    const answer = await channel.unary(`/etcdserverpb.KV/${method}`, request, {
      timeoutMs: WAIT_MAX_MS,
    });
    expect(answer).toMatchObject({ kind: "answered" });
  } finally {
    channel.close();
  }
}

it("watches on ranges that have not changed continue after a compaction and a restart", async () => {
  const leader = await cluster.leader();
  for (const key of ["quiet/a", "quiet/b", "busy/a", "gone/a"]) {
    await cluster.put(leader, key, "1");
  }
  const { DeleteRangeRequest, CompactionRequest, TxnRequest, Compare } = etcdserverpb;
  await call("DeleteRange", DeleteRangeRequest.encode({ key: Buffer.from("gone/a") }).finish());
  await cluster.put(leader, "busy/a", "2");
  // The revision of the last put.
  await call("Compact", CompactionRequest.encode({ revision: 7, physical: true }).finish());
  // A member that restarts between the cluster's first compaction and its sweep has no record of
  // earlier deletions yet, so it rightly answers "compacted". All members therefore sweep first.
  await cluster.put(leader, "swept", "1");
  await cluster.allApplied();
  for (const nodeId of NODES) {
    await cluster.kill(nodeId);
  }
  // The restarted members need an election.
  cluster.elections = USUAL_ELECTIONS;
  await Promise.all(NODES.map(async (nodeId) => await cluster.start(nodeId)));
  // The comparison keeps a repeated attempt from writing a second revision.
  const key = Buffer.from("quiet/a");
  const putOnce = TxnRequest.encode({
    compare: [
      {
        key,
        target: Compare.CompareTarget.VERSION,
        result: Compare.CompareResult.EQUAL,
        version: 1,
      },
    ],
    success: [{ requestPut: { key, value: Buffer.from("2") } }],
  }).finish();
  await eventually(() => call("Txn", putOnce));

  for (const nodeId of NODES) {
    await cluster.until(`node ${nodeId} has the last put`, async () => {
      // The client port of a member that has just started may still be closed.
      return (await cluster.getStale(nodeId, "quiet/a").catch(() => null)) === "2";
    });
    const client = WatchClient.connect(cluster.node(nodeId).addresses.client);
    client.create({ key: "quiet/", rangeEnd: "quiet0", startRevision: 4 });
    expect(await client.take(2)).toEqual(["0 r7 created", "0 r9 | quiet/a=2@9"]);
    client.create({ key: "busy/", rangeEnd: "busy0", startRevision: 6 });
    client.create({ key: "gone/", rangeEnd: "gone0", startRevision: 6 });
    expect(await client.take(4)).toEqual([
      "1 r5 created",
      "1 r0 canceled compacted 7",
      "2 r5 created",
      "2 r0 canceled compacted 7",
    ]);
    await client.leave();
  }
});
