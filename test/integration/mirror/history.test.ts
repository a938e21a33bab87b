import { describe, expect, it, onTestFinished } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { HELD_HISTORY_HEADER } from "../../../src/model/history-holds.ts";
import { findEtcd } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import { pageText } from "../../support/fetch-page.ts";
import { latin1, UserClient } from "../../support/user-client.ts";
import { MirrorSide, startEtcd } from "./mirror-stage.ts";

const etcd = findEtcd();

/** Starts a cluster with users that keeps 1,000 revisions, as the operator would tell it to. */
async function startWithShortHistory(): Promise<MirrorSide> {
  const cluster = await MirrorSide.start(true);
  await tell(cluster, { historyBounds: { maxRevisions: 1000 } });
  return cluster;
}

async function tell(
  { shared }: MirrorSide,
  settings: raft.v1.StatusRequest.$Properties,
): Promise<void> {
  const request = raft.v1.StatusRequest.encode(settings).finish();
  await eventually(async () =>
    expect(await shared.node.admin("Status", request, Boolean)).toBe(true),
  );
}

async function write(client: UserClient, count: number, value = "v"): Promise<number> {
  for (let done = 0; done < count; done += 100) {
    await Promise.all(Array.from({ length: 100 }, (_, at) => client.put(`k${at % 4}`, value)));
  }
  return (await client.put("last", "")).header?.revision ?? 0;
}

async function metric({ shared }: MirrorSide, name: string): Promise<number> {
  const page = await pageText(`http://${shared.node.addresses.http}/metrics`);
  return Number(new RegExp(`^raft_kv_${name} (\\S+)$`, "m").exec(page)?.[1]);
}

async function reaches(cluster: MirrorSide, name: string, value: number): Promise<void> {
  await eventually(async () => expect(await metric(cluster, name)).toBe(value));
}

async function hold(client: UserClient, request: raft.v1.HoldRequest.$Properties): Promise<void> {
  await client.call("raft.v1.Holds/Hold", [raft.v1.HoldRequest, raft.v1.HoldResponse], request);
}

describe("the history of a mirror's source", () => {
  it("is kept for the stopped mirror of a tenant, and released by the promotion", async () => {
    const [old, next] = await Promise.all([startWithShortHistory(), MirrorSide.start(true)]);
    const tenant = await old.shared.add({ name: "t" });
    const moved = await next.shared.add({ name: "t" });
    await tenant.put("first", "1");
    const args = [...old.asSource, "--from-tenant=t", "--tenant=t"];
    const first = await next.mirror(...args);
    await first.shows({ reason: "Following" });
    await reaches(old, "history_holds", 1);
    await first.stop();
    const position = await write(tenant, 1200);
    await eventually(async () => expect(await metric(old, "held_revisions")).toBeGreaterThan(100));
    expect(await metric(old, "compacted_revision")).toBeLessThanOrEqual(2);

    const second = await next.mirror(...args);
    await second.shows({ reason: "Following", position });
    await reaches(old, "compacted_revision", 200);
    await next.promote("--tenant=t");
    await reaches(old, "history_holds", 0);
    expect(await moved.list("first", "")).toEqual(["first=1"]);
    expect(await metric(next, "compacted_revision")).toBeLessThanOrEqual(0);
  });

  it("is kept for a stopped mirror although root compacts it, but only for the mirror", async () => {
    const [old, next] = await Promise.all([MirrorSide.start(true), MirrorSide.start(true)]);
    const { root } = old.shared;
    const tenant = await old.shared.add({ name: "t" });
    const first = await next.mirror(...old.asSource);
    await first.shows({ reason: "Following", position: await write(root, 100) });
    await reaches(old, "history_holds", 1);
    await first.stop();
    const [middle, position] = [await write(root, 100), await write(root, 100)];
    await root.compact(position);
    await eventually(async () => expect(await metric(old, "held_revisions")).toBeGreaterThan(200));

    const range = { key: latin1("last"), revision: middle };
    const asking = ({ address, login }: UserClient): UserClient => {
      const headers = { ...login.headers, [HELD_HISTORY_HEADER]: "1" };
      const client = new UserClient(address, { ...login, headers });
      onTestFinished(() => client.close());
      return client;
    };
    const holder = asking(root);
    await expect(root.range(range)).rejects.toThrow("has been compacted");
    await expect(asking(tenant).range(range)).rejects.toThrow("has been compacted");
    expect((await holder.range(range)).kvs[0]?.modRevision).toBe(middle);
    const watch = root.watch();
    watch.create({ key: "last", startRevision: middle });
    await watch.receive();
    expect(await watch.receive()).toMatchObject({ canceled: true, compactRevision: position });
    await watch.leave();

    const second = await next.mirror(...old.asSource);
    await second.shows({ reason: "Following", position });
    await reaches(old, "held_revisions", 0);
    expect(await second.stop()).not.toMatch(/again|Copying/);
    await eventually(() => expect(holder.range(range)).rejects.toThrow("compacted"));

    await root.compact(await write(root, 100), { physical: true });
    const held = { ...range, revision: position };
    await expect(holder.range(held)).rejects.toThrow("has been compacted");
  });

  it("is only held by root, and neither delays a Compact nor fills a tenant", async () => {
    const cluster = await startWithShortHistory();
    const { shared } = cluster;
    const request = { name: "dead", revisions: [1] };
    await shared.users.setMode(raft.v1.AuthMode.AUTH_MODE_ALLOW);
    await expect(hold(shared.connect(), request)).rejects.toThrow("permission denied");
    const tenant = await shared.add({ name: "t", limits: { storageBytes: 3_000_000 } });
    await expect(hold(tenant, request)).rejects.toThrow("permission denied");
    await expect(hold(shared.root, { name: "a b", revisions: [1] })).rejects.toThrow("name must");
    await expect(hold(shared.root, { name: "a" })).rejects.toThrow("revisions must have 1 to 4");

    await hold(shared.root, { ...request, revisions: [1, 20] });
    await shared.storedBytes("t");
    await write(tenant, 1200, "x".repeat(1000));
    await reaches(cluster, "held_revisions", 199);
    await shared.root.compact(10, { physical: true });
    await reaches(cluster, "compacted_revision", 20);
    const listed = await cluster.run("kv", "holds", "--json");
    expect(JSON.parse(listed.stdout)).toMatchObject({ holds: [{ name: "dead", revision: 20 }] });

    await write(tenant, 1000, "x".repeat(1000));
    await reaches(cluster, "compacted_revision", 1200);
    expect(shared.node.logLines.join("\n")).toContain("the tenant t is getting close");
    expect(await cluster.run("kv", "holds", "--release=dead")).toMatchObject({ code: 0 });
    expect(await cluster.run("kv", "holds", "--release=dead")).toMatchObject({ code: 1 });

    await hold(shared.root, { name: "archive-1", host: "demo-archive-abc", revisions: [2000] });
    await reaches(cluster, "history_holds", 1);
    const holdPolicy = { maxLagSeconds: 60, removedArchiverHost: "demo-archive-" };
    await tell(cluster, { holdPolicy });
    expect(await metric(cluster, "history_holds")).toBe(0);
  });
});

describe("the history of a standby", () => {
  it.skipIf(etcd === null)("is compacted exactly as far as etcd's (needs etcd)", async () => {
    const [{ endpoint, client }, target] = await Promise.all([
      startEtcd(etcd?.path ?? ""),
      MirrorSide.start(false),
    ]);
    const mirror = await target.mirror("--from", endpoint);
    await mirror.shows({ reason: "Following" });
    await mirror.shows({ position: await write(client, 100) });
    await client.compact(37);
    await reaches(target, "compacted_revision", 37);

    await target.promote();
    const watch = target.shared.connect().watch();
    watch.create({ key: "k", rangeEnd: "l", startRevision: 37 });
    await watch.receive();
    expect((await watch.receive())?.events[0]?.kv?.modRevision).toBe(37);
    await watch.leave();
  });

  it("can be compacted by its owner, but not within a revision", async () => {
    const standby = await MirrorSide.start(false);
    const { CloseSpaceRequest, CopyToSpaceRequest, SpaceChangeResponse } = raft.v1;
    const { root } = standby.shared;
    const state = "target";
    await root.call("raft.v1.Spaces/Close", [CloseSpaceRequest, SpaceChangeResponse], { state });
    await root.call("raft.v1.Spaces/Copy", [CopyToSpaceRequest, SpaceChangeResponse], {
      attempt: 1,
      part: "whole",
      changes: [5, 9].map((modRevision) => ({ kv: { key: latin1("k"), modRevision } })),
    });
    expect((await standby.run("kv", "compact", "9")).stderr).toContain("must be at most 8");
    expect(await standby.run("kv", "compact")).toMatchObject({ code: 0, stdout: "8\n" });
  });
});
