import { describe, expect, it } from "vitest";
import type {
  AdminTarget,
  StatusCallOptions,
} from "../../../../src/operator/admin/admin-client.ts";
import type { RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import { historyBoundsOf, holdPolicyOf } from "../../../../src/operator/crd/compaction.ts";
import { HISTORY_REVISIONS_MAX } from "../../../../src/state-machine/kv/history-window.ts";
import { READER_LAG_SECONDS_DEFAULT } from "../../../../src/model/history-holds.ts";
import { sampleCluster } from "./sample-cluster.ts";
import { FakeWorld, makeSpec } from "../reconcile/fake-world.ts";
import { look, settle, startCluster, observe } from "../reconcile/scaling-world.ts";

const NONE = { maxAgeSeconds: 0, maxRevisions: 0 };
const storage = (size: string): Partial<RaftClusterSpec> => ({
  storage: { size, retentionPolicy: { whenDeleted: "Retain", whenScaled: "Delete" } },
});

/** What the operator tells the nodes at its next look. */
async function told(
  world: FakeWorld,
  setting: "historyBounds" | "holdPolicy" = "historyBounds",
): Promise<readonly unknown[]> {
  const bounds: unknown[] = [];
  const admin = Object.create(world, {
    status: {
      value: (target: AdminTarget, options: StatusCallOptions) => {
        bounds.push(options[setting]);
        return world.status(target, options);
      },
    },
  }) as FakeWorld;
  await observe(world, admin);
  return bounds;
}

describe("compaction of a RaftCluster by itself", () => {
  it("is recorded for a new cluster, by the size of its volumes, and stays", async () => {
    const world = await startCluster(3, storage("10Gi"));
    const recorded = { maxAgeSeconds: 86_400, maxRevisions: 1_310_720 };

    expect(world.current().status?.compaction).toEqual(recorded);
    expect(world.current().spec.compaction).toBeUndefined();
    expect(await told(world)).toEqual([recorded, recorded, recorded]);

    world.changeSpec({ logLevel: "debug", replicas: 5 });
    await settle(world);
    expect(world.current().status?.compaction).toEqual(recorded);
  });

  it("is within what nodes take, also for a network's file system without a size", async () => {
    const world = await startCluster(1, storage("8Ei"));

    expect(world.current().status?.compaction?.maxRevisions).toBe(HISTORY_REVISIONS_MAX);
  });

  it("waits for readers as long as the spec says, which leaves the default limits", async () => {
    const world = await startCluster(1, storage("10Gi"));
    const limits = await told(world);
    expect(await told(world, "holdPolicy")).toEqual([
      { maxLagSeconds: READER_LAG_SECONDS_DEFAULT, removedArchiverHost: "demo-archive-" },
    ]);

    world.changeSpec({ compaction: { maxReaderLagSeconds: 0 } });
    expect(await told(world, "holdPolicy")).toMatchObject([{ maxLagSeconds: 0 }]);
    expect(await told(world)).toEqual(limits);
    const destination = { s3: { bucket: "b" } };
    const backup = {
      schedule: "@daily",
      destination,
      continuous: { days: 7 },
      keep: 7,
      suspend: false,
    };
    expect(holdPolicyOf(sampleCluster({ backup })).removedArchiverHost).toBe("");
  });

  it("stays off for a cluster that was there before", async () => {
    const world = new FakeWorld(makeSpec({ replicas: 1 }));
    world.addVolume(0, { clusterId: "one", nodeId: 1 });
    await look(world);

    expect(world.current().status?.clusterID).toBe("one");
    expect(world.current().status?.compaction).toBeUndefined();
    expect(await told(world)).toEqual([NONE]);
  });

  it("is found again where the status was lost while the nodes ran on", async () => {
    const world = await startCluster(3, storage("10Gi"));
    const given = world.current().status?.compaction;
    await told(world);
    world.wipeStatus();
    expect(await told(world)).toEqual([undefined, undefined, undefined]);

    await settle(world);
    expect(given).toBeDefined();
    expect(world.current().status?.compaction).toEqual(given);
  });

  it("is not taken from the nodes where it is the spec's: that may be taken back", async () => {
    const world = await startCluster(3);
    world.changeSpec({ compaction: { maxAgeSeconds: 600 } });
    await told(world);
    world.wipeStatus();
    await settle(world);

    world.changeSpec({ compaction: {} });
    expect(await told(world)).toEqual([NONE, NONE, NONE]);
  });

  it("is what the spec says, as soon as it says anything", async () => {
    const world = await startCluster(1, storage("1Gi"));
    const given = world.current().status?.compaction;
    const cases: readonly (readonly [RaftClusterSpec["compaction"], object | undefined])[] = [
      [{ maxAgeSeconds: 3600 }, { maxAgeSeconds: 3600, maxRevisions: 0 }],
      [{ maxRevisions: 5000 }, { maxAgeSeconds: 0, maxRevisions: 5000 }],
      [{ maxAgeSeconds: 0 }, NONE],
      [{}, given],
      [undefined, given],
    ];
    for (const [compaction, expected] of cases) {
      const spec = { ...world.current().spec, ...(compaction === undefined ? {} : { compaction }) };
      expect(historyBoundsOf({ ...world.current(), spec })).toEqual(expected);
    }
    expect(given?.maxRevisions).toBe(131_072);
  });

  it("is left as it is while the cluster is paused", async () => {
    const world = await startCluster(3);
    world.changeSpec({ compaction: { maxAgeSeconds: 600 }, paused: true });
    expect(await told(world)).toEqual([undefined, undefined, undefined]);

    world.changeSpec({ paused: false });
    expect((await told(world))[0]).toEqual({ maxAgeSeconds: 600, maxRevisions: 0 });
  });

  it("is named where a volume is full", async () => {
    const world = await startCluster(1);
    const message = async (): Promise<string | undefined> => {
      await look(world);
      const conditions = world.current().status?.conditions ?? [];
      return conditions.find(({ type }) => type === "Degraded")?.message;
    };
    world.areVolumesFull = true;
    expect(await message()).toBe(
      "demo-0: writes are refused; set spec.compaction to keep less history",
    );

    world.changeSpec({ compaction: { maxAgeSeconds: 0 } });
    expect(await message()).toBe(
      "demo-0: writes are refused; all history is kept: set spec.compaction to remove old history",
    );
  });
});
