import { describe, expect, it } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { latestKey } from "../../../src/state-machine/kv/rows/layout.ts";
import { raftKey, rowKey } from "../../../src/storage/key-layout.ts";
import { shareMemory } from "../../../src/storage/rocksdb/memory-budget.ts";
import { decodeLogBounds } from "../../../src/storage/record-codec.ts";
import { RocksDb } from "../../../src/storage/rocksdb/rocksdb-binding.ts";
import { eventually } from "../../support/eventually.ts";
import { fetchPage, pageText } from "../../support/fetch-page.ts";
import type { RaftCluster } from "../../support/raft-cluster.ts";
import { startCluster } from "../../support/test-members.ts";
import { DamageProbe, flipBit, valueOf } from "./damage-probe.ts";

/** Damages the first block of each table file, and returns a function that undoes that. */
async function damageTables(probe: DamageProbe, nodeId: number): Promise<() => Promise<void>> {
  const tables = await probe.files(nodeId, ".sst");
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
async function changeValue(cluster: RaftCluster, nodeId: number, last: string): Promise<void> {
  await cluster.restart(nodeId, async () => {
    const path = cluster.dataFolder(nodeId);
    const columns = shareMemory(16 * 1024 * 1024, { volumeBytes: Infinity });
    const db = await RocksDb.open({ path, columns });
    const { generation } = decodeLogBounds(db.get("default", raftKey("logBounds"))!);
    const key = rowKey(generation, latestKey(Buffer.from("small")));
    const value = Buffer.concat([db.get("state", key)!.subarray(0, -1), Buffer.from(last)]);
    db.write([{ column: "state", key, value }], { sync: true });
    await db.close();
  });
  await cluster.node(nodeId).ready();
}

describe("damage in RocksDB's files", () => {
  it("makes a member give up its leadership and its clients, while it keeps voting", async () => {
    const cluster = await startCluster({ size: 3 });
    const probe = new DamageProbe(cluster);
    await probe.write(["a"]);
    await cluster.restart(1);
    await cluster.node(1).ready();
    await cluster.change("TransferLeadership", (configurationIndex) =>
      raft.v1.TransferLeadershipRequest.encode({ configurationIndex, nodeId: 1 }).finish(),
    );
    // This puts the blocks into the cache, where RocksDB does not verify them again.
    expect(await probe.get(1, "a")).toEqual(valueOf("a"));
    expect(await probe.scrub(1)).toMatchObject({ passed: true });
    const undo = await damageTables(probe, 1);

    expect(await probe.scrub(1)).toMatchObject({ passed: false });
    const { damage } = await probe.integrity(1);
    expect(damage).toMatchObject({ kind: "Permanent", stopped: false });
    expect(damage?.description).toMatch(/\d+\.sst is damaged; replace this member/);
    await eventually(async () => expect(await cluster.leader()).not.toBe(1));
    await eventually(async () => expect(await probe.get(1, "a")).toMatchObject({ kind: "lost" }));
    expect((await cluster.node(1).status()).ready).toBe(false);

    // Its vote is needed while another member is down.
    const leader = await cluster.leader();
    await cluster.kill(leader === 2 ? 3 : 2);
    await cluster.put(leader, "b", "written with the damaged member's vote");

    // A restart alone does not make it healthy, but a scrub that passes does.
    await cluster.restart(1, undo);
    await cluster.allApplied();
    expect(await cluster.node(1).status()).toMatchObject({ ready: false });
    await eventually(async () => {
      await probe.scrub(1);
      expect((await probe.integrity(1)).damage).toBeNull();
    });
    await cluster.node(1).ready();
    await eventually(async () => expect(await probe.get(1, "a")).toEqual(valueOf("a")));
  });

  it("is reported with the member's ids if the database cannot be opened", async () => {
    const cluster = await startCluster({ size: 2 });
    const probe = new DamageProbe(cluster);
    await probe.write(["a"]);
    const { storeId, clusterId } = await cluster.node(2).status();
    await cluster.restart(2);

    await cluster.restart(2, async () => {
      await damageTables(probe, 2);
    });

    const node = cluster.node(2);
    expect(await node.status()).toMatchObject({
      storeId,
      clusterId,
      nodeId: 2,
      ready: false,
      members: [],
    });
    expect((await probe.integrity(2)).damage).toMatchObject({ kind: "Permanent", stopped: true });
    expect((await fetchPage(`http://${node.addresses.http}/livez`)).status).toBe(200);
    expect((await fetchPage(`http://${node.addresses.http}/readyz`)).status).toBe(503);
    const metrics = await pageText(`http://${node.addresses.http}/metrics`);
    expect(metrics).toContain("raft_storage_damage_permanent 1");

    // The other member must not wait for a copy from this one.
    await probe.damage(1, "a");
    await probe.scrub(1);
    const { damage } = await probe.untilDamage(1, "NoGoodCopy");
    expect(damage?.keys).toMatchObject([{ key: Buffer.from("a") }]);
  });

  it("does not stop a single member as long as it can write", async () => {
    const cluster = await startCluster();
    const probe = new DamageProbe(cluster);
    await probe.write(["a"]);
    await cluster.restart(1);
    await cluster.node(1).ready();
    await probe.write(["b"]);
    await probe.scrub(1);
    await damageTables(probe, 1);

    expect(await probe.scrub(1)).toMatchObject({ passed: false });

    const { damage } = await probe.integrity(1);
    expect(damage?.description).toContain("do not delete its volume: restore the newest backup");
    expect((await cluster.node(1).status()).ready).toBe(true);
    expect(await probe.get(1, "b")).toEqual(valueOf("b"));
  });
});

describe("a comparison of the members", () => {
  it("finds an index at which they are equal, while clients write", async () => {
    const cluster = await startCluster({ size: 3 });
    const probe = new DamageProbe(cluster);
    const stop = new AbortController();
    const writers = [1, 2, 3].map(async (nodeId) => {
      for (let at = 0; !stop.signal.aborted; at += 1) {
        await cluster.put(nodeId, `key ${at % 50}`, `value ${at}`);
      }
    });

    // On a busy machine, a member may lag too much to take part in a comparison.
    const outcomes: string[] = [];
    for (const nodeId of [1, 2]) {
      await eventually(async () => {
        outcomes.push((await probe.compare(nodeId)).outcome);
        expect(outcomes.at(-1)).not.toBe("Incomplete");
      });
    }
    stop.abort();
    await Promise.all(writers);

    expect(outcomes.filter((outcome) => outcome !== "Incomplete")).toEqual(["Equal", "Equal"]);
    expect((await probe.integrity(3)).lastComparison?.members).toHaveLength(3);
  });

  it("withdraws a member only if a majority of all voters has another state", async () => {
    const cluster = await startCluster({ size: 3 });
    const probe = new DamageProbe(cluster);
    await cluster.put(1, "small", "value 0");
    await cluster.allApplied();
    await changeValue(cluster, 3, "3");
    await cluster.kill(2);

    // One against one is no majority.
    expect((await probe.compare(1)).outcome).toBe("Different");
    expect((await cluster.node(3).status()).divergence).toBeNull();

    await cluster.start(2);
    await cluster.node(2).ready();
    expect((await probe.compare(3)).outcome).toBe("Different");

    for (const isRestarted of [false, true]) {
      if (isRestarted) {
        await cluster.restart(3);
      }
      const { ready, divergence, notReadyReason } = await cluster.node(3).status();
      expect({ ready, differs: divergence?.stateDiffers }).toEqual({ ready: false, differs: true });
      expect(notReadyReason).toContain("differs from that of a majority");
      await eventually(async () =>
        expect(await probe.get(3, "small")).toMatchObject({ kind: "lost" }),
      );
    }
    expect((await cluster.node(1).status()).divergence).toBeNull();
    await cluster.put(1, "after", "the others go on");
  });
});
