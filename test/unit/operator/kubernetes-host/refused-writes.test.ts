import { describe, expect, it } from "vitest";
import type { FakeRequest } from "../../../support/fake-api-server.ts";
import { errorOf, makePod, SIGNAL, startWorld, workload, type World } from "./kubernetes-world.ts";

/** Only applies: a patch of the size alone gets through. */
function appliesTo(plural: string): (request: FakeRequest) => boolean {
  return ({ path, contentType }) =>
    path.includes(`/${plural}/`) && contentType === "application/apply-patch+yaml";
}

async function startCluster(): Promise<World> {
  const world = await startWorld();
  const { cluster } = await world.observe();
  await world.host.ensure(cluster, { ...workload(3, "node:1"), minAvailable: 2 }, SIGNAL);
  return world;
}

const NEXT = {
  size: 4,
  image: "node:2",
  minAvailable: 3,
  observedSize: 3,
  observedVersion: null,
};

function specOf(world: World): unknown {
  return world.server.get("statefulsets", "demo")?.["spec"];
}

describe("kubernetes host: a write that is refused", () => {
  it.each(["serviceaccounts", "services", "poddisruptionbudgets"])(
    "does not stop the others: %s",
    async (plural) => {
      await using world = await startCluster();
      world.server.fail(appliesTo(plural), { kind: "status", status: 500, message: "no webhook" });

      const error = await errorOf(world.host.ensure((await world.observe()).cluster, NEXT, SIGNAL));

      expect(error.detail).toEqual({ code: "UNAVAILABLE", retryAfterMs: null });
      expect(error.message).toContain("no webhook");
      expect(error.budgetTooLoose).toBe(plural === "poddisruptionbudgets");
      expect((await world.observe()).workload).toMatchObject({ size: 4, image: "node:2" });
    },
  );

  it("tells of every one, and first what only a person can end", async () => {
    await using world = await startCluster();
    world.server.fail(appliesTo("services"), {
      kind: "status",
      status: 500,
      message: "no webhook",
    });
    world.server.fail(appliesTo("statefulsets"), {
      kind: "status",
      status: 403,
      message: "policy",
    });

    const error = await errorOf(world.host.ensure((await world.observe()).cluster, NEXT, SIGNAL));

    expect(error.code).toBe("FORBIDDEN");
    expect(error.message).toMatch(/no webhook.*no webhook.*policy/);
  });

  it("leaves drains what they may take, where that is not more than it should be", async () => {
    await using world = await startCluster();
    world.server.fail(appliesTo("poddisruptionbudgets"), { kind: "status", status: 500 });
    const looser = { ...NEXT, minAvailable: 1 };

    const error = await errorOf(world.host.ensure((await world.observe()).cluster, looser, SIGNAL));

    expect(error.budgetTooLoose).toBe(false);
  });

  it("stops everything where there is nothing yet", async () => {
    await using world = await startWorld();
    world.server.fail(appliesTo("services"), { kind: "status", status: 500 });

    await errorOf(world.host.ensure((await world.observe()).cluster, workload(1, "i"), SIGNAL));

    expect(world.server.get("statefulsets", "demo")).toBeNull();
  });
});

describe("kubernetes host: a pod template that the StatefulSet refuses", () => {
  it.each([
    [
      422,
      "StatefulSet.apps \"demo\" is invalid: spec.template.spec.tolerations[0].operator: Invalid value: core.Toleration{}: value must be empty when `operator` is 'Exists'",
      "spec.podTemplate.spec.tolerations[0].operator",
    ],
    [
      500,
      'failed to create typed patch object (default/demo; apps/v1, Kind=StatefulSet): .spec.template.spec.topologySpreadConstraints: duplicate entries for key [topologyKey="zone",whenUnsatisfiable="DoNotSchedule"]',
      "spec.podTemplate.spec.topologySpreadConstraints",
    ],
    [
      422,
      "spec.template.spec.containers[0].resources.requests[cpu]: Invalid value",
      "spec.resources.requests[cpu]",
    ],
  ])(
    "%i: the last one serves on, the size changes, the field is named",
    async (status, message, field) => {
      await using world = await startCluster();
      const before = specOf(world);
      world.server.fail(appliesTo("statefulsets"), { kind: "status", status, message });

      const error = await errorOf(world.host.ensure((await world.observe()).cluster, NEXT, SIGNAL));

      expect(error.detail).toEqual({ code: "INVALID", what: field });
      expect(error.message).toContain(`does not accept ${field} and keeps the last`);
      expect(specOf(world)).toEqual({ ...(before as object), replicas: 4 });
    },
  );

  it("serves on where the operator itself refuses it", async () => {
    await using world = await startCluster();
    const { cluster } = await world.observe();
    const asked = {
      ...cluster,
      spec: { ...cluster.spec, resources: { limits: { memory: "128Mi" } } },
    };

    const error = await errorOf(world.host.ensure(asked, NEXT, SIGNAL));

    expect(error.message).toMatch(/^spec\.resources\S* must .*found /);
    expect(specOf(world)).toMatchObject({ replicas: 4 });
  });

  it("says so where not even the size can change", async () => {
    await using world = await startCluster();
    world.server.fail(({ path, method }) => method === "PATCH" && path.includes("/statefulsets/"), {
      kind: "status",
      status: 500,
      message: "no webhook",
    });

    const error = await errorOf(world.host.ensure((await world.observe()).cluster, NEXT, SIGNAL));

    expect(error.message).toMatch(/no webhook; it cannot be scaled either: .*no webhook/);
  });
});

describe("kubernetes host: a mistyped storage class", () => {
  const claimOf = (world: World): unknown => {
    const spec = specOf(world) as { volumeClaimTemplates: { spec: unknown }[] } | undefined;
    return spec?.volumeClaimTemplates[0]?.spec;
  };

  async function startMistyped(claim: Record<string, unknown>): Promise<World> {
    const world = await startWorld();
    world.server.change("raftclusters", "demo", {
      spec: { storage: { storageClassName: "fsat" } },
    });
    await world.host.ensure((await world.observe()).cluster, workload(1, "i"), SIGNAL);
    makePod(world, 0);
    world.server.change("persistentvolumeclaims", "data-demo-0", claim);
    world.server.change("persistentvolumeclaims", "data-demo-0", claim, "status");
    world.server.change("raftclusters", "demo", {
      spec: { storage: { storageClassName: "fast" } },
    });
    return world;
  }

  const again = { ...workload(1, "i"), observedSize: 1 };

  it("is corrected while no volume exists", async () => {
    await using world = await startMistyped({ status: { phase: "Pending" } });
    const { cluster } = await world.observe();

    // The StatefulSet goes, then its claims; then both are made again.
    for (const request of [again, workload(1, "i")]) {
      const error = await errorOf(world.host.ensure(cluster, request, SIGNAL));
      expect(error.detail).toEqual({ code: "UNAVAILABLE", retryAfterMs: 1000 });
    }
    expect(world.server.get("persistentvolumeclaims", "data-demo-0")).toBeNull();
    await world.host.ensure(cluster, workload(1, "i"), SIGNAL);

    expect(claimOf(world)).toMatchObject({ storageClassName: "fast" });
  });

  it.each([
    ["has a volume", { status: { phase: "Bound" } }],
    ["waits for a certain volume", { spec: { volumeName: "pv-1" }, status: { phase: "Pending" } }],
    [
      "is to be filled from a snapshot",
      { spec: { dataSource: { kind: "VolumeSnapshot", name: "s" } }, status: { phase: "Pending" } },
    ],
  ])("stays where a claim %s, and the field is named", async (_what, claim) => {
    await using world = await startMistyped(claim);

    const error = await errorOf(world.host.ensure((await world.observe()).cluster, again, SIGNAL));

    expect(error.code).toBe("INVALID");
    expect(error.message).toContain("spec.storage.storageClassName");
    expect(claimOf(world)).toMatchObject({ storageClassName: "fsat" });
    expect(world.server.get("persistentvolumeclaims", "data-demo-0")).not.toBeNull();
  });

  it("keeps its claims where a cluster was made", async () => {
    await using world = await startMistyped({ status: { phase: "Pending" } });
    world.server.change("raftclusters", "demo", { status: { clusterID: "c" } }, "status");

    const error = await errorOf(world.host.ensure((await world.observe()).cluster, again, SIGNAL));

    expect(error.code).toBe("UNAVAILABLE");
    expect(world.server.get("persistentvolumeclaims", "data-demo-0")).not.toBeNull();
  });
});
