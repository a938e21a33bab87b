import { type FileHandle, open as openFile, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import type { DamagedValue } from "../../../src/storage/store-checks.ts";
import { NOTHING } from "../../compliance/storage.ts";
import { eventually } from "../../support/eventually.ts";
import {
  entryWith,
  filesIn,
  get,
  NO_WRITES,
  open,
  openMember,
  putAll,
  rowOf,
  VALUE_BYTES,
  VALUES_PER_FILE,
} from "../../support/value-store.ts";
import { flipBit } from "./damage-probe.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { systemError } from "../../support/system-errors.ts";

const FIRST_FILE = "000001.values";
const VALUE = Buffer.alloc(VALUE_BYTES, "value");
const KEYS = Array.from({ length: 2 * VALUES_PER_FILE }, (_, at) => `key ${at}`);

let folder: string;
let storage: RocksDbStorage;

/** The store has two files of values. Only the first key is left, and its value is damaged. */
beforeEach(async () => {
  folder = await createTempFolder("raft-store-checks-");
  storage = await openMember(folder);
  await putAll(storage, { keys: [...KEYS, "last"], value: VALUE });
  const stateWrites = KEYS.slice(1).map(
    (key) => ({ op: "delete", key: Buffer.from(key) }) as const,
  );
  await storage.writeBatch({
    ...NOTHING,
    entries: [entryWith(storage.lastIndex() + 1, Buffer.of(1))],
  });
  await storage.apply({ ...NO_WRITES, appliedIndex: storage.lastIndex(), stateWrites });
  await storage.compact(storage.lastIndex());
  await storage.close();
  await flipBit(join(folder, FIRST_FILE), 500);
  storage = await open(folder);
});

afterEach(async () => {
  await storage.close();
  await rm(folder, { recursive: true, force: true });
});

async function collectUntilReported(): Promise<DamagedValue> {
  return await eventually(async () => {
    await storage.reclaim();
    const [value] = storage.checks.takeReports(10) ?? [];
    expect(value?.owner).toMatchObject({ kind: "row", key: Buffer.from("key 0") });
    return value!;
  });
}

it("the collector reports a damaged value, keeps its file, and goes on with the others", async () => {
  const damaged = await collectUntilReported();

  await eventually(async () => {
    await storage.reclaim();
    expect(await filesIn(folder)).not.toContain("000002.values");
  });

  expect(await filesIn(folder)).toContain(FIRST_FILE);
  expect(storage.checks.isStillDamaged(damaged)).toBe(true);
});

it("a repair accepts only the right bytes, and a view that was open before can read them", async () => {
  const damaged = await collectUntilReported();
  const view = storage.stateView();

  expect(await storage.checks.repair(damaged, Buffer.alloc(VALUE_BYTES))).toBe("wrongCopy");
  expect(await storage.checks.repair(damaged, VALUE.subarray(1))).toBe("wrongCopy");
  expect(() => get(storage, "key 0")).toThrow("a stored value is damaged");
  expect(await storage.checks.repair(damaged, VALUE)).toBe("repaired");
  expect(await storage.checks.repair(damaged, VALUE)).toBe("unneeded");

  expect(rowOf(VALUE).equals(view.get(Buffer.from("key 0"))!)).toBe(true);
  view.close();
});

it.each([
  ["ENOMEM", "ENOMEM"],
  ["EIO", "CORRUPTION"],
] as const)("a repair whose write fails with %s throws %s", async (code, thrownCode) => {
  const damaged = await collectUntilReported();
  await using handle = await openFile(join(folder, FIRST_FILE));
  using write = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, "write");
  write.mockRejectedValueOnce(systemError(code, "write"));

  await expect(storage.checks.repair(damaged, VALUE)).rejects.toMatchObject({ code: thrownCode });

  expect(await storage.checks.repair(damaged, VALUE)).toBe("repaired");
});

it("new values do not go to a file that somebody has deleted", async () => {
  await putAll(storage, { keys: ["before"], value: VALUE });
  await rm(join(folder, (await filesIn(folder)).at(-1)!));

  await putAll(storage, { keys: ["after"], value: VALUE });
  await storage.close();
  storage = await open(folder);

  expect(get(storage, "after").equals(rowOf(VALUE))).toBe(true);
  expect(() => get(storage, "before")).toThrow("in a file that is missing");
});

it.each([
  ["a deleted table file", /\.sst$/, rm, /\d+\.sst is missing/],
  ["a deleted write-ahead log", /\.log$/, rm, /the write-ahead log in .* is missing/],
  [
    "a flipped bit in the manifest",
    /^MANIFEST/,
    (file: string) => flipBit(file, 20),
    /MANIFEST-\d+ is damaged at offset 0/,
  ],
  [
    "a flipped bit in the write-ahead log",
    /\.log$/,
    (file: string) => flipBit(file, 20),
    /\.log is damaged at offset 0/,
  ],
])(
  "a scrub finds %s, which only the next start would notice",
  async (_, names, damage, message) => {
    const scrub = async (): Promise<number> => {
      let bytes = 0;
      for await (const step of storage.checks.scrub()) {
        bytes += step;
      }
      return bytes;
    };
    await putAll(storage, { keys: ["a"], value: VALUE });
    await putAll(storage, { keys: ["b"], value: VALUE });
    expect(await scrub()).toBeGreaterThan(3 * VALUE_BYTES);

    for (const name of (await readdir(folder)).filter((one) => names.test(one))) {
      await damage(join(folder, name));
    }

    await expect(scrub()).rejects.toMatchObject({
      code: "CORRUPTION",
      message: expect.stringMatching(message),
    });
  },
);
