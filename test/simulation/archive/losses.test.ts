import { describe, expect, it } from "vitest";
import type { ChangeFileEntry } from "../../../src/backup/archive/archive-index.ts";
import { checkContinuity } from "../../../src/cli/raftctl/snapshot/archive-continuity.ts";
import { indexIn } from "./checks.ts";
import { createWorld, ROOMY, stop, write } from "./scenes.ts";
import { MapDestination } from "./world.ts";
import { FOLDER, saveLikeAJob, type World, Writer } from "./writer.ts";

/** Returns the notes of a trial restore about a copy of the folder without these files. */
async function verify(
  world: World,
  lost: readonly Pick<ChangeFileEntry, "name">[] = [],
): Promise<readonly string[]> {
  const bucket = new Map(world.bucket);
  lost.forEach(({ name }) => bucket.delete(`${FOLDER}${name}`));
  const notes: string[] = [];
  const folder = { destination: new MapDestination(bucket), key: FOLDER };
  await checkContinuity(folder, await indexIn(bucket), (sentence) => notes.push(sentence));
  return notes;
}

describe("a trial restore", () => {
  it("fails for files that are lost at the start, in the middle or at the end", async () => {
    const world = createWorld(1);
    const writer = new Writer(world, { ...ROOMY, snapshotAgeMaxMs: 20_000 });
    await write(world, 60);
    await stop(world, writer);
    const { files, receipts, snapshots } = await indexIn(world.bucket);

    expect(await verify(world)).toEqual([]);
    for (const lost of [files.slice(0, 4), files.slice(4, 5), files]) {
      // Older releases wrote no receipts.
      await expect(verify(world, [...lost, ...receipts])).rejects.toThrow("are missing");
    }
    await expect(verify(world, files.slice(-1))).rejects.toThrow(/\.uploaded confirms/);
    // The error advises to give up the snapshots from before the loss.
    expect(await verify(world, [...files.slice(0, 4), ...snapshots.slice(0, -1)])).toEqual([]);
  });

  it("fails if the files up to a snapshot are lost after the archiver was killed", async () => {
    const world = createWorld(2);
    const writer = new Writer(world, ROOMY);
    await write(world, 15);
    const { files: early } = await indexIn(world.bucket);
    await write(world, 10);
    await saveLikeAJob(world);
    await write(world, 20);
    writer.kill();
    const { files } = await indexIn(world.bucket);

    await expect(verify(world, files.slice(early.length))).rejects.toThrow("are missing");
  });

  it("fails if all files of one of three archivers are lost", async () => {
    const world = createWorld(3);
    for (const snapshotAgeMaxMs of [Infinity, Infinity, 20_000]) {
      const writer = new Writer(world, { ...ROOMY, snapshotAgeMaxMs });
      await write(world, 15);
      await stop(world, writer);
    }
    const { files, receipts } = await indexIn(world.bucket);
    const second = files.at(-1)?.place.parent?.run;
    const lost = files.filter(({ place }) => place.run === second);

    await expect(verify(world, [...lost, ...receipts])).rejects.toThrow("are missing");
  });

  it("names a gap after a compaction, and tells it from a loss just before", async () => {
    const world = createWorld(4);
    const writer = new Writer(world, ROOMY);
    await write(world, 20);
    writer.kill();
    await write(world, 10);
    await world.cluster.compact();
    const { files } = await indexIn(world.bucket);
    const next = new Writer(world, ROOMY);
    await write(world, 15);
    await stop(world, next);

    expect(await verify(world)).toEqual([expect.stringMatching(/has a gap from \S+Z to \S+Z,/)]);
    await expect(verify(world, files.slice(-1))).rejects.toThrow("are missing");
  });
});
