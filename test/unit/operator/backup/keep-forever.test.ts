import { describe, expect, it } from "vitest";
import { BackupWorld, FOLDER } from "./backup-world.ts";

const USUAL = `s3://b/${FOLDER}1.snapshot`;
const KEPT = `s3://b/${FOLDER}kept-forever/1.snapshot`;

async function startWithBackup(): Promise<BackupWorld> {
  const world = await BackupWorld.start();
  world.create("one");
  await world.backup("one");
  world.complete("one", "1.snapshot");
  await world.backup("one");
  return world;
}

async function ask(world: BackupWorld, keepForever: boolean): Promise<unknown> {
  world.server.change("raftbackups", "one", { spec: { keepForever } });
  return (await world.backup("one")).status;
}

async function endJob(world: BackupWorld, name: string, type: string): Promise<unknown> {
  const conditions = [{ type, status: "True", message: "no space" }];
  world.server.change("jobs", name, { status: { conditions } }, "status");
  return (await world.backup("one")).status;
}

describe("spec.keepForever", () => {
  it("saves into the subfolder with only those arguments that an old image knows", async () => {
    const world = await BackupWorld.start();
    world.create("one", { keepForever: true, keep: 1, keepDays: 1 });
    await world.backup("one");
    const job = JSON.stringify(world.job("one"));
    expect(job).toContain(`"save","s3://b/${FOLDER}kept-forever/"`);
    expect(job).not.toContain("--keep");

    world.complete("one", "kept-forever/1.snapshot");
    await world.backup("one");
    expect((await world.backup("one")).status).toMatchObject({ kept: true, location: KEPT });
    expect(world.server.objects.list(world.server.kind("jobs"), null)).toHaveLength(1);
  });

  it("keeps and releases an existing backup, each time with a new Job", async () => {
    const world = await startWithBackup();
    for (const [kept, job, command] of [
      [true, "one-keep", `"keep","${USUAL}"`],
      [false, "one-unkeep", `"release","${KEPT}"`],
      [true, "one-keep", `"keep","${USUAL}"`],
    ] as const) {
      expect(await ask(world, kept)).toMatchObject({
        kept: !kept,
        keptMessage: expect.any(String) as string,
      });
      expect(JSON.stringify(world.server.get("jobs", job))).toContain(command);
      expect(JSON.stringify(world.server.get("jobs", job))).toContain('"image":"node:2"');

      const status = await endJob(world, job, "Complete");
      expect(status).toMatchObject({ kept, location: kept ? KEPT : USUAL });
      expect(status).not.toHaveProperty("keptMessage");
    }
  });

  it("warns if the file cannot be kept, and outlives the retention that was faster", async () => {
    const world = await startWithBackup();
    await ask(world, true);
    world.create("two", { keep: 1 });
    await world.backup("two");
    world.complete("two", "2.snapshot", { oldestKept: `s3://b/${FOLDER}2.snapshot` });
    await world.backup("two");

    expect(await endJob(world, "one-keep", "Failed")).toMatchObject({
      kept: false,
      location: USUAL,
      keptMessage: "not kept yet: no space; delete the Job one-keep to try again",
    });
    await world.backup("one");
    expect(world.events.filter(({ reason }) => reason === "KeepForeverFailed")).toHaveLength(1);
    expect(await ask(world, false)).not.toHaveProperty("keptMessage");
    expect(world.server.get("jobs", "one-keep")).toBeNull();
  });
});
