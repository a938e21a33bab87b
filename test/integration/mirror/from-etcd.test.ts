import { describe, expect, it } from "vitest";
import { etcdserverpb as pb } from "../../../src/gen/proto.js";
import { findEtcd } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import { freeAddress } from "../../support/free-port.ts";
import { fullOnly } from "../../support/full-only.ts";
import type { UserClient } from "../../support/user-client.ts";
import { MirrorSide, recordsOf, startEtcd } from "./mirror-stage.ts";

const etcd = findEtcd();
const ALARM = [pb.AlarmRequest, pb.AlarmResponse] as const;

async function disarm(client: UserClient): Promise<void> {
  const path = "etcdserverpb.Maintenance/Alarm";
  for (const { alarm, memberID } of (await client.call(path, ALARM, {})).alarms) {
    const action = pb.AlarmRequest.AlarmAction.DEACTIVATE;
    await client.call(path, ALARM, { action, alarm: alarm ?? null, memberID: memberID ?? 0 });
  }
}

describe.skipIf(etcd === null)("a mirror of an etcd (needs etcd)", () => {
  it("fences only after confirmation, and never again once it was stopped for the way back", async () => {
    const [{ endpoint, client }, target] = await Promise.all([
      startEtcd(etcd?.path ?? ""),
      MirrorSide.start(false),
    ]);
    await client.put("leased", "", await client.grant(7));
    await client.put("nearly the largest", "x".repeat(1.5 * 1024 * 1024 - 100));
    const mirror = await target.mirror("--from", endpoint);
    await mirror.shows({ reason: "Following", position: 3 });
    await expect(target.shared.connect().list()).rejects.toThrow("not supported for learner");
    expect((await target.run("kv", "get", "a")).stderr).toContain("it is receiving a copy");

    const unconfirmed = await target.run("promote");
    expect(unconfirmed.code).toBe(64);
    expect(unconfirmed.stderr).toMatch(/CORRUPT[^]*\/livez[^]*etcdctl alarm disarm/);
    const checked = await target.run("promote", "--dry-run", "--json");
    expect(JSON.parse(checked.stdout)).toMatchObject({ outcome: "checked" });
    await client.put("leased", "after the dry run", 7);
    await client.grant(8);

    await target.promote();
    const moved = target.shared.connect();
    expect(await recordsOf(moved)).toEqual(await recordsOf(client));
    expect((await moved.leases()).toSorted()).toEqual(["7", "8"]);
    expect((await target.run("promote", "--cancel")).stderr).toContain("too late");
    await disarm(client);
    await eventually(() => expect(client.delete("absent")).rejects.toThrow("corrupt cluster"));
    expect(await mirror.page("/metrics")).toContain('raft_mirror_phase{phase="Promoted"} 1');

    expect(await mirror.stop()).toContain("Promoted: the source was open for writes");
    await disarm(client);
    await (await target.mirror("--from", endpoint)).shows({ reason: "TargetNotEmpty" });
    expect((await target.run("promote", "--yes")).stdout).toContain("was already promoted");
    await client.put("back", "at the etcd");
  });

  it("names each mistake without touching the source, and continues once it is corrected", async () => {
    const [{ endpoint, client }, target] = await Promise.all([
      startEtcd(etcd?.path ?? ""),
      MirrorSide.start(true),
    ]);
    await client.put("/a/key", "x".repeat(2_000));
    await client.put("/b/key", "of a neighbour");
    const tenant = await target.shared.add({ name: "t", limits: { storageBytes: 1000 } });
    const { raftIndex } = await client.status();
    const mistakes = [
      ["SourceUnreachable", "--tenant=t", "--from", await freeAddress()],
      ["SourceUnreachable", "--tenant=t", "--from", `https://${endpoint}`],
      ["SourceEmpty", "--tenant=t", "--from", endpoint, "--from-prefix=/c/"],
      ["SourceRefused", "--tenant=t", "--from", endpoint, "--from-tenant=a"],
      ["TargetRefused", "--tenant=u", "--from", endpoint],
      ["SourceChanged", "--tenant=t", ...target.asSource],
    ];
    await Promise.all(
      mistakes.map(async ([reason, ...args]) => {
        const wrong = await target.mirror(...args);
        await wrong.shows({ isHealthy: false, reason });
        await wrong.stop();
      }),
    );

    await tenant.put("own", "key");
    const mirror = await target.mirror("--tenant=t", "--from", endpoint, "--from-prefix=/a/");
    await mirror.shows({ reason: "TargetNotEmpty" });
    await tenant.delete("own");
    await mirror.shows({ reason: "TargetTooSmall" });
    await target.shared.users.put({ name: "t", limits: { storageBytes: 100_000 } });
    await mirror.shows({ reason: "Following" });
    expect((await target.run("promote", "--tenant=t", "--yes")).stdout).toContain(
      "clients-stopped",
    );
    await target.promote("--tenant=t", "--clients-stopped");
    expect(await tenant.list()).toEqual([`/a/key=${"x".repeat(2_000)}`]);
    expect((await client.status()).raftIndex).toBe(raftIndex);

    await client.put("/a/late", "write");
    await mirror.shows({ phase: "Promoted", reason: "SourceWritten" });
  });

  it("completes its first copy although the source compacts meanwhile", async () => {
    const [{ endpoint, client }, target] = await Promise.all([
      startEtcd(etcd?.path ?? ""),
      MirrorSide.start(false),
    ]);
    for (let at = 0; at < 40; at += 1) {
      await client.put(`key/${at}`, "x".repeat(100_000));
    }
    const mirror = await target.mirror("--from", endpoint, "--copy-rate-mib=1");
    await mirror.shows({ message: expect.stringMatching(/^read \d|^following/) });
    await client.delete("key/0");
    await client.put("key/9", "new");
    const codecs = [pb.CompactionRequest, pb.CompactionResponse] as const;
    await client.call("etcdserverpb.KV/Compact", codecs, { revision: 43 });
    await mirror.shows({ reason: "Following", position: 43 });
    await target.promote();

    expect(await recordsOf(target.shared.connect())).toEqual(await recordsOf(client));
  });

  fullOnly?.it(
    "catches up with more than one response can hold, and can be discarded",
    async () => {
      const [{ endpoint, client }, target] = await Promise.all([
        startEtcd(etcd?.path ?? ""),
        MirrorSide.start(false),
      ]);
      const first = await target.mirror("--from", endpoint);
      await first.shows({ reason: "Following" });
      await first.stop();
      for (let at = 0; at < 20; at += 1) {
        await client.put(`large/${at}`, "x".repeat(1_200_000));
      }
      const second = await target.mirror("--from", endpoint, "--copy-rate-mib=3");
      await second.shows({ reason: "Following", position: 21 });
      const startedMs = performance.now();
      expect(await target.run("promote", "--dry-run")).toMatchObject({ code: 0 });
      // Reading 24 MB at 3 MiB a second takes 7.6 seconds, however fast the machine is.
      expect(performance.now() - startedMs).toBeGreaterThan(7500);
      await second.stop();

      const discarded = await target.run("reopen", "--discard", "--yes");
      expect(discarded).toMatchObject({ code: 0, stderr: expect.stringContaining("All 20 keys") });
      expect(await target.shared.connect().list()).toEqual([]);
    },
  );

  it("fences a lost source even if the mirror was down during the failover", async () => {
    const [{ endpoint, client }, target] = await Promise.all([
      startEtcd(etcd?.path ?? ""),
      MirrorSide.start(false),
    ]);
    await client.put("copied", "");
    const first = await target.mirror("--from", endpoint);
    await first.shows({ reason: "Following" });
    await first.stop();
    await client.put("lost", "");
    await target.promote("--source-is-gone");

    await (await target.mirror("--from", endpoint)).shows({ reason: "SourceWritten" });
    await expect(client.put("late", "")).rejects.toThrow("corrupt cluster");
  });
});
