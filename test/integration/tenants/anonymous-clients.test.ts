import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { etcdserverpb as pb, raft, v3electionpb, v3lockpb } from "../../../src/gen/proto.js";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { encodeKvCommand } from "../../../src/state-machine/kv/commands/command.ts";
import { encodeKvQuery, KV_RANGE_DEFAULTS } from "../../../src/state-machine/kv/commands/query.ts";
import { eventually } from "../../support/eventually.ts";
import { latin1, type UserClient } from "../../support/user-client.ts";
import { SharedNode } from "./shared-node.ts";

const { v1 } = raft;
const DENIED = { message: expect.stringContaining("etcdserver: permission denied") };
const SECRET = latin1("tenants/a/k");
const NONE = new Uint8Array(0);

let shared: SharedNode;
let nobody: UserClient;
let tenant: UserClient;
/** The stored id of a lease of the tenant that has no keys. */
let lease: number;

function send<Request>(
  path: string,
  codec: { encode(message: Request): { finish(): Uint8Array } },
  request: NoInfer<Request>,
): Promise<unknown> {
  return nobody.exchange(path, codec.encode(request).finish(), 1);
}

function rawDeletion(key: Uint8Array): Promise<unknown> {
  const data = encodeKvCommand({ type: "deleteRange", key, rangeEnd: NONE, prevKv: true });
  return send("raft.v1.Client/Propose", v1.ProposeRequest, { data });
}

function rawQuery(key: Uint8Array): Promise<unknown> {
  const data = encodeKvQuery({ type: "range", request: { ...KV_RANGE_DEFAULTS, key } });
  return send("raft.v1.Client/Query", v1.QueryRequest, { data });
}

beforeAll(async () => {
  shared = await SharedNode.start({ hasUsers: true });
  tenant = await shared.add({ name: "a" });
  await tenant.put("k", "secret");
  await tenant.grant();
  lease = Number((await shared.root.leases())[0]);
  await shared.users.setMode(v1.AuthMode.AUTH_MODE_ALLOW);
  nobody = shared.connect();
});

afterAll(async () => {
  await shared.close();
});

describe("an anonymous client in the mode Allow", () => {
  const refused: Record<string, () => Promise<unknown>> = {
    "a list of all keys": () => nobody.list(),
    "a list that ends within a prefix": () => nobody.list("a", "tenants/a/z"),
    "a put": () => nobody.put("tenants/a/k", "mine"),
    "a deletion around a prefix": () => nobody.delete("t", "u"),
    "a comparison": () => nobody.txn({ compare: [{ key: SECRET }] }),
    "a nested put": () =>
      nobody.txn({ failure: [{ requestTxn: { success: [{ requestPut: { key: SECRET } }] } }] }),
    "a put with a tenant's lease": () => nobody.put("own", "1", lease),
    LeaseRevoke: () => send("etcdserverpb.Lease/LeaseRevoke", pb.LeaseRevokeRequest, { ID: lease }),
    LeaseKeepAlive: () =>
      send("etcdserverpb.Lease/LeaseKeepAlive", pb.LeaseKeepAliveRequest, { ID: lease }),
    LeaseTimeToLive: () =>
      send("etcdserverpb.Lease/LeaseTimeToLive", pb.LeaseTimeToLiveRequest, { ID: lease }),
    Lock: () => send("v3lockpb.Lock/Lock", v3lockpb.LockRequest, { name: latin1("tenants") }),
    Unlock: () => send("v3lockpb.Lock/Unlock", v3lockpb.UnlockRequest, { key: SECRET }),
    Leader: () =>
      send("v3electionpb.Election/Leader", v3electionpb.LeaderRequest, { name: latin1("tenants") }),
    Snapshot: () => nobody.exchange("etcdserverpb.Maintenance/Snapshot", NONE),
    HashKV: () => nobody.exchange("etcdserverpb.Maintenance/HashKV", NONE),
    "the Archive service": () => nobody.exchange("raft.v1.Archive/Observe", NONE),
    UserAdd: () => send("etcdserverpb.Auth/UserAdd", pb.AuthUserAddRequest, { name: "root" }),
    RoleAdd: () => send("etcdserverpb.Auth/RoleAdd", pb.AuthRoleAddRequest, { name: "all" }),
    "a raw proposal": () => rawDeletion(SECRET),
    "a raw query": () => rawQuery(SECRET),
  };

  it.each(Object.entries(refused))("is refused %s", async (_name, call) => {
    await expect(call()).rejects.toMatchObject(DENIED);
    expect(await tenant.list()).toEqual(["k=secret"]);
  });

  it("cannot name a tenant, or read it through the JSON API", async () => {
    await expect(shared.connect({ headers: { "raft-tenant": "a" } }).list()).rejects.toMatchObject({
      code: RPC_CODE.PERMISSION_DENIED,
    });
    const response = await fetch(`http://${shared.node.addresses.client}/v3/kv/range`, {
      method: "POST",
      body: JSON.stringify({ key: SECRET.toString("base64") }),
    });
    expect(await response.json()).toMatchObject(DENIED);
  });

  it("keeps working on other keys and leases", async () => {
    const own = await nobody.grant();
    await nobody.put("tenants/a", "before", own);
    await nobody.put("tenants/a0", "after", own);
    expect(await nobody.list("\0", "tenants/a/")).toEqual(["tenants/a=before"]);
    expect(await nobody.list("tenants/a0")).toEqual(["tenants/a0=after"]);
    expect(await nobody.leases()).toEqual([String(own)]);
    await rawQuery(latin1("tenants/a"));
    await rawDeletion(latin1("tenants/a"));
    await send("etcdserverpb.Lease/LeaseRevoke", pb.LeaseRevokeRequest, { ID: own });
    expect(await shared.root.list()).toEqual(["tenants/a/k=secret"]);
  });

  it("cannot compact the history of tenants", async () => {
    const first = Number((await tenant.put("old", "1")).header?.revision);
    await nobody.compact(Number((await tenant.delete("old")).header?.revision));
    expect((await tenant.range({ key: latin1("old"), revision: first })).kvs).toHaveLength(1);
  });

  it("loses its watch and its Observe call when a tenant appears in their range", async () => {
    const name = latin1("late");
    const codec = v3electionpb.LeaderRequest;
    const observing = send("v3electionpb.Election/Observe", codec, { name }).catch(
      (error) => error,
    );
    const request = { createRequest: { key: latin1("late/"), rangeEnd: latin1("late0") } };
    const stream = nobody.watch();
    stream.send(request);
    expect(await stream.receive()).toMatchObject({ created: true, canceled: false });
    const access = v1.UserAccess.USER_ACCESS_TENANT;
    await (await shared.add({ name: "late", access, keyPrefix: "late/x/" })).put("k", "secret");
    expect(await stream.receive()).toMatchObject({ canceled: true, events: [] });
    expect(await observing).toMatchObject(DENIED);
    await stream.leave();
  });

  it("cannot read a deleted tenant until its history is compacted", async () => {
    const revision = Number(
      (await (await shared.add({ name: "b" })).put("k", "1")).header?.revision,
    );
    const key = latin1("tenants/b/k");
    await shared.users.delete("b");
    await expect(nobody.range({ key })).rejects.toMatchObject(DENIED);
    await shared.users.deleteData("tenants/b/");
    await expect(nobody.range({ key, revision })).rejects.toMatchObject(DENIED);
    await shared.root.compact(Number((await nobody.put("own", "1")).header?.revision));
    await eventually(async () => expect((await nobody.range({ key })).kvs).toEqual([]));
  });
});

describe("a user with the empty prefix", () => {
  const access = v1.UserAccess.USER_ACCESS_RANGES;
  const all = { key: latin1("\0"), rangeEnd: latin1("\0"), read: true, write: true };

  it("uses all keys but those of tenants", async () => {
    const app = await shared.add({ name: "app", access, ranges: [all] });
    const data = encodeKvCommand({
      type: "deleteRange",
      key: SECRET,
      rangeEnd: NONE,
      prevKv: true,
    });
    const proposal = v1.ProposeRequest.encode({ data }).finish();

    await app.put("greeting", "hello");
    await expect(app.range({ key: SECRET })).rejects.toMatchObject(DENIED);
    await expect(app.delete("t", "u")).rejects.toMatchObject(DENIED);
    await expect(app.put("own", "1", lease)).rejects.toMatchObject(DENIED);
    await expect(app.exchange("raft.v1.Client/Propose", proposal, 1)).rejects.toMatchObject(DENIED);
    expect(await tenant.list()).toEqual(["k=secret"]);
  });

  it("reaches a tenant that another of its ranges names", async () => {
    const named = {
      key: latin1("tenants/"),
      rangeEnd: latin1("tenants0"),
      read: true,
      write: false,
    };
    const auditor = await shared.add({ name: "auditor", access, ranges: [all, named] });

    expect((await auditor.range({ key: SECRET })).kvs).toHaveLength(1);
    await expect(auditor.put("tenants/a/k", "mine")).rejects.toMatchObject(DENIED);
  });
});
