import { describe, expect, it } from "vitest";
import { BackupWorld, S3 } from "./backup-world.ts";

const HOUR_MS = 3_600_000;
const NIGHTLY = { schedule: "0 3 * * *", destination: { s3: S3 }, keep: 7, suspend: false };

async function startAt(time: string, schedule: object = {}): Promise<BackupWorld> {
  const world = await BackupWorld.start({ backup: { ...NIGHTLY, ...schedule } });
  world.nowMs = Date.parse(time);
  return world;
}

describe("spec.backup", () => {
  it("makes a backup when it is due, and catches up once with those that were missed", async () => {
    const world = await startAt("2026-03-10T02:00:00Z");

    expect(await world.schedule()).toMatchObject({
      status: { nextTime: "2026-03-10T03:00:00Z" },
      requeueAfterMs: HOUR_MS,
    });
    expect(world.backupNames).toEqual([]);

    // The operator did not run for three days.
    world.nowMs = Date.parse("2026-03-13T12:00:00Z");
    expect((await world.schedule()).status).toMatchObject({ nextTime: "2026-03-14T03:00:00Z" });
    await world.schedule();

    expect(world.backupNames).toEqual(["demo-202603100300"]);
    expect(world.server.get("raftbackups", "demo-202603100300")).toMatchObject({
      spec: { clusterName: "demo", destination: { s3: S3 }, keep: 7 },
    });
  });

  it("waits with the next backup until the last one has ended, and reports how", async () => {
    const world = await startAt("2026-03-10T02:00:00Z");
    const end = (name: string, status: object): unknown =>
      world.server.change("raftbackups", name, { status }, "status");
    await world.schedule();
    world.nowMs = Date.parse("2026-03-10T03:00:00Z");
    await world.schedule();
    world.nowMs = Date.parse("2026-03-11T03:00:00Z");
    await world.schedule();
    expect(world.backupNames).toEqual(["demo-202603100300"]);

    end("demo-202603100300", { phase: "Complete", completedAt: "2026-03-11T03:30:00Z" });
    expect((await world.schedule()).status).toMatchObject({
      lastSuccessTime: "2026-03-11T03:30:00Z",
    });
    expect(world.backupNames).toEqual(["demo-202603100300", "demo-202603110300"]);

    const conditions = [{ type: "Failed", status: "True", message: "no space" }];
    end("demo-202603110300", { phase: "Failed", completedAt: "2026-03-11T04:00:00Z", conditions });
    expect((await world.schedule()).status).toMatchObject({
      lastSuccessTime: "2026-03-11T03:30:00Z",
      lastFailureTime: "2026-03-11T04:00:00Z",
      message: "no space",
    });
  });

  it.each([
    [{ timeZone: "Europe/Berlin" }, { nextTime: "2026-03-11T02:00:00Z" }],
    [{ suspend: true }, { message: "spec.backup.suspend is true: no backup is made" }],
    [{ schedule: "0 25 * * *" }, { message: expect.stringContaining('"0 25 * * *"') as string }],
    [
      { schedule: "0 0 31 2 *" },
      { message: expect.stringContaining("matches no future time") as string },
    ],
    [{ timeZone: "Mars" }, { message: expect.stringContaining('in "Mars"') as string }],
  ])("with %o reports %o", async (schedule, status) => {
    const world = await startAt("2026-03-10T02:00:00Z", schedule);

    const found = await world.schedule();

    expect(found.status).toMatchObject(status);
    expect("nextTime" in (found.status ?? {})).toBe("nextTime" in status);
  });

  it("keeps the rhythm of @every when a backup starts late", async () => {
    const world = await startAt("2026-03-10T02:00:00Z", { schedule: "@every 90m" });
    expect((await world.schedule()).status).toMatchObject({ nextTime: "2026-03-10T03:30:00Z" });

    world.nowMs = Date.parse("2026-03-10T05:10:00Z");

    expect((await world.schedule()).status).toMatchObject({ nextTime: "2026-03-10T06:30:00Z" });
    expect(world.backupNames).toEqual(["demo-202603100330"]);
  });

  it("makes no backup of a suspended cluster", async () => {
    const world = await startAt("2026-03-10T02:00:00Z");
    await world.schedule();
    world.nowMs = Date.parse("2026-03-10T03:00:00Z");
    world.server.change("raftclusters", "demo", { spec: { suspend: true } });

    expect((await world.schedule()).status).toMatchObject({
      message: "the cluster is suspended: no backup is made",
    });
    expect(world.backupNames).toEqual([]);
  });

  it("follows a changed schedule, and forgets a removed one", async () => {
    const world = await startAt("2026-03-10T02:00:00Z");
    await world.schedule();

    world.server.change("raftclusters", "demo", { spec: { backup: { schedule: "0 5 * * *" } } });
    expect((await world.schedule()).status).toMatchObject({ nextTime: "2026-03-10T05:00:00Z" });
    world.server.change("raftclusters", "demo", { spec: { backup: null } });

    expect((await world.schedule()).status).toBeUndefined();
  });

  it("keeps the last three failed backups", async () => {
    const world = await startAt("2026-03-10T02:00:00Z");
    for (const day of [1, 2, 3, 4, 5]) {
      const name = `demo-${day}`;
      const labels = { "raft.crabmq.io/scheduled-for": "demo" };
      const spec = { clusterName: "demo", destination: { s3: S3 }, timeoutSeconds: 60 };
      const status = { phase: "Failed", completedAt: `2026-03-0${day}T03:00:00Z` };
      world.server.create("raftbackups", { metadata: { name, labels }, spec, status });
    }

    await world.schedule();

    expect(world.backupNames).toEqual(["demo-3", "demo-4", "demo-5"]);
  });
});

describe("a cluster that a mirror has closed", () => {
  it("makes a backup that was due when it is promoted, and is not overdue before", async () => {
    const world = await startAt("2026-03-10T02:00:00Z");
    world.setClosed("MirrorTarget");
    await world.schedule();
    world.nowMs += 100 * HOUR_MS;

    expect((await world.schedule()).status?.["message"]).toContain("until its mirror is promoted");
    expect(world.backupNames).toEqual([]);
    expect(await world.metrics()).not.toContain("backup_next_timestamp_seconds{");
    world.setClosed("TargetOpened");
    await world.schedule();
    expect(world.backupNames).toHaveLength(1);
    expect(await world.metrics()).toContain("backup_next_timestamp_seconds{");
  });

  it.each(["TargetOpened", "Fenced"] as const)(
    "lets a RaftBackup wait beyond its timeout, and runs it as %s",
    async (reason) => {
      const world = await startAt("2026-03-10T02:00:00Z");
      world.setClosed("MirrorTarget");
      world.create("early");

      expect((await world.backup("early")).status).toMatchObject({
        phase: "Pending",
        conditions: [{ reason: "ClusterClosed" }, {}],
      });
      world.setClosed(reason);
      expect((await world.backup("early")).status).toMatchObject({ phase: "Running" });
      expect(world.events).toEqual([]);
    },
  );
});
