import { describe, expect, it } from "vitest";
import { rfc3339 } from "../../../../src/operator/crd/rfc3339.ts";
import type {
  ArchiveStatus,
  BackupScheduleStatus,
  RaftClusterSpec,
} from "../../../../src/operator/crd/api-types.ts";
import type { FakeWorld } from "./fake-world.ts";
import { settle, startCluster } from "./scaling-world.ts";

type Backup = NonNullable<RaftClusterSpec["backup"]>;
const NIGHTLY: Backup = {
  schedule: "0 3 * * *",
  destination: { volume: { claimName: "backups" } },
  keep: 7,
  suspend: false,
};

const NOW_MS = Date.parse("2030-03-10T12:00:00Z");

function at(minutes: number): string {
  return rfc3339(NOW_MS + minutes * 60_000);
}

async function startWith(backup: Partial<Backup>, makesBackups = true): Promise<FakeWorld> {
  const world = await startCluster(1);
  world.makesBackups = makesBackups;
  world.events.length = 0;
  world.setField({ backup: { ...NIGHTLY, ...backup } });
  await settle(world);
  return world;
}

describe("the condition BackupsHealthy", () => {
  it("is there only for a cluster with regular backups", async () => {
    expect((await startCluster(1)).condition("BackupsHealthy")).toBe("absent");
    expect((await startWith({})).condition("BackupsHealthy")).toBe("False/NoBackup");
  });

  const continuous = { continuous: { days: 7 } };
  const failedTrial = { lastTrialRestore: { time: at(-1), succeeded: false, message: "damaged" } };
  const retrying = {
    recoverableUntil: at(-4),
    reason: "DestinationUnavailable",
    message: "wrong key",
  } as const;
  it.each<[string, Partial<Backup>, BackupScheduleStatus, ArchiveStatus, string]>([
    ["True/Scheduled", {}, {}, {}, ""],
    ["True/Scheduled", {}, { lastFailureTime: at(-900), nextTime: at(-59) }, {}, ""],
    ["True/Scheduled", continuous, {}, { recoverableUntil: at(-4) }, ""],
    ["True/Scheduled", continuous, {}, { reason: "NotSupported" }, ""],
    ["True/Scheduled", continuous, {}, retrying, "is retrying: wrong key"],
    ["False/NoBackup", {}, { folder: "/backups/replaced/", message: "no key" }, {}, "no key"],
    ["False/BackupFailed", {}, { lastFailureTime: at(-1), message: "no key" }, {}, "no key"],
    ["False/Overdue", {}, { nextTime: at(-61) }, {}, at(-61)],
    ["False/ArchiveBehind", continuous, {}, { recoverableUntil: at(-6), message: "gone" }, "gone"],
    ["False/ArchiveBehind", continuous, {}, { reason: "Starting" }, at(-600)],
    ["False/TrialRestoreFailed", {}, {}, failedTrial, "damaged"],
  ])("is %s with %o, %o and %o", async (expected, spec, backup, archive, text) => {
    const world = await startWith(spec);
    const { status } = world.cluster!;
    const folder = `/backups/${status?.clusterID}/`;
    const made = { folder, lastSnapshotTime: at(-600), lastSuccessTime: at(-599) };
    world.setStatus({ ...status, backup: { ...made, ...backup }, archive: { folder, ...archive } });
    await settle(world, { nowMs: () => NOW_MS });

    expect(world.condition("BackupsHealthy")).toBe(expected);
    expect(world.message("BackupsHealthy")).toContain(text);
    expect(world.cluster?.status?.backup?.recoverableUntil).toBe(
      expected === "False/NoBackup" ? undefined : (archive.recoverableUntil ?? at(-600)),
    );
    expect(world.condition("Ready")).toBe("True/MembersReady");
  });

  it.each([
    [{ timeZone: "Europe/Berln" }, "InvalidSchedule", "Europe/Berln"],
    [{ schedule: "0 25 * * *" }, "InvalidSchedule", "0 25 * * *"],
    [{ schedule: "0 0 31 2 *" }, "InvalidSchedule", "matches no future time"],
  ])("says with an event, too, that %o makes no backup", async (backup, reason, found) => {
    const world = await startWith(backup);

    expect(world.condition("BackupsHealthy")).toBe(`False/${reason}`);
    expect(world.message("BackupsHealthy")).toContain(found);
    expect(world.events).toMatchObject([{ type: "Warning", reason }]);
    // It serves nevertheless.
    expect(world.condition("Ready")).toBe("True/MembersReady");
  });

  it("says that a local cluster ignores the field", async () => {
    const world = await startWith({}, false);

    expect(world.condition("BackupsHealthy")).toBe("False/BackupsNotSupported");
    expect(world.events).toMatchObject([{ type: "Warning", reason: "BackupsNotSupported" }]);
  });

  it("is no warning where somebody has suspended the backups", async () => {
    const world = await startWith({ suspend: true });

    expect(world.condition("BackupsHealthy")).toBe("False/BackupsSuspended");
    expect(world.events).toEqual([]);
  });
});
