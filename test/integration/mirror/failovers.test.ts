import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { etcdClusterId } from "../../../src/api/response-header.ts";
import { clientEndpoints } from "../../../src/cli/raftctl/clusters/local-clusters.ts";
import { SPACES } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";
import { SecretClient } from "../../support/secret-client.ts";
import { latin1 } from "../../support/user-client.ts";
import { MirrorSide } from "./mirror-stage.ts";

const FAILOVER = ["--source-is-gone", "--accept-data-loss"];

async function describeSpace(
  side: MirrorSide,
  tenant = "",
): Promise<raft.v1.DescribeSpaceResponse> {
  const codecs = [raft.v1.DescribeSpaceRequest, raft.v1.DescribeSpaceResponse] as const;
  return await side.shared.root.call("raft.v1.Spaces/Describe", codecs, { tenant });
}

/** Writes the entry with which a mirror begins a large revision, and returns the one before. */
async function beginRevision(side: MirrorSide, tenant = ""): Promise<number> {
  const { space, attempt, step, revision, note } = await describeSpace(side, tenant);
  const noted = JSON.parse(note) as { readonly position: number };
  const lastComplete = { revision, position: noted.position };
  const codecs = [raft.v1.CopyToSpaceRequest, raft.v1.SpaceChangeResponse] as const;
  await side.shared.root.call("raft.v1.Spaces/Copy", codecs, {
    space,
    attempt,
    step,
    part: "whole",
    note: JSON.stringify({ ...noted, isComplete: false, lastComplete }),
    changes: ["key", "new"].map((key, at) => ({
      kv: { key: latin1(key), value: latin1("half"), modRevision: revision + 1 + at },
    })),
  });
  return revision;
}

describe("a failover with an incomplete copy", () => {
  it("takes a tenant back, unless its history is compacted", async () => {
    const [east, west] = await Promise.all([MirrorSide.start(true), MirrorSide.start(true)]);
    const source = await east.shared.add({ name: "t" });
    await source.put("key", "complete", await source.grant(5));
    const target = await west.shared.add({ name: "t" });
    await west.shared.add({ name: "u" });
    for (const name of ["u", "t"]) {
      const mirror = await west.mirror(...east.asSource, "--from-tenant=t", `--tenant=${name}`);
      await mirror.shows({ reason: "Following" });
      await mirror.stop();
      await beginRevision(west, name);
      if (name === "u") {
        await west.shared.root.compact((await describeSpace(west)).revision);
      }
    }

    const [kept, lost] = await Promise.all([
      west.run("promote", "--yes", "--tenant=t", ...FAILOVER),
      west.run("promote", "--yes", "--tenant=u", ...FAILOVER),
    ]);
    expect(kept).toMatchObject({ code: 0, stderr: expect.stringContaining("goes back") });
    expect(await target.list()).toEqual(await source.list());
    expect(await target.leases()).toEqual(["5"]);
    expect(lost).toMatchObject({ code: 1, stdout: expect.stringContaining("no longer has") });
  });

  it("takes a cluster back, whose owner cannot compact that state", async () => {
    const [east, west] = await Promise.all([MirrorSide.start(false), MirrorSide.start(false)]);
    await east.shared.root.put("key", "first");
    const mirror = await west.mirror(...east.asSource);
    await mirror.shows({ reason: "Following" });
    const { header } = await east.shared.root.put("key", "complete");
    await eventually(async () =>
      expect((await describeSpace(west)).revision).toBe(header?.revision),
    );
    await mirror.stop();
    const revision = await beginRevision(west);

    expect((await west.run("kv", "compact")).stdout).toBe(`${revision}\n`);
    await west.promote(...FAILOVER);
    expect(await west.shared.root.list()).toEqual(await east.shared.root.list());
  });
});

it("tells every member of a restored cluster where its data comes from", async () => {
  const [original, raftctl] = await Promise.all([
    MirrorSide.start(false),
    RaftctlProcess.create("  replicas: 3\n"),
  ]);
  const [first, second] = [join(original.folder, "first"), join(original.folder, "second")];
  const replaced = "before-a-recovery";
  const { node } = original.shared;
  const request = raft.v1.StatusRequest.encode({ abandonedClusters: { clusterIds: [replaced] } });
  await node.admin("Status", request.finish(), Boolean);
  expect(await original.run("snapshot", "save", first)).toMatchObject({ code: 0 });
  const expected = [etcdClusterId(replaced), (await describeSpace(original)).clusterId];

  for (const [local, file] of [
    [raftctl, first],
    [await RaftctlProcess.create("  replicas: 1\n"), second],
  ] as const) {
    await local.succeed("snapshot", "restore", file, "it");
    local.up();
    const token = (
      await readFile(join((await local.ready()).folder, "admin-token"), "utf8")
    ).trim();
    await eventually(async () => {
      const cluster = await local.ready();
      const endpoints = clientEndpoints(cluster);
      expect(endpoints).toHaveLength(cluster.resource.spec.replicas);
      for (const endpoint of endpoints) {
        using root = new SecretClient(endpoint, { token });
        expect((await root.call(SPACES.Describe, {})).earlierClusterIds).toEqual(expected);
      }
    });
    if (file === first) {
      await local.succeed("snapshot", "save", second, "--cluster=it");
      expected.push(etcdClusterId((await local.ready()).resource.status?.clusterID ?? ""));
    }
  }
  await original.shared.root.put("key", "the original still serves");
});
