import { randomBytes } from "node:crypto";
import fs from "node:fs";
import { copyFile, mkdir, open as openFile, readdir, readFile, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { NOTHING } from "../../compliance/storage.ts";
import { entryWith, open, openMember, put, VALUE_BYTES } from "../../support/value-store.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { errorCode } from "../../../src/utils/thrown.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

// After a failed sync, the page cache may have data that the disk lacks and that no later sync
// writes. A start must therefore not rely on the last writes of the previous process.

let scratch: string;
let folder: string;

beforeEach(async () => {
  scratch = await createTempFolder("raft-failed-sync-");
  folder = join(scratch, "data");
});

afterEach(async () => {
  vi.restoreAllMocks();
  await rm(scratch, { recursive: true, force: true });
});

/** Copies an open store, whose obsolete files RocksDB may delete in the background meanwhile. */
async function copyStore(from: string, to: string, without: readonly string[] = []): Promise<void> {
  await mkdir(to);
  for (const name of (await readdir(from)).filter((one) => !without.includes(one))) {
    await copyFile(join(from, name), join(to, name)).catch((error: unknown) => {
      if (errorCode(error) !== "ENOENT") {
        throw error;
      }
    });
  }
}

describe("a start after a sync that may have failed", () => {
  it("writes the values after the sync mark again, syncs them, and keeps their entries", async () => {
    const storage = await openMember(folder);
    await put(storage, { key: "synced", value: randomBytes(VALUE_BYTES) });
    const file = join(folder, "000001.values");
    const synced = (await stat(file)).size;
    const last = entryWith(2, randomBytes(MIB + VALUE_BYTES));
    await storage.writeBatch({ ...NOTHING, entries: [last] });
    await storage.close();
    const before = await readFile(file);
    await using handle = await openFile(file);
    const handles: typeof handle = Object.getPrototypeOf(handle);
    const [writes, syncs] = [vi.spyOn(handles, "write"), vi.spyOn(fs, "fdatasync")];

    const again = await open(folder);
    const written = writes.mock.calls.map((call: readonly unknown[]) => ({
      length: call[2],
      position: call[3],
    }));

    expect(written).toEqual([
      { position: synced, length: MIB },
      { position: synced + MIB, length: last.data.length - MIB },
    ]);
    expect(syncs).toHaveBeenCalledAfter(writes);
    expect(before.equals(await readFile(file))).toBe(true);
    expect(again.lastIndex()).toBe(2);
    await again.close();
  });

  it("does not depend on the old write-ahead log once the store is open", async () => {
    const storage = await openMember(folder);
    await storage.writeBatch({ ...NOTHING, entries: [entryWith(1, Buffer.from("small"))] });
    const killed = join(scratch, "killed");
    await copyStore(folder, killed);
    await storage.close();
    const logs = (await readdir(killed)).filter((name) => name.endsWith(".log"));
    expect(logs).not.toEqual([]);

    const restarted = await open(killed);
    const failed = join(scratch, "power failure");
    await copyStore(killed, failed, logs);
    await restarted.close();

    const again = await open(failed);
    expect(again.lastIndex()).toBe(1);
    await again.close();
  });
});
