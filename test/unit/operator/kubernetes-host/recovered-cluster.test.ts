import { describe, expect, it } from "vitest";
import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { valueAt } from "../../../../src/utils/json.ts";
import { errorOf, SIGNAL, startWorld, workload, type World } from "./kubernetes-world.ts";

const RECOVERY = {
  podName: "demo-1",
  storeID: "store",
  clusterID: "new",
  abandonedClusterID: "running",
  startedAt: "2026-01-01T00:00:00Z",
};

function changeStatus(world: World, status: object): void {
  world.server.change("raftclusters", "demo", { status }, "status");
}

describe("clearing a wrong entry in the list of abandoned clusters", () => {
  /** Returns the resource as an operator saw it before anything else happened. */
  async function listRunningCluster(world: World): Promise<RaftCluster> {
    await world.host.ensure((await world.observe()).cluster, workload(1, "i"), SIGNAL);
    changeStatus(world, { clusterID: "running" });
    const { cluster } = await world.observe();
    for (const clusterId of ["earlier", "running"]) {
      await world.host.setAbandoned(cluster, { clusterId, isOver: false }, SIGNAL);
    }
    return cluster;
  }

  async function listed(world: World, cluster: RaftCluster): Promise<readonly string[]> {
    return (await world.host.sharedFiles(cluster, SIGNAL)).abandonedClusterIds;
  }

  it("removes only the id in the status, and reads the Secret before the status", async () => {
    await using world = await startWorld();
    const cluster = await listRunningCluster(world);
    expect(await world.host.clearWrongAbandonment(cluster, "earlier", SIGNAL)).toBe(false);
    const before = world.server.requests.length;

    expect(await world.host.clearWrongAbandonment(cluster, "running", SIGNAL)).toBe(true);

    expect(
      world.server.requests
        .slice(before)
        .map(({ method, path }) => `${method} ${path.split("/").at(-2)}`),
    ).toEqual(["GET secrets", "GET raftclusters", "PATCH secrets"]);
    expect(await listed(world, cluster)).toEqual(["earlier"]);
  });

  it.each([
    ["a recovery has begun", { recovery: RECOVERY }],
    ["a recovery has ended", { clusterID: "new" }],
    ["the status was lost", { clusterID: null }],
    ["the status lists it as abandoned", { abandoned: { clusterIDs: ["running"], volumes: [] } }],
  ])("keeps the entry if %s since the operator looked", async (_what, status) => {
    await using world = await startWorld();
    const cluster = await listRunningCluster(world);
    changeStatus(world, status);

    expect(await world.host.clearWrongAbandonment(cluster, "running", SIGNAL)).toBe(false);

    expect(await listed(world, cluster)).toEqual(["earlier", "running"]);
  });

  it("keeps the entry if another operator begins a recovery just before the write", async () => {
    await using world = await startWorld();
    const cluster = await listRunningCluster(world);
    const { client } = world.api;
    const mergePatch = client.mergePatch.bind(client);
    client.mergePatch = async (...request) => {
      client.mergePatch = mergePatch;
      changeStatus(world, { recovery: RECOVERY });
      await world.host.setAbandoned(cluster, { clusterId: "running", isOver: false }, SIGNAL);
      return mergePatch(...request);
    };

    const error = await errorOf(world.host.clearWrongAbandonment(cluster, "running", SIGNAL));

    expect(error.code).toBe("CONFLICT");
    expect(await listed(world, cluster)).toEqual(["earlier", "running"]);
  });
});

describe("a StatefulSet with a first ordinal", () => {
  async function startAt(world: World, firstOrdinal: number): Promise<void> {
    const { cluster, workload: seen } = await world.observe();
    const observed = { observedSize: seen?.size ?? null, observedVersion: seen?.version ?? null };
    await world.host.ensure(cluster, { ...workload(6, "i"), firstOrdinal, ...observed }, SIGNAL);
  }

  it("has pods from that ordinal on, and gets it back after a change by hand", async () => {
    await using world = await startWorld();
    const spec = (): unknown => valueAt(world.server.get("statefulsets", "demo"), "spec");
    await startAt(world, 0);
    await startAt(world, 3);
    expect(spec()).toMatchObject({ replicas: 3, ordinals: { start: 3 } });
    expect((await world.observe()).workload).toMatchObject({
      size: 6,
      firstOrdinal: 3,
      needsRepair: false,
    });

    world.server.change("statefulsets", "demo", { spec: { ordinals: null } });
    expect((await world.observe()).workload).toMatchObject({
      size: 6,
      firstOrdinal: 3,
      needsRepair: true,
    });
    await startAt(world, 3);

    expect(spec()).toMatchObject({ replicas: 3, ordinals: { start: 3 } });
  });

  it("is not reported if the API server drops the field", async () => {
    await using world = await startWorld();
    await startAt(world, 0);
    expect((await world.observe()).workload?.firstOrdinal).toBe(0);

    world.server.change("statefulsets", "demo", { spec: { ordinals: null } });

    expect((await world.observe()).workload?.firstOrdinal).toBeNull();
  });

  it("is not raised by an operator that saw an older version", async () => {
    await using world = await startWorld();
    await startAt(world, 1);
    const { cluster, workload: seen } = await world.observe();
    await startAt(world, 0);
    const late = { firstOrdinal: 3, observedSize: 6, observedVersion: seen?.version ?? null };

    const error = await errorOf(
      world.host.ensure(cluster, { ...workload(6, "i"), ...late }, SIGNAL),
    );

    expect(error.code).toBe("CONFLICT");
  });
});
