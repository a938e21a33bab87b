import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { RaftCluster } from "../../support/raft-cluster.ts";
import { type Finished, RaftctlProcess } from "../../support/raftctl-process.ts";
import { startCluster } from "../../support/test-members.ts";
import { DamageProbe } from "./damage-probe.ts";

interface Tools {
  readonly root: string;
  /** Both functions name all members that were running when the tools were made. */
  readonly admin: (...args: readonly string[]) => Promise<Finished>;
  readonly save: (path: string) => Promise<Finished>;
}

async function toolsFor(members: RaftCluster): Promise<Tools> {
  const raftctl = await RaftctlProcess.create("");
  const { root } = raftctl;
  const token = join(root, "token");
  await writeFile(token, members.node(1).token);
  const nodes = [...members.nodes.keys()].toSorted((left, right) => left - right);
  const addresses = nodes.map((nodeId) => members.node(nodeId).addresses);
  const admins = `--admin-endpoint=${addresses.map(({ admin }) => admin).join(",")}`;
  const clients = `--endpoint=${addresses.map(({ client }) => client).join(",")}`;
  return {
    root,
    admin: (...args) => raftctl.run(...args, admins, `--admin-token-file=${token}`),
    save: (path) => raftctl.run("snapshot", "save", path, clients, "--timeout=600"),
  };
}

describe("raftctl with real members", () => {
  it("saves a backup despite damage, and check has the remaining damage repaired", async () => {
    const cluster = await startCluster({ size: 3 });
    const probe = new DamageProbe(cluster);
    await probe.write(["a", "b", "c"]);
    await cluster.restart(1, () => probe.damage(1, "b"));
    await cluster.node(1).ready();
    const { root, admin, save } = await toolsFor(cluster);

    const saved = await save(join(root, "backups/"));
    expect(saved.code, saved.stderr).toBe(0);
    expect(await readdir(join(root, "backups"))).toHaveLength(2);
    await probe.untilDamage(1, null);

    await probe.damage(2, "a");
    await probe.damage(3, "c");
    const checked = await admin("check", "--json");
    expect(checked.code, checked.stderr).toBe(0);
    expect(JSON.parse(checked.stdout)).toMatchObject({
      result: "Repaired",
      members: [{ scrub: "Clean" }, { repairedValues: 1 }, { repairedValues: 1 }],
    });
    expect((await admin("status")).stdout).toMatch(/^last comparison: .*all members were equal$/m);

    for (const { code, stdout } of await Promise.all([admin("check"), admin("check")])) {
      expect(code, stdout).toBe(0);
    }
  });

  it("names the damaged key of an only member, whose backup fails without a trace", async () => {
    const cluster = await startCluster();
    const probe = new DamageProbe(cluster);
    await probe.write(["good", "bad\n"]);
    await cluster.restart(1, () => probe.damage(1, "bad\n"));
    await cluster.node(1).ready();
    const { root, admin, save } = await toolsFor(cluster);

    for (const command of ["check", "status"]) {
      expect(await admin(command)).toMatchObject({
        code: 74,
        stderr: expect.stringContaining(String.raw`"bad\x0a", written at revision`) as string,
      });
    }
    const saved = await save(join(root, "backups/"));
    expect(saved.code).not.toBe(0);
    expect(saved.stderr).toContain("damaged");
    expect((await readdir(root, { recursive: true })).join()).not.toContain("snapshot");
  });
});
