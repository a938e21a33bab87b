import { readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { AUTH, KV, LEASE } from "../../../src/gen/methods.ts";
import { DELETE_KEYS_MAX } from "../../../src/state-machine/kv/writing/deletion-rules.ts";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import {
  RaftCluster,
  type RaftClusterOptions,
  USUAL_ELECTIONS,
} from "../../support/raft-cluster.ts";
import { RunningArchive } from "../../support/running-archive.ts";
import { installS3Server, S3Server } from "../../support/s3-server.ts";
import { TcpProxy } from "../../support/tcp-proxy.ts";
import { bytes, TestClient } from "../server/grpc-client.ts";
import { type Finished, RaftctlProcess } from "../../support/raftctl-process.ts";

const s3 = installS3Server();

async function done(finished: Promise<Finished>): Promise<string> {
  const { code, stdout, stderr } = await finished;
  expect(code, stderr).toBe(0);
  return stdout;
}

function connect(endpoint: string): TestClient {
  const client = new TestClient(endpoint);
  onTestFinished(() => client.close());
  return client;
}

async function startCluster(options: RaftClusterOptions = {}): Promise<RaftCluster> {
  const cluster = await RaftCluster.bootstrap(options);
  onTestFinished(() => cluster.close());
  return cluster;
}

/** The same write again does no harm here. */
async function put(client: TestClient, key: string, value: string): Promise<number> {
  return (await eventually(() => client.put(key, value))).header?.revision ?? 0;
}

describe("raftctl archive", () => {
  it("restores the second before a mistake, with its leases and without a deleted user (real time)", async () => {
    const [raftctl, cluster] = await Promise.all([RaftctlProcess.create(), startCluster()]);
    const endpoint = cluster.node(1).addresses.client;
    const client = connect(endpoint);
    const folder = join(raftctl.root, "backups/");
    const addUser = (name: string): Promise<unknown> =>
      client.unary(AUTH.UserAdd, { name, options: { noPassword: true } });
    await addUser("eve");
    const archive = await RunningArchive.start(raftctl, [folder, `--endpoint=${endpoint}`]);
    await archive.until({ reason: "Archiving", revision: 1 });

    await addUser("ann");
    await client.unary(AUTH.UserDelete, { name: "eve" });
    const ID = 2n ** 62n + 1n;
    await client.unary(LEASE.LeaseGrant, { ID, TTL: 86_400 });
    await client.unary(KV.Put, { key: bytes("leased"), lease: ID });
    const good = await put(client, "a", "good");
    const { recoverableUntil } = await archive.until({ revision: good });
    // The second after it is surely after the write, and the mistake must be later still.
    const timeMs = Date.parse(recoverableUntil!) + 1000;
    await eventually(() => expect(Date.now()).toBeGreaterThan(timeMs));
    const bad = await put(client, "a", "mistake");
    await archive.until({ revision: bad });
    expect(await archive.page("/metrics")).toMatch(/^raft_archive_gaps 0$/m);
    await archive.stop();

    const timeline = await done(raftctl.run("backups", folder));
    expect(timeline).toMatch(/Z +1-4 +every second\n[^]*snapshot restore .* --to-time \S+Z\n$/);
    const toTime = `--to-time=${new Date(timeMs).toISOString()}`;
    await done(raftctl.run("snapshot", "restore", folder, "back", toTime));
    await done(raftctl.run("local", "up", "back", "--detach", "--timeout=600"));
    const { endpoints } = JSON.parse(await done(raftctl.run("local", "env", "--json")));
    const back = connect(endpoints[0].replace("http://", ""));
    expect(await eventually(() => back.get("a"))).toBe("good");
    expect((await eventually(() => back.unary(AUTH.UserList, {}))).users).toEqual(["ann"]);
    const lease = await eventually(() => back.unary(LEASE.LeaseTimeToLive, { ID, keys: true }));
    expect([lease.grantedTTL, lease.keys.map(String)]).toEqual([86_400, ["leased"]]);

    const volume = join(raftctl.root, "volume");
    const restore = (...args: readonly string[]): Promise<Finished> =>
      raftctl.run("snapshot", "restore", folder, `--data-dir=${volume}`, ...args);
    const name = (await readdir(join(folder, "changes"))).findLast((one) => one.includes("04-0"))!;
    const damaged = join(folder, "changes", name);
    await writeFile(damaged, (await readFile(damaged)).subarray(1));
    for (const [args, code, sentence] of [
      [[], 78, `${damaged} is damaged`],
      [[`--to-revision=${bad}`], 78, `the last good revision is ${good} (`],
      [["--to-time=2001-01-01T00:00:00Z"], 78, "the oldest snapshot has revision 1"],
      [["--to-time=2026-02-30T00:00:00Z"], 64, "--to-time must be a time with its zone"],
      [["--to-time=2026-03-10T14:31:59"], 64, "--to-time must be a time with its zone"],
      [[toTime, "--to-revision=2"], 64, "give one of them"],
    ] as const) {
      expect(await restore(...args)).toMatchObject({
        code,
        stderr: expect.stringContaining(sentence),
      });
    }
    await expect(stat(volume)).rejects.toThrow("ENOENT");
    expect(await raftctl.run("snapshot", "verify", folder, `--data-dir=${volume}`)).toMatchObject({
      code: 78,
      stderr: expect.stringContaining(`${damaged} is damaged`),
    });
  });

  fullOnly?.it(
    "proves by a trial restore that a large deletion is archived, and notices another hash",
    async () => {
      const [raftctl, cluster] = await Promise.all([RaftctlProcess.create(), startCluster()]);
      const endpoint = `--endpoint=${cluster.node(1).addresses.client}`;
      const client = connect(cluster.node(1).addresses.client);
      const folder = join(raftctl.root, "backups/");
      const scratch = join(raftctl.root, "scratch");
      const verify = (): Promise<Finished> =>
        raftctl.run("snapshot", "verify", folder, `--data-dir=${scratch}`, "--json");
      expect(await verify()).toMatchObject({
        code: 78,
        stderr: expect.stringContaining("does not exist"),
      });
      const archive = await RunningArchive.start(raftctl, [folder, endpoint]);
      await archive.until({ reason: "Archiving" });

      for (let at = 0; at <= DELETE_KEYS_MAX + 1000; at += 100) {
        const success = Array.from({ length: 100 }, (_, number) => ({
          requestPut: { key: bytes(`k/${at + number}/${"x".repeat(200)}`) },
        }));
        await client.unary(KV.Txn, { success });
      }
      await done(raftctl.run("kv", "del", "k/", "--prefix", endpoint, "--timeout=600"));
      const revision = await put(client, "k/1", "after");
      await archive.until({ revision });
      const { path } = JSON.parse(
        await done(raftctl.run("snapshot", "save", folder, endpoint, "--json")),
      );

      expect(JSON.parse(await done(verify()))).toMatchObject({
        path,
        revision,
        replayedFrom: expect.stringMatching(/Z-1\.snapshot$/),
      });
      expect(await readdir(scratch)).toEqual([]);
      await rm(`${path}.hash`);
      await writeFile(`${path}.hash`, "7\n");
      expect(await verify()).toMatchObject({
        code: 1,
        stderr: expect.stringContaining("had 7 at"),
      });

      const other = (await startCluster({ clusterId: "other" })).node(1).addresses.client;
      expect(await raftctl.run("archive", folder, `--endpoint=${other}`)).toMatchObject({
        code: 78,
        stderr: expect.stringContaining("give each cluster a folder of its own"),
      });
    },
  );

  it("exits with 69 and keeps its buffer if the last changes cannot be uploaded", async () => {
    const [raftctl, cluster] = await Promise.all([RaftctlProcess.create(), startCluster()]);
    const { client: address } = cluster.node(1).addresses;
    const folder = join(raftctl.root, "backups/");
    const changes = join(folder, "changes");
    const args = [folder, `--endpoint=${address}`];
    const archive = await RunningArchive.start(raftctl, args);
    await archive.until({ reason: "Archiving" });
    await rename(changes, `${changes}-away`);
    await writeFile(changes, "");
    const revision = await put(connect(address), "last", "words");

    archive.process.child.kill("SIGTERM");

    const { code, stderr } = await archive.process.finished;
    expect(code, stderr).toBe(69);
    expect(stderr).toMatch(/the changes from revision \d+ on were not uploaded/);
    const buffer = /run this command again with --buffer-dir (\S+)/.exec(stderr)![1]!;
    await rm(changes);
    await rename(`${changes}-away`, changes);
    // Now only the buffer has the last change.
    await cluster.kill(1);
    await (await RunningArchive.start(raftctl, [...args, `--buffer-dir=${buffer}`])).stop();
    const volume = `--data-dir=${join(raftctl.root, "volume")}`;
    const restored = await done(raftctl.run("snapshot", "restore", folder, volume));
    expect(restored).toContain(`holds revision ${revision}:`);
  });

  it.skipIf(s3 === null)(
    "has no gap with two writers, a killed leader, and a bucket that is away during a compaction (needs pip)",
    async () => {
      const server = await S3Server.start(s3 ?? "");
      onTestFinished(() => server.close());
      const port = Number(new URL(server.endpoint).port);
      const proxy = await TcpProxy.start(() => ({ host: "127.0.0.1", port }));
      onTestFinished(() => proxy.close());
      const raftctl = await RaftctlProcess.create();
      const cluster = await startCluster({ size: 3, elections: USUAL_ELECTIONS });
      const addresses = [1, 2, 3].map((id) => cluster.node(id).addresses.client);
      const environment = { ...server.environment, AWS_ENDPOINT_URL: `http://${proxy.address}` };
      const args = ["s3://backups/it/", `--endpoint=${addresses.join(",")}`];
      const start = (): Promise<RunningArchive> => RunningArchive.start(raftctl, args, environment);
      const [first, second] = await Promise.all([start(), start()]);
      await first.until({ reason: "Archiving" });
      await second.until({ reason: "Archiving" });
      const client = connect(addresses[2]!);
      const write = async (): Promise<number> => {
        for (let count = 0; count < 50; count += 1) {
          await put(client, `k${count % 7}`, String(Math.random()));
        }
        return await put(client, "last", "");
      };

      await write();
      await Promise.all([write(), cluster.kill(1)]);
      first.process.child.kill("SIGKILL");
      proxy.cut();
      const revision = await write();
      await second.until({ reason: "DestinationUnavailable", clusterRevision: revision });
      // It asks for the next revision only once it has the changes up to this one.
      await second.until({ clusterRevision: await put(client, "next", "") });
      await eventually(() =>
        client
          .unary(KV.Compact, { revision })
          .catch((error: Error) => expect(error.message).toContain("has been compacted")),
      );
      const last = await write();
      proxy.heal();
      await second.until({ reason: "Archiving", revision: last, gaps: [] });

      const run = (...words: readonly string[]): Promise<string> =>
        done(raftctl.start(["snapshot", ...words, "--json"], environment).finished);
      await run("save", "s3://backups/it/", `--endpoint=${addresses[2]}`);
      expect(JSON.parse(await run("verify", "s3://backups/it/"))).toMatchObject({
        revision: last,
        replayedFrom: expect.stringMatching(/\.snapshot$/),
      });
    },
  );
});
