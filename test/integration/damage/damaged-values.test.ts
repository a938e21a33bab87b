import { rm, truncate } from "node:fs/promises";
import { describe, expect, it } from "vitest";
import { etcdserverpb, raft } from "../../../src/gen/proto.js";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import type { RaftCluster } from "../../support/raft-cluster.ts";
import { startCluster } from "../../support/test-members.ts";
import { WatchClient } from "../../support/watch-client.ts";
import { DamageProbe, valueOf } from "./damage-probe.ts";

const ALL = [1, 2, 3];
const keysOf = (count: number): string[] => Array.from({ length: count }, (_, at) => `k${at}`);

async function compactLog(cluster: RaftCluster, nodeId: number): Promise<void> {
  await cluster.node(nodeId).admin("Snapshot", new Uint8Array(0), Boolean);
}

describe("a damaged value in a cluster of three", () => {
  it("is repaired on all members at once, under writes, with no restart and no wrong response", async () => {
    const cluster = await startCluster({ size: 3 });
    const probe = new DamageProbe(cluster);
    const keys = keysOf(12);
    await probe.write(keys);
    for (const [at, key] of keys.entries()) {
      await probe.damage(ALL[at % 3]!, key);
    }

    const writing = probe.write(keysOf(20).map((key) => `new ${key}`));
    for (const nodeId of ALL) {
      // Reading one value is enough, because the member then checks the rest of its file.
      const key = keys[nodeId - 1]!;
      await eventually(async () => {
        const answer = await probe.get(nodeId, key);
        expect(answer instanceof Buffer || answer).toBe(true);
      });
      expect(await probe.get(nodeId, key)).toEqual(valueOf(key));
    }
    await writing;

    for (const nodeId of ALL) {
      await eventually(async () => {
        expect(await probe.integrity(nodeId)).toMatchObject({ repairedValues: 4, damage: null });
      });
      for (const key of keys) {
        expect(await probe.find(nodeId, key), `${key} on node ${nodeId}`).not.toBeNull();
      }
      expect(cluster.node(nodeId).child.exitCode).toBeNull();
    }
    expect((await probe.compare(1)).outcome).toBe("Equal");
  });

  it("is repaired for each kind of reader", async () => {
    const cluster = await startCluster({ size: 3 });
    const probe = new DamageProbe(cluster);
    await probe.write(["applied", "watched", "old", "entry"]);
    const oldRevision = (await cluster.node(2).status()).revision;
    await probe.write(["old"], " 2");
    await probe.write(["old"], " 3");

    // An entry that needs the value waits, and then has the same result as on the other members.
    await probe.damage(2, "applied");
    const put = await probe.put(2, {
      key: Buffer.from("applied"),
      ignoreValue: true,
      prevKv: true,
    });
    expect(
      put.kind === "answered" && etcdserverpb.PutResponse.decode(put.message).prevKv?.value,
    ).toEqual(valueOf("applied"));
    await probe.untilDamage(2, null);

    // A watch gets the previous value or a retryable error, and misses no event.
    await probe.scrub(2);
    const startRevision = (await cluster.node(2).status()).revision + 1;
    const { client } = cluster.node(2).addresses;
    const live = WatchClient.connect(client, { hasOwnConnection: true });
    live.create({ key: "watched", prevKv: true });
    await live.receive();
    await probe.damage(2, "watched");
    await probe.put(1, { key: Buffer.from("watched"), value: Buffer.from("small") });
    const response = await live.receive().catch(async (error: unknown) => {
      expect(error).toMatchObject({ code: RPC_CODE.UNAVAILABLE });
      await probe.scrub(2);
      const again = WatchClient.connect(client, { hasOwnConnection: true });
      again.create({ key: "watched", prevKv: true, startRevision });
      await again.receive();
      const events = await again.receive();
      await again.leave();
      return events;
    });
    await live.leave();
    expect(response?.events[0]?.prevKv?.value).toEqual(valueOf("watched"));

    // After a repair, the member checks the rest of the file, and could repair the next damage
    // before the scrub that must count it. A scrub ends only after that check.
    await probe.scrub(2);

    // Nobody reads an old version, so only a scrub finds it. Newer versions are damaged elsewhere.
    await probe.damage(2, "old");
    await probe.damage(1, "old 2");
    await probe.damage(3, "old 3");
    expect(await probe.scrub(2)).toMatchObject({ passed: true, damagedValues: 1 });
    expect(await probe.get(2, "old", oldRevision)).toEqual(valueOf("old"));

    // The bytes before a value belong only to its log entry.
    await probe.damage(2, "entry", -2);
    expect(await probe.scrub(2)).toMatchObject({ passed: true, damagedValues: 1 });
    expect(await probe.scrub(2)).toMatchObject({ passed: true, damagedValues: 0 });
    expect((await probe.compare(2)).outcome).toBe("Equal");
  });

  it("is restored with its whole file, if that is missing or cut short at a start", async () => {
    const cluster = await startCluster({ size: 3 });
    const probe = new DamageProbe(cluster);
    await probe.write(["a", "b"]);
    await cluster.restart(3);
    await probe.write(["c", "d"]);
    await compactLog(cluster, 3);
    const [first, last] = await probe.files(3, ".values");

    await cluster.restart(3, async () => {
      await truncate(first!, 10_000);
      await rm(last!);
    });
    await cluster.node(3).ready();
    // New values must not get the number of the missing file.
    await probe.write(["e"]);

    await eventually(async () => {
      for (const key of ["a", "b", "c", "d", "e"]) {
        expect(await probe.find(3, key), key).not.toBeNull();
      }
    });
    expect((await probe.find(3, "e"))?.file).not.toBe(last);
    expect(await probe.scrub(3)).toMatchObject({ passed: true });
  });

  it("is repaired from a member that has received a snapshot, and on such a member", async () => {
    const cluster = await startCluster();
    const probe = new DamageProbe(cluster);
    await probe.write(["a", "b"]);
    await probe.write(["a"], " 2");
    await compactLog(cluster, 1);
    await cluster.add(2);
    await cluster.allApplied();

    for (const name of ["a", "a 2", "b"]) {
      await probe.damage(1, name);
    }
    expect(await probe.scrub(1)).toMatchObject({ passed: true, damagedValues: 3 });
    for (const name of ["a", "a 2", "b"]) {
      await probe.damage(2, name);
    }
    expect(await probe.scrub(2)).toMatchObject({ passed: true, damagedValues: 3 });
    expect((await probe.compare(2)).outcome).toBe("Equal");
  });

  it("in the log of a leader delays a member that lags, but stops nobody", async () => {
    const cluster = await startCluster({ size: 3 });
    const probe = new DamageProbe(cluster);
    await cluster.kill(3);
    await probe.write(keysOf(6));
    await probe.damage(1, "k2", -2);
    await probe.damage(2, "k4", -2);

    await cluster.start(3);
    await cluster.allApplied();

    expect(await probe.get(3, "k2")).toEqual(valueOf("k2"));
    expect(await probe.get(3, "k4")).toEqual(valueOf("k4"));
    expect(ALL.map((nodeId) => cluster.node(nodeId).child.exitCode)).toEqual([null, null, null]);
  });

  fullOnly?.it(
    "keeps writes that would need it out of the log if all members have the same damage",
    async () => {
      const cluster = await startCluster({ size: 3 });
      const probe = new DamageProbe(cluster);
      await probe.write(["lost"]);
      for (const nodeId of ALL) {
        await probe.damage(nodeId, "lost");
      }
      await probe.scrub(1);
      await probe.untilDamage(1, "NoGoodCopy");

      // The next attempts get no answer from this member, which must not make the value look
      // repairable.
      await cluster.kill(3);
      await probe.scrub(1);

      expect((await probe.integrity(1)).damage?.kind).toBe("NoGoodCopy");
      expect(await probe.put(1, { key: Buffer.from("lost"), prevKv: true })).toMatchObject({
        code: RPC_CODE.FAILED_PRECONDITION,
      });
      await probe.write(["other"]);
    },
  );

  it("stops a member that needs it after all others have removed it", async () => {
    const cluster = await startCluster({ size: 3 });
    const probe = new DamageProbe(cluster);
    await probe.write(["gone"]);
    await compactLog(cluster, 3);
    await cluster.kill(3, "SIGTERM");
    await probe.damage(3, "gone");
    const leader = await cluster.leader();
    await probe.put(leader, { key: Buffer.from("gone"), value: Buffer.from("x"), prevKv: true });
    const { revision } = await cluster.node(leader).status();
    const compaction = etcdserverpb.CompactionRequest.encode({ revision, physical: true });
    expect((await probe.call(leader, "Compact", compaction.finish())).kind).toBe("answered");
    await cluster.allApplied();

    await cluster.start(3);
    const { damage } = await probe.untilDamage(3, "Permanent");

    expect(damage).toMatchObject({
      stopped: true,
      description: expect.stringContaining("already removed"),
    });
    expect(await cluster.node(3).status()).toMatchObject({
      ready: false,
      revision: revision - 1,
    });
    const stopped = cluster.node(3);
    await cluster.kill(3, "SIGTERM");
    expect((await stopped.exited).code).toBe(0);
  });
});

describe("a damaged value on a single member", () => {
  it("is reported with its key, remembered, and stops nothing else", async () => {
    const cluster = await startCluster();
    const probe = new DamageProbe(cluster);
    await probe.write(["bad", "good"]);
    await probe.damage(1, "bad");

    expect(await probe.get(1, "bad")).toMatchObject({
      kind: "failed",
      code: RPC_CODE.UNAVAILABLE,
      message: expect.stringMatching(/^a stored value is damaged: \D+$/),
    });
    expect(await probe.scrub(1)).toMatchObject({ passed: false });
    await cluster.restart(1);
    const { damage, lastScrub } = await probe.untilDamage(1, "NoGoodCopy");
    await cluster.node(1).ready();

    expect(lastScrub?.passed).toBe(false);
    expect(damage?.keys).toEqual([{ key: Buffer.from("bad"), modRevision: 2 }]);
    expect(damage?.description).toContain("restore a backup of revision 2 or later");
    expect(await probe.get(1, "good")).toEqual(valueOf("good"));

    // Such a write could be neither applied nor skipped, so it must not reach the log.
    const key = Buffer.from("bad");
    expect(await probe.put(1, { key, prevKv: true })).toMatchObject({
      code: RPC_CODE.FAILED_PRECONDITION,
    });
    await probe.write(["bad"], " again");
    const watch = WatchClient.connect(cluster.node(1).addresses.client, {
      hasOwnConnection: true,
    });
    watch.create({ key: "bad", startRevision: 3 });
    await watch.receive();
    expect((await watch.receive())?.events[0]?.kv?.value).toEqual(valueOf("bad again"));
    await watch.leave();
    expect((await probe.put(1, { key, prevKv: true })).kind).toBe("answered");
    const { revision } = await cluster.node(1).status();
    const compaction = etcdserverpb.CompactionRequest.encode({ revision, physical: true });
    await probe.call(1, "Compact", compaction.finish());

    expect(await probe.scrub(1)).toMatchObject({ passed: true });
    expect((await probe.integrity(1)).damage).toBeNull();
  });

  it("fails no call that does not need it, and such a call does not halt the member", async () => {
    const cluster = await startCluster();
    const probe = new DamageProbe(cluster);
    await probe.write(["a", "bad", "c"]);
    await probe.damage(1, "bad");
    await probe.scrub(1);
    await probe.untilDamage(1, "NoGoodCopy");
    const key = Buffer.from("bad");
    const all = { key: Buffer.from("a"), rangeEnd: Buffer.from("z") };
    const requestPut = { key: Buffer.from("other"), value: Buffer.from("1") };
    const writeAndRead = (requestRange: etcdserverpb.RangeRequest.$Shape): Promise<unknown> => {
      const success = [{ requestPut }, { requestRange }];
      return probe.call(1, "Txn", etcdserverpb.TxnRequest.encode({ success }).finish());
    };

    expect(await writeAndRead({ key })).toMatchObject({ code: RPC_CODE.FAILED_PRECONDITION });
    for (const range of [
      { key, countOnly: true },
      { ...all, keysOnly: true },
      { ...all, minModRevision: 4 },
    ]) {
      expect(await writeAndRead(range)).toMatchObject({ kind: "answered" });
    }
    await probe.write(["bad"], " again");
    // This count passes the damaged value on its way back through the history.
    expect(await writeAndRead({ ...all, countOnly: true, revision: 3 })).toMatchObject({
      kind: "answered",
    });
    expect((await probe.put(1, requestPut)).kind).toBe("answered");
  });

  it("refuses a wrong id and a wrong schedule", async () => {
    const cluster = await startCluster();
    const probe = new DamageProbe(cluster);
    const checkSchedule = { intervalSeconds: 5 };
    const request = raft.v1.StatusRequest.encode({ checkSchedule }).finish();

    expect(await probe.startCheck(1, "StartScrub", "")).toMatchObject({
      code: RPC_CODE.INVALID_ARGUMENT,
      message: "id must have 1 to 128 characters, found 0",
    });
    expect(await cluster.node(1).admin("Status", request, Boolean)).toBeNull();
  });
});
