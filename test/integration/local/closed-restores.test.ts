import { statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { etcdserverpb as pb, raft, v3electionpb } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import { canMount, RaftctlProcess } from "../../support/raftctl-process.ts";
import { RunningArchive } from "../../support/running-archive.ts";
import { latin1, textOf, type UserClient } from "../../support/user-client.ts";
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

/** Returns the creation revision of each key under a prefix that ends with a slash. */
async function placesOf(client: UserClient, prefix: string): Promise<object> {
  const range = { key: latin1(prefix), rangeEnd: latin1(`${prefix.slice(0, -1)}0`) };
  const { kvs } = await client.range(range);
  return Object.fromEntries(
    kvs.map((kv) => [textOf(kv.key).slice(prefix.length), kv.createRevision]),
  );
}

/** Kills a restore with kill -9 when it has sent 700 KB. */
async function killHalfway(shared: SharedNode, name: string, file: string): Promise<void> {
  const { raftctl, environment } = await asRoot(shared);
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
    const { raftctl, run } = await asRoot(shared);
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
    await killHalfway(shared, name, file);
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

  it("gives the keys of a lock their places back, also in a cancellation", async () => {
    const { raftctl, run } = await asRoot(shared);
    await shared.users.put({ name: "locks" }, { password: "secret" });
    const tenant = await shared.logIn("locks", "secret");
    const queueUp = async (ids: readonly number[]): Promise<object> => {
      await tenant.delete("a/", "a0");
      for (const id of ids) {
        await tenant.put(`a/${id}`, "", id);
      }
      return await placesOf(tenant, "a/");
    };
    await Promise.all([1, 2, 3].map((id) => tenant.grant(id)));
    const saved = await queueUp([3, 1, 2]);
    for (const key of "bcde") {
      await tenant.put(key, key.repeat(300_000));
    }
    const file = join(raftctl.root, "saved");
    await done(run("tenant", "save", "locks", file));
    await tenant.delete("b", "f");
    const before = await queueUp([2, 1]);

    await killHalfway(shared, "locks", file);
    expect(await placesOf(shared.root, "tenants/locks/a/")).toEqual(saved);
    await done(run("tenant", "restore", "locks", "--cancel"));
    expect(await placesOf(tenant, "a/")).toEqual(before);

    await done(run("tenant", "restore", "locks", file, "--yes"));
    expect(await placesOf(tenant, "a/")).toEqual(saved);
    expect(await leasedKeys(tenant, 3)).toEqual(["a/3"]);
  });

  it("ends the observers of an election whose leader it has changed", async () => {
    const { raftctl, run } = await asRoot(shared);
    const tenant = await shared.add({ name: "elections" });
    for (const id of [1, 2]) {
      await tenant.put(`e/${id}`, "candidate", await tenant.grant(id));
    }
    const file = join(raftctl.root, "saved");
    await done(run("tenant", "save", "elections", file));
    await tenant.delete("e/1");
    let answers = 0;
    const observe = (client: UserClient, name: string): Promise<unknown> => {
      const request = v3electionpb.LeaderRequest.encode({ name: latin1(name) }).finish();
      return client
        .exchange("v3electionpb.Election/Observe", request, 2, () => (answers += 1))
        .catch(String);
    };
    const observers = [observe(tenant, "e"), observe(shared.root, "tenants/elections/e")];
    await eventually(async () => expect(answers).toBe(2));

    await done(run("tenant", "restore", "elections", file, "--yes"));
    await tenant.put("e/2", "no longer the leader", 2);

    const ended = expect.stringMatching(`replaced by a copy|${CLOSED}`);
    expect(await Promise.all(observers)).toEqual([ended, ended]);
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
      await done(run("tenant", "restore", "dan", file, "--yes", "--json", "--from-tenant=dan")),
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

it.runIf(canMount)(
  "cancels a restore on a nearly full volume, after the advised compaction",
  async () => {
    const { root: disk } = await RaftctlProcess.create("", { diskMib: 128 });
    const nodeArgs = [`--data-dir=${join(disk, "data")}`];
    const small = await SharedNode.start({ hasUsers: true, nodeArgs });
    onTestFinished(() => small.close());
    const { raftctl, run } = await asRoot(small);
    const tenant = await small.add({ name: "ann" });
    await tenant.put("kept", "before");
    for (const key of "abcd") {
      await tenant.put(key, key.repeat(300_000));
    }
    const file = join(raftctl.root, "saved");
    await done(run("tenant", "save", "ann", file));
    const { header } = await tenant.delete("a", "e");
    await killHalfway(small, "ann", file);
    // This leaves less than the margin of 16 MiB, so that members refuse puts but accept deletions.
    const { bavail, bsize } = await statfs(disk);
    await writeFile(join(disk, "ballast"), Buffer.alloc(bavail * bsize - 14 * 2 ** 20));
    await eventually(async () => expect((await describeKeyspace(small, "ann")).spareBytes).toBe(0));

    const refused = await run("tenant", "restore", "ann", file, "--yes");
    expect(refused).toMatchObject(failure(78, `kv compact ${header?.revision}, `));
    expect(refused.stderr).toContain(`not compacted beyond revision ${header?.revision}\n`);
    await done(run("kv", "compact", String(header?.revision)));
    const result = await done(run("tenant", "restore", "ann", "--cancel", "--json"));

    expect(JSON.parse(result)).toMatchObject({ cancelled: true, written: 0, deleted: 2 });
    expect(await tenant.list()).toEqual(["kept=before"]);
  },
);
