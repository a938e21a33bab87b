import { describe, expect, it, onTestFinished, vi } from "vitest";
import { lostFiles } from "../../../src/backup/archive/lost-files.ts";
import { BackupError } from "../../../src/backup/backup-error.ts";
import { indexIn } from "./checks.ts";
import { createWorld, expectNewest, ROOMY, stop, write } from "./scenes.ts";
import { MapDestination } from "./world.ts";
import { FOLDER, type World, Writer } from "./writer.ts";

/** Archives for several retention periods, while deletions of the first snapshot's files fail. */
async function archiveWith(
  failureOf: (key: string, first: string) => BackupError | null,
): Promise<{ readonly world: World; readonly writer: Writer; readonly first: string }> {
  const world = createWorld(1);
  const writer = new Writer(world, { ...ROOMY, keepMs: 40_000, snapshotAgeMaxMs: 20_000 });
  await write(world, 15);
  const first = (await indexIn(world.bucket)).snapshots[0]!.name;
  const spy = vi.spyOn(MapDestination.prototype, "delete");
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(async function (this: MapDestination, key) {
    const failure = failureOf(key, first);
    if (failure !== null) {
      throw failure;
    }
    this.objects.delete(key);
  });
  await write(world, 150);
  await stop(world, writer);
  expect(lostFiles(await indexIn(world.bucket))).toEqual([]);
  await expectNewest(world);
  return { world, writer, first };
}

const HOLD = new BackupError("DENIED", "it is under a hold");

describe("an archiver", () => {
  it("keeps a snapshot under a hold with its hash, and deletes what follows it", async () => {
    const { world, writer, first } = await archiveWith((key, held) =>
      key === `${FOLDER}${held}` ? HOLD : null,
    );

    const { snapshots, files } = await indexIn(world.bucket);
    expect(snapshots[0]).toMatchObject({ name: first, hasHash: true });
    expect(snapshots[1]!.timeMs - snapshots[0]!.timeMs).toBeGreaterThan(60_000);
    expect(files[0]!.untilMs - snapshots[0]!.timeMs).toBeGreaterThan(60_000);
    expect(writer.archiver?.state().message).toContain(HOLD.message);
  });

  it("keeps the changes of a snapshot whose marker is under a hold too", async () => {
    const { world } = await archiveWith((key, held) => (key.includes(held) ? HOLD : null));

    const { snapshots, files } = await indexIn(world.bucket);
    expect(snapshots[1]!.timeMs - snapshots[0]!.timeMs).toBeGreaterThan(60_000);
    expect(files[0]!.first).toBeLessThanOrEqual(snapshots[0]!.revision + 1);
  });

  it("deletes a hash that an interrupted deletion has left behind", async () => {
    const failures = [new BackupError("UNAVAILABLE", "no response")];
    const { world, first } = await archiveWith((key, name) =>
      key.endsWith(`${name}.hash`) ? (failures.pop() ?? null) : null,
    );

    expect(failures).toEqual([]);
    expect([...world.bucket.keys()].filter((key) => key.includes(first))).toEqual([]);
  });
});
