import { describe, expect, it } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { latestKey } from "../../../src/state-machine/kv/rows/layout.ts";
import { raftKey, rowKey } from "../../../src/storage/key-layout.ts";
import { shareMemory } from "../../../src/storage/rocksdb/memory-budget.ts";
import { decodeLogBounds } from "../../../src/storage/record-codec.ts";
import { RocksDb } from "../../../src/storage/rocksdb/rocksdb-binding.ts";
import { eventually } from "../../support/eventually.ts";
import { DamagedCluster, flipBit, valueOf } from "./damaged-cluster.ts";

/** Damages the first block of each table file, and returns a function that undoes that. */
async function damageTables(cluster: DamagedCluster, nodeId: number): Promise<() => Promise<void>> {
  const tables = await cluster.files(nodeId, ".sst");
  expect(tables).not.toEqual([]);
  const flipAll = async (): Promise<void> => {
    for (const table of tables) {
      await flipBit(table, 10);
    }
  };
  await flipAll();
  return flipAll;
}

/** Changes a value in a way that no checksum shows, as a bug or faulty memory would. */
async function changeValue(cluster: DamagedCluster, nodeId: number, last: string): Promise<void> {
  await cluster.restart(nodeId, async () => {
    const path = cluster.members.dataFolder(nodeId);
    const columns = shareMemory(16 * 1024 * 1024, { volumeBytes: Infinity });
    const db = await RocksDb.open({ path, columns });
    const { generation } = decodeLogBounds(db.get("default", raftKey("logBounds"))!);
    const key = rowKey(generation, latestKey(Buffer.from("small")));
    const value = Buffer.concat([db.get("state", key)!.subarray(0, -1), Buffer.from(last)]);
    db.write([{ column: "state", key, value }], { sync: true });
    await db.close();
  });
  await cluster.untilReady(nodeId);
}

describe("damage in RocksDB's files", () => {
  it("makes a member give up its leadership and its clients, while it keeps voting", async () => {
    const cluster = await DamagedCluster.start(3);
    await cluster.write(["a"]);
    await cluster.restart(1);
    await cluster.untilReady(1);
    await cluster.members.change("TransferLeadership", (configurationIndex) =>
      raft.v1.TransferLeadershipRequest.encode({ configurationIndex, nodeId: 1 }).finish(),
    );
    // This puts the blocks into the cache, where RocksDB does not verify them again.
    expect(await cluster.get(1, "a")).toEqual(valueOf("a"));
    expect(await cluster.scrub(1)).toMatchObject({ passed: true });
    const undo = await damageTables(cluster, 1);

    expect(await cluster.scrub(1)).toMatchObject({ passed: false });
    const { damage } = await cluster.integrity(1);
    expect(damage).toMatchObject({ kind: "Permanent", stopped: false });
    expect(damage?.description).toMatch(/\d+\.sst is damaged; replace this member/);
    await eventually(async () => expect(await cluster.members.leader()).not.toBe(1));
    await eventually(async () => expect(await cluster.get(1, "a")).toMatchObject({ kind: "lost" }));
    expect((await cluster.members.node(1).status()).ready).toBe(false);

    // Its vote is needed while another member is down.
    const leader = await cluster.members.leader();
    await cluster.members.kill(leader === 2 ? 3 : 2);
    await cluster.members.put(leader, "b", "written with the damaged member's vote");

    // A restart alone does not make it healthy, but a scrub that passes does.
    await cluster.restart(1, undo);
    await cluster.caughtUp();
    expect(await cluster.members.node(1).status()).toMatchObject({ ready: false });
    await eventually(async () => {
      await cluster.scrub(1);
      expect((await cluster.integrity(1)).damage).toBeNull();
    });
    await cluster.untilReady(1);
    await eventually(async () => expect(await cluster.get(1, "a")).toEqual(valueOf("a")));
  });

  it("is reported with the member's ids if the database cannot be opened", async () => {
    const cluster = await DamagedCluster.start(2);
    await cluster.write(["a"]);
    const { storeId, clusterId } = await cluster.members.node(2).status();
    await cluster.restart(2);

    await cluster.restart(2, async () => void (await damageTables(cluster, 2)));

    const node = cluster.members.node(2);
    expect(await node.status()).toMatchObject({
      storeId,
      clusterId,
      nodeId: 2,
      ready: false,
      members: [],
    });
    expect((await cluster.integrity(2)).damage).toMatchObject({ kind: "Permanent", stopped: true });
    expect((await fetch(`http://${node.addresses.http}/livez`)).status).toBe(200);
    expect((await fetch(`http://${node.addresses.http}/readyz`)).status).toBe(503);
    const metrics = await (await fetch(`http://${node.addresses.http}/metrics`)).text();
    expect(metrics).toContain("raft_storage_damage_permanent 1");

    // The other member must not wait for a copy from this one.
    await cluster.damage(1, "a");
    await cluster.scrub(1);
    const { damage } = await cluster.untilDamage(1, "NoGoodCopy");
    expect(damage?.keys).toMatchObject([{ key: Buffer.from("a") }]);
  });

  it("does not stop a single member as long as it can write", async () => {
    const cluster = await DamagedCluster.start(1);
    await cluster.write(["a"]);
    await cluster.restart(1);
    await cluster.untilReady(1);
    await cluster.write(["b"]);
    await cluster.scrub(1);
    await damageTables(cluster, 1);

    expect(await cluster.scrub(1)).toMatchObject({ passed: false });

    const { damage } = await cluster.integrity(1);
    expect(damage?.description).toContain("do not delete its volume: restore the newest backup");
    expect((await cluster.members.node(1).status()).ready).toBe(true);
    expect(await cluster.get(1, "b")).toEqual(valueOf("b"));
  });
});

describe("a comparison of the members", () => {
  it("finds an index at which they are equal, while clients write", async () => {
    const cluster = await DamagedCluster.start(3);
    const stop = new AbortController();
    const writers = [1, 2, 3].map(async (nodeId) => {
      for (let at = 0; !stop.signal.aborted; at += 1) {
        await cluster.members.put(nodeId, `key ${at % 50}`, `value ${at}`);
      }
    });

    // On a busy machine, a member may lag too much to take part in a comparison.
    const outcomes: string[] = [];
    for (const nodeId of [1, 2]) {
      await eventually(async () => {
        outcomes.push((await cluster.compare(nodeId)).outcome);
        expect(outcomes.at(-1)).not.toBe("Incomplete");
      });
    }
    stop.abort();
    await Promise.all(writers);

    expect(outcomes.filter((outcome) => outcome !== "Incomplete")).toEqual(["Equal", "Equal"]);
    expect((await cluster.integrity(3)).lastComparison?.members).toHaveLength(3);
  });

  it("withdraws a member only if a majority of all voters has another state", async () => {
    const cluster = await DamagedCluster.start(3);
    await cluster.members.put(1, "small", "value 0");
    await cluster.caughtUp();
    await changeValue(cluster, 3, "3");
    await cluster.members.kill(2);

    // One against one is no majority.
    expect((await cluster.compare(1)).outcome).toBe("Different");
    expect((await cluster.members.node(3).status()).divergence).toBeNull();

    await cluster.members.start(2);
    await cluster.untilReady(2);
    expect((await cluster.compare(3)).outcome).toBe("Different");

    for (const isRestarted of [false, true]) {
      if (isRestarted) {
        await cluster.restart(3);
      }
      const { ready, divergence, notReadyReason } = await cluster.members.node(3).status();
      expect({ ready, differs: divergence?.stateDiffers }).toEqual({ ready: false, differs: true });
      expect(notReadyReason).toContain("differs from that of a majority");
      await eventually(async () =>
        expect(await cluster.get(3, "small")).toMatchObject({ kind: "lost" }),
      );
    }
    expect((await cluster.members.node(1).status()).divergence).toBeNull();
    await cluster.members.put(1, "after", "the others go on");
  });
});
