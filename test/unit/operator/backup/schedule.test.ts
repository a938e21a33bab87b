import { describe, expect, it } from "vitest";
import { rfc3339 } from "../../../../src/operator/crd/rfc3339.ts";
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

describe("a scheduled backup that fails", () => {
  const FIRST = "demo-202603100300";

  async function startFirst(schedule: object = {}): Promise<BackupWorld> {
    const world = await startAt("2026-03-10T02:00:00Z", schedule);
    await world.schedule();
    world.nowMs += HOUR_MS;
    await world.schedule();
    return world;
  }

  function end(
    world: BackupWorld,
    name: string,
    phase: string,
  ): ReturnType<BackupWorld["schedule"]> {
    const status = { phase, completedAt: rfc3339(world.nowMs) };
    world.server.change("raftbackups", name, { status }, "status");
    return world.schedule();
  }

  it("is repeated five times with growing pauses and the schedule's timeout", async () => {
    const world = await startFirst({ timeoutSeconds: 7200 });
    let name = FIRST;
    for (const [at, minutes] of [1, 4, 16, 64, 240].entries()) {
      expect(await end(world, name, "Failed")).toMatchObject({
        status: { retryTime: rfc3339(world.nowMs + minutes * 60_000) },
        requeueAfterMs: Math.min(minutes * 60_000, HOUR_MS),
      });
      name = `${FIRST}-r${at + 1}`;
      expect(world.backupNames).not.toContain(name);
      world.nowMs += minutes * 60_000;
      await world.schedule();
      expect((await world.schedule()).status).not.toHaveProperty("retryTime");
      expect(world.server.get("raftbackups", name)).toMatchObject({
        spec: { timeoutSeconds: 7200, keep: 7 },
      });
    }

    expect((await end(world, name, "Failed")).status).not.toHaveProperty("retryTime");
    world.server.remove("raftbackups", name);
    await world.schedule();
    expect(world.backupNames).toEqual([`${FIRST}-r3`, `${FIRST}-r4`]);
  });

  it("is not repeated once a retry has succeeded", async () => {
    const world = await startFirst();
    await end(world, FIRST, "Failed");
    world.nowMs += 60_000;
    await world.schedule();
    await end(world, `${FIRST}-r1`, "Complete");
    world.server.remove("raftbackups", `${FIRST}-r1`);
    world.nowMs += HOUR_MS;

    expect((await world.schedule()).status).not.toHaveProperty("retryTime");
    expect(world.backupNames).toEqual([FIRST]);
  });

  it.each([
    [{ retries: 0 }, [FIRST]],
    [{ suspend: true }, [FIRST]],
    [{ schedule: "0 3 * * *" }, [FIRST, `${FIRST}-r1`]],
  ])("with %o leaves %o", async (backup, names) => {
    const world = await startFirst();
    await end(world, FIRST, "Failed");
    world.server.change("raftclusters", "demo", { spec: { backup } });
    world.nowMs += HOUR_MS;
    await world.schedule();

    expect(world.backupNames).toEqual(names);
  });

  it("counts as made up for by a manual backup to the same destination", async () => {
    const world = await startFirst();
    await end(world, FIRST, "Failed");
    world.nowMs += 1000;
    world.create("elsewhere", { destination: { s3: { ...S3, prefix: "other" } } });
    world.create("foreign", { clusterName: "other" });
    await end(world, "elsewhere", "Complete");
    expect((await end(world, "foreign", "Complete")).status).not.toHaveProperty("lastSuccessTime");

    world.create("by-hand");
    const { status } = await end(world, "by-hand", "Complete");
    expect(status).toMatchObject({ lastSuccessTime: rfc3339(world.nowMs) });
    expect(status).not.toHaveProperty("retryTime");
    world.nowMs += 1000;
    world.create("mistake");
    expect((await end(world, "mistake", "Failed")).status).toEqual(status);
  });

  it("gives way to the next scheduled backup", async () => {
    const world = await startFirst();
    await end(world, FIRST, "Failed");
    world.nowMs += 24 * HOUR_MS;
    await world.schedule();
    await world.schedule();

    expect(world.backupNames).toEqual([FIRST, "demo-202603110300"]);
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

  it("makes its backups before the promotion if its owner has asked for that", async () => {
    const world = await startAt("2026-03-10T02:00:00Z", { whileStandby: true });
    world.setClosed("MirrorTarget");
    await world.schedule();
    world.nowMs += 2 * HOUR_MS;
    await world.schedule();

    const [name = ""] = world.backupNames;
    expect((await world.backup(name)).status).toMatchObject({ phase: "Running" });
    expect(JSON.stringify(world.job(name))).toContain('"--standby"');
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
