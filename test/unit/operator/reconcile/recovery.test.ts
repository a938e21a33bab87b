import { describe, expect, it, vi } from "vitest";
import { rangeOf } from "../../../../src/operator/members/ordinals.ts";
import { sized } from "../../../support/test-size.ts";
import { FakeWorld, makeSpec } from "./fake-world.ts";
import {
  everyViolation,
  expectReady,
  Killed,
  look,
  reasons,
  scale,
  settle,
  startCluster,
} from "./scaling-world.ts";

const SURVIVOR = 1;
const LOST = [0, 2];

/** Three members, two of whose machines are gone for good. */
async function loseQuorum(): Promise<FakeWorld> {
  const world = await startCluster(3);
  for (const ordinal of LOST) {
    world.starting.add(ordinal);
  }
  await look(world);
  expect(world.condition("Available")).toContain("False");
  return world;
}

function ask(world: FakeWorld, ordinal = SURVIVOR): void {
  world.askForRecovery(ordinal);
}

function uidsOf(world: FakeWorld, ordinals: readonly number[]): readonly (string | undefined)[] {
  return ordinals.map((ordinal) => world.volumes.get(ordinal)?.uid);
}

/** The cluster is ready with members at these ordinals, and has no other pods. */
function expectOnly(world: FakeWorld, ordinals: readonly number[]): void {
  expectReady(world, ordinals);
  expect([...world.pods.keys()].toSorted((one, other) => one - other)).toEqual(ordinals);
}

async function recovered(): Promise<FakeWorld> {
  const world = await loseQuorum();
  ask(world);
  await settle(world);
  world.starting.clear();
  return world;
}

function expectRecovered(world: FakeWorld, old: string | undefined): void {
  expectOnly(world, [3, 4, 5]);
  const { status, metadata } = world.current();
  expect(status?.clusterID).not.toBe(old);
  expect(status?.recovery).toBeUndefined();
  expect(status?.abandoned).toEqual({
    clusterIDs: [old],
    volumes: [0, 1, 2].map((ordinal) => ({
      name: `data-demo-${ordinal}`,
      uid: world.volumes.get(ordinal)?.uid,
      ordinal,
    })),
  });
  expect([...world.abandoned]).toEqual([old]);
  expect(metadata.annotations).toEqual({});
}

/** Returns the crash points that were passed. */
async function run(world: FakeWorld, killAt = Infinity): Promise<readonly string[]> {
  const points: string[] = [];
  await settle(world, {
    crashPoint: (name) => {
      points.push(name);
      if (points.length === killAt) {
        throw new Killed(name);
      }
    },
  }).catch((error: unknown) => expect(error).toBeInstanceOf(Killed));
  return points;
}

describe("a cluster without a quorum", () => {
  it("stays as it is until a person names a survivor", async () => {
    const world = await loseQuorum();
    const before = world.current().status?.clusterID;

    await look(world);

    expect(world.current().status?.clusterID).toBe(before);
    expect(world.writes).not.toContain("recover");
  });

  it("begins anew with the survivor, and grows beside the volumes of the others", async () => {
    const world = await loseQuorum();
    const old = world.current().status?.clusterID;
    const kept = uidsOf(world, LOST);
    const ofSurvivor = uidsOf(world, [SURVIVOR]);
    ask(world);

    await settle(world);

    expectRecovered(world, old);
    expect(uidsOf(world, [...LOST, SURVIVOR])).toEqual([...kept, ...ofSurvivor]);
    expect(reasons(world)).toEqual(expect.arrayContaining(["Recovering", "Recovered"]));

    // Both come back, and would be a majority.
    world.starting.clear();
    await look(world);
    expectRecovered(world, old);
    expect(uidsOf(world, LOST)).toEqual(kept);

    // Two claims are deleted by hand, so their ordinals are free again.
    world.loseVolume(SURVIVOR);
    world.loseVolume(2);
    await settle(world);
    expectOnly(world, [3, 4, 5]);
    await scale(world, 6);
    expectOnly(world, [1, 2, 3, 4, 5, 6]);
    await scale(world, 2);
    expectOnly(world, [1, 2]);
    expect(world.current().status?.abandoned?.volumes.map(({ ordinal }) => ordinal)).toEqual([0]);
    expect(uidsOf(world, [0])).toEqual(kept.slice(0, 1));
  });

  it("deletes the pods of the old members, which would be ready again on their return", async () => {
    const world = await loseQuorum();
    ask(world);

    await settle(world);

    expect(world.removals).toEqual(LOST.map((ordinal) => ({ ordinal, evict: false })));
  });

  it("lets a drain and a roll take one pod, before and after the old volumes are released", async () => {
    const world = await recovered();
    expect(world.workload).toMatchObject({ size: 6, minAvailable: 2 });

    for (const ordinal of LOST) {
      world.loseVolume(ordinal);
    }
    await settle(world);

    expectOnly(world, [3, 4, 5]);
    expect(world.workload).toMatchObject({ size: 6, minAvailable: 2 });
  });

  it("grows on the pods of members whose volumes came back empty", async () => {
    const world = await startCluster(3);
    const old = world.current().status?.clusterID;
    world.loseVolume(0);
    world.loseVolume(2);
    await look(world);
    expect(world.message("Ready")).toContain("kubectl raft recover");
    ask(world);

    await settle(world);

    expectReady(world, [0, 1, 2]);
    expect(world.current().status?.abandoned).toEqual({ clusterIDs: [old], volumes: [] });
  });

  it("is recovered by the next operator wherever one is killed", async () => {
    const whole = await loseQuorum();
    ask(whole);
    const points = await run(whole);
    expect(points.filter((point) => point.includes("recover"))).toEqual([
      "operator-before-reserve-recovery",
      "operator-after-reserve-recovery",
      "operator-before-recover",
      "operator-after-recover",
      "operator-before-forget-recovery-request",
      "operator-after-forget-recovery-request",
      "operator-before-end-recovery",
      "operator-after-end-recovery",
    ]);

    for (let killAt = 1; killAt <= points.length; killAt += sized({ short: 7, full: 1 })) {
      const world = await loseQuorum();
      const old = world.current().status?.clusterID;
      ask(world);
      const passed = await run(world, killAt);
      expect(passed.at(-1)).toBe(points[killAt - 1]);
      await run(world);
      expectRecovered(world, old);
    }
  });

  it("reads back what became of the survivor where its answer is lost", async () => {
    const world = await loseQuorum();
    const old = world.current().status?.clusterID;
    ask(world);
    world.leaderAnswer = (answered) => {
      if (answered === "recover") {
        world.leaderAnswer = () => undefined;
        throw world.noAnswer();
      }
    };

    await settle(world);

    expectRecovered(world, old);
  });

  it("begins with another survivor if the first one is lost, too, even after it had left", async () => {
    const world = await startCluster(5);
    const old = world.current().status?.clusterID;
    for (const ordinal of [0, 2, 4]) {
      world.starting.add(ordinal);
    }
    await look(world);
    ask(world);
    world.leaderAnswer = (answered) => {
      if (answered === "recover") {
        world.leaderAnswer = () => undefined;
        world.starting.add(SURVIVOR);
        throw world.noAnswer();
      }
    };
    await look(world);
    const first = world.current().status?.recovery?.clusterID;
    expect(first).toBeDefined();

    ask(world, 3);
    await settle(world);
    world.starting.clear();
    await settle(world);

    const { status } = world.current();
    expect([old, first]).not.toContain(status?.clusterID);
    expect(world.abandoned).toEqual(new Set([old, first]));
    expect(status?.abandoned?.volumes.map(({ ordinal }) => ordinal)).toEqual([0, 1, 2, 3, 4]);
    expectOnly(world, [5, 6, 7, 8, 9]);
  });

  it("does not go on with a quorum that returns after the survivor may have left", async () => {
    const world = await loseQuorum();
    const old = world.current().status?.clusterID;
    ask(world);
    world.leaderAnswer = (answered) => {
      if (answered === "recover") {
        world.leaderAnswer = () => undefined;
        world.starting.add(SURVIVOR);
        throw world.noAnswer();
      }
    };
    await look(world);
    for (const ordinal of LOST) {
      world.starting.delete(ordinal);
    }
    await settle(world);

    const first = world.current().status?.recovery?.clusterID;
    expect(first).toBeDefined();
    expect([...world.abandoned]).toEqual([old]);

    // The survivor is lost, too, so a person chooses one of the others.
    ask(world, 0);
    await settle(world);

    expectOnly(world, [3, 4, 5]);
    expect(world.abandoned).toEqual(new Set([old, first]));
  });

  it("goes on as it was if its quorum returns before the survivor has left", async () => {
    const world = await loseQuorum();
    const old = world.current().status?.clusterID;
    ask(world);
    // The old cluster is already abandoned, and the survivor was not told yet.
    const recover = world.recover.bind(world);
    world.recover = () => Promise.reject(world.noAnswer());
    await look(world);
    expect([...world.abandoned]).toEqual([old]);
    world.starting.delete(0);
    world.recover = recover;

    await settle(world);
    world.starting.clear();
    await settle(world);

    expectReady(world, [0, 1, 2]);
    expect(world.current().status?.clusterID).toBe(old);
    expect(world.abandoned.size).toBe(0);
    expect(world.current().metadata.annotations).toEqual({});
    expect(reasons(world)).toContain("RecoveryGivenUp");
  });
});

describe("a recovered cluster", () => {
  it.each([
    { replicas: 3, survivor: 0, first: 3 },
    { replicas: 3, survivor: 2, first: 2 },
    { replicas: 5, survivor: 2, first: 5 },
    { replicas: 9, survivor: 0, first: 9 },
  ])(
    "has $replicas pods on different machines again after demo-$survivor survived",
    async ({ replicas, survivor, first }) => {
      const world = await startCluster(replicas);
      const lost = rangeOf(0, replicas).filter((ordinal) => ordinal !== survivor);
      const kept = uidsOf(world, lost);
      world.machines = ["machine-0"];
      world.places.set(survivor, "machine-0");
      for (const ordinal of lost) {
        world.starting.add(ordinal);
      }
      await look(world);
      ask(world, survivor);
      await settle(world);

      world.starting.clear();
      world.machines = rangeOf(0, replicas).map((number) => `machine-${number}`);
      await settle(world);

      const ordinals = rangeOf(first, replicas);
      expectOnly(world, ordinals);
      expect(new Set(ordinals.map((ordinal) => world.places.get(ordinal))).size).toBe(replicas);
      expect(uidsOf(world, lost)).toEqual(kept);
    },
  );

  it("runs pods on the abandoned volumes while their owner asks for that", async () => {
    const world = await recovered();
    const kept = uidsOf(world, LOST);
    const { membership } = world.current().spec;

    world.setField({ membership: { ...membership, runAbandonedMembers: true } });
    await settle(world);
    expect([...world.pods.keys()]).toEqual(expect.arrayContaining(LOST));
    expectReady(world, [3, 4, 5]);

    world.setField({ membership });
    await settle(world);
    expectOnly(world, [3, 4, 5]);
    expect(uidsOf(world, LOST)).toEqual(kept);
  });

  it.each([
    ["together with its pods", true],
    ["without its pods", false],
  ])("gets no other pod or claim after its StatefulSet is deleted %s", async (_how, cascades) => {
    const world = await recovered();
    await settle(world);
    const claims = uidsOf(world, [...world.volumes.keys()]);
    const firstOrdinals = new Set<number | null>();
    world.budgetWritten = () => firstOrdinals.add(world.firstOrdinal);
    world.workload = null;
    if (cascades) {
      world.pods.clear();
    }

    await settle(world);

    expect([...firstOrdinals]).toEqual([3]);
    expect(uidsOf(world, [...world.volumes.keys()])).toEqual(claims);
    expectOnly(world, [3, 4, 5]);
  });

  it("asks for no first ordinal in a new StatefulSet if the host would drop it", async () => {
    const world = await loseQuorum();
    world.supportsFirstOrdinal = false;
    ask(world);
    await settle(world);
    const ensure = vi.spyOn(world, "ensure");
    world.workload = null;

    await settle(world);

    expect(ensure.mock.calls[0]?.[1]).toMatchObject({ firstOrdinal: 0, size: 5 });
  });

  it("resumes after a suspension with the pods of its members alone", async () => {
    const world = await recovered();
    world.loseVolume(0);

    await scale(world, 0);
    expect(world.pods.size).toBe(0);
    await scale(world, 3);

    expectOnly(world, [3, 4, 5]);
    expect(world.volumes.has(0)).toBe(false);
  });

  it("is adopted again with members beyond ordinal 8", async () => {
    const world = new FakeWorld(makeSpec({ replicas: 3 }));
    for (const ordinal of [9, 10, 11]) {
      world.addVolume(ordinal, { clusterId: "recovered", nodeId: ordinal });
    }

    await settle(world);

    expect(world.bootstraps).toEqual([]);
    expect(world.current().status?.clusterID).toBe("recovered");
  });

  it("takes the released ordinals back on a host whose pods must begin at 0", async () => {
    const world = await loseQuorum();
    world.supportsFirstOrdinal = false;
    ask(world);
    await settle(world);
    expectReady(world, [1, 3, 4]);

    world.starting.clear();
    for (const ordinal of LOST) {
      world.loseVolume(ordinal);
    }
    await settle(world);

    expectOnly(world, [0, 1, 2]);
  });
});

describe("an entry in the list of abandoned clusters", () => {
  async function listRunningCluster(): Promise<{ readonly world: FakeWorld; readonly id: string }> {
    const world = await startCluster(3);
    const id = world.current().status?.clusterID ?? "";
    world.abandoned.add("earlier").add(id);
    return { world, id };
  }

  it("is removed if it names the running cluster, whose members then serve again", async () => {
    const { world } = await listRunningCluster();

    await settle(world);

    expect([...world.abandoned]).toEqual(["earlier"]);
    expectReady(world, [0, 1, 2]);
    expect(reasons(world)).toContain("AbandonmentCleared");
  });

  it("stays if the status is lost, even if the old members still have a leader", async () => {
    const { world, id } = await listRunningCluster();
    world.hasListArrived = false;
    world.wipeStatus();

    await settle(world);

    expect(world.abandoned.has(id)).toBe(true);
    expect(world.current().status?.clusterID).toBeUndefined();
    expect(world.message("Ready")).toContain("listed as abandoned");
  });

  it("stays if the status is set back to a copy from before the recovery", async () => {
    const world = await loseQuorum();
    const { status = {} } = world.current();
    ask(world);
    await settle(world);

    world.setStatus(status);
    await look(world);

    expect([...world.abandoned]).toEqual([status.clusterID]);
  });
});

describe("a quorum that returns while the call to recover is on its way", () => {
  /** `arrive` delivers that call. */
  async function callLate(): Promise<{
    readonly world: FakeWorld;
    readonly old: string | undefined;
    readonly arrive: () => Promise<void>;
  }> {
    const world = await loseQuorum();
    const old = world.current().status?.clusterID;
    ask(world);
    const recover = world.recover.bind(world);
    let late = (): Promise<void> => Promise.reject(new Error("nobody has called"));
    world.recover = (target, call) => {
      late = () => recover(target, call);
      return Promise.reject(world.noAnswer());
    };
    await look(world);
    world.recover = recover;
    world.starting.delete(0);
    return { world, old, arrive: late };
  }

  it("goes on, and the call is refused", async () => {
    const { world, old, arrive } = await callLate();
    await settle(world);

    await expect(arrive()).rejects.toThrow("given up");

    world.starting.clear();
    await settle(world);
    expectReady(world, [0, 1, 2]);
    expect(world.current().status?.clusterID).toBe(old);
  });

  it("stays abandoned if the call arrives after the operator has looked", async () => {
    const { world, old, arrive } = await callLate();
    const giveUp = world.giveUpRecovery.bind(world);
    world.giveUpRecovery = async (target, call) => {
      await arrive();
      await giveUp(target, call);
    };

    await expect(look(world)).rejects.toThrow("has begun");
    await settle(world);

    expectRecovered(world, old);
  });

  it("is recovered under another id if it is lost again before the operator has noted it", async () => {
    const { world, old } = await callLate();
    const first = world.current().status?.recovery?.clusterID;
    const giveUp = world.giveUpRecovery.bind(world);
    world.giveUpRecovery = async (target, call) => {
      await giveUp(target, call);
      world.giveUpRecovery = giveUp;
      world.starting.add(0);
      throw world.noAnswer();
    };

    await settle(world);

    expectRecovered(world, old);
    expect(world.current().status?.clusterID).not.toBe(first);
  });
});

describe("a request to recover", () => {
  it.each([
    ["demo-1", "is not CLUSTERID/POD/STOREID"],
    ["ID/demo-7/store", "there is no pod demo-7"],
    ["ID/demo-1/another", "not on another"],
  ])("%s is refused", async (request, why) => {
    const world = await loseQuorum();
    const old = world.current().status?.clusterID;
    world.annotateRecovery(request.replace("ID", old ?? ""));

    await look(world);

    expect(world.events.at(-1)).toMatchObject({ reason: "RecoveryRefused" });
    expect(world.events.at(-1)?.message).toContain(why);
    expect(world.current().metadata.annotations).toEqual({});
    expect(world.current().status?.clusterID).toBe(old);
  });

  it("is refused while a quorum is there, and does not wait for the next outage", async () => {
    const world = await startCluster(3);
    const old = world.current().status?.clusterID;
    ask(world);

    await settle(world);
    expect(reasons(world)).toContain("RecoveryRefused");
    for (const ordinal of LOST) {
      world.starting.add(ordinal);
    }
    await look(world);

    expect(world.current().status?.clusterID).toBe(old);
    expect(everyViolation(world)).toEqual([]);
    expect(world.writes).not.toContain("recover");
  });
});
