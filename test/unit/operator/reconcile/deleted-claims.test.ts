import { describe, expect, it } from "vitest";
import { warningsOf } from "../../../../src/cli/raftctl/status/findings.ts";
import { isSuspensionInEffect } from "../../../../src/operator/crd/api-types.ts";
import type { FakeWorld } from "./fake-world.ts";
import { ReplacementWorld } from "./replacement-world.ts";
import { expectReady, scale, settle, startCluster, uids, voterOrdinals } from "./scaling-world.ts";

async function withDeletedClaims(
  replicas: number,
  ordinals: readonly number[],
): Promise<FakeWorld> {
  const world = await ReplacementWorld.start({ replicas });
  world.deleteClaims(ordinals);
  await settle(world);
  return world;
}

describe("a deleted claim", () => {
  it("is reported with its rescue, which ends the report", async () => {
    const world = await withDeletedClaims(3, [0, 1, 2]);
    for (const ordinal of [0, 1, 2]) {
      expectReady(world, [0, 1, 2]);
      expect(world.condition("Degraded")).toBe("True/ClaimDeleted");
      expect(world.condition("Stalled")).toBe("True/ClaimDeleted");
      expect(world.message("Stalled")).toMatch(new RegExp(`data-demo-${ordinal}.*snapshot save`));
      expect(warningsOf(world.current())).toEqual([`warning: ${world.message("Stalled")}`]);
      world.loseVolume(ordinal);
      await settle(world);
    }
    expect(world.condition("Stalled")).toBe("False/NotStalled");
  });

  it("is named beside another problem", async () => {
    const world = await withDeletedClaims(3, [1]);
    world.starting.add(2);
    await settle(world);
    expect(world.message("Degraded")).toMatch(/not healthy: demo-2.*data-demo-1/);
  });

  it.each([
    { replicas: 1, deleted: [0] },
    { replicas: 2, deleted: [1] },
    { replicas: 3, deleted: [0, 2] },
    { replicas: 4, deleted: [1, 2] },
  ])(
    "keeps the pods $deleted of $replicas out of a rolling update",
    async ({ replicas, deleted }) => {
      const world = await withDeletedClaims(replicas, deleted);
      world.changeSpec({ logLevel: "debug" });
      await settle(world);
      expect(world.removals.filter(({ ordinal }) => deleted.includes(ordinal))).toEqual([]);
      expect(world.message("Stalled")).toContain("does not restart or suspend");
    },
  );

  it("is given up by a rolling update once a majority has intact claims", async () => {
    const world = await withDeletedClaims(1, [0]);
    world.changeSpec({ logLevel: "debug" });
    await scale(world, 3);
    expectReady(world, [0, 1, 2]);
    expect([...world.theRaft().members.keys()]).toEqual([2, 3, 4]);
  });

  it.each([{ suspend: true }, { replicas: 0 }])("postpones %o until the rescue", async (change) => {
    const world = await withDeletedClaims(3, [0, 1]);
    const before = uids(world);
    world.setField(change);
    await settle(world);
    expect(uids(world)).toEqual(before);
    expect(world.condition("Ready")).toBe("False/ClaimDeleted");
    expect(world.condition("Available")).toBe("True/QuorumHealthy");
    expect(isSuspensionInEffect(world.current())).toBe(false);

    // The new claim of demo-0 is not being deleted, but it has no data yet.
    world.loseVolume(0);
    world.starting.add(0);
    await settle(world);
    expect(world.pods.size).toBe(3);

    world.starting.clear();
    await settle(world);
    expect(world.current().status?.phase).toBe("Suspended");
    expect(isSuspensionInEffect(world.current())).toBe(true);
    world.setField({ suspend: false, replicas: 3 });
    await settle(world);
    expectReady(world, [0, 1, 2]);
  });

  it("finishes and records a replacement before a postponed suspension", async () => {
    const world = await ReplacementWorld.start({});
    world.deleteClaims([1, 2]);
    world.setField({ replicas: 0 });
    await settle(world);

    world.request(3);
    await settle(world);

    const { phase, members = [] } = world.current().status ?? {};
    expect(phase).toBe("Suspended");
    expect(members.map(({ nodeID, role }) => `${role} ${nodeID}`)).toEqual([
      "Voter 1",
      "Voter 2",
      "Voter 4",
    ]);
  });

  it("stops scaling in before the intact majority is lost", async () => {
    const world = await withDeletedClaims(5, [0]);
    await scale(world, 1);
    expect(voterOrdinals(world)).toEqual([0, 1, 2]);
    expect(world.condition("ScaleBlocked")).toBe("True/ClaimDeleted");

    world.loseVolume(0);
    await settle(world);
    expectReady(world, [0]);
  });

  it("lets scaling in remove its own member", async () => {
    const world = await withDeletedClaims(3, [2]);
    await scale(world, 1);
    expectReady(world, [0]);
  });

  it("keeps a member from being moved to another Kubernetes node", async () => {
    const world = await withDeletedClaims(3, [0, 1, 2]);
    world.machines = ["a", "b", "c"];
    world.places.set(0, "a").set(1, "a").set(2, "b");
    await settle(world);
    expect(world.removals).toEqual([]);
  });

  it("does not hold up a requested replacement", async () => {
    const world = await ReplacementWorld.start({});
    world.deleteClaims([0, 1, 2]);
    world.request(2);
    await settle(world);
    expect(world.voterIds).toEqual([1, 3, 4]);
  });

  it("is released if its node has not become a member yet", async () => {
    const world = await startCluster(2);
    world.starting.add(2);
    await scale(world, 3);
    world.deleteClaims([2]);
    world.starting.clear();
    await settle(world);
    expectReady(world, [0, 1, 2]);
  });
});
