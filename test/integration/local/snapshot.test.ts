import { execFile } from "node:child_process";
import { mkdir, readFile, stat, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { clientEndpoints, readCluster } from "../../../src/cli/raftctl/clusters/local-clusters.ts";
import { BBOLT_MAGIC } from "../../../src/snapshot-files/etcd/bbolt-format.ts";
import { findEtcdctl } from "../../support/etcd-process.ts";
import { type Finished, RaftctlProcess } from "../../support/raftctl-process.ts";

const SPEC = "  replicas: 1\n  resources: { limits: { memory: 256Mi } }\n";

/** By etcd's own client where there is one. */
async function save(raftctl: RaftctlProcess, file: string): Promise<void> {
  const etcdctl = findEtcdctl();
  const { endpoint } = await raftctl.ready();
  if (etcdctl === null) {
    await done(raftctl, "snapshot", "save", file, "--endpoint", endpoint);
  } else {
    await promisify(execFile)(etcdctl, ["--endpoints", endpoint, "snapshot", "save", file]);
  }
}

async function done(raftctl: RaftctlProcess, ...args: readonly string[]): Promise<Finished> {
  const finished = await raftctl.run(...args);
  expect(finished.code, finished.stderr).toBe(0);
  return finished;
}

it("a new cluster begins with the snapshot of another one, its history included", async () => {
  const raftctl = await RaftctlProcess.create(SPEC);
  const file = join(raftctl.root, "it.snapshot");
  await done(raftctl, "local", "up", "-f", raftctl.manifest, "--detach");
  for (const value of ["1", "2"]) {
    await done(raftctl, "kv", "put", "a", value);
  }
  await save(raftctl, file);
  await done(raftctl, "local", "stop", "it");

  const taken = await raftctl.run("snapshot", "restore", file, "it");
  expect(taken).toMatchObject({ code: 78, stderr: expect.stringContaining("another name") });
  await done(raftctl, "snapshot", "restore", file, "back", "--keep-revision");
  const up = ["local", "up", "back", "--detach", "--timeout=600"];
  const ready = await done(raftctl, ...up);
  expect(ready.stdout).toContain("3 members accept connections");

  const key = { namespace: "default", name: "back" };
  const endpoints = clientEndpoints((await readCluster(raftctl.root, key))!);
  expect(endpoints).toHaveLength(3);
  for (const endpoint of endpoints) {
    const got = await done(raftctl, "kv", "get", "a", "--json", "--endpoint", endpoint);
    expect(JSON.parse(got.stdout)).toEqual([{ key: "a", value: "2", modRevision: 3 }]);
  }
  const put = await done(raftctl, "kv", "put", "b", "", "--json", "--cluster", "back");
  expect(JSON.parse(put.stdout)).toEqual({ revision: 4 });
  await done(raftctl, "local", "stop", "back");

  const early = await raftctl.run("snapshot", "restore", file, "--to-revision=9", "older");
  expect(early).toMatchObject({
    code: 78,
    stderr: expect.stringContaining("1 to 3, not 9: it was taken before"),
  });
  await done(raftctl, "snapshot", "restore", file, "--to-revision=2", "older");
  await done(raftctl, "local", "up", "older", "--detach", "--timeout=600");
  const older = await done(raftctl, "kv", "get", "a", "--json", "--cluster", "older");
  expect(JSON.parse(older.stdout)).toEqual([{ key: "a", value: "1", modRevision: 2 }]);
});

it("a snapshot that release 0.1.0 has saved is restored", async () => {
  const raftctl = await RaftctlProcess.create(SPEC);
  const file = fileURLToPath(new URL("released.snapshot", import.meta.url));

  await done(raftctl, "snapshot", "restore", file, "old");
  await done(raftctl, "local", "up", "old", "--detach", "--timeout=600");

  const got = await done(raftctl, "kv", "get", "greeting", "--json", "--cluster", "old");
  expect(JSON.parse(got.stdout)).toEqual([{ key: "greeting", value: "again", modRevision: 3 }]);
});

it("a file that is cut off, damaged or no snapshot is refused and leaves no volume", async () => {
  const raftctl = await RaftctlProcess.create(SPEC);
  const whole = join(raftctl.root, "whole");
  await done(raftctl, "local", "up", "-f", raftctl.manifest, "--detach");
  await done(raftctl, "kv", "put", "a", "x".repeat(5000));
  await done(raftctl, "snapshot", "save", whole);
  const content = await readFile(whole);
  const flipped = Buffer.from(content);
  flipped[3000] = 255 - (flipped[3000] ?? 0);
  // A damaged length must not pass for a changed file, nor a damaged header for a wrong option.
  const endless = Buffer.from(content).fill(255, 512, 516);
  const older = Buffer.from(
    content.toString("latin1").replace('"revision":2', '"revision":1'),
    "latin1",
  );
  const startOfEtcd = Buffer.alloc(32);
  startOfEtcd.writeUInt32LE(BBOLT_MAGIC, 16);
  const cases: readonly (readonly [Buffer | null, string])[] = [
    [content.subarray(0, -1), "is cut off"],
    [content.subarray(0, -512), "is damaged or cut off"],
    [flipped, "is damaged or cut off"],
    [endless, "is damaged or cut off"],
    [Buffer.alloc(1056), "is not a snapshot of a RaftCluster"],
    [Buffer.alloc(0), "is empty, so it is not a snapshot"],
    [startOfEtcd, "is cut off"],
    [null, "no file"],
  ];

  for (const [at, [bytes, sentence]] of cases.entries()) {
    const file = join(raftctl.root, `case-${at}`);
    if (bytes !== null) {
      await writeFile(file, bytes);
    }
    const volume = join(raftctl.root, "volume");
    const refused = await raftctl.run("snapshot", "restore", file, "--data-dir", volume);

    expect(refused).toMatchObject({ code: 78, stderr: expect.stringContaining(sentence) });
    await expect(stat(volume)).rejects.toThrow("ENOENT");
  }
  const file = join(raftctl.root, "older");
  await writeFile(file, older);
  for (const options of [["--to-revision=2"], []]) {
    expect(await raftctl.run("snapshot", "restore", file, "back", ...options)).toMatchObject({
      code: 78,
      stderr: expect.stringContaining("is damaged or cut off"),
    });
  }
  await done(raftctl, "snapshot", "restore", whole, "back");
  const status = await done(raftctl, "snapshot", "status", whole, "--json");
  expect(JSON.parse(status.stdout)).toMatchObject({ bytes: content.length, revision: 2 });
  await truncate(whole, 100);
  expect((await raftctl.run("snapshot", "status", whole)).code).toBe(78);
});

it("no cluster begins on the rest of a broken restore", async () => {
  const raftctl = await RaftctlProcess.create(SPEC);
  const folder = join(raftctl.root, "default/half");
  await mkdir(join(folder, "volumes/0/data"), { recursive: true });
  await writeFile(join(folder, "volumes/0/data/unfinished-restore"), "");

  const up = await raftctl.run("local", "up", "half", "--detach");

  expect(up).toMatchObject({ code: 78, stderr: expect.stringContaining("was not finished") });
  await expect(stat(join(folder, "state.json"))).rejects.toThrow("ENOENT");
});
