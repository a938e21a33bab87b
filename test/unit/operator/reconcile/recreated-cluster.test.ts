import { describe, expect, it } from "vitest";
import { userLabelsOf } from "../../../../src/operator/crd/metrics-key.ts";
import { RECORD_ANNOTATION } from "../../../../src/operator/crd/record.ts";
import { retainedOf } from "../../../../src/operator/crd/retention.ts";
import type { ProtectionCheck } from "../../../../src/operator/facts/protection.ts";
import { ClusterReconciler } from "../../../../src/operator/reconcile/cluster-reconciler.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import type { FakeWorld } from "./fake-world.ts";
import { expectReady, look, settle, startCluster } from "./scaling-world.ts";

/** Deletes the resource and applies it again, with a host that retains its status. */
async function recreate(world: FakeWorld, meanwhile = (): void => undefined): Promise<void> {
  const { spec, status } = world.current();
  const sharedFiles = world.sharedFiles.bind(world);
  world.sharedFiles = async () => ({ ...(await sharedFiles()), retained: retainedOf(status) });
  world.delete();
  await settle(world);
  expect(world.cluster).toBeNull();
  // The nodes have stored the limits of the last spec, which must not become the defaults.
  const historyBounds = { maxAgeSeconds: 600, maxRevisions: 0 };
  world.amendStatus = (answer) => ({ ...answer, historyBounds });
  world.cluster = world.newCluster(spec);
  meanwhile();
  await settle(world);
}

describe("a cluster that is created again on its volumes", () => {
  it("keeps its history limits", async () => {
    const world = await startCluster(3);
    const compaction = { maxAgeSeconds: 7200, maxRevisions: 4321 };
    world.setStatus({ ...world.current().status, compaction });

    await recreate(world);

    expect(world.current().status?.compaction).toEqual(compaction);
  });

  it.each([true, false])(
    "warns unless its Secrets were retained (retained: %s)",
    async (isKept) => {
      const world = await startCluster(3);
      const observe = world.observe.bind(world);
      const sharedFiles = world.sharedFiles.bind(world);

      await recreate(world, () => {
        world.observe = async () => ({ ...(await observe())!, usesSecrets: true });
        world.sharedFiles = isKept ? world.sharedFiles.bind(world) : sharedFiles;
      });

      expect(world.events.some(({ reason }) => reason === "SecretsNotFound")).toBe(!isKept);
    },
  );

  it("continues beside the volumes that a recovery has abandoned", async () => {
    const world = await startCluster(3);
    world.starting.add(0).add(2);
    await look(world);
    world.askForRecovery(1);
    await settle(world);
    world.starting.clear();
    const { clusterID, abandoned } = world.current().status ?? {};
    expect(abandoned?.volumes).toHaveLength(3);

    await recreate(world);

    expectReady(world, [3, 4, 5]);
    expect(world.current().status).toMatchObject({ clusterID, abandoned });
    expect([...world.pods.keys()].toSorted((one, other) => one - other)).toEqual([3, 4, 5]);
  });
});

describe("the key for the ids in a cluster's metrics", () => {
  const keyOf = (world: FakeWorld): string | undefined => world.current().status?.metricsKey;

  it("is chosen at the founding, and lasts as long as the volumes", async () => {
    const world = await startCluster(3);
    const metricsKey = keyOf(world);
    expect(metricsKey).toMatch(/^[\da-f]{32}$/);
    expect(userLabelsOf(world.current())).toEqual({ metricsKey });

    await recreate(world);

    expect(keyOf(world)).toBe(metricsKey);
  });

  it("is taken from the members if every record of it is lost", async () => {
    const world = await startCluster(3);
    const metricsKey = "7".repeat(32);
    world.amendStatus = (answer) => ({ ...answer, metricsKey });
    world.setStatus({});

    await settle(world);

    expect(keyOf(world)).toBe(metricsKey);
  });

  it("is given to an existing cluster only when its spec asks for ids", async () => {
    const world = await startCluster(3);
    const { metricsKey: _key, ...older } = world.current().status ?? {};
    world.setStatus(older);
    const choose = async (userLabels: "IDs" | "Names"): Promise<void> => {
      const cluster = world.current();
      world.cluster = { ...cluster, spec: { ...cluster.spec, metrics: { userLabels } } };
      await settle(world);
    };

    await recreate(world);
    expect(userLabelsOf(world.current())).toBeUndefined();

    await choose("IDs");
    expect(userLabelsOf(world.current())?.metricsKey).toHaveLength(32);
    await choose("Names");
    expect(userLabelsOf(world.current())).toEqual({ metricsKey: "" });
  });
});

describe("a cluster whose namespace is restored", () => {
  it("still knows its abandoned volumes, although their claims have new uids", async () => {
    const world = await startCluster(3);
    world.starting.add(0).add(2);
    await look(world);
    world.askForRecovery(1);
    await settle(world);
    world.starting.clear();

    await recreate(world, () => {
      for (const [ordinal, volume] of world.volumes) {
        world.volumes.set(ordinal, { ...volume, uid: `copy-${ordinal}` });
      }
    });

    expectReady(world, [3, 4, 5]);
    const uids = world.current().status?.abandoned?.volumes.map(({ uid }) => uid);
    expect(uids?.toSorted()).toEqual(["copy-0", "copy-2"]);
  });

  it("reports its volumes as lost instead of starting empty", async () => {
    const world = await startCluster(1);
    const { clusterID } = world.current().status ?? {};
    const record = JSON.stringify({ name: "demo", uid: "original", clusterID });

    await recreate(world, () => {
      const copy = world.current();
      world.cluster = {
        ...copy,
        metadata: { ...copy.metadata, annotations: { [RECORD_ANNOTATION]: record } },
      };
      world.volumes.clear();
    });

    expect(world.current().status?.clusterID).toBe(clusterID);
    expect(world.condition("Stalled")).toBe("True/VolumeLost");
    expect(world.message("Stalled")).toContain("kubectl raft restore");
    expect(world.message("Stalled")).not.toContain("delete");
  });
});

describe("a protected cluster", () => {
  it("keeps its volumes if it is deleted anyway", async () => {
    const world = await startCluster(3);
    const retentionPolicy = { whenDeleted: "Delete", whenScaled: "Delete" } as const;
    world.setField({ deletionProtection: true, storage: { size: "10Gi", retentionPolicy } });

    world.delete();
    await settle(world);

    expect([world.cluster, world.volumes.size]).toEqual([null, 3]);
  });

  it("warns while the protection is not enforced", async () => {
    const world = await startCluster(1);
    let protection: ProtectionCheck = { kind: "notEnforced" };
    const reconciler = new ClusterReconciler(
      { defaultImage: "node:1" },
      {
        host: world,
        admin: world,
        logger: SILENT_LOGGER,
        now: Date.now,
        newClusterId: () => "unused",
        checkProtection: () => Promise.resolve(protection),
      },
    );
    const reconcile = () =>
      reconciler.reconcile(world.current().metadata, new AbortController().signal);

    await reconcile();
    expect(world.condition("DeletionProtected")).toBe("False/ProtectionNotEnforced");
    expect(world.events).toContainEqual(
      expect.objectContaining({ type: "Warning", reason: "ProtectionNotEnforced" }),
    );

    protection = { kind: "enforced" };
    await reconcile();
    expect(world.condition("DeletionProtected")).toBe("True/ProtectionEnforced");
  });
});
