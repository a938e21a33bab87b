import { describe, expect, it } from "vitest";
import {
  checkDamage,
  checkLosses,
  checkTimeline,
  restoreAndCompare,
  timelineIn,
} from "./checks.ts";
import { OperatedArchive } from "./operated-archive.ts";
import { createRandomWorld, createWorld, expectNewest, ROOMY, SEEDS, write } from "./scenes.ts";
import { saveLikeAJob, type World, Writer, type WriterSettings } from "./writer.ts";

/** Outages, kills with and without the buffer, and what other programs do meanwhile. */
async function disturb(
  world: World,
  run: { writers: Writer[]; ended: Writer[]; settings: WriterSettings; compacts: boolean },
): Promise<void> {
  const { time, random, cluster } = world;
  const { writers, settings } = run;
  const at = random.below(writers.length);
  const writer = writers[at]!;
  const untilMs = time.now() + random.below(40_000);
  const fault = random.pick(["bucket", "cluster", "kill", "stop", "compact", "backup", "quiet"]);
  if (fault === "bucket") {
    writer.bucketAwayUntilMs = untilMs;
  } else if (fault === "cluster") {
    writer.clusterAwayUntilMs = untilMs;
  } else if (fault === "kill" || fault === "stop") {
    writer[fault]();
    run.ended.push(writer);
    await write(world, random.below(10));
    const keepsDisk = fault === "kill" && random.chance(50);
    writers[at] = new Writer(world, settings, keepsDisk ? writer.disk : new Map());
  } else if (fault === "backup") {
    await saveLikeAJob(world);
  } else if (fault === "quiet") {
    await time.advance(random.below(70_000));
  }
  if (run.compacts && (fault === "compact" || random.chance(30))) {
    await cluster.compact();
  }
}

/** What people and machines do to a continuous backup on Kubernetes. */
async function disturbOperated(world: World, archive: OperatedArchive): Promise<void> {
  const { time, random, cluster } = world;
  const forAWhile = async (spec: (isOn: boolean) => object): Promise<void> => {
    archive.changeSpec(spec(true));
    await write(world, random.below(20));
    archive.changeSpec(spec(false));
  };
  const faults: readonly (() => unknown)[] = [
    () => archive.changeSpec({ image: `node:${random.below(1000)}` }),
    () => forAWhile((suspend) => ({ backup: { suspend } })),
    () => forAWhile((isOff) => ({ backup: { continuous: isOff ? null : { days: 7 } } })),
    () => archive.deleteDeployment(),
    () => archive.losePods(),
    () => cluster.compact(),
    () => {
      for (const writer of archive.running) {
        writer.bucketAwayUntilMs = time.now() + random.below(40_000);
      }
    },
  ];
  await random.pick(faults)();
}

/** Both ends of each period in the status can be restored, however old the status is. */
async function checkStatus(world: World, archive: OperatedArchive): Promise<void> {
  const copy = { ...world, bucket: new Map(world.bucket) };
  for (const { from, until } of archive.status?.periods ?? []) {
    const timeMs = Date.parse(world.random.pick([from, until]));
    expect(await restoreAndCompare(copy, { kind: "time", timeMs })).toEqual(
      expect.objectContaining({ kind: "restored" }),
    );
  }
}

describe("an archive in a simulation", () => {
  it.each(SEEDS)(
    "is kept and reported by operators that are killed, with seed %i",
    async (seed) => {
      const world = createRandomWorld(seed);
      const archive = new OperatedArchive(world, ROOMY);
      archive.killedPercent = 8;
      world.lostPercent = world.random.pick([0, 2, 10]);
      for (let round = 0; round < 20; round += 1) {
        await write(world, world.random.below(20));
        await disturbOperated(world, archive);
        await checkStatus(world, archive);
      }
      archive.killedPercent = 0;
      world.lostPercent = 0;
      await write(world, 10);
      await world.time.advance(150_000);

      const failures = archive.writers.flatMap(({ failure }) => failure ?? []);
      expect([...archive.failures, ...failures]).toEqual([]);
      expect(archive.operatorsKilled).toBeGreaterThan(0);
      expect(archive.running).toHaveLength(1);
      const { gaps } = await timelineIn(world.bucket);
      expect(archive.status).toMatchObject({ reason: "Archiving", gaps: { length: gaps.length } });
      expect(archive.status?.periods?.at(-1)?.untilRevision).toBe(world.cluster.revision);
      await checkStatus(world, archive);
      await expectNewest(world);
      await checkTimeline(world, 10);
    },
  );

  it.each(SEEDS)("restores the model's states, with seed %i", async (seed) => {
    const world = createRandomWorld(seed);
    const { time, random } = world;
    const settings = {
      bufferBytes: random.pick([1500, 1e9]),
      keepMs: random.pick([Infinity, 90_000]),
      snapshotAgeMaxMs: random.pick([Infinity, 60_000]),
    };
    const writers = Array.from({ length: random.between(1, 2) }, () => new Writer(world, settings));
    const run = { writers, ended: [], settings, compacts: seed % 2 === 0 };
    await write(world, 15);
    world.lostPercent = random.pick([0, 2, 10]);
    for (let round = 0; round < 20; round += 1) {
      await disturb(world, run);
      await write(world, random.below(15));
      await checkTimeline(world, 1);
    }
    world.lostPercent = 0;
    await time.advance(settings.bufferBytes === 1500 || run.compacts ? 150_000 : 70_000);

    expect([...writers, ...run.ended].flatMap(({ failure }) => failure ?? [])).toEqual([]);
    for (const { archiver } of writers) {
      expect(archiver?.state()).toMatchObject({ reason: "Archiving" });
    }
    await expectNewest(world);
    await checkTimeline(world, 10);
    if (!run.compacts) {
      expect((await timelineIn(world.bucket)).gaps).toEqual([]);
    }
    await checkLosses(world, 20);
    for (let count = 0; count < 10; count += 1) {
      await checkDamage(world);
    }
  });

  it.each(SEEDS)("has no gap although clients compact, with seed %i", async (seed) => {
    const world = createRandomWorld(seed);
    world.cluster.waitsForHold = true;
    const settings = { ...ROOMY, bufferBytes: world.random.pick([1500, 1e9]) };
    const run = { writers: [new Writer(world, settings)], ended: [], settings, compacts: true };
    await write(world, 15);
    await world.time.advance(60_000);
    for (let round = 0; round < 20; round += 1) {
      await disturb(world, run);
      await write(world, world.random.below(15));
    }
    await world.time.advance(150_000);

    expect(await timelineIn(world.bucket)).toMatchObject({ gaps: [] });
    expect(world.cluster.sweptRevision).toBeGreaterThan(15);
    await expectNewest(world);
    await checkTimeline(world, 10);
  });

  it("has a change within six seconds, and all that it has seen once the cluster is gone", async () => {
    const world = createWorld(1);
    const writer = new Writer(world, ROOMY);
    await write(world, 30);
    const { revision } = world.cluster;
    await write(world, 6);
    const { periods } = await timelineIn(world.bucket);
    expect(periods.at(-1)?.untilRevision).toBeGreaterThanOrEqual(revision);

    await world.time.advance(500);
    writer.clusterAwayUntilMs = Infinity;
    await world.time.advance(4000);
    await expectNewest(world);
    expect(writer.archiver?.state().reason).toBe("ClusterUnavailable");
  });

  it("uploads the last changes when it is stopped, and stops without its bucket too", async () => {
    const world = createWorld(2);
    const [writer, cutOff] = [new Writer(world, ROOMY), new Writer(world, ROOMY)];
    await write(world, 15);
    cutOff.bucketAwayUntilMs = Infinity;
    await write(world, 12);
    for (let count = 0; count < 5; count += 1) {
      await world.cluster.change(world.random);
    }
    writer.stop();
    cutOff.stop();
    await world.time.advance(21_000);

    await Promise.all([writer.ended, cutOff.ended]);
    expect(writer.shortfall).toBeNull();
    expect(cutOff.shortfall).toMatch(/^the changes from revision \d+ on were not uploaded/);
    await expectNewest(world);
  });

  it("uploads the buffer of a killed writer, even if the cluster is gone by then", async () => {
    const world = createWorld(6);
    const writer = new Writer(world, ROOMY);
    await write(world, 15);
    writer.bucketAwayUntilMs = Infinity;
    await write(world, 20);
    await world.time.advance(6000);
    writer.kill();
    new Writer(world, ROOMY, writer.disk).clusterAwayUntilMs = Infinity;
    await world.time.advance(5000);

    await expectNewest(world);
  });

  it.each([
    { bufferBytes: 1e9, reason: "DestinationUnavailable", gaps: 0 },
    { bufferBytes: 5000, reason: "BufferFull", gaps: 1 },
  ])("has $gaps gaps after ten minutes of $reason under compaction", async (expected) => {
    const world = createWorld(3);
    const writer = new Writer(world, { ...ROOMY, bufferBytes: expected.bufferBytes });
    await write(world, 20);
    const awayMs = world.time.now();
    writer.bucketAwayUntilMs = awayMs + 600_000;
    for (let minute = 0; minute < 9; minute += 1) {
      await write(world, 60);
      await world.time.advance(1000);
      await world.cluster.compact();
    }
    const during = writer.archiver!.state();
    expect(during.reason).toBe(expected.reason);
    expect(during.periods.at(-1)?.untilMs).toBeLessThanOrEqual(awayMs);
    expect(during.bufferedBytes).toBeLessThan(expected.bufferBytes + 1000);
    await write(world, 90);
    await world.time.advance(6000);

    const { reason, gaps, periods, byRevisionOnly } = writer.archiver!.state();
    expect([reason, gaps.length]).toEqual(["Archiving", expected.gaps]);
    expect({ periods, byRevisionOnly, gaps }).toEqual(await timelineIn(world.bucket));
    for (const { fromMs, untilMs } of gaps) {
      const timeMs = (fromMs + untilMs!) / 2;
      expect(await restoreAndCompare(world, { kind: "time", timeMs })).toEqual({
        kind: "refused",
        message: expect.stringContaining(`last good revision is ${periods[0]?.untilRevision} `),
      });
    }
    await expectNewest(world);
  });

  it("keeps the newest snapshot that is older than the retention, and all after it", async () => {
    const world = createWorld(4);
    const writer = new Writer(world, { ...ROOMY, keepMs: 100_000, snapshotAgeMaxMs: 40_000 });
    await write(world, 400);
    const { periods } = await timelineIn(world.bucket);
    const keptMs = world.time.now() - periods[0]!.fromMs;

    expect(periods).toHaveLength(1);
    expect(keptMs).toBeGreaterThanOrEqual(100_000);
    expect(keptMs).toBeLessThan(200_000);
    expect(world.bucket.size).toBeLessThan(80);
    expect(writer.archiver?.state().periods).toEqual(periods);
    await checkTimeline(world, 10);
  });

  it("is refused by a damaged file, and heals a hole by a snapshot", async () => {
    const world = createWorld(5);
    const writer = new Writer(world, ROOMY);
    await write(world, 60);
    const refusals = [await checkDamage(world), await checkDamage(world), await checkDamage(world)];
    expect(refusals).toContain(true);

    writer.kill();
    world.bucket.delete([...world.bucket.keys()].filter((key) => key.endsWith(".changes")).at(-3)!);
    expect(await restoreAndCompare(world, { kind: "newest" })).toMatchObject({
      message: expect.stringMatching(/revisions \d+ to \d+ are missing; the last good revision/),
    });
    const next = new Writer(world, ROOMY);
    await world.time.advance(15_000);
    await expectNewest(world);
    expect(next.archiver?.state().gaps).toHaveLength(1);
  });
});
