import { readdir, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { poll } from "../../support/poll.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";

const SPEC = `  replicas: 3
  resources: { limits: { memory: 256Mi } }
  storage: { retentionPolicy: { whenScaled: Delete } }
  membership: { autoReplace: { failingDisks: true } }
`;

/** Returns a script that delays the start of the node on this volume until a file exists. */
const holdingScript = (volume: string, file: string): string => `
  if (process.argv.includes(${JSON.stringify(`--data-dir=${join(volume, "data")}`)})) {
    while (!require("node:fs").existsSync(${JSON.stringify(file)})) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    }
  }`;

it("a local cluster replaces a member on request, and one whose disk fails", async () => {
  const raftctl = await RaftctlProcess.create(SPEC, { elections: "restarting" });
  const run = async (code: number, ...args: readonly string[]): Promise<string> => {
    const finished = await raftctl.run(...args);
    expect(finished.code, finished.stderr).toBe(code);
    return code === 0 ? finished.stdout : finished.stderr;
  };
  // A busy machine may cause an election, during which the command rightly changes nothing.
  const replaceFirst = async (code: number, ...flags: readonly string[]): Promise<string> => {
    const finished = await poll("the cluster has a leader and healthy members", async () => {
      const tried = await raftctl.run("member", "replace", "it-0", ...flags);
      const isEarly = /nothing was changed: .*(has no leader|but not until)/.test(tried.stderr);
      return isEarly ? null : tried;
    });
    expect(finished.code, finished.stderr).toBe(code);
    return code === 0 ? finished.stdout : finished.stderr;
  };
  const members = async (): Promise<readonly string[]> =>
    ((await raftctl.ready()).resource.status?.members ?? []).map(
      ({ podName, nodeID }) => `${podName}: ${nodeID}`,
    );
  await run(0, "local", "up", "-f", raftctl.manifest, "--detach", "--timeout=600");
  await eventually(() => run(0, "kv", "put", "key", "value"));

  expect(await run(64, "member", "replace", "it")).toContain("such as demo-1");
  expect(await run(1, "member", "replace", "it-7")).toContain("it-0, it-1, it-2");
  expect(await run(1, "member", "replace", "it-0", "--cancel")).toContain("no replacement");
  expect(await replaceFirst(64)).toContain("--yes");
  expect(await replaceFirst(0, "--dry-run")).toContain("its volume data-it-0");
  expect(await members()).toEqual(["it-0: 1", "it-1: 2", "it-2: 3"]);
  const result: unknown = JSON.parse(await replaceFirst(0, "--yes", "--json"));
  expect(result).toMatchObject({ nodeID: "1", newNodeID: "4", replaced: true });

  const { folder } = await raftctl.ready();
  await run(0, "local", "stop", "it");
  // Reading the unmapped start of a process's own memory fails with a real EIO.
  const current = join(folder, "volumes", "1", "data", "CURRENT");
  raftctl.allowExits("it-1");
  await rm(current);
  await symlink("/proc/self/mem", current);
  // The command polls, and would miss a failure that the operator repairs at once. No replacement
  // begins without it-2, so that member starts only after the command has reported the failure.
  const [script, reported] = [join(raftctl.root, "hold.cjs"), join(raftctl.root, "reported")];
  await writeFile(script, holdingScript(join(folder, "volumes", "2"), reported));
  const starting = raftctl.start(["local", "up", "it", "--detach", "--timeout=600"], {
    NODE_OPTIONS: `--require=${script}`,
  });
  await poll(
    "the note",
    () => starting.printed("stderr").includes("waiting until") || starting.child.exitCode !== null,
  );
  await writeFile(reported, "");
  const started = await starting.finished;
  expect(started.code, started.stderr).toBe(0);
  expect(started.stderr).toContain("waiting until the operator has replaced it-1");

  await eventually(async () => expect(await members()).toEqual(["it-2: 3", "it-0: 4", "it-1: 5"]));
  expect((await raftctl.ready()).resource.status?.replacements?.failedDisk).toBeDefined();
  expect(await run(0, "kv", "get", "key", "--timeout=600")).toBe("value\n");
  expect((await readdir(join(folder, "volumes"))).sort()).toEqual(["0", "1", "2"]);
});
