import { describe, expect, it } from "vitest";
import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { eventually } from "../../../support/eventually.ts";
import type { FakeEvictions } from "../../../support/fake-evictions.ts";
import {
  errorOf,
  KEY,
  LABELS,
  makePod,
  SIGNAL,
  startWorld,
  workload,
  type World,
} from "./kubernetes-world.ts";

const BUDGET = "poddisruptionbudgets";

interface Started extends AsyncDisposable {
  readonly world: World;
  readonly cluster: RaftCluster;
  /** Has the second of three pods evicted. */
  evict(): Promise<void>;
  pods(): readonly string[];
}

/** Three members, whose budget has counted three healthy pods and can spare one. */
async function start(): Promise<Started> {
  const world = await startWorld();
  const { cluster } = await world.observe();
  await world.host.ensure(cluster, { ...workload(3, "node:1"), minAvailable: 2 }, SIGNAL);
  for (const ordinal of [0, 1, 2]) {
    makePod(world, ordinal);
  }
  count(world, "demo", { currentHealthy: 3, desiredHealthy: 2, expectedPods: 3 });
  const members = [0, 1, 2].map((ordinal) => ({ podName: `demo-${ordinal}` }));
  world.server.change("raftclusters", "demo", { status: { members } }, "status");
  const seen = await world.observe();
  const uid = seen.pods[1]?.uid ?? "";
  return {
    world,
    cluster: seen.cluster,
    evict: () => world.host.deletePod(seen.cluster, { ordinal: 1, uid, evict: true }, SIGNAL),
    pods: () =>
      world.server.objects
        .list(world.server.kind("pods"), KEY.namespace)
        .map(({ metadata }) => metadata.name),
    [Symbol.asyncDispose]: () => world[Symbol.asyncDispose](),
  };
}

/** Plays the disruption controller. */
function count(
  { server }: World,
  name: string,
  status: {
    readonly currentHealthy: number;
    readonly desiredHealthy: number;
    readonly expectedPods: number;
  },
): void {
  const disruptionsAllowed = Math.max(0, status.currentHealthy - status.desiredHealthy);
  const { generation } = server.get(BUDGET, name)!.metadata;
  server.change(
    BUDGET,
    name,
    { status: { ...status, disruptionsAllowed, observedGeneration: generation } },
    "status",
  );
}

async function eventsOf({ server }: World, reason: string): Promise<readonly string[]> {
  const find = (): readonly string[] =>
    server.objects
      .list(server.kind("events"), KEY.namespace)
      .filter((event) => event["reason"] === reason)
      .map((event) => String(event["note"]));
  await eventually(() => expect(find()).not.toEqual([]));
  return find();
}

function forbidden(message: string): NonNullable<FakeEvictions["refuse"]> {
  const body = { kind: "Status", status: "Failure", reason: "Forbidden", code: 403, message };
  return () => ({ status: 403, body });
}

describe("a pod that the cluster can spare only alone", () => {
  it("goes as a drain would take it, and the budget lets no other go", async () => {
    await using started = await start();
    const { world } = started;

    await started.evict();

    expect(started.pods()).toEqual(["demo-0", "demo-2"]);
    expect(world.server.get(BUDGET, "demo")?.["status"]).toMatchObject({ disruptionsAllowed: 0 });
    await started.evict();
    expect(started.pods()).toEqual(["demo-0", "demo-2"]);
  });

  it("stays while a drain has used up the budget, whatever is known of healthy pods", async () => {
    await using started = await start();
    const { world } = started;
    world.server.change(BUDGET, "demo", { status: { disruptionsAllowed: 0 } }, "status");

    const error = await errorOf(started.evict());

    expect(error.detail).toEqual({ code: "EVICTION_REFUSED", retryAfterMs: null });
    expect(error.message).toBe(
      "demo-1 stays until Kubernetes allows its eviction: The disruption budget demo needs 2 healthy pods and has 3 currently",
    );
    // Worked out while one pod was missing: two of two are needed, but not for ever.
    count(world, "demo", { currentHealthy: 2, desiredHealthy: 2, expectedPods: 2 });
    expect((await errorOf(started.evict())).code).toBe("EVICTION_REFUSED");
    expect(started.pods()).toHaveLength(3);
  });

  it("stays while the budget is not worked out anew after the cluster's size changed", async () => {
    await using started = await start();
    await started.world.host.ensure(
      started.cluster,
      { ...workload(5, "node:1"), minAvailable: 3, observedSize: 3 },
      SIGNAL,
    );

    const error = await errorOf(started.evict());

    expect(error.detail).toEqual({ code: "EVICTION_REFUSED", retryAfterMs: 10_000 });
    expect(error.message).toContain("still being processed");
  });

  it("stays where a webhook asks to come back later", async () => {
    await using started = await start();
    const message = 'admission webhook "backup.example" denied the request: a backup runs';
    started.world.evictions.refuse = () => ({
      status: 429,
      body: { kind: "Status", status: "Failure", code: 429, message },
      retryAfterSeconds: 30,
    });

    const error = await errorOf(started.evict());

    expect(error.detail).toEqual({ code: "EVICTION_REFUSED", retryAfterMs: 30_000 });
    expect(error.message).toContain("a backup runs");
  });

  it("is deleted where somebody's own budget lets no pod go, which keeps drains off", async () => {
    await using started = await start();
    const { server } = started.world;
    server.remove(BUDGET, "demo");
    const spec = { maxUnavailable: 0, selector: { matchLabels: LABELS } };
    server.create(BUDGET, { metadata: { name: "mine" }, spec });
    count(started.world, "mine", { currentHealthy: 3, desiredHealthy: 3, expectedPods: 3 });

    await started.evict();

    expect(started.pods()).toEqual(["demo-0", "demo-2"]);
  });

  it("is deleted where several budgets select it, and a person is told", async () => {
    await using started = await start();
    const spec = { selector: { matchLabels: LABELS } };
    started.world.server.create(BUDGET, { metadata: { name: "mine" }, spec });

    await started.evict();

    expect(started.pods()).toEqual(["demo-0", "demo-2"]);
    const [note] = await eventsOf(started.world, "SeveralDisruptionBudgets");
    expect(note).toContain("several PodDisruptionBudgets select demo-1");
  });

  it("is deleted where the role is of an older release, and a person is told", async () => {
    await using started = await start();
    started.world.evictions.refuse = forbidden(
      'pods "demo-1" is forbidden: User "system:serviceaccount:raft:raft-operator" cannot create resource "pods/eviction" in API group "" in the namespace "default"',
    );

    await started.evict();

    expect(started.pods()).toEqual(["demo-0", "demo-2"]);
    const [note] = await eventsOf(started.world, "EvictionNotPermitted");
    expect(note).toContain("cannot create pods/eviction");
  });

  it("is not deleted where a policy forbids its eviction", async () => {
    await using started = await start();
    started.world.evictions.refuse = forbidden(
      'admission webhook "policy.example" denied the request: not on a Friday',
    );

    const error = await errorOf(started.evict());

    expect(error.code).toBe("FORBIDDEN");
    expect(error.message).toContain("not on a Friday");
    expect(started.pods()).toHaveLength(3);
  });
});

it("asks for no eviction of a pod that goes in any case", async () => {
  await using started = await start();
  const { world, cluster } = started;
  world.server.change(BUDGET, "demo", { status: { disruptionsAllowed: 0 } }, "status");
  const { pods } = await world.observe();

  await world.host.deletePod(cluster, { ordinal: 2, uid: pods[2]!.uid, evict: false }, SIGNAL);

  expect(started.pods()).toEqual(["demo-0", "demo-1"]);
  expect(world.evictions.asked).toEqual([]);
});
