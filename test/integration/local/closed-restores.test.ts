import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { etcdserverpb as pb, raft } from "../../../src/gen/proto.js";
import { fullOnly } from "../../support/full-only.ts";
import { RunningArchive } from "../../support/running-archive.ts";
import { latin1, type UserClient } from "../../support/user-client.ts";
import { SharedNode } from "../tenants/shared-node.ts";
import { asRoot, done, leasedKeys, pausingAfter } from "./tenant-helpers.ts";

const { v1 } = raft;
const CLOSED = "not supported for learner";

async function describeKeyspace(
  { root }: SharedNode,
  tenant: string,
): Promise<raft.v1.DescribeSpaceResponse> {
  const codecs = [v1.DescribeSpaceRequest, v1.DescribeSpaceResponse] as const;
  return await root.call("raft.v1.Spaces/Describe", codecs, { tenant });
}

/**
 * Closes a keyspace as a mirror does. The result opens it again, at least at the given revision.
 */
async function closeAsMirror(
  node: SharedNode,
  tenant: string,
  state = "target",
): Promise<(revision: number) => Promise<number>> {
  const { space: keyspace, attempt } = await describeKeyspace(node, tenant);
  const entry = { space: keyspace, attempt, plan: "of a mirror" };
  await node.root.call("raft.v1.Spaces/Close", [v1.CloseSpaceRequest, v1.SpaceChangeResponse], {
    ...entry,
    state,
  });
  return async (revision) => {
    const codecs = [v1.OpenSpaceRequest, v1.SpaceChangeResponse] as const;
    const request = { ...entry, attempt: attempt + 1, revision, hidesHistory: true };
    return (await node.root.call("raft.v1.Spaces/Open", codecs, request)).revision;
  };
}

async function revisionOf(client: UserClient, key: string): Promise<number> {
  return (await client.range({ key: latin1(key) })).kvs[0]?.modRevision ?? 0;
}

function failure(code: number, sentence: string): object {
  return { code, stderr: expect.stringContaining(sentence) };
}

describe("a restore that closes its tenant", () => {
  let shared: SharedNode;

  beforeAll(async () => {
    shared = await SharedNode.start({ hasUsers: true });
  });
  afterAll(() => shared?.close());

  /** Saves a tenant with lease 1, gives it other keys and leases, and kills its restore halfway. */
  async function killRestore(name: string): Promise<{ tenant: UserClient; file: string }> {
    const { raftctl, environment, run } = await asRoot(shared);
    await shared.users.put({ name }, { password: "secret" });
    const tenant = await shared.logIn(name, "secret");
    await tenant.grant(1);
    for (const key of "abcd") {
      await tenant.put(key, key.repeat(300_000), 1);
    }
    const file = join(raftctl.root, "saved");
    await done(run("tenant", "save", name, file));
    const codecs = [pb.LeaseRevokeRequest, pb.LeaseRevokeResponse] as const;
    await tenant.call("etcdserverpb.Lease/LeaseRevoke", codecs, { ID: 1 });
    await tenant.put("a", "before", await tenant.grant(2));
    await tenant.grant(3);
    const endpoint = await pausingAfter(700_000, shared.node.addresses.client, async () => {
      restore.child.kill("SIGKILL");
      throw new Error("the connection ends with the process");
    });
    const args = ["tenant", "restore", name, file, "--yes", "--timeout=600"];
    const restore: ReturnType<typeof raftctl.start> = raftctl.start(
      [...args, `--endpoint=${endpoint}`],
      environment,
    );
    await restore.finished;
    await expect(tenant.list()).rejects.toThrow(CLOSED);
    await expect(tenant.put("x", "")).rejects.toThrow(CLOSED);
    return { tenant, file };
  }

  it("shows nobody half a restore after kill -9, and can be cancelled", async () => {
    const { run } = await asRoot(shared);
    const { tenant, file } = await killRestore("ann");
    const half = `${file}-half`;
    expect(await run("tenant", "save", "ann", half)).toMatchObject({
      stderr: expect.stringContaining("ann is closed"),
    });
    expect(await run("tenant", "restore", "ann", file, "--login=ann:secret")).toMatchObject(
      failure(78, "ann is closed"),
    );
    await done(run("snapshot", "save", half));
    expect(await run("tenant", "restore", "ann", half)).toMatchObject(
      failure(78, "in the middle of a restore"),
    );

    const result = await done(run("tenant", "restore", "ann", "--cancel", "--json"));

    expect(JSON.parse(result)).toMatchObject({ cancelled: true, written: 1, deleted: 1 });
    expect(await tenant.list()).toEqual(["a=before"]);
    expect([(await tenant.leases()).toSorted(), await leasedKeys(tenant, 2)]).toEqual([
      ["2", "3"],
      ["a"],
    ]);
    expect(await run("tenant", "restore", "ann", "--cancel")).toMatchObject(
      failure(1, "nothing to cancel"),
    );
    expect(await run("tenant", "restore", "ann")).toMatchObject(failure(64, "TENANT FILE"));
  });

  it("keeps the order of the clients that wait for a lock", async () => {
    const { raftctl, run } = await asRoot(shared);
    await shared.users.put({ name: "locks" }, { password: "secret" });
    const tenant = await shared.logIn("locks", "secret");
    const queued = { "a/b": 11, "z/c": 12, "a/5": 5, "z/5": 5, "a/1": 1 };
    for (const id of new Set(Object.values(queued))) {
      await tenant.grant(id);
    }
    for (const [key, id] of Object.entries(queued)) {
      await tenant.put(key, "", id);
    }
    // A new value does not change the leader's place.
    await tenant.put("a/b", "proclaimed", 11);
    const file = join(raftctl.root, "saved");
    await done(run("tenant", "save", "locks", file));
    const codecs = [pb.DeleteRangeRequest, pb.DeleteRangeResponse] as const;
    const all = { key: latin1("a"), rangeEnd: latin1("zz") };

    for (const login of [[], ["--login=locks:secret"]]) {
      await tenant.call("etcdserverpb.KV/DeleteRange", codecs, all);
      await done(run("tenant", "restore", "locks", file, "--yes", ...login));

      const { kvs } = await tenant.range(all);
      const first = Math.min(...kvs.map((kv) => kv.createRevision ?? 0));
      const places = kvs.map(
        (kv) => `${Buffer.from(kv.key!).toString()} ${kv.createRevision! - first}`,
      );
      expect(places).toEqual(["a/1 2", "a/5 1", "a/b 0", "z/5 1", "z/c 0"]);
      expect(await leasedKeys(tenant, 11)).toEqual(["a/b"]);
    }
  });

  it("can only be repeated once the earlier keys are compacted", async () => {
    const { run } = await asRoot(shared);
    const { tenant, file } = await killRestore("bob");
    const { revision, attempt, step } = await describeKeyspace(shared, "bob");
    await shared.root.compact(revision);

    expect(await run("tenant", "restore", "bob", "--cancel")).toMatchObject(
      failure(78, "have been compacted"),
    );
    expect(await describeKeyspace(shared, "bob")).toMatchObject({ revision, attempt, step });
    const result = await done(run("tenant", "restore", "bob", file, "--yes", "--json"));

    expect(JSON.parse(result)).toMatchObject({ keys: 4, written: 2, deleted: 0 });
    expect([await tenant.leases(), await leasedKeys(tenant, 1)]).toEqual([
      ["1"],
      ["a", "b", "c", "d"],
    ]);
    const codecs = [pb.LeaseTimeToLiveRequest, pb.LeaseTimeToLiveResponse] as const;
    const { TTL } = await tenant.call("etcdserverpb.Lease/LeaseTimeToLive", codecs, { ID: 1 });
    expect(TTL).toBeGreaterThan(1000);
    await expect(tenant.range({ key: latin1("a"), revision })).rejects.toThrow("compacted");
  });

  fullOnly?.it("leaves a tenant to its mirror, and keeps the plan of a promoted one", async () => {
    const { raftctl, run } = await asRoot(shared);
    await shared.add({ name: "cat" });
    const file = join(raftctl.root, "saved");
    await done(run("tenant", "save", "cat", file));

    for (const [keyspace, state, argument] of [
      ["cat", "target", "--cancel"],
      ["cat", "fenced", file],
      ["", "target", file],
    ] as const) {
      const open = await closeAsMirror(shared, keyspace, state);
      expect(await run("tenant", "restore", "cat", argument)).toMatchObject(
        failure(78, "a mirror has closed cat"),
      );
      await open(0);
    }
    await done(run("tenant", "restore", "cat", file));
    expect(await describeKeyspace(shared, "cat")).toMatchObject({
      state: "open",
      plan: "of a mirror",
    });
  });

  fullOnly?.it("raises the revision, in an archive that has waited for a promotion", async () => {
    const target = await SharedNode.start({ hasUsers: true });
    onTestFinished(() => target.close());
    const { raftctl, environment, run } = await asRoot(target);
    const [file, folder] = [join(raftctl.root, "saved"), join(raftctl.root, "backups/")];
    const source = await shared.add({ name: "dan" });
    await (await closeAsMirror(shared, "dan"))(50_000_000);
    await source.put("same", "1");
    await source.put("new", "2", await source.grant(1));
    await done((await asRoot(shared)).run("tenant", "save", "dan", file));
    const promote = await closeAsMirror(target, "");
    const archive = await RunningArchive.start(raftctl, [folder], environment);
    await archive.until({
      reason: "WaitingForPromotion",
      message: expect.stringContaining("target of a mirror"),
    });
    await archive.until({ revision: await promote(1000), reason: "Archiving" });
    const [dan, eve] = [await target.add({ name: "dan" }), await target.add({ name: "eve" })];
    await dan.put("same", "1");
    const seen = (await eve.put("own", "1")).header?.revision ?? 0;

    const { revision } = JSON.parse(
      await done(run("tenant", "restore", "dan", file, "--yes", "--json")),
    ) as { revision: number };

    expect(await revisionOf(dan, "same")).toBeGreaterThan(await revisionOf(source, "same"));
    expect((await eve.range({ key: latin1("own"), revision: seen })).kvs).toHaveLength(1);
    await archive.stop();
    const last = await (await closeAsMirror(target, "eve"))(revision + 1e9);
    const next = await RunningArchive.start(raftctl, [folder], environment);
    await next.until({ reason: "Archiving", revision: last, gaps: [] });
    await next.stop();
    await done(run("tenant", "restore", "dan", folder, "--yes", `--to-revision=${seen}`));
    expect(await dan.list()).toEqual(["same=1"]);
    await done(run("tenant", "restore", "dan", folder, "--yes", "--to-revision=600000000"));
    expect([await dan.list(), await leasedKeys(dan, 1)]).toEqual([["new=2", "same=1"], ["new"]]);
  });
});
