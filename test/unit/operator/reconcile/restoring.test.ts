import { expect, it } from "vitest";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import { ClusterReconciler } from "../../../../src/operator/reconcile/cluster-reconciler.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { FakeWorld, makeSpec } from "./fake-world.ts";
import { expectReady, look, reasons, settle } from "./scaling-world.ts";

const NOT_YET = { code: "UNAVAILABLE", retryAfterMs: 2000 } as const;

async function startRestoring(): Promise<FakeWorld> {
  const world = new FakeWorld(makeSpec({ replicas: 1 }));
  world.failEnsure = new HostError("restoring the snapshot a", NOT_YET, { progress: "Restoring" });
  await look(world);
  return world;
}

it("reports a healthy restore as progress, without a warning", async () => {
  const world = await startRestoring();

  expect(
    ["Ready", "Progressing", "Degraded", "Stalled"].map((type) => world.condition(type)),
  ).toEqual(["False/Restoring", "True/Restoring", "False/AllMembersHealthy", "False/NotStalled"]);
  expect(world.current().status?.phase).toBe("Pending");
  expect(reasons(world)).toEqual(["Restoring"]);
  world.failEnsure = null;
  await settle(world);

  expectReady(world, [0]);
  expect(world.events.filter(({ type }) => type === "Warning")).toEqual([]);
});

it("founds no cluster while earlier backups exist, and says so at once", async () => {
  const world = new FakeWorld(makeSpec({ replicas: 1 }));
  const detail = { code: "INVALID", what: "spec.bootstrap" } as const;
  const error = new HostError("it has backups", detail, { progress: "BackupsExist" });
  const reconciler = new ClusterReconciler(
    { defaultImage: "raftcluster:1" },
    {
      host: world,
      admin: world,
      logger: SILENT_LOGGER,
      now: () => 1_000_000,
      newClusterId: () => "new",
      checkFounding: () => Promise.reject(error),
    },
  );

  const reconciling = reconciler.reconcile(world.current().metadata, new AbortController().signal);
  await expect(reconciling).rejects.toBe(error);

  expect(["Ready", "Progressing", "Stalled"].map((type) => world.condition(type))).toEqual([
    "False/BackupsExist",
    "False/BackupsExist",
    "True/BackupsExist",
  ]);
  expect(world.events.at(-1)).toMatchObject({ type: "Warning", reason: "BackupsExist" });
  expect(world.current().status?.clusterID).toBeUndefined();
});

it("reports a restore that has failed", async () => {
  const world = await startRestoring();
  world.failEnsure = new HostError("a cannot be restored", { code: "INVALID", what: "restore" });

  await expect(look(world)).rejects.toThrow("cannot be restored");

  expect(world.condition("Degraded")).toBe("True/StepFailed");
  expect(world.condition("Stalled")).toBe("True/StepFailed");
  expect(world.events.at(-1)).toMatchObject({ type: "Warning", reason: "StepFailed" });
});
