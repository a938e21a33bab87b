import { describe, expect, it } from "vitest";
import { restoreAndCompare } from "./checks.ts";
import { createWorld, expectNewest, ROOMY } from "./scenes.ts";
import { saveLikeAJob, type World, Writer } from "./writer.ts";

/** An archiver has saved its snapshot, and a second has just begun. */
async function archivedWorld(): Promise<World> {
  const world = createWorld(1);
  const writer = new Writer(world, ROOMY);
  await world.time.advance(12_000);
  expect(writer.archiver?.state().reason).toBe("Archiving");
  return world;
}

describe("an archived lease", () => {
  it("has its new time to live if its id was granted again without keys", async () => {
    const world = await archivedWorld();
    await world.cluster.lease(1, 100);
    await world.time.advance(3000);
    await world.cluster.lease(1, 200);
    await world.time.advance(8000);

    await expectNewest(world);
  });

  it("does not silently get the time to live of a grant after the restored revision", async () => {
    const world = await archivedWorld();
    await world.cluster.lease(1, 100, "a");
    const { revision } = world.cluster;
    await world.cluster.lease(1, 200, "a");
    await world.time.advance(8000);

    expect(await restoreAndCompare(world, { kind: "revision", revision })).toMatchObject({
      revision,
    });
  });

  it("does not get the time to live of a grant before the snapshot", async () => {
    const world = await archivedWorld();
    // The first change after a quiet time ends a file. The next ones share a file.
    await world.cluster.put("b", "first");
    await world.time.advance(1000);
    await world.cluster.lease(1, 100, "a");
    await world.time.advance(600);
    await world.cluster.lease(1, 200, "a");
    await saveLikeAJob(world);
    await world.cluster.put("b", "restored");
    const { revision } = world.cluster;
    await world.cluster.put("b", "later");
    await world.time.advance(40_000);

    expect(await restoreAndCompare(world, { kind: "revision", revision })).toMatchObject({
      leases: new Map([[1, 200]]),
    });
  });

  it("does not come back if only a snapshot has seen it", async () => {
    const world = await archivedWorld();
    await world.cluster.lease(1, 100);
    await saveLikeAJob(world);
    await world.cluster.lease(1, null);
    await world.time.advance(100_000);

    await expectNewest(world);
  });
});
