import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import bcrypt from "bcrypt";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { etcdserverpb as pb, raft } from "../../../src/gen/proto.js";
import { messagePrefix } from "../../../src/grpc/grpc-wire.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { eventually } from "../../support/eventually.ts";
import { clusterLogin, latin1, type UserClient } from "../../support/user-client.ts";
import { SharedNode } from "./shared-node.ts";

const { AuthMode, UserAccess } = raft.v1;
const FULL = { code: RPC_CODE.RESOURCE_EXHAUSTED, message: /database space exceeded$/ };

let shared: SharedNode;

function asTenant(name: string): UserClient {
  return shared.connect({ headers: { ...clusterLogin(shared.node), "raft-tenant": name } });
}

beforeAll(async () => {
  shared = await SharedNode.start({ hasUsers: true });
});

afterAll(async () => {
  await shared.close();
});

describe("a managed user", () => {
  it("is written once, however often it is declared", async () => {
    const declare = async (): Promise<number> => {
      await shared.users.put({ name: "same", limits: { watches: 5 } }, { password: "secret" });
      await shared.users.delete("nobody");
      await shared.users.deleteData("tenants/nobody/");
      await shared.users.setDefaultLimits({});
      return (await shared.node.status()).lastIndex;
    };
    expect(await declare()).toBe(await declare());
    expect(await shared.users.list("same")).toMatchObject({
      users: [{ name: "same", keyPrefix: "tenants/same/", limits: { watches: 5 } }],
      tenants: [{ keyPrefix: "tenants/same/", userName: "same" }],
    });
  });

  it("and a user of etcd's API cannot take each other over", async () => {
    await shared.users.put({ name: "declared" });
    const remove = [pb.AuthUserDeleteRequest, pb.AuthUserDeleteResponse] as const;
    await expect(
      shared.root.call("etcdserverpb.Auth/UserDelete", remove, { name: "declared" }),
    ).rejects.toThrow("change it with kubectl edit raftuser declared");

    const add = [pb.AuthUserAddRequest, pb.AuthUserAddResponse] as const;
    await shared.root.call("etcdserverpb.Auth/UserAdd", add, { name: "other", password: "p" });
    await expect(shared.users.put({ name: "other" })).rejects.toMatchObject({
      code: RPC_CODE.ALREADY_EXISTS,
    });
    await shared.users.delete("other");
    await shared.logIn("other", "p");
  });

  it.each([
    [{ name: "root" }, /user.name must be .* not root/],
    [{ name: "x".repeat(65) }, /user.name must be one line of 1 to 64/],
    [{ name: "x", keyPrefix: "no-slash" }, /user.key_prefix must .* found "no-slash"/],
    [{ name: "x", access: UserAccess.USER_ACCESS_UNSPECIFIED }, /user.access must be/],
    [
      { name: "x", access: UserAccess.USER_ACCESS_ROOT, limits: { storageBytes: 1 } },
      /tenants only/,
    ],
    [
      { name: "x", access: UserAccess.USER_ACCESS_RANGES, ranges: [{ key: latin1("a") }] },
      /read, write/,
    ],
  ])("is refused with the field that is wrong: %j", async (user, message) => {
    await expect(shared.users.put(user)).rejects.toThrow(message);
  });

  it("may do what its access says", async () => {
    const ranges = [{ key: latin1("r/"), rangeEnd: latin1("r0"), read: true }];
    const reader = await shared.add({
      name: "reader",
      access: UserAccess.USER_ACCESS_RANGES,
      ranges,
    });
    const admin = await shared.add({ name: "admin", access: UserAccess.USER_ACCESS_ROOT });

    await admin.put("r/a", "1");
    expect(await reader.list("r/", "r0")).toEqual(["r/a=1"]);
    await expect(reader.put("r/a", "2")).rejects.toThrow("permission denied");
    await expect(reader.list()).rejects.toThrow("permission denied");
    await expect(reader.compact(1)).rejects.toThrow("permission denied");
  });

  it("loses its certificates by revocation, also on an open connection", async () => {
    const pair = await shared.clientCa.issueTo("revoked");
    const notBefore = Date.parse(new X509Certificate(pair.certificate).validFrom) / 1000;
    await shared.users.put({ name: "revoked", certificatesNotBeforeSeconds: notBefore });
    const client = shared.connectWith(pair);
    await client.put("a", "1");
    const watch = client.watch();
    watch.create({ key: "a" });
    expect(await watch.receive()).toMatchObject({ canceled: false });

    await shared.users.put({ name: "revoked", certificatesNotBeforeSeconds: notBefore + 1 });
    await shared.users.put({ name: "revoked", certificatesNotBeforeSeconds: 0 });

    expect(await watch.receive()).toMatchObject({ canceled: true });
    await expect(client.list()).rejects.toThrow("certificate has been revoked");
    await watch.leave();

    // The refusal of a new watch is delayed, because kube-apiserver would repeat it at once.
    const startMs = performance.now();
    const next = client.watch();
    next.create({ key: "a" });
    expect((await next.receive())?.cancelReason).toContain("certificate has been revoked");
    expect(performance.now() - startMs).toBeGreaterThan(900);
    await next.leave();
  });

  it("is told to reconnect after a revocation, even if it only holds a watch stream", async () => {
    const pair = await shared.clientCa.issueTo("streamer");
    const notBefore = Date.parse(new X509Certificate(pair.certificate).validFrom) / 1000;
    await shared.users.put({ name: "streamer" });
    const session = shared.openSession(pair);
    onTestFinished(() => session.destroy());
    const headers = { ":method": "POST", "content-type": "application/grpc" };
    const watch = session.request({ ...headers, ":path": "/etcdserverpb.Watch/Watch" });
    const create = pb.WatchRequest.encode({ createRequest: { key: latin1("a") } }).finish();
    watch.write(Buffer.concat([messagePrefix(create), create]));
    await once(watch.resume(), "data");
    const ended = Promise.all([once(session, "goaway"), once(session, "close")]);

    await shared.users.put({ name: "streamer", certificatesNotBeforeSeconds: notBefore + 1 });

    const [goaway] = await ended;
    expect(goaway[0]).toBe(0);
    expect(String(goaway[2])).toContain("revoked: connect again");
  });

  it("keeps its previous password during the overlap, and until a revocation", async () => {
    const user = { name: "rotated" };
    const previousPasswordUntilSeconds = Math.floor(Date.now() / 1000) + 86_400;
    await shared.users.put(user, { password: "old" });
    await shared.users.put(user, { password: "new", previousPasswordUntilSeconds });
    const old = await shared.logIn("rotated", "old");
    await old.put("a", "1");
    const byCertificate = shared.connectWith(await shared.clientCa.issueTo("rotated"));
    await expect(byCertificate.list()).rejects.toMatchObject({ code: RPC_CODE.UNAUTHENTICATED });

    await shared.users.put({ ...user, revocation: "leak" }, { password: "new" });
    await expect(old.list()).rejects.toThrow("invalid auth token");
    await expect(shared.logIn("rotated", "old")).rejects.toThrow("authentication failed");
    expect(await (await shared.logIn("rotated", "new")).list()).toEqual(["a=1"]);

    const expired = { password: "newest", previousPasswordUntilSeconds: 1 };
    await shared.users.put({ ...user, revocation: "leak" }, expired);
    await expect(shared.logIn("rotated", "new")).rejects.toThrow("authentication failed");
  });
});

describe("a hashed password", () => {
  const add = [pb.AuthUserAddRequest, pb.AuthUserAddResponse] as const;
  const change = [pb.AuthUserChangePasswordRequest, pb.AuthUserChangePasswordResponse] as const;

  it.each(["$2a", "$2b", "$2y"])("of the kind %s is set, unless it is unusable", async (name) => {
    const hashOf = async (password: string): Promise<string> =>
      btoa(name + (await bcrypt.hash(password, 4)).slice(3));
    const changeTo = async (hashedPassword: string): Promise<unknown> =>
      await shared.root.call("etcdserverpb.Auth/UserChangePassword", change, {
        name,
        hashedPassword,
      });

    const user = { name, hashedPassword: await hashOf("first") };
    await shared.root.call("etcdserverpb.Auth/UserAdd", add, user);
    await expect(shared.logIn(name, "")).rejects.toThrow("authentication failed");
    await shared.logIn(name, "first");

    await changeTo(await hashOf("second"));
    await expect(changeTo("third")).rejects.toThrow("hashedPassword must be the base64 encoding");
    await expect(changeTo(btoa(`$2b$31$${"a".repeat(53)}`))).rejects.toThrow("4 to 14, found 31");
    await expect(shared.logIn(name, "first")).rejects.toThrow("authentication failed");
    await shared.logIn(name, "second");
  });
});

describe("the data of a tenant", () => {
  it("outlives its user, until it is deleted with its leases and its history", async () => {
    const first = await shared.add({ name: "again" });
    const lease = await first.grant(7);
    const revision = (await first.put("a", "secret", lease)).header?.revision ?? 0;
    await expect(shared.users.deleteData("tenants/again/")).rejects.toThrow("delete that first");
    await shared.users.delete("again");
    await expect(first.list()).rejects.toThrow("permission denied");
    expect(await asTenant("tenants/again/").list()).toEqual(["a=secret"]);

    const second = await shared.add({ name: "again" });
    expect([await second.list(), await second.leases()]).toEqual([["a=secret"], ["7"]]);
    const leases = (await shared.root.leases()).length;
    await shared.users.delete("again");
    await shared.users.deleteData("tenants/again/");
    expect(await shared.root.leases()).toHaveLength(leases - 1);

    const third = await shared.add({ name: "again" });
    expect([await third.list(), await third.leases()]).toEqual([[], []]);
    await expect(third.range({ key: latin1("a"), revision })).rejects.toThrow("compacted");
    const watch = third.watch();
    watch.create({ key: "a", startRevision: 1, prevKv: true });
    await watch.receive();
    const { header } = await third.put("a", "own");
    expect(await watch.next()).toMatch(new RegExp(`^0 r\\d+ \\| a=own@${header?.revision}$`));
    await watch.leave();
  });

  it("is all that root reaches when it acts as the tenant", async () => {
    const tenant = await shared.add({ name: "saved", limits: { storageBytes: 1 } });
    await shared.storedBytes("saved");
    const root = asTenant("saved");
    const { trailers } = await root.exchange("etcdserverpb.Maintenance/Status", new Uint8Array(0));
    expect(trailers.get("raft-tenant")).toEqual(["tenants/saved/"]);

    await root.put("a", "beyond the limit", await root.grant(5));

    expect([await tenant.list(), await tenant.leases()]).toEqual([await root.list(), ["5"]]);
    const snapshot = root.exchange("etcdserverpb.Maintenance/Snapshot", new Uint8Array(0));
    await expect(snapshot).rejects.toThrow("permission denied");
    await expect(asTenant("nobody").delete("\0", "\0")).rejects.toThrow('no tenant "nobody"');
  });

  it("is read in parts without the prefix, however large it is", async () => {
    const tenant = await shared.add({ name: "large" });
    const lease = await tenant.grant();
    const keys = ["a", "b", "c", "d", "e"];
    for (const key of keys) {
      await tenant.put(key, "x".repeat(1_000_000), lease);
    }
    const all = { key: latin1("\0"), rangeEnd: latin1("\0") };
    const expected = keys.map((key) => ({ key: latin1(key), lease }));

    expect((await tenant.range(all)).kvs).toMatchObject(expected);
    const request = pb.RangeRequest.encode(all).finish();
    const { answers } = await tenant.exchange("etcdserverpb.KV/RangeStream", request);
    expect(
      answers.flatMap((bytes) => pb.RangeStreamResponse.decode(bytes).rangeResponse?.kvs ?? []),
    ).toMatchObject(expected);
  });

  it("is never open to all: users cannot be switched off", async () => {
    await shared.users.put({ name: "guarded" });
    await expect(shared.users.setMode(AuthMode.AUTH_MODE_OFF)).rejects.toThrow("are tenants");
  });

  it("has five minutes of history, unless somebody has chosen another time", async () => {
    await shared.users.put({ name: "short" });
    const tell = async (historyBoundsAreDefault: boolean): Promise<unknown> => {
      const historyBounds = { maxAgeSeconds: 86_400, maxRevisions: 5000 };
      const request = raft.v1.StatusRequest.encode({ historyBounds, historyBoundsAreDefault });
      await shared.node.admin("Status", request.finish(), Boolean);
      return (await shared.node.status()).historyBounds;
    };
    expect(await tell(true)).toMatchObject({ maxAgeSeconds: 300, maxRevisions: 5000 });
    expect(await tell(false)).toMatchObject({ maxAgeSeconds: 86_400 });
  });
});

describe("the limit", () => {
  it("of bytes counts history, and leaves deletions and small updates", async () => {
    const tenant = await shared.add({ name: "full", limits: { storageBytes: 100_000 } });
    const neighbour = await shared.add({ name: "roomy" });
    await shared.storedBytes("full");
    await tenant.put("leader", "one");
    for (const _ of [1, 2, 3]) {
      await tenant.put("large", "x".repeat(33_000));
    }

    await expect(tenant.put("new", "x".repeat(1000))).rejects.toThrow(FULL.message);
    await expect(tenant.put("leader", "x".repeat(2000))).rejects.toThrow(FULL.message);
    await tenant.put("leader", "x".repeat(1000));
    await expect(tenant.put("large", "x".repeat(33_000))).rejects.toMatchObject({
      code: FULL.code,
    });
    await neighbour.put("new", "x".repeat(200_000));
    const bytes = await shared.storedBytes("full");
    expect(await tenant.status()).toMatchObject({ dbSize: bytes, dbSizeQuota: 100_000 });
    expect(await shared.metricsOf("full")).toMatchObject({
      stored_bytes: bytes,
      stored_bytes_limit: 100_000,
      "refusals_total storage": 3,
    });

    const { header } = await tenant.delete("large");
    await expect(tenant.put("new", "")).rejects.toThrow(FULL.message);
    await shared.root.compact(header?.revision ?? 0);
    await tenant.put("new", "x".repeat(90_000));
  });

  it("of watches counts those of all streams, and may be a default", async () => {
    const tenant = await shared.add({ name: "watcher" });
    await shared.users.setDefaultLimits({ watches: 2 });
    const [first, second] = [tenant.watch(), tenant.watch()];
    const create = async (watch: typeof first): Promise<string> => {
      watch.create({ key: "a" });
      return (await watch.receive())?.cancelReason ?? "ended";
    };

    expect([await create(first), await create(second)]).toEqual(["", ""]);
    expect(await create(second)).toMatch(/too many watches: this user may have 2/);
    expect(await shared.metricsOf("watcher")).toMatchObject({
      watches: 2,
      watches_limit: 2,
      "refusals_total watches": 1,
    });
    expect((await shared.node.status()).auth?.defaultLimits).toMatchObject({ watches: 2 });
    second.cancel(0);
    await second.receive();
    expect(await create(second)).toBe("");

    await Promise.all([first.leave(), second.leave()]);
    await eventually(async () => expect((await shared.metricsOf("watcher"))["watches"]).toBe(0));
    await shared.users.setDefaultLimits({});
  });

  it("of calls delays those of one user only", async () => {
    const flooder = await shared.add({ name: "flooder", limits: { callsPerSecond: 100 } });
    const calm = await shared.add({ name: "calm", limits: { callsPerSecond: 100 } });

    await eventually(async () => {
      await Promise.all(Array.from({ length: 200 }, async () => await flooder.put("a", "")));
      expect((await shared.metricsOf("flooder"))["delayed_seconds_total"]).toBeGreaterThan(0);
    });
    await calm.put("a", "");

    expect((await shared.metricsOf("flooder"))["calls_total"]).toBeGreaterThanOrEqual(200);
    expect(await shared.metricsOf("calm")).toMatchObject({
      calls_per_second_limit: 100,
      delayed_seconds_total: 0,
      "refusals_total calls": 0,
    });
  });
});
