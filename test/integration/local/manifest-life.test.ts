import { expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { type Finished, RaftctlProcess } from "../../support/raftctl-process.ts";

async function apply(raftctl: RaftctlProcess, spec: string): Promise<Finished> {
  await raftctl.specify(`  replicas: 1\n${spec}`);
  return raftctl.run("local", "up", "-f", raftctl.manifest, "--detach", "--timeout", "3600");
}

it("a local cluster is suspended, continued and given more space by its manifest", async () => {
  const raftctl = await RaftctlProcess.create("  replicas: 1\n");
  const small = "  storage: { size: 256Mi }\n";
  expect(await apply(raftctl, small)).toMatchObject({ code: 0 });
  await raftctl.run("kv", "put", "a", "1");

  const asleep = await apply(raftctl, `${small}  suspend: true\n`);
  expect([asleep.code, asleep.stdout], asleep.stderr).toEqual([
    0,
    expect.stringContaining("it is suspended by its manifest"),
  ]);
  const awake = await apply(raftctl, small);
  expect(awake.stdout, awake.stderr).toMatch(/^it is ready/);
  expect((await raftctl.run("kv", "get", "a")).stdout).toBe("1\n");

  expect(await apply(raftctl, "  storage: { size: 1Gi }\n")).toMatchObject({ code: 0 });
  await eventually(async () => {
    const pods = (await raftctl.cluster())?.state.pods ?? [];
    expect(pods.map(({ template }) => template.args)).toEqual([
      expect.arrayContaining(["--disk-limit-mb=1024"]),
    ]);
  });
});
