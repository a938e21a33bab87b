import { cp, open as openFile, readdir, readFile, rm, stat, truncate } from "node:fs/promises";
import { basename, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { shareMemory } from "../../../src/storage/rocksdb/memory-budget.ts";
import { RocksDb } from "../../../src/storage/rocksdb/rocksdb-binding.ts";
import { importBinding, loadBinding } from "../../../src/storage/rocksdb/rocksdb-native.ts";
import { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { checkWriteAheadLog, cutWriteAheadLog } from "../../../src/storage/wal/wal-check.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { eventually } from "../../support/eventually.ts";
import {
  append,
  apply,
  bytes,
  codeOf,
  entry,
  readAll,
  readState,
} from "../../compliance/storage.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const PAGE_BYTES = 4096;

/**
 * What a power failure leaves: the pages of a write that was never synced reach the disk in any
 * order. A copy of the folder under an open store stands for the disk, and a page of zeros for one
 * that was not written.
 */
describe.each(["thread", "worker"] as const)("a page lost by a power failure, %s", (persistIn) => {
  let folder: string;
  let live: string;
  let path: string;

  beforeEach(async () => {
    folder = await createTempFolder("raft-storage-");
    live = join(folder, "live");
    path = join(folder, "crashed");
  });

  afterEach(() => rm(folder, { recursive: true, force: true }));

  function open(at: string, warnings: string[] = []): Promise<RocksDbStorage> {
    return RocksDbStorage.open(
      { path: at, persistIn, memoryBudgetBytes: 16 * MIB, windowBytesMax: 0 },
      { logger: { ...SILENT_LOGGER, warn: (message) => void warnings.push(message) } },
    );
  }

  async function logsOf(at: string): Promise<readonly string[]> {
    const names = (await readdir(at)).filter((name) => name.endsWith(".log"));
    return names.toSorted().map((name) => join(at, name));
  }

  async function lastLog(at: string): Promise<{ readonly file: string; readonly size: number }> {
    const file = (await logsOf(at)).at(-1)!;
    return { file, size: (await stat(file)).size };
  }

  /** The first page that begins at or after `from`. */
  async function losePage(file: string, from: number): Promise<number> {
    const page = Math.ceil(from / PAGE_BYTES) * PAGE_BYTES;
    const handle = await openFile(file, "r+");
    await handle.write(new Uint8Array(PAGE_BYTES), 0, PAGE_BYTES, page);
    await handle.close();
    return page;
  }

  const rows = (name: string, count: number): readonly (readonly [string, string])[] =>
    Array.from({ length: count }, (_, at) => [`${name} ${at}`, "v".repeat(1000)]);

  /**
   * Entries 1 to 20 acknowledged; then rows that are not synced, and entry 21, whose sync the power
   * failure cuts short. Returns where each begins in the log.
   */
  async function crash(): Promise<{
    readonly file: string;
    readonly syncedTo: number;
    readonly lastBatch: number;
  }> {
    const storage = await open(live);
    for (let index = 1; index <= 20; index += 1) {
      await append(storage, [entry(index, 1, "x".repeat(2000))]);
    }
    const synced = await lastLog(live);
    for (let index = 1; index <= 20; index += 1) {
      await apply(storage, index, rows(`row ${index}`, 5));
    }
    const applied = await lastLog(live);
    await append(storage, [entry(21, 1)]);
    await cp(live, path, { recursive: true });
    await storage.close();
    expect(applied.file).toBe(synced.file);
    return {
      file: join(path, basename(synced.file)),
      syncedTo: synced.size,
      lastBatch: applied.size,
    };
  }

  it("behind the last sync is a torn write: the node starts with all that it acknowledged", async () => {
    const { file, syncedTo, lastBatch } = await crash();
    const sound = await readFile(file);
    for (const from of [syncedTo, (syncedTo + lastBatch) / 2, lastBatch - 2 * PAGE_BYTES]) {
      const volume = join(folder, `from ${from}`);
      await cp(path, volume, { recursive: true });
      const page = await losePage(join(volume, basename(file)), from);
      expect(page + PAGE_BYTES).toBeLessThan(lastBatch);
      const warnings: string[] = [];

      const storage = await open(volume, warnings);

      expect(warnings).toEqual([expect.stringContaining("never synced")]);
      expect(storage.lastIndex()).toBe(20);
      expect(readAll(storage, 1, 21)).toHaveLength(20);
      // Of the rows, all up to the applied index and none behind it.
      expect(storage.appliedIndex()).toBeLessThan(20);
      expect(readState(storage)).toHaveLength(5 * storage.appliedIndex());
      await append(storage, [entry(21, 2)]);
      await storage.close();
      const again: string[] = [];
      const reopened = await open(volume, again);
      expect([reopened.lastIndex(), again]).toEqual([21, []]);
      await reopened.close();
    }
    expect(await readFile(file)).toEqual(sound);
  });

  it("before the last sync is damage, wherever it is", async () => {
    const { file, syncedTo } = await crash();
    const sound = await readFile(file);
    let found = 0;

    for (let from = PAGE_BYTES; from + 2 * PAGE_BYTES < syncedTo; from += PAGE_BYTES) {
      await losePage(file, from);
      expect([from, await codeOf(open(path))]).toEqual([from, "CORRUPTION"]);
      const handle = await openFile(file, "r+");
      await handle.write(sound);
      await handle.close();
      found += 1;
    }

    expect(found).toBeGreaterThan(5);
    await (await open(path)).close();
  });

  it("is damage behind the last sync too when a later write says that it had been synced", async () => {
    const storage = await open(live);
    await append(storage, [entry(1, 1, "x".repeat(3 * PAGE_BYTES))]);
    const { file, size } = await lastLog(live);
    await append(storage, [entry(2, 1, "x".repeat(3 * PAGE_BYTES))]);
    // Not synced itself.
    await apply(storage, 1, rows("row", 1));
    await cp(live, path, { recursive: true });
    await storage.close();
    await losePage(join(path, basename(file)), size);

    expect(await codeOf(open(path))).toBe("CORRUPTION");
  });

  /** As `crash`, with so many rows that are not synced that they fill a log file and more. */
  async function crashOverFiles(): Promise<{
    readonly first: string;
    readonly syncedTo: number;
    readonly rest: readonly string[];
  }> {
    const storage = await open(live);
    for (let index = 1; index <= 100; index += 1) {
      await append(storage, [entry(index, 1, "x".repeat(2000))]);
    }
    const synced = await lastLog(live);
    for (let index = 1; (await lastLog(live)).file === synced.file; index += 1) {
      await apply(storage, index, rows(`row ${index}`, 50));
    }
    await append(storage, [entry(101, 1)]);
    await cp(live, path, { recursive: true });
    await storage.close();
    const logs = await logsOf(path);
    const at = logs.findIndex((log) => basename(log) === basename(synced.file));
    return { first: logs[at]!, syncedTo: synced.size, rest: logs.slice(at + 1) };
  }

  async function expectAcknowledged(volume: string): Promise<void> {
    const storage = await open(volume);
    expect(storage.lastIndex()).toBe(100);
    expect(readAll(storage, 1, 101)).toHaveLength(100);
    expect(readState(storage)).toHaveLength(50 * storage.appliedIndex());
    await storage.close();
  }

  it("is a torn write over several files, also when a crash interrupts the cutting", async () => {
    const { first, syncedTo, rest } = await crashOverFiles();
    expect(rest.length).toBeGreaterThan(0);
    expect(await checkWriteAheadLog(path)).toEqual({ torn: [], hole: null });
    const lost = join(folder, "lost");
    await cp(path, lost, { recursive: true });
    await losePage(join(lost, basename(first)), syncedTo);
    const shortened = join(folder, "shortened");
    await cp(path, shortened, { recursive: true });
    await truncate(join(shortened, basename(first)), syncedTo);

    for (const volume of [lost, shortened]) {
      const { hole } = await checkWriteAheadLog(volume);
      expect(hole).toMatchObject({ file: join(volume, basename(first)) });
      expect(hole!.laterFiles.map((file) => basename(file))).toEqual(
        rest.map((file) => basename(file)),
      );
      // Each state that a crash may leave: some of the later files gone, then all done.
      for (const gone of [0, rest.length]) {
        const interrupted = `${volume} ${gone}`;
        await cp(volume, interrupted, { recursive: true });
        for (const file of rest.slice(0, gone)) {
          await rm(join(interrupted, basename(file)));
        }
        await expectAcknowledged(interrupted);
      }
      await cutWriteAheadLog(volume, hole!);
      await cutWriteAheadLog(volume, hole!);
      await expectAcknowledged(volume);
    }
  });

  it("in an older file is damage where it had been synced", async () => {
    const { first, syncedTo } = await crashOverFiles();
    await losePage(first, syncedTo / 2);

    expect(await codeOf(open(path))).toBe("CORRUPTION");
  });

  it("is damage in a log without sync marks, as the first release writes it", async () => {
    await (await open(live)).close();
    const binding = await loadBinding(importBinding);
    const db = binding.db_init(live);
    const columns = { default: {}, log: {}, state: {} };
    await new Promise((resolve) => {
      binding.db_open(db, { walCompression: false, columns }, resolve);
    });
    for (let row = 0; row < 20; row += 1) {
      const batch = binding.batch_init();
      binding.batch_put(batch, bytes(`row ${row}`), new Uint8Array(PAGE_BYTES), {});
      binding.batch_write(db, batch, { sync: row === 0 });
    }
    // RocksDB still deletes the log of the time before, so a file may vanish under the copy.
    await eventually(async () => {
      await rm(path, { recursive: true, force: true });
      await cp(live, path, { recursive: true });
    });
    await new Promise((resolve) => {
      binding.db_close(db, resolve);
    });
    expect(await checkWriteAheadLog(path)).toEqual({ torn: [], hole: null });
    await losePage((await lastLog(path)).file, 10 * PAGE_BYTES);

    expect(await codeOf(open(path))).toBe("CORRUPTION");
  });

  it("is left alone while another store has the folder open", async () => {
    const { file, syncedTo } = await crash();
    const storage = await open(live);
    await storage.close();
    const db = await RocksDb.open({
      path: live,
      columns: shareMemory(16 * MIB, { volumeBytes: Infinity }),
    });
    // The folder of an open database, with a log in it that has a hole.
    const stale = join(live, basename(file));
    await cp(file, stale);
    await losePage(stale, syncedTo);
    const before = await readFile(stale);

    expect(await codeOf(open(live))).toBe("LOCKED");
    expect(await readFile(stale)).toEqual(before);
    await db.close();
  });
});
