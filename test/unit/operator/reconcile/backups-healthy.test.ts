import { describe, expect, it } from "vitest";
import type { RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import type { FakeWorld } from "./fake-world.ts";
import { settle, startCluster } from "./scaling-world.ts";

type Backup = NonNullable<RaftClusterSpec["backup"]>;
const NIGHTLY: Backup = {
  schedule: "0 3 * * *",
  destination: { volume: { claimName: "backups" } },
  keep: 7,
  suspend: false,
};

async function startWith(backup: Partial<Backup>, makesBackups = true): Promise<FakeWorld> {
  const world = await startCluster(1);
  world.makesBackups = makesBackups;
  world.events.length = 0;
  world.setField({ backup: { ...NIGHTLY, ...backup } });
  await settle(world);
  return world;
}

describe("the condition BackupsScheduled", () => {
  it("is there only for a cluster with regular backups", async () => {
    expect((await startCluster(1)).condition("BackupsScheduled")).toBe("absent");
    expect((await startWith({})).condition("BackupsScheduled")).toBe("True/Scheduled");
  });

  it.each([
    [{ timeZone: "Europe/Berln" }, "InvalidSchedule", "Europe/Berln"],
    [{ schedule: "0 25 * * *" }, "InvalidSchedule", "0 25 * * *"],
    [{ schedule: "0 0 31 2 *" }, "InvalidSchedule", "matches no future time"],
  ])("says with an event, too, that %o makes no backup", async (backup, reason, found) => {
    const world = await startWith(backup);

    expect(world.condition("BackupsScheduled")).toBe(`False/${reason}`);
    expect(world.message("BackupsScheduled")).toContain(found);
    expect(world.events).toMatchObject([{ type: "Warning", reason }]);
    // It serves nevertheless.
    expect(world.condition("Ready")).toBe("True/MembersReady");
  });

  it("says that a local cluster ignores the field", async () => {
    const world = await startWith({}, false);

    expect(world.condition("BackupsScheduled")).toBe("False/BackupsNotSupported");
    expect(world.events).toMatchObject([{ type: "Warning", reason: "BackupsNotSupported" }]);
  });

  it("is no warning where somebody has suspended the backups", async () => {
    const world = await startWith({ suspend: true });

    expect(world.condition("BackupsScheduled")).toBe("False/BackupsSuspended");
    expect(world.events).toEqual([]);
  });
});
