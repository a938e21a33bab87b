import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { generateIdentity } from "age-encryption";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { etcdserverpb as pb } from "../../../src/gen/proto.js";
import { EtcdProcess, findEtcd, findEtcdutl } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import { RunningArchive } from "../../support/running-archive.ts";
import { latin1, UserClient } from "../../support/user-client.ts";
import { serve } from "../../support/fake-kv-server.ts";
import { repositoryPath } from "../../unit/manifests/repository.ts";
import { SharedNode } from "../tenants/shared-node.ts";
import type { Finished } from "../../support/raftctl-process.ts";
import { asRoot, done, droppingAfter, leasedKeys, pausingAfter } from "./tenant-helpers.ts";

const [etcd, etcdutl] = [findEtcd(), findEtcdutl()];

describe("raftctl tenant", () => {
  let shared: SharedNode;

  beforeAll(async () => {
    shared = await SharedNode.start({ hasUsers: true });
  });
  afterAll(() => shared?.close());

  it.each(["save", "export"])("%s starts over if a member drops the stream", async (command) => {
    const { raftctl, run } = await asRoot(shared);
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
    const { raftctl, run } = await asRoot(shared);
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

  fullOnly?.it(
    "restores the largest value that Put accepts, and refuses a larger one first",
    async () => {
      const { raftctl, run } = await asRoot(shared);
      const big = await shared.add({ name: "big" });
      const lease = await big.grant(3);
      for (const [key, id] of [
        ["plain", 0],
        ["leased", lease],
      ] as const) {
        let size = 1.5 * 1024 * 1024 - 20;
        while (!(await big.put(key, "x".repeat(size), id).then(Boolean, () => false))) {
          size -= 1;
        }
      }
      const [before, file] = [await big.list(), join(raftctl.root, "big.snapshot")];
      await done(run("tenant", "save", "big", file));
      await big.delete("a", "z");

      expect(await run("tenant", "restore", "big", file)).toMatchObject({
        code: 0,
        stderr: expect.stringContaining("from a backup of tenant big"),
      });
      expect((await big.list()).join() === before.join()).toBe(true);

      // The longer prefix makes the same keys too large.
      const longer = await shared.add({ name: "a-much-longer-name" });
      await longer.put("own", "1");
      expect(
        await run("tenant", "restore", "a-much-longer-name", file, "--yes", "--from-tenant=big"),
      ).toMatchObject({
        code: 78,
        stderr: expect.stringMatching(/"leased" has \d+ bytes.*at most \d+[^]*no key was changed/),
      });
      expect(await longer.list()).toEqual(["own=1"]);
    },
  );

  it("checks the limit first, and lets the tenant write at once without a compaction", async () => {
    const { raftctl, run } = await asRoot(shared);
    const limits = { storageBytes: 1_000_000 };
    const [source, ida] = [
      await shared.add({ name: "src" }),
      await shared.add({ name: "ida", limits }),
    ];
    const revision = (await source.put("a", "1".repeat(600_000))).header?.revision ?? 0;
    const [fits, tooLarge] = [join(raftctl.root, "fits"), join(raftctl.root, "too-large")];
    await done(run("tenant", "save", "src", fits));
    await source.put("a", "2".repeat(1_000_000));
    await done(run("tenant", "save", "src", tooLarge));
    await ida.put("b", "3".repeat(600_000));

    expect(
      await run("tenant", "restore", "ida", tooLarge, "--yes", "--from-tenant=src"),
    ).toMatchObject({
      code: 78,
      stderr: expect.stringMatching(/storage limit of ida is 1000000 bytes[^]*no key was changed/),
    });
    expect((await ida.list()).map((line) => line.slice(0, 3))).toEqual(["b=3"]);
    await done(run("tenant", "restore", "ida", fits, "--yes", "--from-tenant=src"));

    await ida.put("c", "4".repeat(300_000));
    await expect(ida.put("d", "5".repeat(300_000))).rejects.toThrow("space exceeded");
    await expect(ida.put("", "")).rejects.toThrow("key is not provided");
    expect((await ida.list()).map((line) => line.slice(0, 3))).toEqual(["a=1", "c=4"]);
    expect((await source.range({ key: latin1("a"), revision })).kvs[0]?.value).toHaveLength(
      600_000,
    );
  });

  fullOnly?.it(
    "refuses a restore that would fill the volume, but not one that changes little",
    async () => {
      const small = await SharedNode.start({ hasUsers: true, nodeArgs: ["--disk-limit-mb=128"] });
      onTestFinished(() => small.close());
      const { raftctl, run } = await asRoot(small);
      const [ann, bob] = [await small.add({ name: "ann" }), await small.add({ name: "bob" })];
      for (let at = 0; at < 60; at += 1) {
        await ann.put(`key/${at}`, randomBytes(1_000_000).toString("latin1"));
      }
      await bob.put("own", "1");
      const file = join(raftctl.root, "ann.snapshot");
      await done(run("tenant", "save", "ann", file));
      await ann.delete("key/7");

      expect(
        await run("tenant", "restore", "bob", file, "--yes", "--from-tenant=ann"),
      ).toMatchObject({
        code: 78,
        stderr: expect.stringMatching(/needs about 57.\d MiB on each volume[^]*no key was changed/),
      });
      const restored = await done(run("tenant", "restore", "ann", file, "--yes", "--json"));
      expect(JSON.parse(restored)).toMatchObject({ keys: 60, written: 1, deleted: 0 });
      await bob.put("later", "2");
      expect(await bob.list()).toEqual(["later=2", "own=1"]);
    },
  );

  fullOnly?.it(
    "stops if the volume fills meanwhile, and restores all keys once there is room",
    async () => {
      const small = await SharedNode.start({ hasUsers: true, nodeArgs: ["--disk-limit-mb=96"] });
      onTestFinished(() => small.close());
      const { raftctl, environment, run } = await asRoot(small);
      const [ann, bob] = [await small.add({ name: "ann" }), await small.add({ name: "bob" })];
      const megabyte = (): string => randomBytes(1_000_000).toString("latin1");
      for (const key of "abcdef") {
        await ann.put(key, megabyte());
      }
      const [before, file] = [await ann.list(), join(raftctl.root, "ann.snapshot")];
      await done(run("tenant", "save", "ann", file));
      await ann.delete("a", "z");
      await ann.put("surplus", "");
      // The program is frozen, because it would give up a connection that is held back for long.
      let isFrozen = false;
      const endpoint = await pausingAfter(2_500_000, small.node.addresses.client, async () => {
        isFrozen = restore.child.kill("SIGSTOP");
      });
      const args = ["tenant", "restore", "ann", file, "--yes", `--endpoint=${endpoint}`];
      const restore: ReturnType<typeof raftctl.start> = raftctl.start(
        [...args, "--timeout=600"],
        environment,
      );
      await eventually(() => expect(isFrozen).toBe(true));
      for (let at = 0; await bob.put(`${at}`, megabyte()).then(Boolean, () => false); at += 1) {
        // The neighbour writes until the member refuses it.
      }

      restore.child.kill("SIGCONT");
      const stopped = await restore.finished;

      expect(stopped.code).not.toBe(0);
      expect(stopped.stderr).toMatch(/(space|full)[^]*at least \d of 7 changes were made/);
      await expect(ann.list()).rejects.toThrow("not supported for learner");
      await small.root.compact((await bob.delete("\0", "\0")).header?.revision ?? 0);
      await eventually(() => done(run("tenant", "restore", "ann", file, "--yes")));
      expect((await ann.list()).join() === before.join()).toBe(true);
    },
  );

  it("replaces and deletes more large values than one transaction may", async () => {
    const { raftctl, run } = await asRoot(shared);
    const zoe = await shared.add({ name: "zoe" });
    const keys = "abcdefghi".split("");
    for (const key of keys) {
      await zoe.put(key, "small");
    }
    const [before, file] = [await zoe.list(), join(raftctl.root, "zoe.snapshot")];
    await done(run("tenant", "save", "zoe", file));
    for (const key of keys.flatMap((one) => [one, `new-${one}`])) {
      await zoe.put(key, "x".repeat(1_000_000));
    }

    await done(run("tenant", "restore", "zoe", file, "--yes"));

    expect(await zoe.list()).toEqual(before);
  });

  it("restores keys again that change during a restore with the tenant's own login", async () => {
    const { raftctl, run } = await asRoot(shared);
    await shared.users.put({ name: "ned" }, { password: "secret" });
    const ned = await shared.logIn("ned", "secret");
    await ned.put("large", "x".repeat(300_000));
    await ned.put("same", "saved");
    const [before, file] = [await ned.list(), join(raftctl.root, "ned.snapshot")];
    await done(run("tenant", "save", "ned", file));
    await ned.delete("large");
    const busy = await pausingAfter(100_000, shared.node.addresses.client, async () => {
      await ned.put("same", "overwritten");
      await ned.put("new", "");
    });

    expect(
      await run(
        "tenant",
        "restore",
        "ned",
        file,
        "--yes",
        "--login=ned:secret",
        `--endpoint=${busy}`,
      ),
    ).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("warning: 2 keys of ned changed during the restore"),
    });
    expect((await ned.list()).join() === before.join()).toBe(true);
  });

  it("takes the file of another tenant only if --from-tenant names it", async () => {
    const { raftctl, run } = await asRoot(shared);
    const [ola, pia] = [await shared.add({ name: "ola" }), await shared.add({ name: "pia" })];
    await ola.put("a", "ola");
    const file = join(raftctl.root, "ola.snapshot");
    await done(run("tenant", "save", "ola", file));

    await done(run("tenant", "restore", "tenants/ola/", file, "--yes"));
    expect(await run("tenant", "restore", "pia", file, "--yes")).toMatchObject({
      code: 78,
      stderr: expect.stringMatching(
        /another tenant, ola,.*\n.* restore pia .* --from-tenant ola\n$/,
      ),
    });
    expect(await pia.list()).toEqual([]);
    const copy = run("tenant", "restore", "pia", file, "--from-tenant=tenants/ola/", "--json");
    expect(JSON.parse(await done(copy))).toMatchObject({ otherTenant: "ola" });
    expect(await pia.list()).toEqual(["a=ola"]);
  });

  fullOnly?.it("restores leases without keys, but not those of other tenants", async () => {
    const { raftctl, run } = await asRoot(shared);
    const [quin, rae] = [await shared.add({ name: "quin" }), await shared.add({ name: "rae" })];
    await Promise.all([quin.grant(1), quin.grant(2), rae.grant(3)]);
    const [own, whole] = [join(raftctl.root, "own"), join(raftctl.root, "whole")];
    await done(run("tenant", "save", "quin", own));
    await done(run("snapshot", "save", whole));

    for (const file of [own, whole]) {
      const codecs = [pb.LeaseRevokeRequest, pb.LeaseRevokeResponse] as const;
      await quin.call("etcdserverpb.Lease/LeaseRevoke", codecs, { ID: 1 });
      await quin.grant(4);
      await done(run("tenant", "restore", "quin", file));
      expect([(await quin.leases()).toSorted(), await leasedKeys(quin, 1)]).toEqual([
        ["1", "2"],
        [],
      ]);
    }
  });

  it("says what an interrupted restore left, and then writes only the rest", async () => {
    const { raftctl, run } = await asRoot(shared);
    const jon = await shared.add({ name: "jon" });
    for (const key of "abcdef") {
      await jon.put(key, key.repeat(300_000));
    }
    const [before, file] = [await jon.list(), join(raftctl.root, "jon.snapshot")];
    await done(run("tenant", "save", "jon", file));
    await jon.delete("b", "z");
    await jon.put("surplus", "");
    const cut = await droppingAfter(750_000, shared.node.addresses.client, "bytesWritten");

    const { code, stderr } = await run(
      "tenant",
      "restore",
      "jon",
      file,
      "--yes",
      `--endpoint=${cut}`,
    );

    expect(code).not.toBe(0);
    expect(stderr).toContain("at least 2 of 6 changes were made");
    expect(stderr).toContain("tenant restore jon --cancel");
    await expect(jon.list()).rejects.toThrow("not supported for learner");
    const again = await done(run("tenant", "restore", "jon", file, "--yes", "--json"));
    expect(JSON.parse(again)).toMatchObject({ keys: 6, written: 3, deleted: 1 });
    expect((await jon.list()).join() === before.join()).toBe(true);
  });

  it("mentions clients only while there are some, and restores a lease's time to live", async () => {
    const { raftctl, run } = await asRoot(shared);
    const kim = await shared.add({ name: "kim" });
    await kim.put("a", "1", await kim.grant(4));
    const file = join(raftctl.root, "kim.snapshot");
    await done(run("tenant", "save", "kim", file));
    const lease = "etcdserverpb.Lease/Lease";
    await kim.call(`${lease}Revoke`, [pb.LeaseRevokeRequest, pb.LeaseRevokeResponse], { ID: 4 });
    await kim.call(`${lease}Grant`, [pb.LeaseGrantRequest, pb.LeaseGrantResponse], {
      ID: 4,
      TTL: 9000,
    });
    await kim.put("a", "1", 4);

    expect(await run("tenant", "restore", "kim", file, "--yes")).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining("still has clients"),
    });
    expect(await leasedKeys(kim, 4)).toEqual(["a"]);
    const watch = kim.watch();
    watch.create({ key: "a" });
    expect(await watch.receive()).toMatchObject({ created: true });
    expect(await run("tenant", "restore", "kim", file, "--yes")).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("kim still has clients (open watches: 1)"),
    });
  });

  it("saves, exports and restores with the single-file plugin, which has no RocksDB", async () => {
    const { raftctl, environment } = await asRoot(shared);
    const program = join(raftctl.root, "kubectl-raft.js");
    await promisify(execFile)(process.execPath, [
      repositoryPath("scripts/bundle-plugin.mjs"),
      program,
    ]);
    const node = (...args: readonly string[]): Promise<unknown> =>
      promisify(execFile)(process.execPath, args, {
        cwd: raftctl.root,
        env: { ...environment, RAFTCTL_DIR: raftctl.root },
      });
    const plugin = (...args: readonly string[]): Promise<unknown> =>
      node(program, ...args, `--endpoint=${shared.node.addresses.client}`, "--timeout=600");
    await expect(node("-e", 'require.resolve("rocksdb")')).rejects.toThrow("Cannot find module");
    const lea = await shared.add({ name: "lea" });
    await lea.put("a", "1", await lea.grant(6));
    await lea.put("b", "2");

    await plugin("tenant", "save", "lea", "own");
    await plugin("tenant", "export", "lea", "etcd");
    await plugin("snapshot", "save", "whole");
    await node(program, "snapshot", "export", "own", "converted");

    for (const file of ["own", "etcd", "whole", "converted"]) {
      await lea.delete("a");
      await lea.put("c", "3");
      await plugin("tenant", "restore", "lea", file, "--yes");
      expect([await lea.list(), await leasedKeys(lea, 6)]).toEqual([["a=1", "b=2"], ["a"]]);
    }
  });

  fullOnly?.it("encrypts, and reads compressed files and pipes", async () => {
    const { raftctl, run } = await asRoot(shared);
    const max = await shared.add({ name: "max" });
    await max.put("a", "a-secret-value");
    const at = (name: string): string => join(raftctl.root, name);
    await writeFile(at("key"), await generateIdentity());
    const key = `--encryption-key=${at("key")}`;
    await done(run("tenant", "save", "max", at("own"), key));
    await done(run("tenant", "export", "max", at("etcd"), key));
    await promisify(execFile)("mkfifo", [at("pipe")]);
    const [piped] = await Promise.all([
      readFile(at("pipe")),
      done(run("tenant", "save", "max", at("pipe"))),
    ]);
    await max.put("a", "changed");
    expect((await run("tenant", "restore", "max", at("own"), "--yes")).code).toBe(78);
    expect(await max.list()).toEqual(["a=changed"]);

    for (const name of ["own", "etcd"]) {
      expect(await readFile(at(name), "latin1")).toMatch(/^age-encryption(?![^]*a-secret-value)/);
      await done(run("tenant", "restore", "max", at(name), key, "--yes"));
      expect(await max.list()).toEqual(["a=a-secret-value"]);
      await max.put("a", "changed");
    }
    await Promise.all([
      writeFile(at("pipe"), gzipSync(piped)),
      done(run("tenant", "restore", "max", at("pipe"), "--yes")),
    ]);
    expect(await max.list()).toEqual(["a=a-secret-value"]);
  });

  fullOnly?.it(
    "names the users that a restore brings back, and removes one without its data",
    async () => {
      const { raftctl, environment, run } = await asRoot(shared);
      const command = "kubectl edit raftuser gone --namespace team";
      const gone = await shared.add({ name: "gone", command });
      await gone.put("a", "kept");
      const file = join(raftctl.root, "whole");
      await done(run("snapshot", "save", file));
      const remove = (...args: readonly string[]): Promise<Finished> =>
        run(
          "user",
          "remove",
          ...args,
          `--admin-endpoint=${shared.node.addresses.admin}`,
          `--admin-token-file=${environment["RAFT_ADMIN_TOKEN_FILE"]}`,
        );

      expect(await raftctl.run("snapshot", "restore", file, "back")).toMatchObject({
        code: 0,
        stderr: expect.stringMatching(/managed users can log in.*\bgone\b.*user remove USER/),
      });
      expect(await remove("gone")).toMatchObject({
        code: 64,
        stderr: expect.stringContaining("whether the RaftUser team/gone still exists"),
      });
      expect(await gone.list()).toEqual(["a=kept"]);
      expect(await done(remove("gone", "--yes"))).toContain("tenants/gone/ are kept");
      await expect(gone.list()).rejects.toThrow(/user|permission/);
      expect(await remove("gone")).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('no managed user "gone"'),
      });
      expect(await (await shared.add({ name: "gone" })).list()).toEqual(["a=kept"]);
    },
  );

  it("takes one tenant out of the cluster's archive, and never the keys of all", async () => {
    const { raftctl, environment, run } = await asRoot(shared);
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
    const { raftctl, run } = await asRoot(shared);
    await shared.users.put({ name: "fay" }, { password: "secret" });
    await shared.users.put({ name: "gus" }, { password: "other" });
    await (await shared.logIn("fay", "secret")).put("a", "fay");
    const file = join(raftctl.root, "etcd.snapshot");

    expect(await run("tenant", "export", "fay", file, "--login=gus:other")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("permission denied"),
    });
    await done(run("tenant", "export", "fay", file, "--login=fay:secret"));
    await done(run("tenant", "restore", "gus", file, "--login=gus:other", "--from-tenant=fay"));
    expect(await (await shared.logIn("gus", "other")).list()).toEqual(["a=fay"]);
  });

  it("knows whose keys an exported file has", async () => {
    const { raftctl, run } = await asRoot(shared);
    await (await shared.add({ name: "ida" })).put("app/a", "secret");
    const at = (name: string): string => join(raftctl.root, name);
    await done(run("tenant", "export", "ida", at("ida.db")));
    await done(run("snapshot", "save", at("all")));
    await raftctl.succeed("snapshot", "export", at("all"), at("all.db"));

    expect(await run("kv", "restore", "app/", at("ida.db"), "--prune", "--yes")).toMatchObject({
      code: 78,
      stderr: expect.stringContaining("only the keys of the tenant ida"),
    });
    expect(await run("tenant", "restore", "ida", at("all.db"), "--yes")).toMatchObject({
      code: 78,
      stderr: expect.stringContaining("the export of a whole cluster"),
    });
  });

  it("deletes nothing at a server that ignores the tenant", async () => {
    const { run } = await asRoot(shared);
    const endpoint = await serve({ Range: (_call, answer) => answer(null, {}) });

    expect(await run("tenant", "restore", "ann", "file", `--endpoint=${endpoint}`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("has no tenants"),
    });
  });

  it.skipIf(etcd === null || etcdutl === null)(
    "moves a tenant to a real etcd, and back (needs etcd)",
    async () => {
      const { raftctl, run } = await asRoot(shared);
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
