import { describe, expect, it } from "vitest";
import { begunMs } from "../../../src/backup/archive/archive-index.ts";
import { checkTimeline, indexIn, restoreAndCompare, timelineIn } from "./checks.ts";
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
import { saveLikeAJob, type World, Writer } from "./writer.ts";

const YEAR_MS = 365 * 86_400_000;
const KEEP_MS = 100_000;
const KEEPING = { ...ROOMY, keepMs: KEEP_MS, snapshotAgeMaxMs: 40_000 };
const JUMPS_MS = [YEAR_MS, -YEAR_MS, 150_000, -150_000];

async function expectRestored(world: World, timeMs: number): Promise<void> {
  expect(await restoreAndCompare(world, { kind: "time", timeMs })).toEqual(
    expect.objectContaining({ kind: "restored" }),
  );
}

/** No file is deleted that a restore within the retention needs. */
async function expectKept(world: World, sinceMs: number): Promise<void> {
  const { periods } = await timelineIn(world.bucket);
  const keptMs = Math.min(...periods.map(({ fromMs }) => fromMs));
  expect(keptMs).toBeLessThanOrEqual(Math.max(sinceMs, world.time.now() - KEEP_MS + 1000));
}

/** Snapshots are saved and files are deleted as if no clock had ever been wrong. */
async function expectRecovered(world: World): Promise<void> {
  await write(world, 220);
  await world.time.advance(6000);
  const nowMs = world.time.now();
  const { snapshots, files } = await indexIn(world.bucket);
  const times = [...snapshots.map(begunMs), ...files.map(({ untilMs }) => untilMs)];
  expect(times.filter((ms) => ms > nowMs || ms < nowMs - 2 * KEEP_MS)).toEqual([]);
  expect(begunMs(snapshots.at(-1)!)).toBeGreaterThan(nowMs - 60_000);
  await expectKept(world, 0);
  await expectNewest(world);
}

describe("an archive with wrong clocks", () => {
  it.each(SEEDS)("restores by time while volumes are set back, with seed %i", async (seed) => {
    const world = createRandomWorld(seed);
    const { random, time } = world;
    let writer = new Writer(world, KEEPING);
    await write(world, 15);
    const sinceMs = time.now();
    for (let round = 0; round < 8; round += 1) {
      // One clock is wrong at a time, while something else happens.
      const aheadMs = random.pick(JUMPS_MS);
      const clock = random.pick(["archiver", "archiver", "member", "job"]);
      writer.aheadMs = clock === "archiver" ? aheadMs : 0;
      world.memberAheadMs = clock === "member" ? aheadMs : 0;
      await write(world, 5);
      await random.pick([
        () => goBack(world, { stepCount: Math.max(0, world.cluster.stepCount - 20) }),
        async () => {
          writer.clusterAwayUntilMs = time.now() + 5000;
          await write(world, 4);
          await world.cluster.compact();
        },
        () => saveLikeAJob(world, { aheadMs: clock === "job" ? YEAR_MS : 0 }),
      ])();
      await write(world, random.between(20, 40));
      await expectKept(world, sinceMs);
      await expectRestored(world, time.now() - 7000);
      await checkTimeline({ ...world, bucket: withoutFutureJobs(world) }, 2);
      if (random.chance(30)) {
        await stop(world, writer);
        writer = new Writer(world, KEEPING);
        await write(world, 10);
      }
    }
    [writer.aheadMs, world.memberAheadMs] = [0, 0];

    await expectRecovered(world);
    expect(writer.failure).toBeNull();
  });

  it.each([YEAR_MS, -YEAR_MS])(
    "ignores a clock that is %i ms off from the start",
    async (aheadMs) => {
      const world = createWorld(1);
      const first = new Writer(world, KEEPING);
      await write(world, 30);
      await stop(world, first);
      const sinceMs = world.time.now() - 35_000;
      const writer = new Writer(world, { ...KEEPING, aheadMs });
      await write(world, 30);

      await expectKept(world, sinceMs);
      await expectRestored(world, world.time.now() - 10_000);
      expect(writer.events.map(({ message }) => message).join()).toContain("clock is wrong");
    },
  );

  it.each([
    { wrong: "its own, while the member does not tell the time", isShared: false, restarts: true },
    { wrong: "the one that it shares with the member and the folder", isShared: true },
  ])("deletes nothing early if the wrong clock is $wrong", async ({ isShared, restarts }) => {
    const world = createWorld(2);
    const setClocks = (aheadMs: number): void => {
      writer.aheadMs = aheadMs;
      world.memberAheadMs = isShared ? aheadMs : null;
      world.storageAheadMs = isShared ? aheadMs : 0;
    };
    let writer = new Writer(world, KEEPING);
    setClocks(0);
    await write(world, 50);
    const before = [...world.bucket.keys()];
    setClocks(YEAR_MS);
    if (restarts) {
      writer.kill();
      writer = new Writer(world, { ...KEEPING, aheadMs: YEAR_MS });
    }
    await write(world, 40);
    expect([...world.bucket.keys()]).toEqual(expect.arrayContaining(before));
    setClocks(0);
    await write(world, 10);

    expect(writer.archiver?.state().periods.at(-1)?.untilMs).toBeLessThan(world.time.now());
    await expectRecovered(world);
    const deletions = writer.events.filter(({ event }) => event === "deletion");
    expect(deletions.map(({ message }) => message)).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/^deleted \S+\.snapshot, which no restore/),
        expect.stringMatching(/^deleted \d+ files, from changes\/\S+ to changes\//),
      ]),
    );
  });

  it("restores a time from its true files, and not from those that a fast clock gave it", async () => {
    const world = createWorld(3);
    world.memberAheadMs = null;
    const writer = new Writer(world, ROOMY);
    await write(world, 20);
    const timeMs = world.time.now() + 95_000;
    writer.aheadMs = 90_000;
    await write(world, 15);
    writer.aheadMs = 0;
    await write(world, 100);

    await expectRestored(world, timeMs);
  });

  it.each([
    { behindMs: 70_000, isShared: false },
    { behindMs: YEAR_MS, isShared: true },
  ])(
    "refuses a time at which the clock was $behindMs ms behind",
    async ({ behindMs, isShared }) => {
      const world = createWorld(7);
      world.memberAheadMs = null;
      const writer = new Writer(world, ROOMY);
      await write(world, 20);
      const timeMs = world.time.now() + 10_000;
      [writer.aheadMs, world.storageAheadMs] = [-behindMs, isShared ? -behindMs : 0];
      await write(world, 90);
      await world.time.advance(2000);
      [writer.aheadMs, world.storageAheadMs] = [0, 0];
      await world.time.advance(2000);
      await write(world, 20);

      expect(await restoreAndCompare(world, { kind: "time", timeMs })).toEqual({
        kind: "refused",
        message: expect.stringContaining("did not observe the cluster"),
      });
      await expectRestored(world, timeMs - 15_000);
      await expectRestored(world, world.time.now() - 10_000);
    },
  );

  it("does not restore a time from a later snapshot whose clock was behind", async () => {
    const world = createWorld(4);
    const writer = new Writer(world, ROOMY);
    await write(world, 55);
    await saveLikeAJob(world, { aheadMs: -35_000 });
    const timeMs = world.time.now() - 25_000;
    await write(world, 20);

    expect((await indexIn(world.bucket)).markers).toHaveLength(2);
    await expectRestored(world, timeMs);
    expect(writer.failure).toBeNull();
  });

  it("keeps a new snapshot whose name is a year old", async () => {
    const world = createWorld(5);
    const writer = new Writer(world, KEEPING);
    await write(world, 130);
    await saveLikeAJob(world, { aheadMs: -YEAR_MS });
    const saved = [...world.bucket.keys()].slice(-2);
    await write(world, 60);

    expect(writer.events.map(({ event }) => event)).toContain("deletion");
    expect([...world.bucket.keys()]).toEqual(expect.arrayContaining(saved));
  });

  it("restores every second if only the folder's clock is behind for a while", async () => {
    const world = createWorld(6);
    const writer = new Writer(world, ROOMY);
    await write(world, 30);
    world.storageAheadMs = -YEAR_MS;
    await write(world, 15);
    world.storageAheadMs = 0;
    await write(world, 30);

    expect(writer.archiver?.state().periods).toHaveLength(1);
    await expectRestored(world, world.time.now() - 38_000);
  });
});

/** A standalone snapshot is listed under the time in its name, which the model never reaches. */
function withoutFutureJobs({ bucket }: World): World["bucket"] {
  return new Map([...bucket].filter(([key]) => !/\/2027\d{4}T\d{6}Z-\d+\.snapshot/.test(key)));
}
