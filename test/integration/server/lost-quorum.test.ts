import { writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { KvClient } from "../../../src/etcd-client/kv-client.ts";
import { raft } from "../../../src/gen/proto.js";
import { fullOnly } from "../../support/full-only.ts";
import { type RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { STEADY_TIMERS } from "../../support/raft-node-process.ts";
import { startCluster } from "../../support/test-members.ts";
import {
  followRestarts,
  giveUpRecovery,
  leadsNewCluster,
  recover,
  restart,
  withdrawn,
} from "./recovered-cluster.ts";

const NODE_IDS = [1, 2, 3, 4, 5, 6, 7, 8];

/** The members in `steady` neither start an election nor step down while the test needs them. */
async function started(members: number, steady: readonly number[] = []): Promise<RaftCluster> {
  const argsOf = new Map(
    NODE_IDS.map((id) => [id, steady.includes(id) ? STEADY_TIMERS : USUAL_ELECTIONS]),
  );
  return await startCluster({ size: members, tickMs: 10, elections: [], argsOf });
}

/** Lists the clusters that were replaced, as the operator does in the Secret of the pods. */
async function abandon(nodes: RaftCluster, nodeId: number, ids: string): Promise<void> {
  await writeFile(join(dirname(nodes.dataFolder(nodeId)), "abandoned-clusters"), ids);
}

async function listForAll(nodes: RaftCluster, ids: string): Promise<void> {
  await Promise.all([...nodes.nodes.keys()].map((nodeId) => abandon(nodes, nodeId, ids)));
}

/** A write is acknowledged once a majority has it, and this member need not be among them. */
async function applied(
  nodes: RaftCluster,
  nodeId: number,
  key: string,
  value: string,
): Promise<void> {
  await nodes.until(`node ${nodeId} has applied "${key}"`, async () => {
    // The client port of a member that has just started may still be closed.
    return (await nodes.getStale(nodeId, key).catch(() => null)) === value;
  });
}

describe("a cluster that has lost its quorum for good", () => {
  it("goes on with one survivor and all that it has, and grows again", async () => {
    const [leader, survivor, lost] = [1, 2, [3, 4, 5]] as const;
    // A recovery waits for ten of the survivor's election timeouts, so only its timeout is short.
    // The others refuse to vote for it while they hear their leader.
    const nodes = await started(5, [leader, ...lost]);
    for (let at = 0; at < 20; at += 1) {
      await nodes.put(leader, `key ${at}`, `value ${at}`);
    }
    await applied(nodes, survivor, "key 19", "value 19");
    expect(await recover(nodes.node(survivor))).toBe(false);

    // Appended by both survivors, and never committed: it would add a member that does not exist.
    const { configurationIndex, lastIndex } = await nodes.node(leader).status();
    await Promise.all(lost.map((nodeId) => nodes.kill(nodeId)));
    const addition = raft.v1.AddLearnerNodeRequest.encode({
      configurationIndex,
      nodeId: 6,
      storeId: "never seen",
      peerAddress: "127.0.0.1:1",
    }).finish();
    const unanswered = nodes
      .node(leader)
      .admin("AddLearnerNode", addition, Boolean)
      .catch(() => null);
    await nodes.until("the survivor has the change", async () => {
      return (await nodes.node(survivor).status()).lastIndex > lastIndex;
    });
    // The restart ends the leadership, which would otherwise last for a long election timeout.
    await restart(nodes, leader);
    await nodes.until("it accepts that its leader is gone", () => recover(nodes.node(survivor)));
    await restart(nodes, survivor);
    await leadsNewCluster(nodes, survivor);
    await unanswered;

    const status = await nodes.node(survivor).status();
    expect(status.members.map(({ nodeId, voter }) => [nodeId, voter])).toEqual([[survivor, true]]);
    expect(status.highestNodeId).toBe(6);
    // The other survivor still runs, and belongs to the old cluster.
    expect((await nodes.node(leader).status()).clusterId).toBe("test");
    await nodes.kill(leader);
    await nodes.add(7);
    await nodes.add(8);
    await nodes.put(8, "after", "recovery");
    for (let at = 0; at < 20; at += 1) {
      expect(await nodes.getStale(8, `key ${at}`)).toBe(`value ${at}`);
    }
    await applied(nodes, survivor, "after", "recovery");
    const grown = await nodes.node(survivor).status();
    expect(grown.members.filter(({ voter }) => voter).map(({ nodeId }) => nodeId)).toEqual([
      survivor,
      7,
      8,
    ]);
  });

  fullOnly?.it(
    "serves nobody once it is abandoned, although its members are a majority",
    async () => {
      const nodes = await started(3);
      await nodes.put(1, "key", "value");
      await applied(nodes, 2, "key", "value");
      await listForAll(nodes, "earlier\ntest\n");
      await withdrawn(nodes, [1, 2, 3]);

      await nodes.kill(2);
      await nodes.start(2);
      for (const nodeId of [1, 2, 3]) {
        await expect(nodes.node(nodeId).connectClient()).rejects.toThrow("ECONNREFUSED");
      }
      // Their data can still be read, on the admin port.
      for (const nodeId of [1, 2]) {
        const { addresses, token } = nodes.node(nodeId);
        const { signal } = new AbortController();
        const reader = new KvClient({
          endpoints: [addresses.admin],
          token,
          timeoutMs: 5000,
          signal,
        });
        const rows = await reader.getFrom(Buffer.from("k"), 10);
        expect(rows.map(({ value }) => Buffer.from(value).toString())).toEqual(["value"]);
      }
      // The quorum was not lost after all.
      await listForAll(nodes, "");
      await followRestarts(nodes, [1, 2, 3]);
      await applied(nodes, 1, "key", "value");
      await nodes.put(1, "key", "later value");
      await applied(nodes, 2, "key", "later value");

      await listForAll(nodes, "test\n");
      await withdrawn(nodes, [1, 2, 3]);
      // It needs no time without a leader, because the old cluster certainly has none.
      expect(await recover(nodes.node(2), { abandonedClusterId: "another" })).toBe(false);
      expect(await recover(nodes.node(2), { storeId: "another" })).toBe(false);
      expect(await recover(nodes.node(2))).toBe(true);
      await restart(nodes, 2);
      await leadsNewCluster(nodes, 2);
      expect(await recover(nodes.node(2))).toBe(true);
      await nodes.until(
        "the key is there",
        async () => (await nodes.getStale(2, "key")) === "later value",
      );

      // Too late: the new cluster has begun.
      await abandon(nodes, 1, "");
      await abandon(nodes, 3, "");
      await followRestarts(nodes, [1, 3]);
      await withdrawn(nodes, [1, 3]);
    },
  );

  it("either begins a new cluster or gives that up, whichever is asked first", async () => {
    const nodes = await started(1);
    await listForAll(nodes, "test\n");
    await withdrawn(nodes, [1]);

    expect(await giveUpRecovery(nodes.node(1), { storeId: "another" })).toBe(false);
    expect(await giveUpRecovery(nodes.node(1), { clusterId: "late" })).toBe(true);
    await restart(nodes, 1);
    await withdrawn(nodes, [1]);
    expect((await nodes.node(1).status()).givenUpClusterIds).toEqual(["late"]);
    expect(await recover(nodes.node(1), { clusterId: "late" })).toBe(false);

    expect(await recover(nodes.node(1))).toBe(true);
    await restart(nodes, 1);
    await leadsNewCluster(nodes, 1);
    expect(await giveUpRecovery(nodes.node(1))).toBe(false);
  });
});
