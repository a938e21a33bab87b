import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { etcdserverpb as pb } from "../../../src/gen/proto.js";
import { latin1, textOf } from "../../support/user-client.ts";
import { SharedNode } from "../tenants/shared-node.ts";
import { asRoot, done, leasedKeys, pausingAfter } from "./tenant-helpers.ts";

let shared: SharedNode;

beforeAll(async () => {
  shared = await SharedNode.start({ hasUsers: true });
});
afterAll(() => shared?.close());

it("brings back one prefix from a backup, and leaves other keys and all leases alone", async () => {
  const { raftctl, run } = await asRoot(shared);
  const client = shared.root;
  await Promise.all([client.grant(7), client.grant(8)]);
  for (const key of ["app/same", "app/changed", "app/deleted", "apps"]) {
    await client.put(key, "old");
  }
  await client.put("app/alive", "old", 7);
  await client.put("app/ended", "old", 8);
  const file = join(raftctl.root, "saved");
  await done(run("snapshot", "save", file));
  await client.delete("app/alive");
  await client.delete("app/deleted");
  const revoke = [pb.LeaseRevokeRequest, pb.LeaseRevokeResponse] as const;
  await client.call("etcdserverpb.Lease/LeaseRevoke", revoke, { ID: 8 });
  await client.grant(9);
  for (const key of ["app/changed", "app/ended", "app/newer", "apps"]) {
    await client.put(key, "new");
  }
  const [before, leases] = [await client.list("app", "apq"), await client.leases()];
  const restore = ["kv", "restore", "app/", file, "--include-leased"];

  const listed = (await done(run(...restore, "--dry-run"))).split("\n");
  expect(listed.slice(0, -2).map((line) => line.split("\t", 2).join(" "))).toEqual([
    "add app/alive",
    "change app/changed",
    "add app/deleted",
    "skip app/ended",
    "keep app/newer",
  ]);
  expect(await run(...restore)).toMatchObject({ code: 64, stderr: expect.stringMatching("--yes") });
  expect(await client.list("app", "apq")).toEqual(before);

  expect(await done(run(...restore, "--yes"))).toContain("skip\tapp/ended\tits lease has ended");
  const restored = ["app/alive=old", "app/changed=old", "app/deleted=old", "app/ended=new"];
  const rest = ["app/same=old", "apps=new"];
  expect(await client.list("app", "apq")).toEqual([...restored, "app/newer=new", ...rest]);

  const pruned = await done(run(...restore, "--yes", "--prune", "--json"));
  expect(JSON.parse(pruned.split("\n")[1] ?? "")).toMatchObject({ written: 0, deleted: 1 });
  expect(await client.list("app", "apq")).toEqual([...restored, ...rest]);
  expect([await client.leases(), await leasedKeys(client, 7)]).toEqual([leases, ["app/alive"]]);

  expect(await run("kv", "restore", "", file, "--yes")).toMatchObject({ code: 64 });
  expect(await run("kv", "restore", "typo/", file, "--yes", "--prune")).toMatchObject({
    code: 78,
    stderr: expect.stringContaining('has no key that begins with "typo/"'),
  });
});

it("skips and lists every key that has a lease, now or in the backup", async () => {
  const { run } = await asRoot(shared);
  const client = shared.root;
  await Promise.all([client.grant(21), client.grant(22)]);
  await client.put("lock/claimed", "nobody");
  await client.put("lock/config", "good");
  await client.put("lock/leader", "former", 21);
  await client.put("lock/released", "", 21);
  const { header } = await client.put("lock/unleased", "old", 21);
  await client.delete("lock/released");
  await client.put("lock/config", "bad");
  await client.put("lock/unleased", "new");
  for (const key of ["lock/claimed", "lock/held", "lock/leader"]) {
    await client.put(key, "present", 22);
  }
  const from = `--to-revision=${header?.revision}`;

  const { code, stdout, stderr } = await run("kv", "restore", "lock/", from, "--prune", "--yes");

  expect(code, stderr).toBe(0);
  expect(stdout.match(/(?<=^skip\tlock\/)\w+/gm)?.toSorted()).toEqual([
    "claimed",
    "held",
    "leader",
    "released",
    "unleased",
  ]);
  expect(stderr).toMatch(/run: .* kv restore lock\/ .* --prune --yes --include-leased$/m);
  expect(await client.list("lock/", "lock0")).toEqual([
    "lock/claimed=present",
    "lock/config=good",
    "lock/held=present",
    "lock/leader=present",
    "lock/unleased=new",
  ]);
});

it.each([50_000, 400_000])("skips a key of %i bytes that gets a lease meanwhile", async (bytes) => {
  const { run } = await asRoot(shared);
  const [client, key] = [shared.root, `late/${bytes}`];
  const { header } = await client.put(key, "v".repeat(bytes));
  await client.delete(key);
  const endpoint = await pausingAfter(20_000, shared.node.addresses.client, async () =>
    client.put(key, "claimed", await client.grant(bytes)),
  );
  const from = `--to-revision=${header?.revision}`;

  const output = await done(run("kv", "restore", key, from, "--yes", `--endpoint=${endpoint}`));

  expect(output).toContain(`skip\t${key}\tit has a lease`);
  expect(await client.list(key, `${key}0`)).toEqual([`${key}=claimed`]);
});

it("restores the largest value that Put accepts", async () => {
  const { run } = await asRoot(shared);
  let size = 1.5 * 1024 * 1024;
  const put = () => shared.root.put("largest", "x".repeat(size)).catch(() => null);
  let response = await put();
  for (; response === null; response = await put()) {
    size -= 8;
  }
  await shared.root.delete("largest");

  await done(run("kv", "restore", "largest", `--to-revision=${response.header?.revision}`, "-y"));

  expect((await shared.root.range({ key: latin1("largest") })).kvs[0]?.value).toHaveLength(size);
});

it("restores from the history, but not over a write that a client makes meanwhile", async () => {
  const { run } = await asRoot(shared);
  const client = shared.root;
  const [value, large] = ["v".repeat(50_000), "v".repeat(400_000)];
  await client.put("hot/a", value);
  await client.put("hot/b", value);
  const { header } = await client.put("hot/large", large);
  await client.delete("hot/", "hot0");
  const endpoint = await pausingAfter(20_000, shared.node.addresses.client, () =>
    client.put("hot/b", "by a client"),
  );
  const from = `--to-revision=${header?.revision}`;

  const ran = await run("kv", "restore", "hot/", from, "--yes", `--endpoint=${endpoint}`);

  expect(ran, ran.stderr).toMatchObject({ code: 1 });
  expect(ran.stdout).toMatch(/^conflict\thot\/b\t.*\n.*wrote 2 keys/);
  expect(await client.list("hot/", "hot0")).toEqual([
    `hot/a=${value}`,
    "hot/b=by a client",
    `hot/large=${large}`,
  ]);
});

it("undoes a restore into an empty prefix, but only with --prune", async () => {
  const { run } = await asRoot(shared);
  const { header } = await shared.root.put("elsewhere", "a");
  await shared.root.put("undone/a", "restored");
  const undo = ["kv", "restore", "undone/", `--to-revision=${header?.revision}`, "--yes"];

  expect(await run(...undo)).toMatchObject({ code: 78 });
  expect(await run(...undo, "--prune")).toMatchObject({ code: 0 });

  expect(await shared.root.list("undone/", "undone0")).toEqual([]);
});

it("keeps the order of the clients that wait for a lock", async () => {
  const { raftctl, run } = await asRoot(shared);
  await shared.users.put({ name: "locks" }, { password: "secret" });
  const tenant = await shared.logIn("locks", "secret");
  // The second queue has decimal lease ids.
  const queued = { "a/b": 11, "z/12": 12, "a/5": 5, "z/11": 11, "a/1": 1 };
  for (const id of new Set(Object.values(queued))) {
    await tenant.grant(id);
  }
  for (const [key, id] of Object.entries(queued)) {
    await tenant.put(key, "", id);
  }
  // A new value does not change the leader's place.
  const { header } = await tenant.put("a/b", "proclaimed", 11);
  const file = join(raftctl.root, "saved");
  await done(run("tenant", "save", "locks", file));
  const asRootSeesThem = ["kv", "restore", "tenants/locks/", `--to-revision=${header?.revision}`];

  for (const restore of [
    ["tenant", "restore", "locks", file, "--login=locks:secret"],
    [...asRootSeesThem, "--include-leased"],
  ]) {
    await tenant.delete("a", "zz");
    await done(run(...restore, "--yes"));

    const { kvs } = await tenant.range({ key: latin1("a"), rangeEnd: latin1("zz") });
    const first = Math.min(...kvs.map((kv) => kv.createRevision ?? 0));
    const places = kvs.map((kv) => `${textOf(kv.key)} ${kv.createRevision! - first}`);
    expect(places).toEqual(["a/1 2", "a/5 1", "a/b 0", "z/11 1", "z/12 0"]);
    expect(await leasedKeys(tenant, 12)).toEqual(["z/12"]);
  }
});
