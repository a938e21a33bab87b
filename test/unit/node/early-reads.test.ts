import { describe, expect, it, vi } from "vitest";
import { observe } from "../../support/gate.ts";
import { FOREVER } from "../../support/memory-cluster.ts";
import { settle } from "../../support/node-harness.ts";
import { GrayCluster, TIMEOUT } from "./gray-cluster.ts";

const HUNG = Number.POSITIVE_INFINITY;

/** Starts a write whose syncs do not end at these members. */
async function hang(cluster: GrayCluster, nodeIds: readonly number[]): Promise<void> {
  for (const nodeId of nodeIds) {
    cluster.syncTicks.set(nodeId, HUNG);
  }
  observe(cluster.node(1).propose(Buffer.from("write"), FOREVER));
  await cluster.tick();
}

/** Returns true if a read is answered before any time has passed. */
async function readsAtOnce(cluster: GrayCluster, nodeId: number): Promise<boolean> {
  const answered = vi.fn<() => void>();
  observe(cluster.node(nodeId).read(FOREVER).then(answered));
  for (let hops = 0; hops < 10; hops += 1) {
    await settle();
  }
  return answered.mock.calls.length > 0;
}

describe("a linearizable read", () => {
  it.each([
    [1, 1],
    [3, 1],
    [3, 2],
    [5, 1],
    [5, 2],
  ])("is answered while all %i members are in a sync, at member %i", async (size, nodeId) => {
    const cluster = await GrayCluster.of(size);
    await hang(cluster, [...cluster.members.keys()]);

    expect(await readsAtOnce(cluster, nodeId)).toBe(true);
    expect(cluster.node(1).status().pendingProposals).toBe(1);
  });

  it("is never behind the leader's next sync for the entries that are committed", async () => {
    const cluster = await GrayCluster.of(3);
    // The followers acknowledge each write while the next one already waits at the leader.
    cluster.syncTicks.set(1, 1).set(2, 2).set(3, 2);
    const answers: boolean[] = [];
    for (let tick = 0; tick < 2 * TIMEOUT; tick += 1) {
      answers.push(await readsAtOnce(cluster, 1));
      await cluster.write(1, 1);
    }

    expect(answers).not.toContain(false);
  });

  it("does not keep a leader with a hung disk in office, or make it seem able to serve", async () => {
    const cluster = await GrayCluster.of(3);
    await hang(cluster, [1]);
    const reading = (isDone: () => boolean) => (): boolean => {
      observe(cluster.node(1).read(FOREVER));
      return isDone();
    };

    const ticks = await cluster.ticksUntil(reading(() => cluster.leaders.length > 1));
    expect(ticks).toBeLessThanOrEqual(2 * TIMEOUT);
    await cluster.ticksUntil(reading(() => cluster.serving(1).kind === "refusing"));
  });

  it("is no sign of life from followers whose disks hang", async () => {
    const cluster = await GrayCluster.of(3);
    await hang(cluster, [2, 3]);

    const ticks = await cluster.ticksUntil(() => {
      observe(cluster.node(1).read(FOREVER));
      return !cluster.node(1).isLeader();
    });
    expect(ticks).toBeLessThanOrEqual(2 * TIMEOUT);
  });

  it("is not confirmed by a member whose loop has stood still for an election timeout", async () => {
    const cluster = await GrayCluster.of(1);
    await hang(cluster, [1]);
    await cluster.idle(TIMEOUT);

    expect(await readsAtOnce(cluster, 1)).toBe(false);
  });
});
