import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { etcdserverpb as pb, raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import type { UserClient } from "../../support/user-client.ts";
import { MirrorSide, recordsOf } from "./mirror-stage.ts";

const CLOSED = "not supported for learner";

async function grant(client: UserClient, lease: { ID: number; TTL: number }): Promise<void> {
  const codecs = [pb.LeaseGrantRequest, pb.LeaseGrantResponse] as const;
  await client.call("etcdserverpb.Lease/LeaseGrant", codecs, lease);
}

describe("a mirror of a RaftCluster", () => {
  it("brings users and tenants to a standby that is as well protected, and back", async () => {
    const [east, west] = await Promise.all([MirrorSide.start(true), MirrorSide.start(false)]);
    await east.shared.users.put({ name: "t" }, { password: "secret" });
    const before = await east.shared.logIn("t", "secret");
    await before.put("key", "value", await before.grant(5));
    const records = await recordsOf(before);
    const mirror = await west.mirror(...east.asSource);
    await mirror.shows({ reason: "TargetLessProtected" });
    await west.shared.users.setMode(raft.v1.AuthMode.AUTH_MODE_REQUIRE);
    await mirror.shows({ reason: "Following" });
    await expect(west.shared.users.put({ name: "u" })).rejects.toThrow("copies its users");
    const watch = before.watch();
    watch.create({ key: "key" });
    await watch.receive();

    await west.promote();
    await expect(watch.receive()).rejects.toThrow("a mirror has fenced it");
    await expect(before.list()).rejects.toThrow(CLOSED);
    await expect(east.shared.root.put("a", "b")).rejects.toThrow(CLOSED);
    expect(await east.run("snapshot", "save", `${east.folder}/fenced`)).toMatchObject({ code: 0 });
    const after = await west.shared.logIn("t", "secret");
    expect(await recordsOf(after)).toEqual(records);
    expect(await after.leases()).toEqual(["5"]);

    await after.put("key", "in the west");
    const back = await east.mirror("back", ...west.asSource);
    await back.shows({ reason: "Following" });
    await east.promote("back");
    await mirror.shows({ message: expect.stringContaining("can be deleted") });
    const resumed = before.watch();
    resumed.create({ key: "key", startRevision: 2 });
    await resumed.receive();
    expect((await resumed.receive())?.events).toHaveLength(2);
    await resumed.leave();
  });

  it("copies nothing if it was promoted before, whatever the target remembers", async () => {
    const [old, next] = await Promise.all([MirrorSide.start(true), MirrorSide.start(true)]);
    await old.shared.root.put("outdated", "value");

    await (await next.mirror(...old.asSource, "--promoted")).shows({ reason: "PromotionLost" });

    expect(await next.shared.root.list()).toEqual([]);
  });

  it("moves one tenant while its neighbours work, and can reopen the original", async () => {
    const [old, next] = await Promise.all([MirrorSide.start(true), MirrorSide.start(true)]);
    const [tenant, neighbour] = [
      await old.shared.add({ name: "t" }),
      await old.shared.add({ name: "n" }),
    ];
    const moved = await next.shared.add({ name: "t2" });
    await tenant.put("key", "value");
    const ofAll = await next.mirror(...old.asSource, "--tenant=t2");
    await ofAll.shows({ reason: "SourceHasTenants" });
    await ofAll.stop();
    const mirror = await next.mirror(...old.asSource, "--from-tenant=t", "--tenant=t2");
    await mirror.shows({ reason: "Following" });
    const seen = (await neighbour.put("key", "other")).header?.revision ?? 0;

    await next.promote("--tenant=t2");
    await expect(tenant.put("key", "late")).rejects.toThrow(CLOSED);
    await neighbour.put("key", "still works");
    const { tenants } = await old.shared.users.list();
    expect(tenants.map(({ closedAs }) => closedAs)).toEqual(["", "fenced"]);
    expect(await moved.list()).toEqual(["key=value"]);
    const watch = moved.watch();
    watch.create({ key: "key", startRevision: seen + 1 });
    await watch.receive();
    expect((await watch.receive())?.compactRevision).toBeGreaterThan(seen + 1);
    await watch.leave();

    await mirror.stop();
    const reopened = await old.run("reopen", "--tenant=t", "--yes");
    expect(reopened.stderr).toContain("both copies will accept writes");
    await tenant.put("key", "back");
  });

  it("catches up with a prefix whose tenant was restored while it was stopped", async () => {
    const [old, next] = await Promise.all([MirrorSide.start(true), MirrorSide.start(false)]);
    const { root } = old.shared;
    const tenant = await old.shared.add({ name: "t" });
    const file = join(old.folder, "saved");
    await tenant.put("key", "saved", await tenant.grant(1));
    expect(await old.run("tenant", "save", "t", file)).toMatchObject({ code: 0 });
    const { header } = await tenant.put("key", "newer", 1);
    const args = [...old.asSource, "--from-prefix=tenants/t/"];
    const first = await next.mirror(...args);
    await first.shows({ reason: "Following", position: header?.revision });
    await first.stop();

    expect(await old.run("tenant", "restore", "t", file, "--yes")).toMatchObject({ code: 0 });
    const position = (await tenant.put("later", "")).header?.revision ?? 0;
    await root.compact(position, { physical: true });

    await (await next.mirror(...args)).shows({ reason: "Following", position });
    await next.promote("--clients-stopped", "--accept-weaker-target");
    expect(await next.shared.root.list()).toEqual(await root.list());
  });

  it("keeps the leases of a closed tenant, and lets them expire once it is open", async () => {
    const cluster = await MirrorSide.start(true);
    const { root } = cluster.shared;
    const tenant = await cluster.shared.add({ name: "t" });
    const { CloseSpaceRequest, CopyToSpaceRequest, SpaceChangeResponse } = raft.v1;
    const keyspace = "tenants/t/";
    await root.call("raft.v1.Spaces/Close", [CloseSpaceRequest, SpaceChangeResponse], {
      space: keyspace,
      state: "target",
    });
    await root.call("raft.v1.Spaces/Copy", [CopyToSpaceRequest, SpaceChangeResponse], {
      space: keyspace,
      attempt: 1,
      part: "whole",
      leases: [{ ID: 5, ttl: 1 }],
    });
    await grant(root, { ID: 6, TTL: 2 });
    await eventually(async () => expect(await root.leases()).not.toContain("6"));
    expect(await root.leases()).toHaveLength(1);
    await expect(
      tenant.call("raft.v1.Spaces/Close", [CloseSpaceRequest, SpaceChangeResponse], {
        state: "fenced",
      }),
    ).rejects.toThrow("permission denied");

    const reopen = ["reopen", "--tenant=t", "--yes"];
    expect(await cluster.run(...reopen)).toMatchObject({
      code: 78,
      stderr: expect.stringMatching(/may be incomplete.*run: .* --yes --accept-data-loss$/ms),
    });
    await expect(tenant.leases()).rejects.toThrow("not supported for learner");
    expect(await cluster.run(...reopen, "--accept-data-loss")).toMatchObject({ code: 0 });
    await eventually(async () => expect(await tenant.leases()).toEqual([]));
  });
});
