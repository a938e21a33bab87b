import { describe, expect, it } from "vitest";
import type {
  AdminTarget,
  NodeStatus,
  StatusCallOptions,
} from "../../../../src/operator/admin/admin-client.ts";
import type { RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import { planFacts } from "../../../../src/operator/members/membership-view.ts";
import { obstacleToReplacing } from "../../../../src/operator/members/replacement-obstacles.ts";
import { FakeWorld, makeSpec } from "./fake-world.ts";
import { expectReady, followReady, look, observe, scale, settle, uids } from "./scaling-world.ts";

const [OLD, BRIDGE, NEW] = ["0.6.0", "0.7.0", "0.8.0"];

/**
 * A world in which each image is named after its release. Where old and new nodes meet, the side
 * with fewer pods is refused. Every `settle` and `look` starts another operator.
 */
class ReleaseWorld extends FakeWorld {
  told: Partial<StatusCallOptions> = {};

  override isRefused = (ordinal: number): boolean => {
    const count = (image: string): number => this.images.filter((one) => one === image).length;
    const own = this.pods.get(ordinal)?.image;
    return (own === NEW && count(OLD) >= count(NEW)) || (own === OLD && count(NEW) >= count(OLD));
  };

  /** The operator creates no old cluster, so its pods are relabelled once it runs. */
  static async start(replicas: number, spec: Partial<RaftClusterSpec> = {}): Promise<ReleaseWorld> {
    const world = new ReleaseWorld(makeSpec({ replicas, image: BRIDGE, ...spec }));
    await settle(world);
    world.pods.forEach((pod) => (pod.image = OLD));
    await world.setImage(OLD);
    world.removals.length = 0;
    return world;
  }

  get images(): readonly (string | undefined)[] {
    return [...this.pods].toSorted(([one], [other]) => one - other).map(([, { image }]) => image);
  }

  async setImage(image: string, changes: Partial<RaftClusterSpec> = {}): Promise<void> {
    this.changeSpec({ image, ...changes });
    this.pods.forEach((pod) => (pod.upToDate = pod.image === image));
    await settle(this);
  }

  override async status(target: AdminTarget, told = {}): Promise<NodeStatus> {
    this.told = told;
    const version = this.pods.get(Number(target.address))?.image ?? "";
    const formatVersionMax = version === OLD ? 18 : 19;
    return { ...(await super.status(target, told)), version, formatVersionMax };
  }

  conditions(...types: readonly string[]): readonly string[] {
    return types.map((type) => this.condition(type));
  }
}

function expectUpgraded(world: ReleaseWorld, image: string, size: number): void {
  expect(world.images).toEqual(Array.from({ length: size }, () => image));
  expect(world.conditions("MembersTooOld", "Ready", "Degraded", "Stalled")).toEqual([
    "absent",
    "True/MembersReady",
    "False/AllMembersHealthy",
    "False/NotStalled",
  ]);
}

describe("a cluster whose members are too old", () => {
  it("is Ready and Degraded, and says how to upgrade", async () => {
    const world = await ReleaseWorld.start(3);

    expect(world.conditions("MembersTooOld", "Ready", "Degraded", "Stalled")).toEqual([
      "True/UpgradeNeeded",
      "True/MembersReady",
      "True/MembersTooOld",
      "False/NotStalled",
    ]);
    expect(world.message("MembersTooOld")).toMatch(/demo-0 runs 0.6.0.*0.7.0 first.*spec.suspend/);
    expect(world.events).toContainEqual(
      expect.objectContaining({ type: "Warning", reason: "UpgradeNeeded" }),
    );
  });

  it("still gets its settings, and a deleted pod back", async () => {
    const world = await ReleaseWorld.start(3);
    world.setField({ compaction: { maxRevisions: 1000 } });
    world.pods.delete(1);
    await settle(world);

    expect(world.told.historyBounds?.maxRevisions).toBe(1000);
    expect(world.images).toEqual([OLD, OLD, OLD]);
    expectReady(world, [0, 1, 2]);
  });

  it.each([1, 5])("is scaled to %i only after its upgrade", async (replicas) => {
    const world = await ReleaseWorld.start(3);
    const before = uids(world);

    await scale(world, replicas);
    expect(uids(world)).toEqual(before);
    expect(world.conditions("ScaleBlocked", "Stalled", "Ready")).toEqual([
      "True/MembersTooOld",
      "True/MembersTooOld",
      "False/ScaleBlocked",
    ]);

    await world.setImage(BRIDGE);
    expectUpgraded(world, BRIDGE, replicas);
  });

  it("has no member replaced, whether its volume is lost or somebody asks", async () => {
    const world = await ReleaseWorld.start(3);
    const changes = [...world.theRaft().changes];
    world.loseVolume(1);
    await settle(world);

    expect(world.theRaft().changes).toEqual(changes);
    expect(world.condition("ScaleBlocked")).toBe("True/MembersTooOld");
    expect(world.message("Degraded")).toMatch(/^not healthy: demo-1.*0.7.0 first/);
    const view = planFacts(await observe(world, world), 0).view!;
    const request = { member: view.voters[1]!, cause: "Requested", acceptsDataLoss: true } as const;
    expect(obstacleToReplacing(view, request)?.reason).toBe("MembersTooOld");

    await world.setImage(OLD, { suspend: true });
    await world.setImage(NEW, { suspend: false });
    expectUpgraded(world, NEW, 3);
  });

  it("has no member moved to a better Kubernetes node", async () => {
    const world = await ReleaseWorld.start(3);
    [0, 1, 2].forEach((ordinal) => world.places.set(ordinal, "a"));
    world.machines = ["a", "b", "c"];

    await settle(world);
    expect(world.removals).toEqual([]);
    expect(world.current().status?.move).toBeUndefined();
  });

  it("is upgraded although a change of its members has begun", async () => {
    const world = new ReleaseWorld(makeSpec({ replicas: 3, image: BRIDGE }));
    await settle(world);
    world.starting.add(3);
    await scale(world, 4);
    world.starting.clear();
    world.pods.forEach((pod) => (pod.image = OLD));
    await world.setImage(OLD);
    expect(world.current().status?.operation?.type).toBe("AddMember");

    await world.setImage(BRIDGE);
    expectUpgraded(world, BRIDGE, 4);
  });

  it("is not recovered, and the event says why", async () => {
    const world = await ReleaseWorld.start(3);
    world.starting.add(0).add(2);
    world.askForRecovery(1);
    await look(world);

    expect(world.writes).not.toContain("recover");
    const refusal = world.events.find(({ reason }) => reason === "RecoveryRefused");
    expect(refusal?.message).toContain("demo-1 runs 0.6.0");
  });

  it("is adopted after the loss of its status", async () => {
    const world = await ReleaseWorld.start(3);
    const { clusterID } = world.current().status ?? {};
    world.wipeStatus();
    await settle(world);

    expect(world.current().status?.clusterID).toBe(clusterID);
    expect(world.condition("MembersTooOld")).toBe("True/UpgradeNeeded");
  });

  it("is not created until it has a newer image", async () => {
    const world = new ReleaseWorld(makeSpec({ replicas: 3, image: OLD }));
    await settle(world);
    expect(world.bootstraps).toEqual([]);
    expect(world.conditions("Ready", "Stalled")).toEqual([
      "False/MembersTooOld",
      "True/MembersTooOld",
    ]);

    await world.setImage(NEW);
    expectUpgraded(world, NEW, 3);
  });
});

describe("the condition MembersTooOld", () => {
  it("stays while the old members are silent or suspended", async () => {
    const world = await ReleaseWorld.start(3);
    world.silent.add(0).add(1).add(2);
    await look(world);
    expect(world.condition("MembersTooOld")).toBe("True/UpgradeNeeded");

    await world.setImage(OLD, { suspend: true });
    expect(world.condition("MembersTooOld")).toBe("True/UpgradeNeeded");
  });

  it("stays while the last old pod is silent beside upgraded ones", async () => {
    const world = await ReleaseWorld.start(3);
    world.pods.get(0)!.image = BRIDGE;
    world.pods.get(1)!.image = BRIDGE;
    world.silent.add(2);
    await world.setImage(BRIDGE, { paused: true });

    expect(world.condition("MembersTooOld")).toBe("True/UpgradeNeeded");
  });

  it.each([[[2]], [[0, 1, 2]]])("ends although the new pods %j never start", async (ordinals) => {
    const world = await ReleaseWorld.start(3);
    await world.setImage(OLD, { suspend: true });
    ordinals.forEach((ordinal) => world.starting.add(ordinal));
    await world.setImage(NEW, { suspend: false });

    expect(world.condition("MembersTooOld")).toBe("absent");
  });
});

describe.each([1, 2, 3, 5])("an old cluster of %i", (size) => {
  it("is upgraded through 0.7.0, and is Ready only once each step is done", async () => {
    const world = await ReleaseWorld.start(size);
    const seen = followReady(world);
    await world.setImage(BRIDGE);
    expectUpgraded(world, BRIDGE, size);
    expect(seen.slice(0, -1)).not.toContain("True/MembersReady");

    await world.setImage(NEW);
    expectUpgraded(world, NEW, size);
  });

  it("is upgraded by a suspension", async () => {
    const world = await ReleaseWorld.start(size);
    await world.setImage(OLD, { suspend: true });
    expect(world.current().status?.phase).toBe("Suspended");
    await world.setImage(NEW, { suspend: false });

    expectUpgraded(world, NEW, size);
  });
});

describe("an upgrade that skips 0.7.0", () => {
  it.each([1, 2])("finishes with %i members, who have no quorum to spare", async (size) => {
    const world = await ReleaseWorld.start(size);
    await world.setImage(NEW);

    expectUpgraded(world, NEW, size);
  });

  describe.each([3, 5])("with %i members", (size) => {
    async function jump(): Promise<ReleaseWorld> {
      const world = await ReleaseWorld.start(size);
      await world.setImage(NEW);
      return world;
    }

    it("stops at the first pod, even if an old member is unready for a moment", async () => {
      const world = await jump();
      expect(world.conditions("MembersTooOld", "Ready", "Stalled", "Available")).toEqual([
        "True/ReleaseSkipped",
        "False/MembersTooOld",
        "True/MembersTooOld",
        "True/QuorumHealthy",
      ]);
      expect(world.message("Ready")).toMatch(/has stopped.*demo-1 refuse each other.*or back to/);

      world.unready.add(2);
      await settle(world);
      expect(world.removals).toHaveLength(1);
    });

    it("continues through 0.7.0", async () => {
      const world = await jump();
      await world.setImage(BRIDGE);

      expectUpgraded(world, BRIDGE, size);
      expect(world.violations).toEqual([]);
    });

    it("is taken back", async () => {
      const world = await jump();
      await world.setImage(OLD);

      expect(world.removals.map(({ ordinal }) => ordinal)).toEqual([1, 1]);
      expect(world.conditions("MembersTooOld", "Ready", "Stalled")).toEqual([
        "True/UpgradeNeeded",
        "True/MembersReady",
        "False/NotStalled",
      ]);
    });

    it("continues by a suspension", async () => {
      const world = await jump();
      await world.setImage(NEW, { suspend: true });
      await world.setImage(NEW, { suspend: false });

      expectUpgraded(world, NEW, size);
    });
  });

  it("finishes once a deleted pod has cost the old members their quorum", async () => {
    const world = await ReleaseWorld.start(3);
    await world.setImage(NEW);
    world.pods.delete(2);
    await settle(world);

    expectUpgraded(world, NEW, 3);
  });
});
