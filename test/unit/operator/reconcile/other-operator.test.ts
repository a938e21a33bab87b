import { describe, expect, it } from "vitest";
import { KEY } from "./fake-world.ts";
import { makeReconciler, reasons, SIGNAL, startCluster } from "./scaling-world.ts";

const START_MS = 1_000_000;

describe("an operator with a name", () => {
  it("gives a sign of life once a minute, and writes nothing else", async () => {
    const world = await startCluster(1);
    let nowMs = START_MS;
    const reconciler = makeReconciler(world, { name: "a/operator", nowMs: () => nowMs });
    const seen = new Set<string | undefined>();
    world.writes.length = 0;

    for (; nowMs < START_MS + 180_000; nowMs += 20_000) {
      await reconciler.reconcile(KEY, SIGNAL);
      seen.add(world.current().status?.operator?.seenAt);
    }

    expect([...seen]).toEqual([
      "1970-01-01T00:16:40Z",
      "1970-01-01T00:17:40Z",
      "1970-01-01T00:18:40Z",
    ]);
    expect(world.writes.filter((write) => write !== "ensure")).toHaveLength(3);
  });

  it("leaves what another one works on, says so once, and takes over when that is gone", async () => {
    const world = await startCluster(1);
    let nowMs = START_MS;
    const first = makeReconciler(world, { name: "a/operator", nowMs: () => nowMs });
    const second = makeReconciler(world, { name: "b/operator", nowMs: () => nowMs });
    await first.reconcile(KEY, SIGNAL);
    world.setReplicas(3);
    world.events.length = 0;
    const { changes } = world;

    for (; nowMs < START_MS + 179_000; nowMs += 60_000) {
      expect(await second.reconcile(KEY, SIGNAL)).toEqual({ requeueAfterMs: 60_000 });
    }
    expect(world.changes).toBe(changes);
    expect(reasons(world)).toEqual(["OtherOperator"]);
    expect(world.events[0]?.message).toContain("a/operator");

    await second.reconcile(KEY, SIGNAL);
    expect(world.current().status?.operator?.name).toBe("b/operator");
    expect(world.pods.size).toBeGreaterThan(1);
    expect(await first.reconcile(KEY, SIGNAL)).toEqual({ requeueAfterMs: 60_000 });
  });

  it("takes over at once from one that is known to have ended", async () => {
    const world = await startCluster(1);
    await makeReconciler(world, { name: "a/operator" }).reconcile(KEY, SIGNAL);
    const isRunning = (): Promise<boolean> => Promise.resolve(false);

    await makeReconciler(world, { name: "b/operator", isRunning }).reconcile(KEY, SIGNAL);

    expect(world.current().status?.operator?.name).toBe("b/operator");
  });

  it.each([undefined, {}])("works on where the status was wiped to %j", async (status) => {
    const world = await startCluster(1);
    const reconciler = makeReconciler(world, { name: "a/operator" });
    await reconciler.reconcile(KEY, SIGNAL);
    await reconciler.reconcile(KEY, SIGNAL);
    const { status: _wiped, ...cluster } = world.current();
    world.cluster = { ...cluster, ...(status === undefined ? {} : { status }) };

    await reconciler.reconcile(KEY, SIGNAL);

    expect(reconciler.leftToOthers).toBe(0);
    expect(world.current().status?.operator?.name).toBe("a/operator");
  });
});
