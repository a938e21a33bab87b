import { execFile } from "node:child_process";
import { once } from "node:events";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { type AddressInfo, connect, createServer } from "node:net";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { etcdserverpb as pb } from "../../../src/gen/proto.js";
import { EtcdProcess, findEtcd, findEtcdutl } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import { RunningArchive } from "../../support/running-archive.ts";
import { latin1, textOf, UserClient } from "../../support/user-client.ts";
import { serve } from "../../unit/cli/raftctl/fake-kv-server.ts";
import { SharedNode } from "../tenants/shared-node.ts";
import { type Finished, RaftctlProcess } from "./raftctl-process.ts";

const [etcd, etcdutl] = [findEtcd(), findEtcdutl()];

async function done(finished: Promise<Finished>): Promise<string> {
  const { code, stdout, stderr } = await finished;
  expect(code, stderr).toBe(0);
  return stdout;
}

async function leasedKeys(client: UserClient, ID: number): Promise<readonly string[]> {
  const codecs = [pb.LeaseTimeToLiveRequest, pb.LeaseTimeToLiveResponse] as const;
  const answer = await client.call("etcdserverpb.Lease/LeaseTimeToLive", codecs, {
    ID,
    keys: true,
  });
  expect(answer.grantedTTL).toBe(3600);
  return answer.keys.map(textOf);
}

/** Returns an address that leads to the member, until that has sent so many bytes. */
async function droppingAfter(bytes: number, endpoint: string): Promise<string> {
  const server = createServer((client) => {
    const member = connect(Number(endpoint.split(":")[1]), "127.0.0.1");
    member.on("data", () => member.bytesRead > bytes && client.destroy());
    // Both sockets end with an error, which is the purpose of this proxy.
    pipeline(client, member, client, () => member.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe("raftctl tenant", () => {
  let shared: SharedNode;

  beforeAll(async () => {
    shared = await SharedNode.start({ hasUsers: true });
  });
  afterAll(() => shared?.close());

  /** The program, with the cluster's token. */
  async function asRoot(): Promise<{
    readonly raftctl: RaftctlProcess;
    readonly environment: Readonly<Record<string, string>>;
    readonly run: (...args: readonly string[]) => Promise<Finished>;
  }> {
    const raftctl = await RaftctlProcess.create("");
    const tokenFile = join(raftctl.root, "token");
    await writeFile(tokenFile, shared.node.token);
    const environment = {
      RAFT_ADMIN_TOKEN_FILE: tokenFile,
      ETCDCTL_ENDPOINTS: shared.node.addresses.client,
      TMPDIR: raftctl.root,
    };
    const run = (...args: readonly string[]): Promise<Finished> =>
      raftctl.start([...args, "--timeout=600"], environment).finished;
    return { raftctl, environment, run };
  }

  it.each(["save", "export"])("%s starts over if a member drops the stream", async (command) => {
    const { raftctl, run } = await asRoot();
    const name = `cut-${command}`;
    const tenant = await shared.add({ name });
    for (const key of ["a", "b", "c"]) {
      await tenant.put(key, key.repeat(1_000_000));
    }
    const whole = shared.node.addresses.client;
    const endpoints = `--endpoint=${await droppingAfter(2_000_000, whole)},${whole}`;
    const file = join(raftctl.root, "saved");

    const { code, stderr } = await run("tenant", command, name, file, endpoints);

    expect(code, stderr).toBe(0);
    expect(stderr).toMatch(new RegExp(`RangeStream at .*; starting over with ${whole}`));
    expect((await readdir(raftctl.root)).filter((one) => /^\.|\.part$/.test(one))).toEqual([]);
    const before = await tenant.list();
    await tenant.delete("a", "z");
    await done(run("tenant", "restore", name, file, "--yes"));
    expect(await tenant.list()).toEqual(before);
  });

  it("saves and restores one tenant, while its neighbour writes and keeps its keys", async () => {
    const { raftctl, run } = await asRoot();
    const [ann, bob] = [await shared.add({ name: "ann" }), await shared.add({ name: "bob" })];
    await Promise.all([ann.grant(7), bob.grant(7)]);
    await Promise.all([
      ann.put("lock", "ann", 7),
      bob.put("lock", "bob", 7),
      ann.put("\0\xff", ""),
    ]);
    await ann.put("large", "x".repeat(1_000_000));
    const puts = Array.from({ length: 300 }, (_, at) => ({ key: latin1(`/registry/${at}`) }));
    await ann.txn({ success: puts.map((requestPut) => ({ requestPut })) });
    const before = await ann.list();
    const file = join(raftctl.root, "ann.snapshot");

    expect(await done(run("tenant", "save", "ann", file))).toContain("of tenant ann,");
    expect((await readFile(file, "latin1")).match(/bob|tenants\//)).toBeNull();
    await ann.delete("/", "0");
    await ann.put("later", "", await ann.grant(8));
    const changed = await ann.list();
    const damaged = join(raftctl.root, "damaged");
    await writeFile(damaged, (await readFile(file)).fill(1, 5000, 5010));
    for (const [args, code, sentence] of [
      [["ann", file], 64, "--yes"],
      [["ann", damaged, "--yes"], 78, "is damaged"],
      [["nobody", file, "--yes"], 1, 'there is no tenant "nobody"'],
      [["ann", file, "--yes", "--from-tenant=bob"], 78, "the backup has no tenant bob"],
    ] as const) {
      expect(await run("tenant", "restore", ...args)).toMatchObject({
        code,
        stderr: expect.stringContaining(sentence),
      });
    }
    expect(await ann.list()).toEqual(changed);

    const end = new AbortController();
    const restoring = run("tenant", "restore", "ann", file, "--yes", "--json");
    void restoring.finally(() => end.abort());
    let writes = 0;
    do {
      writes += 1;
      await bob.put("count", String(writes));
    } while (!end.signal.aborted);
    expect(JSON.parse(await done(restoring))).toMatchObject({ keys: 303 });
    expect(await ann.list()).toEqual(before);
    expect([await ann.leases(), await leasedKeys(ann, 7)]).toEqual([["7"], ["lock"]]);
    expect(await bob.list()).toEqual([`count=${writes}`, "lock=bob"]);
    expect(await leasedKeys(bob, 7)).toEqual(["lock"]);
    expect((await readdir(raftctl.root)).filter((name) => name.includes("scratch"))).toEqual([]);
  });

  it("takes one tenant out of the cluster's archive, and never the keys of all", async () => {
    const { raftctl, environment, run } = await asRoot();
    const folder = join(raftctl.root, "backups/");
    const archive = await RunningArchive.start(raftctl, [folder], environment);
    await archive.until({ reason: "Archiving" });
    // They are in no snapshot.
    const [cat, dan] = [await shared.add({ name: "cat" }), await shared.add({ name: "dan" })];
    await cat.put("a", "good", await cat.grant(9));
    const good = (await dan.put("a", "dan")).header?.revision;
    await cat.delete("a");
    await archive.until({ revision: (await dan.put("b", "later")).header?.revision });
    await archive.stop();
    const eve = await shared.add({ name: "eve" });

    await done(run("tenant", "restore", "cat", folder, `--to-revision=${good}`));
    expect([await cat.list(), await leasedKeys(cat, 9)]).toEqual([["a=good"], ["a"]]);
    expect(await run("tenant", "restore", "eve", folder)).toMatchObject({
      code: 78,
      stderr: expect.stringMatching(/no tenant eve: with --from-tenant, choose .*tenants\/dan\//),
    });
    await done(run("tenant", "restore", "eve", folder, "--from-tenant=dan"));
    expect(await eve.list()).toEqual(["a=dan", "b=later"]);
    expect(await dan.list()).toEqual(["a=dan", "b=later"]);

    const whole = await raftctl.run("snapshot", "export", folder, join(raftctl.root, "etcd"));
    expect(whole).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/without a login[^]*RaftUsers have no rights/),
    });
  });

  it("works with a tenant's own login, but not for another tenant", async () => {
    const { raftctl, run } = await asRoot();
    await shared.users.put({ name: "fay" }, { password: "secret" });
    await shared.users.put({ name: "gus" }, { password: "other" });
    await (await shared.logIn("fay", "secret")).put("a", "fay");
    const file = join(raftctl.root, "etcd.snapshot");

    expect(await run("tenant", "export", "fay", file, "--login=gus:other")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("permission denied"),
    });
    await done(run("tenant", "export", "fay", file, "--login=fay:secret"));
    await done(run("tenant", "restore", "gus", file, "--login=gus:other"));
    expect(await (await shared.logIn("gus", "other")).list()).toEqual(["a=fay"]);
  });

  it("deletes nothing at a server that ignores the tenant", async () => {
    const { run } = await asRoot();
    const endpoint = await serve({ Range: (_call, answer) => answer(null, {}) });

    expect(await run("tenant", "restore", "ann", "file", `--endpoint=${endpoint}`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("has no tenants"),
    });
  });

  it.skipIf(etcd === null || etcdutl === null)(
    "moves a tenant to a real etcd, and back",
    async () => {
      const { raftctl, run } = await asRoot();
      const hal = await shared.add({ name: "hal" });
      await hal.put("/registry/a", "1");
      await hal.put("/registry/a", "2", await hal.grant(5));
      const [file, data] = [
        join(raftctl.root, "etcd.snapshot"),
        join(raftctl.root, "etcd", "data"),
      ];
      await done(run("tenant", "export", "hal", file));
      await promisify(execFile)(etcdutl!, ["snapshot", "restore", file, "--data-dir", data]);
      const theirs = await EtcdProcess.start(etcd!.path, data);
      const client = new UserClient(theirs.endpoint);
      onTestFinished(async () => {
        client.close();
        await theirs.stop();
      });
      const all = { key: latin1("\0"), rangeEnd: latin1("\0") };
      expect((await eventually(() => client.range(all))).kvs).toEqual((await hal.range(all)).kvs);

      await client.put("/registry/b", "3");
      const back = join(dirname(file), "back.snapshot");
      await done(run("snapshot", "save", back, `--endpoint=${theirs.endpoint}`));
      await done(run("tenant", "restore", "hal", back, "--yes"));
      expect(await hal.list()).toEqual(["/registry/a=2", "/registry/b=3"]);
      expect(await leasedKeys(hal, 5)).toEqual(["/registry/a"]);
    },
  );
});
