/** What the storage assumes about RocksDB's binding. See docs/decisions/storage.md. */
import { readFileSync, statSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { RocksDbStorage } from "../../../../src/storage/rocksdb-storage.ts";
import { RocksDb } from "../../../../src/storage/rocksdb/rocksdb-binding.ts";
import { importBinding, loadBinding } from "../../../../src/storage/rocksdb/rocksdb-native.ts";
import { WorkerBatchWriter } from "../../../../src/storage/writer/worker-batch-writer.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";

const MIB = 1024 * 1024;
const MEMORY = { memtableBytes: 64 * MIB, cacheBytes: MIB };
const COLUMNS = { default: MEMORY, log: MEMORY, state: MEMORY };
/** Another thread could not write this much before the test looks. */
const ROW = { column: "log", key: Buffer.from("key"), value: Buffer.alloc(4 * MIB, 1) } as const;

let path: string;

beforeEach(async () => {
  path = await createTempFolder("binding-");
  onTestFinished(() => rm(path, { recursive: true, force: true }));
});
afterEach(() => vi.restoreAllMocks());

async function open(): Promise<RocksDb> {
  const db = await RocksDb.open({ path, columns: COLUMNS });
  onTestFinished(() => db.close());
  return db;
}

it("has the version for which the checks in docs/decisions/storage.md were made", () => {
  const { name, version } = JSON.parse(readFileSync("node_modules/rocksdb/package.json", "utf8"));

  expect(readFileSync("docs/decisions/storage.md", "utf8")).toContain(`\`${name}@${version}\``);
});

it.each([true, false])("has written a batch when batch_write returns (sync: %s)", async (sync) => {
  const db = await open();
  const log = (await readdir(path)).find((name) => name.endsWith(".log")) ?? "no log";
  const write = vi.spyOn(await loadBinding(importBinding), "batch_write");
  const before = db.lastSequence;

  db.write([ROW], { sync });

  expect(db.lastSequence).toBeGreaterThan(before);
  expect(statSync(join(path, log)).size).toBeGreaterThan(ROW.value.length);
  expect(write).toHaveLastReturnedWith(undefined);
});

it("closes the shared handle only after the writer thread has exited", async () => {
  const storage = await RocksDbStorage.open({
    path,
    persistIn: "worker",
    memoryBudgetBytes: 16 * MIB,
    windowBytesMax: 0,
  });
  const emit = vi.spyOn(Worker.prototype, "emit");
  const close = vi.spyOn(await loadBinding(importBinding), "db_close");

  await storage.close();

  const exit = emit.mock.calls.findIndex(([event]) => event === "exit");
  expect(close).toHaveBeenCalledOnce();
  expect(emit.mock.invocationCallOrder[exit]).toBeLessThan(close.mock.invocationCallOrder[0] ?? 0);
});

it("finishes the writer thread's last write, and keeps the process alive until it exits", async () => {
  const db = await open();
  const writer = await WorkerBatchWriter.start({ db, path });
  const unref = vi.spyOn(Worker.prototype, "unref");

  const writing = writer.write([ROW], { sync: true });
  await writer.close();

  expect(db.get("log", ROW.key)).toHaveLength(ROW.value.length);
  expect(unref).not.toHaveBeenCalled();
  await writing;
});

it.each([
  [false, ["a", "a\0", "b", "c", "b", "a\0"], 2],
  [true, ["c", "c"], 1],
])("seeks only if a cursor is not at its target (reverse: %s)", async (reverse, keys, seeks) => {
  const db = await open();
  const rows = ["a", "a\0", "b", "c"].map((key) => ({ ...ROW, key: Buffer.from(key) }));
  db.write(
    rows.map((row) => ({ ...row, value: row.key })),
    { sync: false },
  );
  const seek = vi.spyOn(await loadBinding(importBinding), "iterator_seek");
  const range = { column: "log", start: Buffer.from("a"), end: Buffer.from("d") } as const;
  const cursor = db.openCursor(range, { reverse });
  const found = [...cursor.next(1)];

  for (const target of reverse ? ["c\0"] : ["a\0", "a\0\0", "b\0", "b", "a\0"]) {
    cursor.seek(Buffer.from(target));
    found.push(...cursor.next(1));
  }

  expect(found.map(({ key }) => Buffer.from(key).toString())).toEqual(keys);
  expect(seek).toHaveBeenCalledTimes(seeks);
});
