import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";

const SPEC = "  replicas: 3\n  resources: { limits: { memory: 256Mi } }\n";

it("a local cluster clears a wrong abandonment, and replaces a member that cannot open its database", async () => {
  const raftctl = await RaftctlProcess.create(SPEC, { elections: "restarting" });
  await raftctl.succeed("local", "up", "-f", raftctl.manifest, "--detach", "--timeout=600");
  await raftctl.succeed("kv", "put", "key", "value");
  const { folder, resource } = await raftctl.ready();
  await raftctl.succeed("local", "stop", "it");
  raftctl.allowExits("it-1");
  const list = join(folder, "abandoned-clusters");
  await writeFile(list, `earlier\n${resource.status?.clusterID}\n`);
  const data = join(folder, "volumes", "1", "data");
  for (const name of (await readdir(data)).filter((file) => file.startsWith("MANIFEST-"))) {
    const bytes = await readFile(join(data, name));
    await writeFile(join(data, name), bytes.fill(0xff, 10, 20));
  }

  await raftctl.succeed("local", "up", "it", "--detach", "--timeout=600");

  await eventually(async () => {
    const { members = [] } = (await raftctl.ready()).resource.status ?? {};
    expect(members.map(({ podName, nodeID }) => `${podName}: ${nodeID}`)).toEqual([
      "it-0: 1",
      "it-2: 3",
      "it-1: 4",
    ]);
  });
  expect(await raftctl.succeed("kv", "get", "key")).toBe("value\n");
  expect(await readFile(list, "utf8")).toBe("earlier\n");
  // A local cluster retains volumes by default.
  expect(await readdir(join(folder, "volumes"))).toContainEqual(expect.stringMatching(/^kept-1-/));
});
