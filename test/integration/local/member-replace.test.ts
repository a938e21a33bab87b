import { readdir, rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";

const SPEC = `  replicas: 3
  resources: { limits: { memory: 256Mi } }
  storage: { retentionPolicy: { whenScaled: Delete } }
  membership: { autoReplace: { failingDisks: true } }
`;

it("a local cluster replaces a member on request, and one whose disk fails", async () => {
  const raftctl = await RaftctlProcess.create(SPEC);
  const run = async (code: number, ...args: readonly string[]): Promise<string> => {
    const finished = await raftctl.run(...args);
    expect(finished.code, finished.stderr).toBe(code);
    return code === 0 ? finished.stdout : finished.stderr;
  };
  const members = async (): Promise<readonly string[]> =>
    ((await raftctl.ready()).resource.status?.members ?? []).map(
      ({ podName, nodeID }) => `${podName}: ${nodeID}`,
    );
  await run(0, "local", "up", "-f", raftctl.manifest, "--detach", "--timeout=600");
  await run(0, "kv", "put", "key", "value");

  expect(await run(64, "member", "replace", "it")).toContain("such as demo-1");
  expect(await run(1, "member", "replace", "it-7")).toContain("it-0, it-1, it-2");
  expect(await run(1, "member", "replace", "it-0", "--cancel")).toContain("no replacement");
  expect(await run(64, "member", "replace", "it-0")).toContain("--yes");
  expect(await run(0, "member", "replace", "it-0", "--dry-run")).toContain("its volume data-it-0");
  expect(await members()).toEqual(["it-0: 1", "it-1: 2", "it-2: 3"]);
  const result: unknown = JSON.parse(await run(0, "member", "replace", "it-0", "--yes", "--json"));
  expect(result).toMatchObject({ nodeID: "1", newNodeID: "4", replaced: true });

  const { folder } = await raftctl.ready();
  await run(0, "local", "stop", "it");
  // Reading the unmapped start of a process's own memory fails with a real EIO.
  const current = join(folder, "volumes", "1", "data", "CURRENT");
  await rm(current);
  await symlink("/proc/self/mem", current);
  const started = await raftctl.run("local", "up", "it", "--detach", "--timeout=600");
  expect(started.code, started.stderr).toBe(0);
  expect(started.stderr).toContain("waiting until the operator has replaced it-1");

  await eventually(async () => expect(await members()).toEqual(["it-2: 3", "it-0: 4", "it-1: 5"]));
  expect((await raftctl.ready()).resource.status?.replacements?.failedDisk).toBeDefined();
  expect(await run(0, "kv", "get", "key")).toBe("value\n");
  expect((await readdir(join(folder, "volumes"))).sort()).toEqual(["0", "1", "2"]);
});
