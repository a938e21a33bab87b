import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { FolderContents } from "../../../src/backup/archive/folder-contents.ts";
import { historiesOf } from "../../../src/backup/archive/histories.ts";
import { KnownIndex } from "../../../src/backup/archive/known-index.ts";
import { listTimedArchive } from "../../../src/backup/archive/list-archive.ts";
import { recentIndexes } from "../../../src/backup/archive/recent-archive.ts";
import type { RestoreTarget } from "../../../src/backup/archive/restore-plan.ts";
import type { ListedObject } from "../../../src/backup/backup-destination.ts";
import { BackupEncryption } from "../../../src/backup/encryption/backup-encryption.ts";
import { openArchivedState } from "../../../src/cli/raftctl/snapshot/archived-state.ts";
import { UnpackingDestination } from "../../../src/cli/raftctl/snapshot/unpacking-destination.ts";
import { stagedDriver } from "../../support/staged-driver.ts";
import { sized } from "../../support/test-size.ts";
import { indexIn, restoreAndCompare, timelineIn } from "./checks.ts";
import { DAY_MS, FILES_PER_DAY, LongBucket } from "./long-bucket.ts";
import { createWorld, goBack, ROOMY, stop, write } from "./scenes.ts";
import { MapDestination } from "./world.ts";
import { FOLDER, LONG_FOLDER, Writer } from "./writer.ts";

const PROGRAM = fileURLToPath(new URL("long-program.ts", import.meta.url));
const NEWEST = { kind: "newest" } as const;

describe("a long archive", () => {
  it("is listed, restored and deleted within a heap of 24 MiB", async () => {
    const days = String(sized({ short: 3, full: 90 }));
    const args = ["--max-old-space-size=24", "--import=tsx", PROGRAM, days];

    const { stdout } = await promisify(execFile)(process.execPath, args);

    const lastDay = FILES_PER_DAY + 12;
    expect(JSON.parse(stdout)).toEqual({
      periods: 1,
      losses: 0,
      replayed: lastDay,
      isPruned: true,
      left: lastDay,
    });
  });

  it.each(["newest", "time", "revision"] as const)(
    "needs hardly more requests after a year than after a day, for the target %s",
    async (kind) => {
      const { bytes } = await createWorld(1).cluster.snapshot();
      const pagesFor = async (days: number): Promise<number> => {
        const destination = new LongBucket(days, { revisionsPerFile: 0 });
        [...destination.objects.keys()].forEach((key) => destination.objects.set(key, bytes));
        const timeMs = destination.endMs - (kind === "time" ? 20_000 : 0);
        const target: RestoreTarget = { kind, timeMs, revision: 1 };
        const request = { target, signal: new AbortController().signal, note: expect.unreachable };
        expect(await openArchivedState({ destination, key: "" }, request)).toMatchObject({
          timeMs,
        });
        return destination.pages;
      };

      expect(await pagesFor(365)).toBeLessThanOrEqual((await pagesFor(1)) + 1);
    },
  );

  it("is listed from just before the file that has the revision of the last snapshot", async () => {
    const destination = new LongBucket(365, { revisionsPerFile: 10 });

    const contents = await FolderContents.of({ destination, key: "" });
    const { value: part } = await recentIndexes(contents, NEWEST).next();

    expect(part?.files.at(-1)?.place.number).toBe(destination.fileCount - 1);
    expect(destination.pages).toBeLessThanOrEqual(5);
  });

  it("is listed whole by the archiver only once a day", async () => {
    const destination = new LongBucket(4, { revisionsPerFile: 1 });
    const known = new KnownIndex({ destination, key: "" });
    const listAt = async (steadyMs: number) => {
      destination.pages = 0;
      await known.list({ now: () => destination.endMs, steadyMs: () => steadyMs }, []);
      return {
        pages: destination.pages,
        timeline: known.timeline,
        files: known.index.files.length,
      };
    };

    const first = await listAt(0);
    const second = await listAt(1000);
    expect(second.pages).toBeLessThan(first.pages / 3);
    expect(second.timeline).toEqual(first.timeline);
    expect(await listAt(2000)).toEqual(second);
    expect(await listAt(DAY_MS)).toEqual(first);
  });

  it("is continued by a starting archiver after a few pages", async () => {
    const destination = new LongBucket(365, { revisionsPerFile: 1 });
    const known = new KnownIndex({ destination, key: "" });

    expect(await known.listNewest(destination.endMs)).toBe(true);

    expect(known.historyOf("a")).toMatchObject({
      lacksSnapshot: false,
      untilMs: destination.endMs,
    });
    expect(destination.pages).toBeLessThanOrEqual(5);
    // The operator would take the earlier snapshots for deleted.
    expect(known.oldestSnapshot).toBeNull();
  });

  it("is shown whole by an archiver that starts while the cluster is down", async () => {
    const world = createWorld(1);
    const writer = new Writer(world, { ...ROOMY, snapshotAgeMaxMs: 15_000 });
    await write(world, 70);
    await stop(world, writer);
    const next = new Writer(world, ROOMY);
    next.clusterAwayUntilMs = Infinity;
    await world.time.advance(5000);
    next.kill();

    expect(next.archiver?.state()).toMatchObject(await timelineIn(world.bucket));
  });

  it("does not hide a rollback to a low revision that has no snapshot yet", async () => {
    const world = createWorld(1);
    const writer = new Writer(world, { ...ROOMY, snapshotAgeMaxMs: 15_000 });
    await write(world, 70);
    await stop(world, writer);
    const before = new Set(world.bucket.keys());
    await goBack(world, { stepCount: 1 });
    const next = new Writer(world, ROOMY);
    await write(world, 3);
    next.kill();
    for (const key of world.bucket.keys()) {
      if (!before.has(key) && key.includes(".snapshot")) {
        world.bucket.delete(key);
      }
    }

    expect(await restoreAndCompare(world, NEWEST)).toEqual({
      kind: "refused",
      message: expect.stringContaining("has no snapshot yet"),
    });
  });

  it("is read whole from a server that does not sort", async () => {
    const world = createWorld(2);
    const writer = new Writer(world, { ...ROOMY, snapshotAgeMaxMs: 15_000 });
    await write(world, 50);
    await stop(world, writer);
    const sorted = new MapDestination(world.bucket);
    const destination = {
      async *listing(prefix: string): AsyncIterable<ListedObject> {
        const objects: ListedObject[] = [];
        for await (const object of sorted.listing(prefix)) {
          objects.unshift(object);
        }
        yield* objects;
      },
    };

    const index = await listTimedArchive({ destination, ...LONG_FOLDER });

    expect(historiesOf(index)).toEqual(historiesOf(await indexIn(world.bucket)));
  });

  it("is restored after somebody has compressed its change files", async () => {
    const world = createWorld(4);
    const writer = new Writer(world, ROOMY);
    await write(world, 50);
    await stop(world, writer);
    const packed = [...world.bucket].flatMap(([key, bytes], at): [string, Buffer][] =>
      // Some files have two copies, as while the compression is running.
      key.endsWith(".changes")
        ? [
            [`${key}.gz`, gzipSync(bytes)],
            [`${key}${at % 2 === 0 ? "" : ".xz"}`, bytes],
          ]
        : [[key, bytes]],
    );
    const destination = new UnpackingDestination(new MapDestination(new Map(packed)), {
      encryption: await BackupEncryption.open({ keyPath: null, recipients: [] }),
      scratchFolder: expect.unreachable,
    });
    const request = {
      target: NEWEST,
      signal: new AbortController().signal,
      note: expect.unreachable,
    };

    const { snapshot } = await openArchivedState({ destination, ...LONG_FOLDER }, request);

    expect((await stagedDriver(snapshot)).machine.revision()).toBe(world.cluster.revision);
  });

  it("fails a restore if a file disappears between its check and its replay", async () => {
    const world = createWorld(3);
    const writer = new Writer(world, ROOMY);
    await write(world, 50);
    await stop(world, writer);
    const folder = { destination: new MapDestination(world.bucket), ...LONG_FOLDER };
    const request = { target: NEWEST, signal: new AbortController().signal, note: () => undefined };
    const { snapshot } = await openArchivedState(folder, request);

    world.bucket.delete(`${FOLDER}${(await indexIn(world.bucket)).files.at(-5)?.name}`);

    await expect(stagedDriver(snapshot)).rejects.toThrow("was deleted meanwhile");
  });
});
