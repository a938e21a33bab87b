import { rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { type Finished, RaftctlProcess } from "../../support/raftctl-process.ts";

const SPEC = "  replicas: 3\n  resources: { limits: { memory: 256Mi } }\n";

async function done(raftctl: RaftctlProcess, ...args: readonly string[]): Promise<Finished> {
  const finished = await raftctl.run(...args);
  expect(finished.code, finished.stderr).toBe(0);
  return finished;
}

it("a local cluster that lost two of three volumes goes on with the third", async () => {
  const raftctl = await RaftctlProcess.create(SPEC, { elections: "restarting" });
  await done(raftctl, "local", "up", "-f", raftctl.manifest, "--detach", "--timeout=600");
  await done(raftctl, "kv", "put", "key", "value");
  // The two others are enough to acknowledge the put, and their volumes will be lost.
  const survivor = `--endpoint=127.0.0.1:${(await raftctl.ready()).state.ports["1"]?.client}`;
  await eventually(async () => {
    const { stdout } = await done(raftctl, "kv", "get", "key", "--serializable", survivor);
    expect(stdout).toBe("value\n");
  });
  const healthy = await raftctl.run("recover", "it", "--from", "it-1", "--yes");
  expect(healthy).toMatchObject({ code: 1, stderr: expect.stringContaining("has a leader") });
  await done(raftctl, "local", "stop", "it");
  const before = (await raftctl.cluster())!;
  for (const ordinal of ["0", "2"]) {
    await rm(join(before.folder, "volumes", ordinal), { recursive: true });
  }

  // It will not be ready, and its program is left running.
  const up = await raftctl.run("local", "up", "it", "--detach", "--timeout=1");
  expect(up.code, up.stderr).toBe(69);
  await eventually(async () => {
    expect(await raftctl.run("recover", "it")).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/^begin a new cluster with .* recover it --from it-1\b/m),
    });
  });
  const listed = await done(raftctl, "recover", "--cluster", "it", "--json");
  expect(JSON.parse(listed.stdout)).toMatchObject({
    survivors: [{ podName: "it-1", revision: expect.any(Number) }],
    recovered: false,
  });
  const recovered = await done(
    raftctl,
    "recover",
    "it",
    "--from",
    "it-1",
    "--yes",
    "--keep-revision",
  );

  expect(recovered.stderr).toContain("The revision is not raised, because --keep-revision");
  const put = await done(raftctl, "kv", "put", "next", "value", "--json");
  expect(JSON.parse(put.stdout)).toEqual({ revision: 3 });
  expect(recovered.stdout).toContain("it is available again");
  expect((await done(raftctl, "kv", "get", "key")).stdout).toBe("value\n");
  const after = await raftctl.ready();
  expect(after.resource.status?.clusterID).not.toBe(before.resource.status?.clusterID);
  expect(after.resource.status?.members?.map(({ role }) => role)).toEqual([
    "Voter",
    "Voter",
    "Voter",
  ]);
});
