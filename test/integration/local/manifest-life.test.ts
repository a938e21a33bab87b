import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { localVolumes } from "../../../src/operator/local-host/local-host.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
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

it("a manifest lowers the size of the volumes only as far as their data fits", async () => {
  const raftctl = await RaftctlProcess.create("  replicas: 1\n");
  const resize = (size: string) => apply(raftctl, `  storage: { size: ${size} }\n`);
  const sizeInForce = async () => (await raftctl.cluster())?.resource.spec.storage.size;
  expect(await resize("1Gi")).toMatchObject({ code: 0 });
  // A member counts every file in its folder against its limit.
  const volume = localVolumes((await raftctl.cluster())?.folder ?? "").dataFolder(0);
  await writeFile(join(volume, "filler"), Buffer.alloc(70 * MIB));

  const refused = await resize("64Mi");

  expect([refused.code, await sizeInForce()], refused.stderr).toEqual([78, "1Gi"]);
  const advice =
    /spec.storage.size cannot be lowered from 1Gi to 64Mi, because a volume of it holds \d+ MiB: choose at least \d+Mi/;
  expect(refused.stderr).toMatch(advice);
  expect(await resize("512Mi")).toMatchObject({ code: 0 });
  expect(await sizeInForce()).toBe("512Mi");
  expect(await raftctl.run("kv", "put", "a", "1")).toMatchObject({ code: 0 });
});
