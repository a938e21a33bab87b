import { afterEach, beforeEach, expect, it } from "vitest";
import { etcdserverpb as pb, raft } from "../../../src/gen/proto.js";
import { AUTH_ITEMS_MAX } from "../../../src/state-machine/kv/auth/auth-state.ts";
import { eventually } from "../../support/eventually.ts";
import { createNodeFolder, RaftNodeProcess } from "../../support/raft-node-process.ts";
import { fullOnly } from "../../support/full-only.ts";
import { clusterLogin, latin1, UserClient, UserManager } from "../../support/user-client.ts";

const DENIED = { message: expect.stringContaining("etcdserver: permission denied") };
const key = latin1("tenants/a/k");

let folder: string;
let node: RaftNodeProcess;
let users: UserManager;
let root: UserClient;
let nobody: UserClient;

async function start(): Promise<void> {
  node = await RaftNodeProcess.start({ folder });
  users = new UserManager(node);
  root = new UserClient(node.addresses.client, { headers: clusterLogin(node) });
  nobody = new UserClient(node.addresses.client);
}

async function stop(): Promise<void> {
  for (const client of [users, root, nobody]) {
    client.close();
  }
  await node.stop("SIGTERM");
}

async function restart(): Promise<void> {
  await stop();
  await start();
  await eventually(async () => await root.list());
}

/** Creates and deletes a tenant with one key, and returns the revision of that key. */
async function deletedTenant(name: string): Promise<number> {
  await users.put({ name });
  const { header } = await root.put(`tenants/${name}/k`, "secret");
  await users.delete(name);
  await users.deleteData(`tenants/${name}/`);
  return Number(header?.revision);
}

async function roles(): Promise<readonly string[]> {
  const { answers } = await root.exchange("etcdserverpb.Auth/RoleList", new Uint8Array(0), 1);
  return pb.AuthRoleListResponse.decode(answers[0]!).roles;
}

beforeEach(async () => {
  folder = await createNodeFolder();
  await start();
  await node.lead();
  await users.setMode(raft.v1.AuthMode.AUTH_MODE_ALLOW);
});

afterEach(async () => {
  await stop();
  await node.removeFolder();
});

it("hides a deleted tenant from anonymous clients after a restart, until it is compacted", async () => {
  await deletedTenant("a");
  const revision = await deletedTenant("a");
  await deletedTenant("b");
  await restart();

  await expect(nobody.range({ key, revision })).rejects.toMatchObject(DENIED);
  const success = [{ requestRange: { key, revision } }];
  await expect(nobody.txn({ success })).rejects.toMatchObject(DENIED);
  const range = pb.RangeRequest.encode({ key, revision }).finish();
  await expect(nobody.exchange("etcdserverpb.KV/RangeStream", range)).rejects.toMatchObject(DENIED);
  await expect(
    nobody.exchange("etcdserverpb.Maintenance/Snapshot", new Uint8Array(0)),
  ).rejects.toMatchObject(DENIED);
  const stream = nobody.watch();
  stream.send({ createRequest: { key, startRevision: revision } });
  expect(await stream.receive()).toMatchObject({ canceled: true, events: [] });
  await stream.leave();
  expect(await roles()).toHaveLength(2);

  await root.compact(Number((await nobody.put("own", "1")).header?.revision));
  await eventually(async () => expect(await nobody.list()).toEqual(["own=1"]));
  await restart();
  expect(await nobody.list()).toEqual(["own=1"]);
  await deletedTenant("c");
  expect(await roles()).toEqual([expect.stringMatching(/^raft:deleted-tenant:\d+:tenants\/c\/$/)]);
});

it("hides nothing after a restart if the cluster never had tenants", async () => {
  const revision = Number((await nobody.put("tenants/a/k", "mine")).header?.revision);
  await nobody.delete("tenants/a/", "tenants/a0");
  await restart();

  expect((await nobody.range({ key, revision })).kvs).toHaveLength(1);
});

// Adding that many roles takes minutes.
fullOnly?.it("deletes and hides a tenant even at the limit of users and roles", async () => {
  const addRole = async (name: string): Promise<unknown> =>
    await root.exchange(
      "etcdserverpb.Auth/RoleAdd",
      pb.AuthRoleAddRequest.encode({ name }).finish(),
    );
  await users.put({ name: "a" });
  const revision = Number((await root.put("tenants/a/k", "secret")).header?.revision);
  await users.delete("a");
  let added = 0;
  await Promise.all(
    Array.from({ length: 16 }, async () => {
      // The tenant is the last item.
      while (++added < AUTH_ITEMS_MAX) {
        await addRole(`r${added}`);
      }
    }),
  );
  await expect(addRole("more")).rejects.toThrow(`at most ${AUTH_ITEMS_MAX}`);

  await users.deleteData("tenants/a/");
  await restart();

  expect((await users.list()).tenants).toEqual([]);
  await expect(nobody.range({ key, revision })).rejects.toMatchObject(DENIED);
});
