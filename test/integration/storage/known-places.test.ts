import { randomBytes } from "node:crypto";
import { rm, truncate } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { FORMAT_VERSION_VALUE_FILES } from "../../../src/model/format-versions.ts";
import { type KeyValueView, readEnds, splitPut } from "../../../src/model/key-value.ts";
import { RocksDb } from "../../../src/storage/rocksdb/rocksdb-binding.ts";
import type { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { CopyPermits } from "../../../src/storage/values/copy-permits.ts";
import { ValueFiles } from "../../../src/storage/values/value-files.ts";
import { CONF_STATE, NOTHING } from "../../compliance/storage.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import {
  filesIn,
  HEAD,
  NO_WRITES,
  open,
  openMember,
  put,
  putAll,
  VALUE_BYTES,
  VALUES_PER_FILE,
} from "../../support/value-store.ts";

const KEY = Buffer.from("key");
const VALUE = randomBytes(VALUE_BYTES);

let folder: string;
let storage: RocksDbStorage;

beforeEach(async () => {
  folder = await createTempFolder("raft-known-places-");
  storage = await openMember(folder);
  await put(storage, { key: "key", value: VALUE });
});

afterEach(async () => {
  vi.restoreAllMocks();
  await storage.close();
  await rm(folder, { recursive: true });
});

/** Returns the end of the row in base64, which compares faster, or null if it is missing. */
function endIn(view: KeyValueView, bytes = VALUE_BYTES): string | null {
  const target = Buffer.alloc(bytes);
  return readEnds(view, [{ key: KEY, target }]) ? target.toString("base64") : null;
}

function currentEnd(bytes = VALUE_BYTES): string | null {
  const view = storage.stateView();
  try {
    return endIn(view, bytes);
  } finally {
    view.close();
  }
}

/** Writes garbage until the collector has moved the live values out of the first file. */
async function collectFirstFile(): Promise<void> {
  // The collector normally waits for the views that were open at its first attempt.
  vi.spyOn(CopyPermits.prototype, "mayCopy").mockReturnValue(true);
  const removals = vi.spyOn(ValueFiles.prototype, "remove");
  const keys = Array.from({ length: VALUES_PER_FILE }, () => "overwritten");
  while (!removals.mock.calls.some(([file]) => file === 1)) {
    await putAll(storage, { keys, value: randomBytes(VALUE_BYTES) });
    await storage.compact(storage.lastIndex());
    for (let step = 0; step < 10; step += 1) {
      await storage.reclaim();
    }
  }
}

async function deleteRow(): Promise<void> {
  const index = storage.lastIndex() + 1;
  const empty = new Uint8Array(0);
  const entry = { type: "normal", term: 1, index, context: empty, data: empty } as const;
  await storage.writeBatch({ ...NOTHING, entries: [entry], commitIndex: index });
  const stateWrites = [{ op: "delete", key: KEY }] as const;
  await storage.apply({ ...NO_WRITES, appliedIndex: index, stateWrites });
}

describe("the end of a large row", () => {
  const expected = VALUE.toString("base64");

  it("is read without a lookup, and with only one after a restart", async () => {
    const lookups = vi.spyOn(RocksDb.prototype, "getMany");
    expect(currentEnd()).toBe(expected);
    expect(lookups).not.toHaveBeenCalled();

    await storage.close();
    storage = await open(folder);
    lookups.mockClear();

    expect([currentEnd(), currentEnd()]).toEqual([expected, expected]);
    expect(lookups).toHaveBeenCalledTimes(1);
  });

  it("may be shorter or longer than its tail, but not longer than the row", () => {
    const row = Buffer.concat([HEAD, VALUE]);

    expect(currentEnd(10)).toBe(row.subarray(-10).toString("base64"));
    expect(currentEnd(row.length)).toBe(row.toString("base64"));
    expect(currentEnd(row.length + 1)).toBeNull();
  });

  it("follows the collector, also in an older view, and is reported where it is now", async () => {
    const older = storage.stateView();
    await collectFirstFile();
    const reads = vi.spyOn(ValueFiles.prototype, "readInto");

    expect([endIn(older), currentEnd()]).toEqual([expected, expected]);
    older.close();
    expect(await filesIn(folder)).not.toContain("000001.values");

    const file = reads.mock.lastCall?.[1].file ?? 0;
    await truncate(join(folder, `${String(file).padStart(6, "0")}.values`), 0);
    expect(() => currentEnd()).toThrow("do not match their checksum");
    expect(storage.checks.takeReports(10)).toMatchObject([{ file, owner: { kind: "row" } }]);
  });

  it("is read by a view from before its deletion, and by no later view", async () => {
    const older = storage.stateView();
    await deleteRow();
    await collectFirstFile();

    expect([endIn(older), currentEnd()]).toEqual([expected, null]);
    older.close();
  });

  it("differs between the views from before and after an installed snapshot", async () => {
    const older = storage.stateView();
    // The older view does not keep the file that the value moves to.
    await collectFirstFile();
    const other = randomBytes(VALUE_BYTES);
    const stage = await storage.stage({ formatVersion: FORMAT_VERSION_VALUE_FILES });
    await stage.write([splitPut(KEY, { head: HEAD, tail: other })]);
    expect(currentEnd()).toBe(expected);

    const metadata = { confState: CONF_STATE, index: storage.lastIndex() + 10, term: 1 };
    const snapshot = { metadata, memberBook: storage.memberBook(), generation: stage.generation };
    await storage.writeBatch({ ...NOTHING, snapshot });
    const reads = vi.spyOn(ValueFiles.prototype, "readInto");

    expect([endIn(older), currentEnd()]).toEqual([expected, other.toString("base64")]);
    expect(reads.mock.calls[0]?.[1].file).toBe(1);
    older.close();
  });
});
