import { describe, expect, it } from "vitest";
import type { RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import { sized } from "../../../support/test-size.ts";
import { makeSpec } from "./fake-world.ts";
import { MISSING_CLASS, ReplacementWorld } from "./replacement-world.ts";
import {
  DELETE,
  everyViolation,
  expectReady,
  Killed,
  type ReconcilerOptions,
  RETAIN,
  scale,
  settle,
} from "./scaling-world.ts";

const EIO = "IO error: While fdatasync: /data/000004.log: Input/output error";
const FULL = "the disk is full (IO error: While appending to file: No space left on device)";
const AUTOMATIC = {
  membership: {
    ...makeSpec().membership,
    autoReplace: { failingDisks: true, unreachableAfterSeconds: 300 },
  },
};

function after(seconds: number): ReconcilerOptions {
  return { nowMs: () => 1_000_000 + seconds * 1000 };
}

function start(spec: Partial<RaftClusterSpec> = {}): Promise<ReplacementWorld> {
  return ReplacementWorld.start(spec);
}

function expectUntouched(world: ReplacementWorld, ids: readonly number[] = [1, 2, 3]): void {
  expect(world.voterIds).toEqual(ids);
  expect(world.votersAtDeletions).toEqual([]);
  expect(everyViolation(world)).toEqual([]);
}

describe("a requested replacement", () => {
  it.each([0, 1, 2].flatMap((ordinal) => [DELETE, RETAIN].map((spec) => ({ ordinal, spec }))))(
    "replaces ordinal $ordinal once, with whenScaled $spec.storage.retentionPolicy.whenScaled",
    async ({ ordinal, spec }) => {
      const world = await start(spec);

      world.request(ordinal + 1);
      await settle(world);
      world.wipeStatus();
      await settle(world);

      expectReady(world, [0, 1, 2]);
      expect(world.voterIds).toEqual([1, 2, 3, 4].filter((id) => id !== ordinal + 1));
      expect(world.votersAtDeletions).toEqual([2]);
      expect(world.theRaft().changes.join()).not.toContain("removed itself");
    },
  );

  it("is ignored if it names another cluster, or is malformed", async () => {
    const world = await start();
    world.annotate("another-cluster/2");
    await settle(world);
    world.request("2/force");
    await settle(world);

    expectUntouched(world);
  });

  it.each<[string, (world: ReplacementWorld) => unknown, string]>([
    ["another member is down", (world) => world.starting.add(2), "not healthy: demo-2"],
    ["it has diverged", (world) => world.diverged.add(1), "has diverged"],
    ["the cluster is paused", (world) => world.setField({ paused: true }), "spec.paused"],
    ["a scrub fails", (world) => (world.scrubsPass = false), "did not pass"],
  ])("deletes nothing if %s", async (_what, cause, message) => {
    const world = await start();
    cause(world);
    world.request(2);

    await settle(world);

    expectUntouched(world);
    expect(world.message("Ready")).toContain(message);
  });

  it("gives up a diverged member if its loss is accepted, but never the quorum", async () => {
    const world = await start();
    world.diverged.add(1);
    world.created = (ordinal) => world.diverged.delete(ordinal);
    world.request("2/accept-data-loss");
    world.silent.add(2);
    await settle(world);
    expectUntouched(world);

    world.silent.clear();
    await settle(world);

    expectReady(world, [0, 1, 2]);
    expect(world.voterIds).toEqual([1, 3, 4]);
  });

  it.each([1, 2])("is refused with %i members, and lets the cluster grow", async (replicas) => {
    const world = await start({ replicas });
    world.request(1);
    await settle(world);
    expectUntouched(world, [1, 2].slice(0, replicas));
    expect(world.condition("Stalled")).toBe("True/ReplacementRefused");

    await scale(world, 3);

    expect(world.voterIds).toEqual([2, 3, 4]);
  });

  it("restarts neither of the two remaining voters for a rolling update", async () => {
    const world = await start();
    const uids = (): unknown[] => [0, 1].map((ordinal) => world.pods.get(ordinal)?.uid);
    const before = uids();
    world.starting.add(2);
    world.created = (ordinal) => world.starting.add(ordinal);
    world.changeSpec({});
    world.request(3);

    await settle(world);

    expect([world.voterIds, uids()]).toEqual([[1, 2], before]);
  });

  it("leaves no pod without a member if the cluster is scaled in meanwhile", async () => {
    const world = await start();
    world.created = (ordinal) => world.starting.add(ordinal);
    world.request(1);
    await settle(world);
    expect(world.voterIds).toEqual([2, 3]);

    await scale(world, 2);
    world.created = () => undefined;
    world.starting.clear();
    await settle(world);

    expectReady(world, [0, 1]);
    expect(world.workload?.size).toBe(2);
  });

  it("gives way to scaling that is asked for during its scrubs, and then goes on", async () => {
    const world = await start();
    world.scrubsEnd = false;
    world.request(1);
    await settle(world);
    expect(world.current().status?.operation).toMatchObject({ type: "RemoveMember", nodeID: "1" });

    world.scrubsEnd = true;
    await scale(world, 5);

    expectReady(world, [0, 1, 2, 3, 4]);
    expect(world.voterIds).not.toContain(1);
  });

  it("is called off when the request is withdrawn", async () => {
    const world = await start();
    world.scrubsPass = false;
    world.request(2);
    await settle(world);

    world.annotate("");
    await settle(world);

    expectUntouched(world);
    expectReady(world, [0, 1, 2]);
  });

  it("gets rid of two dead members of five, but of no working one meanwhile", async () => {
    const world = await start({ replicas: 5 });
    world.starting.add(1).add(2);
    world.request(4);
    await settle(world);
    expectUntouched(world, [1, 2, 3, 4, 5]);

    for (const id of [2, 3]) {
      world.request(id);
      await settle(world);
    }

    expectReady(world, [0, 1, 2, 3, 4]);
    expect(world.voterIds).toEqual([1, 4, 5, 6, 7]);
  });
});

describe("an automatic replacement", () => {
  const FAULTS = {
    "a failing disk": (world: ReplacementWorld) => world.crashLoop(1, EIO),
    "an unreachable member": (world: ReplacementWorld) => void world.cutOff.add(1),
  };

  describe.each(Object.entries(FAULTS))("of %s", (_what, fail) => {
    it.each<[string, Partial<RaftClusterSpec>, (world: ReplacementWorld) => unknown]>([
      ["by default", {}, () => null],
      ["with Retain", { ...AUTOMATIC, ...RETAIN }, () => null],
      ["while paused", AUTOMATIC, (world) => world.setField({ paused: true })],
      ["after a failed scrub", AUTOMATIC, (world) => (world.scrubsPass = false)],
      ["with two voters", { ...AUTOMATIC, replicas: 2 }, () => null],
      ["beside an unhealthy voter", { ...AUTOMATIC, replicas: 5 }, (world) => world.silent.add(3)],
    ])("does not happen %s", async (_when, spec, cause) => {
      const world = await start(spec);
      const ids = world.voterIds;
      cause(world);
      fail(world);

      await settle(world);
      await settle(world, after(400));

      expectUntouched(world, ids);
    });
  });

  it.each([
    [FULL, 74],
    ["IO error: While open a file for appending: Permission denied", 74],
    [EIO, 70],
  ])("does not follow the exit %s with code %i", async (reason, code) => {
    const world = await start(AUTOMATIC);
    world.crashLoop(1, reason, code);

    await settle(world);
    await settle(world, after(400));

    expectUntouched(world);
  });

  it("does not follow a new spec with which the first pod cannot start", async () => {
    const world = await start(AUTOMATIC);
    world.cutOff.add(2);
    world.changeSpec({});
    Object.assign(world.pods.get(2) ?? {}, { upToDate: true });

    await settle(world);
    await settle(world, after(400));

    expectUntouched(world);
  });

  it("also covers the extra member of a change of the volumes", async () => {
    const world = await start(AUTOMATIC);
    world.scrubsPass = false;
    world.changeStorage({ storageClassName: "fast" });
    await settle(world);
    expect(world.voterIds).toEqual([1, 2, 3, 4]);

    world.scrubsPass = true;
    world.crashLoop(3, EIO);
    await settle(world, after(100));

    expectReady(world, [0, 1, 2]);
    expect(world.classes).toEqual(["fast", "fast", "fast"]);
  });

  it("does not follow a single I/O error", async () => {
    const world = await start(AUTOMATIC);
    world.crashLoop(1, EIO);
    world.restarts.set(world.pods.get(1)?.uid ?? "", { count: 1 });

    await settle(world);

    expectUntouched(world);
  });

  it("stops if the new member's disk fails too, unless it has worked for a day", async () => {
    for (const [seconds, ids] of [
      [3600, [1, 3, 4]],
      [90_000, [1, 3, 5]],
    ] as const) {
      const world = await start(AUTOMATIC);
      world.crashLoop(1, EIO);
      await settle(world);
      await settle(world, after(seconds));
      expectReady(world, [0, 1, 2]);

      world.crashLoop(1, EIO);
      await settle(world, after(seconds));

      expect(world.voterIds).toEqual(ids);
      expect(world.condition("Stalled") === "True/ReplacementRefused").toBe(seconds === 3600);
    }
  });

  it("stops if the new volume fails before its member has joined", async () => {
    const world = await start(AUTOMATIC);
    world.created = (ordinal) => world.crashLoop(ordinal, EIO);
    world.crashLoop(2, EIO);

    for (const seconds of [0, 700, 90_000]) {
      await settle(world, after(seconds));
    }

    expect(world.votersAtDeletions).toEqual([2]);
    expect(world.message("Stalled")).toContain("fails with I/O errors too");
  });

  it.each([1, 2])("waits out the time, and frees ordinal %i of a dead machine", async (ordinal) => {
    const world = await start(AUTOMATIC);
    world.cutOff.add(ordinal);
    await settle(world);
    world.cutOff.clear();
    await settle(world, after(200));
    world.cutOff.add(ordinal);
    await settle(world, after(250));
    await settle(world, after(549));
    expectUntouched(world);
    world.terminationDueAt = new Date(1_000_000).toISOString();
    Object.assign(world.pods.get(ordinal) ?? {}, { terminating: true });

    await settle(world, after(550));

    expectReady(world, [0, 1, 2]);
    expect(world.forcedPods).toEqual([ordinal]);
    expect(world.current().status?.replacements).toBeUndefined();
  });
});

describe("a change of the volumes", () => {
  it.each([1, 2, 3, 5])("moves %i members, and never has fewer voters", async (replicas) => {
    const world = await start({ replicas });
    const ordinals = [...world.volumes.keys()];

    world.changeStorage({ storageClassName: "fast" });
    await settle(world);

    expectReady(world, ordinals);
    expect(world.classes).toEqual(ordinals.map(() => "fast"));
    expect(world.votersAtDeletions).toEqual([...ordinals, "extra"].map(() => replicas));
    expect(world.current().status?.replacements).toBeUndefined();
  });

  it("gives larger volumes without expanding any, if the spec asks for that", async () => {
    const world = await start();

    world.changeStorage({ size: "20Gi", resizePolicy: "Replace" });
    await settle(world);

    expectReady(world, [0, 1, 2]);
    const sizes = [...world.volumes.values()].map(({ uid }) => world.claims.get(uid)?.bytes);
    expect(sizes).toEqual([20, 20, 20].map((gib) => gib * 2 ** 30));
    expect(world.writes.join()).not.toContain("resizeVolume");
  });

  it("leaves claims alone that already have the class", async () => {
    const world = await start();
    for (const [uid, claim] of world.claims) {
      world.claims.set(uid, { ...claim, storageClassName: "standard" });
    }

    world.changeStorage({ storageClassName: "standard" });
    await settle(world);

    expectUntouched(world);
    expect(world.condition("UpToDate")).toBe("True/AllPodsUpdated");
  });

  it("only reports claims of another class that an upgraded operator finds", async () => {
    const world = await start({ storage: { ...DELETE.storage, storageClassName: "fast" } });
    world.template = { ...world.template, storageClassName: "slow" };
    for (const uid of world.claims.keys()) {
      world.claims.set(uid, world.template);
    }

    await settle(world);

    expectUntouched(world);
    expectReady(world, [0, 1, 2]);
    expect(world.condition("UpToDate")).toBe("False/OtherStorageClass");
  });

  it.each([0, 700])("deletes no data for a class that does not exist (%i s)", async (seconds) => {
    const world = await start();
    world.changeStorage({ storageClassName: MISSING_CLASS });
    await settle(world);
    await settle(world, after(seconds));
    expect(world.voterIds).toEqual([1, 2, 3]);
    expect(world.message("Ready")).toContain("Unschedulable");
    expect(world.condition("Stalled")).toBe(seconds > 0 ? "True/JoinTimeout" : "False/NotStalled");

    world.changeStorage({ storageClassName: "fast" });
    await settle(world, after(seconds));

    expectReady(world, [0, 1, 2]);
    expect(world.classes).toEqual(["fast", "fast", "fast"]);
  });

  it.each([RETAIN, { replicas: 9 }])("is refused with %j", async (spec) => {
    const world = await start(spec);
    const ids = world.voterIds;

    world.changeStorage({ storageClassName: "fast" });
    await settle(world);

    expectUntouched(world, ids);
    expect(world.condition("Stalled")).toBe("True/ReplacementRefused");
  });

  it.each([
    [{ storageClassName: "fast" }, { storageClassName: "slow" }, 4],
    [{ size: "20Gi", resizePolicy: "Replace" }, { bytes: 2 ** 30 }, 5],
  ] as const)("stops if new claims do not get %j", async (wanted, given, extraId) => {
    const world = await start();
    world.areClaimsFromTemplate = true;
    world.admit = (claim) => ({ ...claim, ...given });

    world.changeStorage(wanted);
    await settle(world);

    expect(world.voterIds).toEqual([1, 2, 3, extraId]);
    expect(world.condition("Stalled")).toBe("True/ReplacementRefused");
  });

  it("also replaces new members that have started on older claims", async () => {
    const world = await start();
    const older = [world.template, world.template];
    world.admit = (claim) => {
      world.areClaimsFromTemplate = older.length === 0;
      return older.pop() ?? claim;
    };

    world.changeStorage({ storageClassName: "fast" });
    await settle(world);

    expectReady(world, [0, 1, 2]);
    expect([older, world.classes]).toEqual([[], ["fast", "fast", "fast"]]);
  });

  it.each<[string, (world: ReplacementWorld) => void, readonly (string | null)[]]>([
    ["another class", (world) => world.changeStorage({ storageClassName: "b" }), ["b", "b", "b"]],
    ["fewer members", (world) => world.setReplicas(1), ["a"]],
    ["more members", (world) => world.setReplicas(5), ["a", "a", "a", "a", "a"]],
  ])("follows a spec that asks for %s halfway", async (_what, change, classes) => {
    const world = await start();
    world.changeStorage({ storageClassName: "a" });
    const crashPoint = (name: string): void => {
      if (name === "operator-after-discard-volume") {
        throw new Killed(name);
      }
    };
    await expect(settle(world, { crashPoint })).rejects.toThrow(Killed);

    change(world);
    await settle(world);

    expectReady(world, [...classes.keys()]);
    expect(world.classes).toEqual(classes);
  });
});

it.each<[string, (world: ReplacementWorld) => void, number]>([
  ["a requested replacement", (world) => world.request(1), 1],
  ["the replacement of a failing disk", (world) => world.crashLoop(2, EIO), 1],
  ["a change of the StorageClass", (world) => world.changeStorage({ storageClassName: "a" }), 4],
])("the next operator finishes %s wherever one is killed", async (_what, begin, deletions) => {
  for (let killAt = 1, isKilled = true; isKilled; killAt += sized({ short: 7, full: 1 })) {
    const world = await start(AUTOMATIC);
    begin(world);
    let points = 0;
    const crashPoint = (name: string): void => {
      points += 1;
      if (points === killAt) {
        throw new Killed(name);
      }
    };

    await settle(world, { crashPoint }).catch((error: unknown) =>
      expect(error).toBeInstanceOf(Killed),
    );
    await settle(world);

    expectReady(world, [0, 1, 2]);
    expect(world.votersAtDeletions).toHaveLength(deletions);
    isKilled = points >= killAt;
  }
});
