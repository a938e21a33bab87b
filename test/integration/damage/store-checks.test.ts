import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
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
import { flipBit } from "./damaged-cluster.ts";

const FIRST_FILE = "000001.values";
const VALUE = Buffer.alloc(VALUE_BYTES, "value");
const KEYS = Array.from({ length: 2 * VALUES_PER_FILE }, (_, at) => `key ${at}`);

let folder: string;
let storage: RocksDbStorage;

/** The store has two files of values. Only the first key is left, and its value is damaged. */
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "raft-store-checks-"));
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
