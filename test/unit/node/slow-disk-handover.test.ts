import { describe, expect, it } from "vitest";
import { GrayCluster, TIMEOUT } from "./gray-cluster.ts";

const SLOW_TICKS = 4;

describe("a leader with a slow disk", () => {
  it("hands the leadership over once, and no write fails", async () => {
    const cluster = await GrayCluster.of(3);
    cluster.syncTicks.set(1, SLOW_TICKS);

    const { failed } = await cluster.write(1, 30 * TIMEOUT);

    expect(cluster.leaders).toHaveLength(2);
    expect(failed).toBe(0);
    expect(await cluster.member(1).registry.metrics()).toContain(
      "raft_slow_disk_handovers_total 1",
    );
    expect(cluster.verdicts.get(1)).toEqual(new Set(["serving"]));
  });

  it("stays through a hiccup of three seconds", async () => {
    const cluster = await GrayCluster.of(3);

    for (let round = 0; round < 4; round += 1) {
      cluster.syncTicks.set(1, SLOW_TICKS);
      await cluster.write(1, 3 * TIMEOUT);
      cluster.syncTicks.clear();
      await cluster.write(1, 3 * TIMEOUT);
    }

    expect(cluster.leaders).toEqual([1]);
  });

  it.each([
    [2, [1]],
    [3, [1, 2]],
  ])("stays if every majority of %i has one of the slow disks %j", async (size, slow) => {
    const cluster = await GrayCluster.of(size);
    for (const id of slow) {
      cluster.syncTicks.set(id, SLOW_TICKS);
    }

    await cluster.write(1, 15 * TIMEOUT);

    expect(cluster.leaders).toEqual([1]);
  });

  it("comes to rest if the slowness follows the leadership", async () => {
    const cluster = await GrayCluster.of(3);

    for (let second = 0; second < 60; second += 1) {
      cluster.syncTicks.clear();
      cluster.syncTicks.set(cluster.leaders.at(-1) ?? 1, SLOW_TICKS);
      await cluster.write(1, TIMEOUT);
    }

    const handedOver = cluster.leaders.slice(0, -1);
    expect(handedOver.length).toBeGreaterThan(1);
    expect(handedOver).toEqual([...new Set(handedOver)]);
  });
});
