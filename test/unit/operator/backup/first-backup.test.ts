import { describe, expect, it } from "vitest";
import { BackupWorld, S3 } from "./backup-world.ts";

const NIGHTLY = { schedule: "0 3 * * *", destination: { s3: S3 }, keep: 7, suspend: false };
const READY = { type: "Ready", status: "True" };
const FIRST = "demo-202603101200";

async function start(schedule: object = {}, conditions: object[] = [READY]): Promise<BackupWorld> {
  const world = await BackupWorld.start({ backup: { ...NIGHTLY, ...schedule } });
  world.nowMs = Date.parse("2026-03-10T12:00:10Z");
  setStatus(world, { conditions });
  return world;
}

function setStatus(world: BackupWorld, status: object): void {
  world.server.change("raftclusters", "demo", { status }, "status");
}

function complete(world: BackupWorld, name: string): void {
  const location = "default/demo/id-1/20260310T120015Z-42.snapshot";
  const status = { phase: "Complete", completedAt: "2026-03-10T12:00:50Z", location };
  world.server.change("raftbackups", name, { status }, "status");
}

describe("the first backup", () => {
  it("is made once the cluster is ready, and only once", async () => {
    const world = await start({}, []);
    await world.schedule();
    expect(world.backupNames).toEqual([]);

    setStatus(world, { conditions: [READY] });
    expect((await world.schedule()).status).not.toHaveProperty("recoverableUntil");
    complete(world, FIRST);
    world.nowMs += 600_000;

    expect((await world.schedule()).status).toMatchObject({
      recoverableUntil: "2026-03-10T12:00:16Z",
      nextTime: "2026-03-11T03:00:00Z",
    });
    expect(world.backupNames).toEqual([FIRST]);
  });

  it("is repeated like a scheduled one if it fails", async () => {
    const world = await start();
    await world.schedule();
    const status = { phase: "Failed", completedAt: "2026-03-10T12:05:00Z" };
    world.server.change("raftbackups", FIRST, { status }, "status");

    world.nowMs = Date.parse("2026-03-10T12:05:30Z");
    await world.schedule();
    expect(world.backupNames).toEqual([FIRST]);
    world.nowMs += 60_000;
    await world.schedule();

    expect(world.backupNames).toEqual([FIRST, `${FIRST}-r1`]);
  });

  const opened = {
    type: "Closed",
    reason: "TargetOpened",
    lastTransitionTime: "2026-03-10T12:00:55Z",
  };
  it.each<[string, (world: BackupWorld) => void]>([
    ["a restore", (world) => setStatus(world, { clusterID: "id-2" })],
    ["the promotion of a mirror", (world) => setStatus(world, { conditions: [READY, opened] })],
    [
      "a change of the destination",
      ({ server }) => {
        const backup = { destination: { s3: { prefix: "other" } } };
        server.change("raftclusters", "demo", { spec: { backup } });
      },
    ],
  ])("is made again after %s, under a name of its own", async (_what, change) => {
    const world = await start();
    await world.schedule();
    complete(world, FIRST);
    await world.schedule();

    change(world);
    const { status, requeueAfterMs } = await world.schedule();
    expect(status).not.toHaveProperty("recoverableUntil");
    world.nowMs += requeueAfterMs ?? 0;
    await world.schedule();

    expect(world.backupNames).toEqual([FIRST, "demo-202603101201"]);
  });

  it.each([{ continuous: { days: 7 } }, { suspend: true }])("is not made with %o", async (spec) => {
    const world = await start(spec);

    await world.schedule();

    expect(world.backupNames).toEqual([]);
  });
});
