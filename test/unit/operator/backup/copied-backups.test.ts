import { describe, expect, it } from "vitest";
import { RECORD_ANNOTATION } from "../../../../src/operator/crd/record.ts";
import { createCopy } from "../../../support/copied-resource.ts";
import { BackupWorld, S3 } from "./backup-world.ts";

const NAME = "demo-202601010000";
const FILE = "20260101T000000Z-7.snapshot";

/** Starts the backup that a schedule makes at the time when the fake API server creates it. */
async function scheduled(): Promise<BackupWorld> {
  const backup = { schedule: "0 0 * * *", destination: { s3: S3 }, keep: 3, suspend: false };
  const world = await BackupWorld.start({ backup });
  world.nowMs -= 1000;
  await world.schedule();
  world.nowMs += 1000;
  await world.schedule();
  await world.backup(NAME);
  return world;
}

function copy({ server }: BackupWorld, changes: object = {}, name = NAME): void {
  createCopy(server, { plural: "raftbackups", name }, changes);
  server.remove("jobs", `${name}-backup`);
}

const prunes = (world: BackupWorld, name = NAME): boolean =>
  JSON.stringify(world.job(name)).includes("--keep=3");

describe("a copy of a RaftBackup", () => {
  it("shows the result of its original, and so does a copy of the copy", async () => {
    const world = await scheduled();
    expect(prunes(world)).toBe(true);
    world.complete(NAME, FILE);
    const status = { ...(await world.backup(NAME)).status, observedGeneration: 1 };

    copy(world);
    expect((await world.backup(NAME)).status).toEqual(status);
    await world.backup(NAME);
    createCopy(world.server, { plural: "raftbackups", name: NAME });

    expect((await world.backup(NAME)).status).toEqual(status);
    expect(world.server.get("jobs", `${NAME}-backup`)).toBeNull();
    expect(world.events.map(({ reason }) => reason)).toEqual(["BackupComplete"]);
  });

  it("does not run if its original was running, stops that one's Job, and causes no retry", async () => {
    const world = await scheduled();
    createCopy(world.server, { plural: "raftbackups", name: NAME });

    const { status } = await world.backup(NAME);
    world.nowMs += 3_600_000;

    expect(status).toMatchObject({ phase: "Failed", conditions: [{ reason: "Copied" }, {}] });
    expect(world.server.get("jobs", `${NAME}-backup`)).toBeNull();
    expect((await world.schedule()).status).not.toHaveProperty("lastFailureTime");
    expect(world.backupNames).toEqual([NAME]);
  });

  it("is a new backup under another name", async () => {
    const world = await scheduled();
    world.complete(NAME, FILE);
    await world.backup(NAME);

    copy(world, { name: "again" });

    expect((await world.backup("again")).status).toMatchObject({ phase: "Running" });
    expect(prunes(world, "again")).toBe(false);
  });

  it("never prunes without a mark, and does not run if its time is long past", async () => {
    const world = await scheduled();
    copy(world, { annotations: {} });
    expect((await world.backup(NAME)).status).toMatchObject({ phase: "Running" });
    expect(prunes(world)).toBe(false);

    copy(world, { annotations: {}, name: "demo-202512300000" });

    expect((await world.backup("demo-202512300000")).status).toMatchObject({ phase: "Failed" });
  });
});

describe("the mark on a RaftBackup", () => {
  it("is added to a backup that an older operator has finished", async () => {
    const world = await BackupWorld.start();
    world.create("old");
    const status = { phase: "Complete", location: `s3://b/${FILE}`, observedGeneration: 1 };
    world.server.change("raftbackups", "old", { status }, "status");

    await world.backup("old");
    createCopy(world.server, { plural: "raftbackups", name: "old" });

    expect((await world.backup("old")).status).toEqual(status);
  });

  it("is left out with a warning if the operator may not patch backups", async () => {
    const world = await BackupWorld.start();
    world.server.fail(({ method }) => method === "PATCH", { kind: "status", status: 403 });
    world.create("manual");

    await world.backup("manual");
    world.complete("manual", FILE);

    expect((await world.backup("manual")).status).toMatchObject({ phase: "Complete" });
    expect(world.events.map(({ reason }) => reason)).toEqual([
      "BackupNotRecorded",
      "BackupComplete",
    ]);
    expect(
      world.server.get("raftbackups", "manual")?.metadata.annotations?.[RECORD_ANNOTATION],
    ).toBeUndefined();
  });
});
