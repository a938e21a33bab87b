import { describe, expect, it } from "vitest";
import { checkLosses, checkTimeline, restoreAndCompare, timelineIn } from "./checks.ts";
import {
  createRandomWorld,
  createWorld,
  expectNewest,
  goBack,
  ROOMY,
  SEEDS,
  stop,
  write,
} from "./scenes.ts";
import { saveLikeAJob, type World, Writer, type WriterSettings } from "./writer.ts";

async function writeUntil({ cluster, random }: World, revision: number): Promise<void> {
  if (revision - cluster.revision > 10_000) {
    await cluster.jump(revision - cluster.revision - 3);
  }
  while (cluster.revision < revision) {
    await cluster.change(random);
  }
}

async function timelineNames({ bucket }: World): Promise<readonly string[]> {
  const { periods } = await timelineIn(bucket);
  return [...new Set(periods.flatMap(({ timeline }) => timeline ?? []))];
}

/** Sets the volumes back to a revision between the archived one and that of a new snapshot. */
async function goBackBehindSnapshot(world: World, writer: Writer): Promise<void> {
  writer.watchLagsUntilMs = Infinity;
  await write(world, 2);
  const { stepCount } = world.cluster;
  await write(world, 2);
  await saveLikeAJob(world);
  await world.time.advance(35_000);
  await goBack(world, { stepCount });
  await world.time.advance(1000);
  writer.watchLagsUntilMs = 0;
}

/** Like a Deployment, it replaces an archiver that has exited because the cluster has a new id. */
async function disturb(world: World, writers: Writer[], settings: WriterSettings): Promise<void> {
  const { random, cluster, time } = world;
  const at = random.below(writers.length);
  const writer = writers[at]!;
  const replaceHistory = async (): Promise<void> => {
    const of = random.pick([cluster, cluster, ...world.abandoned]);
    const stepCount = Math.max(0, of.stepCount - random.pick([0, 1, 3, 20, 100]));
    // A recovery and a restore give the cluster a new id. Volumes that are set back keep it.
    const clusterId = random.chance(25) ? `c${world.abandoned.length + 2}` : cluster.clusterId;
    await goBack(world, { of, stepCount, clusterId });
    await writeUntil(world, cluster.revision + random.pick([-1000, 0, 5]));
    if (clusterId !== cluster.clusterId || random.chance(30)) {
      await time.advance(1000);
      await saveLikeAJob(world);
    }
  };
  const restart = async (between: () => Promise<void>): Promise<void> => {
    writer[random.pick(["kill", "stop"] as const)]();
    await time.advance(random.pick([0, 21_000]));
    await write(world, random.below(5));
    await between();
    writers[at] = new Writer(world, settings, random.chance(50) ? writer.disk : new Map());
  };
  await random.pick([
    replaceHistory,
    () => goBackBehindSnapshot(world, writer),
    () => restart(replaceHistory),
    () => restart(() => saveLikeAJob(world).then(replaceHistory)),
    () => restart(() => cluster.compact()),
    () => saveLikeAJob(world),
    () => cluster.compact(),
    async () => {
      writer.bucketAwayUntilMs = time.now() + random.below(40_000);
    },
  ])();
  for (const [place, { failure, disk }] of writers.entries()) {
    if (failure !== null) {
      expect(failure).toMatchObject({ message: expect.stringContaining("a folder of its own") });
      writers[place] = new Writer(world, settings, disk);
    }
  }
}

describe("an archive whose cluster changes its history", () => {
  it.each(SEEDS)("restores only states of the model, with seed %i", async (seed) => {
    const world = createRandomWorld(seed);
    const { random, time } = world;
    const settings = {
      ...ROOMY,
      keepMs: random.pick([Infinity, 90_000]),
      snapshotAgeMaxMs: random.pick([Infinity, 60_000]),
    };
    const writers = Array.from({ length: random.between(1, 2) }, () => new Writer(world, settings));
    await write(world, 15);
    world.lostPercent = random.pick([0, 2]);
    for (let round = 0; round < 15; round += 1) {
      await disturb(world, writers, settings);
      await write(world, random.below(20));
      await checkTimeline(world, 2);
    }
    world.lostPercent = 0;
    await time.advance(45_000);
    await saveLikeAJob(world);
    const last = new Writer(world, settings);
    await write(world, 20);
    await time.advance(70_000);

    expect(last.archiver?.state()).toMatchObject({
      reason: "Archiving",
      revision: world.cluster.revision,
    });
    await expectNewest(world);
    await checkTimeline(world, 15);
    await checkLosses(world, 20);
  });

  const cases = [-3, 0, 3].flatMap((ahead) =>
    ["runs", "restarts", "restarts after a compaction"].map((how) => ({ ahead, how })),
  );
  it.each(cases)(
    "starts timeline 2 if the new history is $ahead revisions ahead and the archiver $how",
    async ({ ahead, how }) => {
      const world = createWorld(1);
      const writer = new Writer(world, ROOMY);
      await write(world, 15);
      const { stepCount } = world.cluster;
      await write(world, 10);
      const { revision } = world.cluster;
      await (how === "runs" ? world.time.advance(1000) : stop(world, writer));
      await goBack(world, { stepCount });
      await writeUntil(world, revision + ahead);
      if (how === "restarts after a compaction") {
        await world.cluster.compact();
      }
      const next = how === "runs" ? writer : new Writer(world, ROOMY);
      await world.time.advance(20_000);

      expect(await timelineNames(world)).toEqual(["1", "2"]);
      expect(next.events.filter(({ event }) => event === "timeline")).toHaveLength(1);
      await expectNewest(world);
      const old = { ...world, cluster: world.abandoned[0]!, abandoned: [] };
      old.cluster.endedMs = Infinity;
      expect(await restoreAndCompare(old, { kind: "newest" }, "1")).toMatchObject({ revision });
    },
  );

  it.each(["stop", "kill"] as const)(
    "notices an early difference after a %s, although the last changes are equal",
    async (end) => {
      const world = createWorld(2);
      const writer = new Writer(world, ROOMY);
      await write(world, 15);
      const { stepCount } = world.cluster;
      await world.cluster.put("a", "undone");
      await world.cluster.put("b", "equal");
      await world.time.advance(5500);
      writer[end]();
      await goBack(world, { stepCount });
      await world.cluster.put("a", "new");
      await world.cluster.put("b", "equal");
      const next = new Writer(world, ROOMY);
      await world.time.advance(20_000);

      expect(next.events[0]?.message).toContain("the cluster has other");
      await expectNewest(world);
    },
  );

  it("notices a change where the archive has a jump", async () => {
    const world = createWorld(2);
    const writer = new Writer(world, ROOMY);
    await write(world, 15);
    const { stepCount } = world.cluster;
    await world.cluster.jump(1e9);
    await world.time.advance(500);
    await goBack(world, { stepCount });
    await world.cluster.put("a", "new");
    await world.cluster.jump(1e9 - 1);
    await world.time.advance(20_000);

    expect(writer.events.map(({ message }) => message).join()).toContain("the cluster has other");
    await expectNewest(world);
  });

  it("does not continue a snapshot whose changes were undone before it read them", async () => {
    const world = createWorld(7);
    const writer = new Writer(world, ROOMY);
    await write(world, 12);
    await goBackBehindSnapshot(world, writer);
    const revision = world.abandoned[0]!.revision + 1;
    await writeUntil(world, revision);
    await world.time.advance(10_000);

    const present = { ...world, abandoned: [] };
    expect(await restoreAndCompare(present, { kind: "revision", revision })).toMatchObject({
      revision,
    });
    expect(await timelineNames(world)).toEqual(["1"]);
  });

  it("starts timeline 2 for a restored cluster that has exactly the archived data", async () => {
    const world = createWorld(8);
    const writer = new Writer(world, ROOMY);
    await write(world, 12);
    await stop(world, writer);
    await goBack(world, { stepCount: world.cluster.stepCount, clusterId: "c2" });
    await saveLikeAJob(world);
    const next = new Writer(world, ROOMY);
    await write(world, 12);
    await world.time.advance(8000);

    expect(next.events[0]?.message).toContain("cluster c2 has replaced cluster c1");
    expect(await timelineNames(world)).toEqual(["1", "2"]);
    await expectNewest(world);
  });

  it("stays in its timeline if a member has kept running while the hash was compacted", async () => {
    const world = createWorld(6);
    const writer = new Writer(world, ROOMY);
    await write(world, 15);
    await world.time.advance(10_000);
    await world.cluster.put("a", "hashed");
    await world.time.advance(500);
    await world.cluster.put("a", "not hashed");
    await world.time.advance(500);
    writer.clusterAwayUntilMs = world.time.now() + 5000;
    await world.cluster.compact();
    await write(world, 20);

    expect(await timelineNames(world)).toEqual(["1"]);
  });

  it("keeps a buffer that is uploaded late apart from the history that has replaced it", async () => {
    const world = createWorld(3);
    const writer = new Writer(world, ROOMY);
    await write(world, 15);
    await world.time.advance(15_000);
    const { stepCount } = world.cluster;
    writer.bucketAwayUntilMs = Infinity;
    await write(world, 20);
    writer.kill();
    await goBack(world, { stepCount });
    const next = new Writer(world, ROOMY);
    await write(world, 8);
    new Writer(world, ROOMY, writer.disk).clusterAwayUntilMs = Infinity;
    await world.time.advance(70_000);

    expect(next.events).toEqual([]);
    expect(await timelineNames(world)).toEqual(
      expect.arrayContaining(["1", expect.stringMatching(/^1-w/)]),
    );
    await expectNewest(world);
    await checkTimeline(world, 20);
  });

  it("stays in its timeline after an outage, which can be restored only by revision", async () => {
    const world = createWorld(4);
    const writer = new Writer(world, ROOMY);
    await write(world, 15);
    await stop(world, writer);
    await world.cluster.compact();
    await write(world, 10);
    const [timeMs, { revision }] = [world.time.now(), world.cluster];
    await write(world, 10);
    const next = new Writer(world, ROOMY);
    await write(world, 10);

    const { byRevisionOnly, periods, gaps } = next.archiver!.state();
    expect([await timelineNames(world), gaps]).toEqual([["1"], []]);
    expect(byRevisionOnly).toMatchObject([
      { fromMs: periods[0]?.untilMs, untilMs: periods[1]?.fromMs },
    ]);
    expect(await restoreAndCompare(world, { kind: "time", timeMs })).toMatchObject({
      message: expect.stringContaining("the archiver did not observe the cluster"),
    });
    expect(await restoreAndCompare(world, { kind: "revision", revision })).toMatchObject({
      revision,
    });
  });

  it("gives no time to the revisions of an outage that take several files", async () => {
    const world = createWorld(4);
    const writer = new Writer(world, ROOMY);
    await write(world, 15);
    await stop(world, writer);
    const { revision } = world.cluster;
    await write(world, 20);
    const next = new Writer(world, ROOMY);
    await write(world, 10);

    const { byRevisionOnly, periods } = next.archiver!.state();
    expect(periods[0]?.untilRevision).toBe(revision);
    expect(byRevisionOnly).toMatchObject([{ fromRevision: revision }]);
  });

  it("continues a Job's snapshot with its changes, even if that revision is soon compacted", async () => {
    const world = createWorld(5);
    const writer = new Writer(world, ROOMY);
    await write(world, 15);
    await saveLikeAJob(world);
    await write(world, 5);
    await world.time.advance(1000);
    await world.cluster.compact();
    await write(world, 60);

    expect(writer.archiver?.state().periods).toMatchObject([{ timeline: "1" }]);
  });
});
