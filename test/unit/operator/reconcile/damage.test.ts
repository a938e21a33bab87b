import { describe, expect, it } from "vitest";
import type { NodeComparison, NodeDamage } from "../../../../src/operator/admin/node-integrity.ts";
import { sized } from "../../../support/test-size.ts";
import type { FakeWorld } from "./fake-world.ts";
import {
  everyViolation,
  expectReady,
  Killed,
  look,
  observe,
  reasons,
  RETAIN,
  scale,
  settle,
  startCluster,
} from "./scaling-world.ts";

const START_MS = 1_000_000;
const MINUTE_MS = 60_000;

async function start(replicas: number): Promise<FakeWorld> {
  const world = await startCluster(replicas);
  world.scrubsEnd = false;
  await settle(world);
  return world;
}

function damage(world: FakeWorld, ordinal: number, change: Partial<NodeDamage> = {}): void {
  const usual = {
    description: "A table has a wrong checksum.",
    values: 0,
    keys: [],
    foundAtSeconds: 1,
  };
  world.changeIntegrity(ordinal, {
    damage: { kind: "Permanent", stopped: false, ...usual, ...change },
  });
}

/** Ends the running scrubs of these ordinals, by default of all. */
function endScrubs(
  world: FakeWorld,
  { ordinals = [...world.volumes.keys()], passed = true, seconds = 1 } = {},
): void {
  for (const ordinal of ordinals) {
    const running =
      world.integrity.get(world.volumes.get(ordinal)?.storeId ?? "")?.runningScrub ?? null;
    if (running !== null) {
      const lastScrub = { ...running, finishedAtSeconds: seconds, passed };
      world.changeIntegrity(ordinal, { runningScrub: null, lastScrub });
    }
  }
}

function differ(world: FakeWorld, hashes: Readonly<Record<number, string>>, index = 900): void {
  const members = Object.entries(hashes).map(([id, hash]) => ({
    nodeId: Number(id),
    hash,
    problem: "",
  }));
  const outcome = new Set(Object.values(hashes)).size > 1 ? "Different" : "Equal";
  const lastComparison: NodeComparison = { ids: [], finishedAtSeconds: 5, outcome, index, members };
  world.changeIntegrity(0, { lastComparison });
}

function voterIds(world: FakeWorld): readonly number[] {
  return world.theRaft().voters.map(({ nodeId }) => nodeId);
}

function scrubsStarted(world: FakeWorld): readonly string[] {
  return world.writes.filter((write) => write.startsWith("startScrub"));
}

function expectKept(world: FakeWorld, ids: readonly number[] = [1, 2, 3]): void {
  expect(voterIds(world)).toEqual(ids);
  expect(world.writes).not.toContain("deleteVolume");
  expect(everyViolation(world)).toEqual([]);
}

/** The member of ordinal 1 is damaged, and the others have just passed their scrubs. */
async function scrubbed(): Promise<FakeWorld> {
  const world = await start(3);
  damage(world, 1);
  await settle(world);
  endScrubs(world);
  return world;
}

describe("a member with permanent damage", () => {
  it.each([
    { ordinal: 0, stopped: false },
    { ordinal: 0, stopped: true },
    { ordinal: 1, stopped: true },
    { ordinal: 2, stopped: false },
  ])(
    "is replaced at ordinal $ordinal (stopped: $stopped) once each other one has passed a scrub",
    async ({ ordinal, stopped }) => {
      const world = await start(3);
      const others = [0, 1, 2].filter((other) => other !== ordinal);
      const volume = world.volumes.get(ordinal)?.uid;
      damage(world, ordinal, { stopped });

      await settle(world);
      expect(scrubsStarted(world)).toEqual(others.map((other) => `startScrub ${other}`));
      expect(world.condition("DataIntact")).toBe("False/MemberDamaged");
      expect(world.condition("Degraded")).toBe("True/MemberDamaged");
      expect(world.condition("Ready")).toBe("False/ReplacingMember");
      expect(world.condition("Stalled")).toBe("False/NotStalled");
      endScrubs(world, { ordinals: others.slice(0, 1) });
      await settle(world);
      expectKept(world);
      expect(world.message("Degraded")).toContain(`waiting for the scrub of demo-${others[1]}`);

      endScrubs(world);
      await settle(world);

      expectReady(world, [0, 1, 2]);
      expect(voterIds(world)).toEqual([...others.map((other) => other + 1), 4]);
      expect(world.volumes.get(ordinal)?.uid).not.toBe(volume);
      expect(world.theRaft().changes.join()).not.toContain("removed itself");
      expect(world.condition("DataIntact")).toBe("True/NoDamageFound");
      expect(reasons(world)).toEqual(
        expect.arrayContaining(["MemberDamaged", "ReplacingDamagedMember", "NoDamageFound"]),
      );
    },
  );

  it("is replaced by the next operator wherever one is killed", async () => {
    for (let killAt = 1, isKilled = true; isKilled; killAt += sized({ short: 7, full: 1 })) {
      const world = await start(3);
      damage(world, 1);
      let points = 0;
      const crashPoint = (name: string): void => {
        points += 1;
        if (points === killAt) {
          throw new Killed(name);
        }
      };
      for (let round = 0; round < 4; round += 1) {
        await settle(world, { crashPoint }).catch((error: unknown) =>
          expect(error).toBeInstanceOf(Killed),
        );
        endScrubs(world);
      }
      expectReady(world, [0, 1, 2]);
      expect(voterIds(world)).toEqual([1, 3, 4]);
      isKilled = points >= killAt;
    }
  });

  it.each<[string, (world: FakeWorld) => void, string, string]>([
    ["the cluster is paused", (world) => world.setField({ paused: true }), "spec.paused", "False"],
    [
      "another member is silent",
      (world) => void world.silent.add(2),
      "not healthy: demo-2",
      "False",
    ],
    [
      "another member repairs values",
      (world) => damage(world, 2, { kind: "Repairing" }),
      "are repaired",
      "False",
    ],
    [
      "another member lacks a good copy",
      (world) => damage(world, 2, { kind: "NoGoodCopy" }),
      "damaged too",
      "True",
    ],
    [
      "another member is damaged for good",
      (world) => damage(world, 2),
      "several are damaged",
      "True",
    ],
    ["another member has diverged", (world) => void world.diverged.add(2), "has diverged", "True"],
    ["it has diverged itself", (world) => void world.diverged.add(1), "has diverged", "True"],
    ["members differ", (world) => differ(world, { 1: "aa", 3: "bb" }), "different states", "True"],
    ["volumes are retained", (world) => world.setField(RETAIN), "whenScaled is Retain", "True"],
    [
      "it has committed more than the leader",
      (world) => {
        damage(world, 1, { stopped: true });
        world.amendStatus = (status, ordinal) =>
          ordinal === 1 ? { ...status, commitIndex: 1001 } : status;
      },
      "entries that the leader lacks",
      "True",
    ],
  ])("is kept although the scrubs have passed if %s", async (_what, cause, message, stalled) => {
    const world = await scrubbed();
    cause(world);

    await settle(world);
    endScrubs(world);
    await settle(world);

    expectKept(world);
    expect(world.message("DataIntact")).toContain(message);
    expect(world.condition("Stalled")).toContain(stalled);
  });

  it.each([
    [1, false, "restore the RaftBackup nightly (revision 7)"],
    [1, true, "restore the RaftBackup nightly (revision 7)"],
    [2, false, "raftctl recover"],
    [2, true, "raftctl recover"],
  ])("is kept if it is one of %i voters (stopped: %s)", async (replicas, stopped, advice) => {
    const world = await start(replicas);
    world.backup = { name: "nightly", revision: 7 };
    damage(world, 0, { stopped });

    await settle(world);

    expectKept(world, [1, 2].slice(0, replicas));
    expect(scrubsStarted(world)).toEqual([]);
    expect(world.condition("Stalled")).toBe("True/MemberDamaged");
    expect(world.message("DataIntact")).toContain(advice);
  });

  it.each<[string, (world: FakeWorld) => Promise<void>, number]>([
    ["the operator was away for long", () => Promise.resolve(), 11],
    [
      "the cluster was paused",
      async (world) => {
        world.setField({ paused: true });
        await settle(world);
        world.setField({ paused: false });
      },
      0,
    ],
    [
      "the configuration has changed",
      async (world) => void (world.theRaft().configurationIndex += 1),
      0,
    ],
    ["the status was lost", async (world) => world.wipeStatus(), 0],
    [
      "another member had damage meanwhile",
      async (world) => {
        damage(world, 2, { kind: "Repairing" });
        await settle(world);
        world.changeIntegrity(2, { damage: null });
      },
      0,
    ],
  ])("waits for new scrubs if %s", async (_what, cause, minutes) => {
    const world = await scrubbed();
    const later = { nowMs: () => START_MS + minutes * MINUTE_MS };
    await cause(world);

    await settle(world, later);
    expectKept(world);
    expect(scrubsStarted(world)).toHaveLength(4);

    endScrubs(world);
    await settle(world, later);
    expect(voterIds(world)).toEqual([1, 3, 4]);
  });

  it("is replaced after scrubs that took hours", async () => {
    const world = await start(3);
    damage(world, 1);
    await settle(world);
    endScrubs(world, { ordinals: [0] });
    endScrubs(world, { seconds: 3 * 3600 });

    await settle(world, { nowMs: () => START_MS + 181 * MINUTE_MS });

    expect(voterIds(world)).toEqual([1, 3, 4]);
  });

  it("is kept after a scrub that failed, which is repeated a minute later", async () => {
    const world = await start(3);
    damage(world, 1);
    await settle(world);
    endScrubs(world, { ordinals: [2], passed: false });
    endScrubs(world);

    await settle(world);
    expect(scrubsStarted(world)).toHaveLength(2);
    await settle(world, { nowMs: () => START_MS + MINUTE_MS });

    expect(scrubsStarted(world)).toHaveLength(4);
    expectKept(world);
  });

  it("keeps its volume if another member reports damage just after its removal", async () => {
    const world = await scrubbed();
    world.leaderAnswer = (method) => {
      if (method === "removeNode") {
        damage(world, 2, { kind: "Repairing" });
      }
    };

    await settle(world);
    expectKept(world, [1, 3]);

    world.changeIntegrity(2, { damage: null });
    await settle(world);
    expectReady(world, [0, 1, 2]);
  });

  it("is replaced after a member whose volume is gone", async () => {
    const world = await start(5);
    damage(world, 1);
    await settle(world);
    endScrubs(world);
    world.loseVolume(3);

    await settle(world);
    expectKept(world, [1, 2, 3, 5, 6]);
    endScrubs(world);
    await settle(world);

    expect(voterIds(world)).toEqual([1, 3, 5, 6, 7]);
  });

  it("is not removed by scaling in before the others have passed a scrub", async () => {
    const world = await start(3);
    damage(world, 2);

    await scale(world, 2);
    expectKept(world);
    endScrubs(world);
    await settle(world);

    expectReady(world, [0, 1]);
  });

  it("never gets a vote if it is a learner", async () => {
    const world = await start(3);
    world.theRaft().catchesUp = false;
    await scale(world, 4);
    damage(world, 3);
    world.theRaft().catchesUp = true;

    await settle(world);

    expect(voterIds(world)).toEqual([1, 2, 3, 5]);
  });

  it("neither counts towards a quorum nor begins a new cluster if it has stopped", async () => {
    const world = await start(3);
    damage(world, 1, { stopped: true });
    world.starting.add(2);

    world.askForRecovery(1);
    await look(world);
    expect(world.events.find(({ reason }) => reason === "RecoveryRefused")?.message).toContain(
      "damaged",
    );
    expect(world.condition("Available")).toBe("False/QuorumLost");

    world.askForRecovery(0);
    await settle(world);
    expect(reasons(world)).toContain("Recovered");
  });
});

describe("damaged values", () => {
  const keys = [
    { key: Buffer.from("/a"), modRevision: 40 },
    { key: Buffer.from("/b\u001b"), modRevision: 50 },
  ];

  it("are reported while they are repaired, and afterwards", async () => {
    const world = await start(3);
    expect(reasons(world)).not.toContain("NoDamageFound");
    damage(world, 1, { kind: "Repairing", values: 2, keys });
    await settle(world);
    expect(world.condition("DataIntact")).toBe("False/RepairingValues");
    expectReady(world, [0, 1, 2]);

    world.silent.add(1);
    await look(world);
    expect(world.condition("DataIntact")).toBe("False/RepairingValues");

    world.silent.clear();
    world.changeIntegrity(1, { damage: null, repairedValues: 2 });
    await look(world);

    expect(world.condition("DataIntact")).toBe("True/NoDamageFound");
    expect(world.events.filter(({ reason }) => reason === "ValuesRepaired")).toMatchObject([
      { message: expect.stringContaining("demo-1 has repaired 2 damaged values") as unknown },
    ]);
  });

  it("keep other members from being removed", async () => {
    const world = await start(3);
    damage(world, 0, { kind: "Repairing", values: 2, keys });

    await scale(world, 1);

    expectKept(world);
    expect(world.message("ScaleBlocked")).toContain("last good copy");
  });

  it.each([
    [null, null, "a backup of revision 50 or later (the operator knows of none)"],
    [50, null, "restore the RaftBackup nightly (revision 50)"],
    [45, 49, "lacks the value that was written at revision 50"],
    [50, 60, "the continuous backup s3://bucket/demo/"],
  ])(
    "without a good copy are named, with a backup of revision %s and an archive up to %s",
    async (revision, untilRevision, advice) => {
      const world = await start(1);
      world.backup = revision === null ? null : { name: "nightly", revision };
      if (untilRevision !== null) {
        const period = { from: "", until: "", fromRevision: 1 };
        const periods = [
          { ...period, untilRevision: 900, timeline: "1" },
          { ...period, untilRevision, timeline: "2" },
        ];
        world.setStatus({
          ...world.current().status,
          archive: { folder: "s3://bucket/demo/", periods },
        });
      }
      damage(world, 0, { kind: "NoGoodCopy", values: 2, keys });

      await settle(world);

      expectKept(world, [1]);
      expect(world.condition("DataIntact")).toBe("False/NoGoodCopy");
      expect(world.condition("Degraded")).toBe("True/NoGoodCopy");
      expect(world.message("DataIntact")).toContain(String.raw`"/a", "/b\u001b"`);
      expect(world.message("DataIntact")).toContain(advice);
    },
  );

  it("without a good copy are reported without keys if they are log entries", async () => {
    const world = await start(1);
    damage(world, 0, { kind: "NoGoodCopy", values: 1, keys: [] });

    await settle(world);

    expect(world.message("DataIntact")).toContain("values that are damaged on demo-0. ");
  });
});

describe("the checks of a cluster", () => {
  it("report members that differ until the odd one is gone", async () => {
    const world = await start(3);
    differ(world, { 1: "aa", 2: "aa", 3: "bb" });
    await settle(world);
    expect(world.condition("DataIntact")).toBe("False/MembersDiffer");
    expect(world.message("DataIntact")).toContain("hash aa on demo-0, demo-1; hash bb on demo-2");
    expectReady(world, [0, 1, 2]);

    world.loseVolume(2);
    await settle(world);

    expect(world.condition("DataIntact")).toBe("True/NoDamageFound");
  });

  it("report writes that differ until the odd member is gone, and keep all members", async () => {
    const world = await start(3);
    const machine = {
      rulesVersion: 1,
      knownRulesVersion: 1,
      codeHash: "aa",
      isEmbedded: false,
      timers: null,
      clockSkewMs: 0,
      writeDifferences: [{ nodeID: "3", index: 77, isFirst: true }],
    };
    world.amendStatus = (status, ordinal) => (ordinal === 2 ? status : { ...status, machine });
    await settle(world);
    expect(world.condition("DataIntact")).toBe("False/WritesDiffer");
    expect(world.message("DataIntact")).toContain("entry 77 (demo-0, demo-1 against demo-2)");
    expectReady(world, [0, 1, 2]);

    world.loseVolume(2);
    await settle(world);

    expect(world.condition("DataIntact")).toBe("True/NoDamageFound");
  });

  it("do not blame set-back volumes for a member whose state differs", async () => {
    const world = await start(3);
    const divergence = { index: 900, committedIndex: 1000, stateDiffers: true } as const;
    world.amendStatus = (status, ordinal) =>
      ordinal === 2 ? { ...status, ready: false, divergence } : status;

    await settle(world);

    expect(world.condition("Degraded")).toBe("True/MemberDiverged");
    expect(world.message("Degraded")).toContain("its state differs");
    expect(world.message("Degraded")).not.toContain("set back");
  });

  it("show the last scrub with the next write of the status, and cause none", async () => {
    const world = await start(1);
    await world.startScrub({ address: "0", token: "" }, "regular");
    endScrubs(world, { seconds: 60 });
    const before = world.current().metadata.resourceVersion;

    await look(world);
    expect(world.current().metadata.resourceVersion).toBe(before);
    await scale(world, 1);

    expect(world.current().status?.members?.[0]?.lastScrubTime).toBe("1970-01-01T00:01:00Z");
  });

  it.each([
    [{}, { intervalSeconds: 86_400, bytesPerSecond: 0 }],
    [
      { integrityChecks: { bytesPerSecond: 2_000_000 } },
      { intervalSeconds: 86_400, bytesPerSecond: 2_000_000 },
    ],
    [{ integrityChecks: { intervalSeconds: 0 } }, { intervalSeconds: 0, bytesPerSecond: 0 }],
    [{ integrityChecks: { intervalSeconds: 0 }, paused: true }, undefined],
  ])("are scheduled with each request for the status: %j", async (fields, schedule) => {
    const world = await start(1);
    world.setField(fields);
    const told: unknown[] = [];

    await observe(world, {
      status: (target, options) => {
        told.push(options.checkSchedule);
        return world.status(target, options);
      },
    });

    expect(told).toEqual([schedule]);
  });
});
