import { describe, expect, it } from "vitest";
import type { Shortfall } from "../../../../src/operator/admin/shortfall.ts";
import type { FakeWorld } from "./fake-world.ts";
import { expectReady, reasons, scale, settle, startCluster, uids } from "./scaling-world.ts";

/** Makes the leader report a shortfall for the member in this pod. Null ends the shortfall. */
function report(world: FakeWorld, ordinal: number, shortfall: Shortfall | null): void {
  const member = world.theRaft().members.get(ordinal + 1)!;
  if (shortfall === null) {
    delete member.shortfall;
  } else {
    member.shortfall = shortfall;
  }
}

describe("a voter that the leader does not see keep up", () => {
  it.each<[Shortfall, string]>([
    ["silent", "the leader gets no response from it"],
    ["stalled", "it responds to the leader, but its log does not advance"],
    ["behind", "its log is too far behind the leader's"],
  ])("is unhealthy while it is %s, although it reports itself ready", async (shortfall, why) => {
    const world = await startCluster(3);
    report(world, 1, shortfall);

    await settle(world);

    const { quorum, members } = world.current().status ?? {};
    expect(quorum).toMatchObject({ healthyVoters: 2, faultTolerance: 0 });
    expect(members?.[1]).toMatchObject({ ready: false, notReadyReason: why });
    expect(world.condition("Available")).toBe("True/QuorumHealthy");
    expect(world.message("Ready")).toBe("not ready: demo-1");
    expect(world.message("Degraded")).toBe(`not healthy: demo-1 (${why})`);

    report(world, 1, null);
    await settle(world);
    expectReady(world, [0, 1, 2]);
    expect(world.current().status?.members?.[1]).not.toHaveProperty("notReadyReason");
  });

  it("is reported with its own reason, whose changing figures cause no writes", async () => {
    const world = await startCluster(3);
    report(world, 1, "silent");
    world.notReadyReasons.set(2, "behind for 4 s: it has applied index 7 of 90");
    await settle(world);
    expect(world.message("Degraded")).toBe(
      "not healthy: demo-1 (behind for 4 s: it has applied index 7 of 90)",
    );
    const writes = world.writes.filter((write) => write === "writeStatus").length;

    world.notReadyReasons.set(2, "behind for 16 s: it has applied index 8 of 300");
    await settle(world);
    expect(world.writes.filter((write) => write === "writeStatus")).toHaveLength(writes);

    world.notReadyReasons.set(2, "no leader for 3 s");
    await settle(world);
    expect(world.message("Degraded")).toContain("no leader");
  });

  it("is reported with the cause even while its pod is new", async () => {
    const world = await startCluster(3);
    world.podsMadeMs = 990_000;
    report(world, 1, "silent");

    await settle(world);

    expect(world.message("Degraded")).toBe(
      "being restarted: demo-1 (the leader gets no response from it)",
    );
  });

  it("uses up the disruption budget, but only once when its pod becomes unready", async () => {
    const world = await startCluster(3);
    report(world, 1, "stalled");

    await settle(world);
    expect(world.workload?.minAvailable).toBe(3);

    // With two ready pods and a minimum of two, Kubernetes evicts only the unready pod.
    world.unready.add(1);
    await settle(world);
    expect(world.workload?.minAvailable).toBe(2);
  });

  it("is restarted first by a rolling update, which then waits for it", async () => {
    const world = await startCluster(3);
    report(world, 1, "silent");
    // This pod is unready too, but the quorum depends on its member.
    world.unready.add(2);

    world.changeSpec({ logLevel: "debug" });
    await settle(world);
    expect(world.removals).toEqual([{ ordinal: 1, evict: false }]);

    report(world, 1, null);
    world.unready.clear();
    await settle(world);
    expect(world.removals.map(({ ordinal }) => ordinal)).toEqual([1, 2, 0]);
    expectReady(world, [0, 1, 2]);
  });

  it("is restarted by a rolling update even if no follower keeps up", async () => {
    const world = await startCluster(3);
    report(world, 1, "stalled");
    report(world, 2, "stalled");

    world.changeSpec({ logLevel: "debug" });
    await settle(world);

    expect(world.removals.map(({ ordinal }) => ordinal)).toEqual([1, 2]);
  });

  it.each([
    [5, "True/MembersNotHealthy"],
    [2, "True/WouldLoseQuorum"],
  ])("blocks scaling to %i members, and keeps its pod and its place", async (size, blocked) => {
    const world = await startCluster(3);
    const before = uids(world);
    report(world, 1, "stalled");

    await scale(world, size);

    expect(world.condition("ScaleBlocked")).toBe(blocked);
    expect(world.message("ScaleBlocked")).toContain("demo-1");
    expect([...world.theRaft().members.keys()]).toEqual([1, 2, 3]);
    expect(uids(world)).toEqual(before);
  });

  it("is removed if scaling in has chosen it", async () => {
    const world = await startCluster(3);
    report(world, 2, "silent");

    await scale(world, 2);

    expectReady(world, [0, 1]);
  });

  it("ends its own replacement when it returns with its volume", async () => {
    const world = await startCluster(3);
    const old = world.volumes.get(1)!;
    world.theRaft().catchesUp = false;
    world.loseVolume(1);
    await settle(world);

    world.volumes.set(1, old);
    world.notReadyReasons.set(2, "the leader does not answer");
    report(world, 1, "silent");
    await settle(world);

    expect([...world.theRaft().members.keys()]).toEqual([1, 2, 3]);
    expect(reasons(world)).toContain("ReplacementUndone");
  });
});

it("does not promote a learner that the leader does not see keep up", async () => {
  const world = await startCluster(3);
  world.theRaft().catchesUp = false;
  await scale(world, 4);
  report(world, 3, "stalled");
  world.theRaft().catchesUp = true;

  await settle(world);
  expect(world.theRaft().learners).toHaveLength(1);

  report(world, 3, null);
  await settle(world);
  expectReady(world, [0, 1, 2, 3]);
});
