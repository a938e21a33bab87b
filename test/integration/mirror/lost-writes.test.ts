import { join } from "node:path";
import { expect, it } from "vitest";
import { etcdserverpb as pb } from "../../../src/gen/proto.js";
import { LOSS_MARK } from "../../../src/model/after-loss.ts";
import type { UserClient } from "../../support/user-client.ts";
import { MirrorSide } from "./mirror-stage.ts";

async function renews(client: UserClient, ID: number): Promise<boolean> {
  const request = pb.LeaseKeepAliveRequest.encode({ ID }).finish();
  const { answers } = await client.exchange("etcdserverpb.Lease/LeaseKeepAlive", request, 1);
  return pb.LeaseKeepAliveResponse.decode(answers[0]!).TTL > 0;
}

async function revisionOf(client: UserClient): Promise<number> {
  return (await client.status()).header?.revision ?? 0;
}

async function succeed(side: MirrorSide, ...args: readonly string[]): Promise<void> {
  expect(await side.run(...args)).toMatchObject({ code: 0 });
}

/** Moves the clients of a cluster that has a key with the lease 1, and stops the mirror. */
async function switchOver(): Promise<readonly [MirrorSide, MirrorSide]> {
  const sides = await Promise.all([MirrorSide.start(false), MirrorSide.start(false)]);
  const [old, next] = sides;
  await old.shared.root.put("lock", "held", await old.shared.root.grant(1));
  const mirror = await next.mirror(...old.asSource);
  await mirror.shows({ reason: "Following" });
  await next.promote();
  await mirror.stop();
  return sides;
}

it("keeps the leases in a switchover, and ends them when the old primary is reopened", async () => {
  const [old, next] = await switchOver();
  const { root } = old.shared;
  expect(await renews(next.shared.root, 1)).toBe(true);
  const seen = (await next.shared.root.put("lost", "")).header?.revision ?? Infinity;

  await succeed(old, "reopen", "--yes");

  expect(await revisionOf(root)).toBeGreaterThan(seen);
  await expect(root.range({ key: Uint8Array.of(1), revision: seen })).rejects.toThrow("compacted");
  expect(await renews(root, 1)).toBe(false);
  expect(await root.list()).toEqual(["lock=held"]);
  expect(await root.leases()).toEqual(["1"]);
  expect(await renews(root, await root.grant(2))).toBe(true);
  await expect(root.grant(LOSS_MARK.id)).rejects.toThrow("is reserved");
});

it("keeps the revision and the leases in reopen --keep-revision", async () => {
  const [old] = await switchOver();

  await succeed(old, "reopen", "--yes", "--keep-revision");

  expect(await revisionOf(old.shared.root)).toBe(2);
  expect(await renews(old.shared.root, 1)).toBe(true);
});

it("ends only the leases of a restored tenant, and keeps its neighbour's history", async () => {
  const side = await MirrorSide.start(true);
  const { shared } = side;
  const [own, copy] = [await shared.add({ name: "own" }), await shared.add({ name: "copy" })];
  const neighbour = await shared.add({ name: "neighbour" });
  const early = (await neighbour.put("key", "old", await neighbour.grant(1))).header?.revision;
  await neighbour.put("key", "new", 1);
  await own.put("lock", "held", await own.grant(1));
  const file = join(side.folder, "own.snapshot");
  await succeed(side, "tenant", "save", "own", file);

  await succeed(side, "tenant", "restore", "own", file, "--yes", "--keep-revision");
  expect(await renews(own, 1)).toBe(true);

  await succeed(side, "tenant", "restore", "own", file, "--yes");
  expect([await renews(own, 1), await renews(neighbour, 1)]).toEqual([false, true]);
  expect([await own.list(), await own.leases()]).toEqual([["lock=held"], ["1"]]);
  expect(await renews(own, await own.grant(2))).toBe(true);

  // The clients of another tenant may have seen any revision, in another cluster.
  await succeed(side, "tenant", "restore", "copy", file, "--yes", "--from-tenant=own");
  expect(await renews(copy, 1)).toBe(false);
  expect(await revisionOf(copy)).toBeGreaterThan(1e9);
  const { kvs } = await neighbour.range({ key: Buffer.from("key"), revision: early ?? 0 });
  expect(kvs.map(({ value }) => String(value))).toEqual(["old"]);
});
