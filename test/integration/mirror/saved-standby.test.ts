import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { createNodeFolder, RaftNodeProcess } from "../../support/raft-node-process.ts";
import { runRaftctl } from "../../support/raftctl-child.ts";
import { clusterLogin, latin1, UserClient } from "../../support/user-client.ts";
import { MirrorSide, recordsOf } from "./mirror-stage.ts";

/** Restores a snapshot to a new cluster, and returns root's client of it. */
async function restore(path: string): Promise<UserClient> {
  const folder = await createNodeFolder();
  const args = ["snapshot", "restore", path, "--data-dir", join(folder, "data"), "--keep-revision"];
  await runRaftctl(args, { folder });
  const node = await RaftNodeProcess.spawn({ folder });
  onTestFinished(async () => {
    node.kill();
    await node.exited;
    await node.removeFolder();
  });
  await node.listening();
  await node.bootstrap();
  const client = new UserClient(node.addresses.client, { headers: clusterLogin(node) });
  onTestFinished(() => client.close());
  await eventually(() => client.list());
  return client;
}

describe("a closed standby", () => {
  it("is saved to files that restore to open clusters, and to a folder only on request", async () => {
    const [east, west] = await Promise.all([MirrorSide.start(true), MirrorSide.start(true)]);
    const tenant = await east.shared.add({ name: "t" });
    await tenant.put("leased", "1", await tenant.grant(5));
    const mirror = await west.mirror(...east.asSource);
    await mirror.shows({ reason: "Following" });
    await mirror.shows({ position: (await tenant.put("later", "2")).header?.revision });
    const [whole, part] = [join(west.folder, "whole"), join(west.folder, "part")];

    expect(await west.run("snapshot", "save", whole)).toMatchObject({ code: 0 });
    expect(await west.run("tenant", "save", "t", part)).toMatchObject({ code: 0 });
    expect((await west.run("snapshot", "save", `${west.folder}/backups/`)).stderr).toContain(
      "name a file instead of a folder",
    );
    const folder = `${west.folder}/standby/`;
    expect(await west.run("snapshot", "save", folder, "--standby")).toMatchObject({ code: 0 });
    expect(await recordsOf(await restore(folder))).toEqual(await recordsOf(east.shared.root));
    const restored = await restore(whole);
    expect(await recordsOf(restored)).toEqual(await recordsOf(east.shared.root));
    await restored.put("open", "");
    expect(await recordsOf(await restore(part))).toEqual(await recordsOf(tenant));
  });

  it("warns before its promotion that a suspension needs an entry of its own", async () => {
    const [east, west] = await Promise.all([MirrorSide.start(true), MirrorSide.start(true)]);
    await east.shared.add({ name: "t" });
    await east.shared.users.suspend("tenants/t/", true);
    await (await west.mirror(...east.asSource)).shows({ reason: "Following" });

    expect((await west.run("promote", "--dry-run")).stderr).toContain(
      "suspended at the source: tenants/t/",
    );
  });

  it("is not saved in the middle of a copy or of a revision", async () => {
    const standby = await MirrorSide.start(true);
    const { CloseSpaceRequest, CopyToSpaceRequest, SpaceChangeResponse } = raft.v1;
    const { root } = standby.shared;
    await standby.shared.add({ name: "t" });
    const closing = { state: "target", plan: '{"kind":"mirror"}' };
    await root.call("raft.v1.Spaces/Close", [CloseSpaceRequest, SpaceChangeResponse], closing);
    const copy = (
      step: number,
      { isComplete, through }: { isComplete: boolean; through: number },
    ) =>
      root.call("raft.v1.Spaces/Copy", [CopyToSpaceRequest, SpaceChangeResponse], {
        attempt: 1,
        step,
        through,
        part: "whole",
        note: JSON.stringify({ isComplete }),
        changes: [{ kv: { key: latin1("k"), modRevision: 5 + step } }],
      });
    const path = join(standby.folder, "saved");
    const refused = { stderr: expect.stringContaining("the mirror is in the middle of a copy") };

    await copy(0, { isComplete: false, through: 5 });
    const ends = [
      standby.run("snapshot", "save", path),
      standby.run("snapshot", "save", `${path}s/`, "--standby"),
      standby.run("tenant", "save", "t", path),
    ];
    expect(await Promise.all(ends)).toMatchObject([refused, refused, refused]);
    await copy(1, { isComplete: true, through: 0 });
    expect(await standby.run("snapshot", "save", path, "--serializable")).toMatchObject(refused);
    expect(existsSync(path)).toBe(false);
  });
});
