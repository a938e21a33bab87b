import { describe, expect, it } from "vitest";
import { decodeChangeFile } from "../../../src/backup/archive/change-file.ts";
import { FORMAT_VERSION_CHECKPOINTS } from "../../../src/model/format-versions.ts";
import { restoreAndCompare, timelineIn } from "./checks.ts";
import { createWorld, expectNewest, ROOMY, write } from "./scenes.ts";
import { Writer } from "./writer.ts";

describe("an archive whose cluster skips revisions", () => {
  it("keeps advancing after a jump that no change follows, also after a restart", async () => {
    const world = createWorld(1);
    const writer = new Writer(world, ROOMY);
    await write(world, 15);
    await world.time.advance(20_000);
    await world.cluster.jump(1e9);
    await world.time.advance(6000);
    await expectNewest(world);
    writer.kill();
    await world.cluster.jump(50_000_000);
    const next = new Writer(world, ROOMY);
    await world.time.advance(130_000);

    const { gaps, periods } = await timelineIn(world.bucket);
    expect([gaps, next.events]).toEqual([[], []]);
    expect(periods.at(-1)?.untilMs).toBeGreaterThan(world.time.now() - 62_000);
    await expectNewest(world);
    const revision = 500_000_000;
    expect(await restoreAndCompare(world, { kind: "revision", revision })).toMatchObject({
      revision,
    });
    // A restore accepts a jump only in a file that has the cluster's format version.
    const versions = [...world.bucket]
      .flatMap(([name, bytes]) => (name.endsWith(".changes") ? decodeChangeFile(name, bytes) : []))
      .flatMap(({ last, formatVersion }) => (last > revision ? formatVersion : []));
    expect(new Set(versions)).toEqual(new Set([FORMAT_VERSION_CHECKPOINTS]));
  });

  it("has no gap if the tenant that caused a jump is deleted before the next poll", async () => {
    const world = createWorld(1);
    const writer = new Writer(world, ROOMY);
    await write(world, 15);
    await world.cluster.jump(1e9);
    await world.cluster.forgetGates();
    await world.time.advance(20_000);

    const { gaps, periods } = await timelineIn(world.bucket);
    expect([gaps, writer.events.map(({ event }) => event)]).toEqual([[], ["snapshot"]]);
    expect(periods.at(-1)?.untilRevision).toBe(world.cluster.revision);
  });

  it.each(["compacted beside a jump", "dropped by a cluster that has never jumped"])(
    "reports a gap for a change that was %s",
    async (how) => {
      const world = createWorld(2);
      const writer = new Writer(world, ROOMY);
      await write(world, 15);
      await world.cluster.put("a", "lost");
      if (how.startsWith("compacted")) {
        await world.cluster.jump(1e9);
        await world.cluster.compact();
      } else {
        writer.droppedRevision = world.cluster.revision;
      }
      await world.time.advance(20_000);

      expect((await timelineIn(world.bucket)).gaps).toHaveLength(1);
      await expectNewest(world);
    },
  );
});
