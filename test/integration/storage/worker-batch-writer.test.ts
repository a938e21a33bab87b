import { rm } from "node:fs/promises";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import {
  type ColumnMemory,
  RocksDb,
  type WriteOperation,
} from "../../../src/storage/rocksdb/rocksdb-binding.ts";
import { importBinding, loadBinding } from "../../../src/storage/rocksdb/rocksdb-native.ts";
import { WalSync } from "../../../src/storage/wal/wal-sync.ts";
import { WorkerBatchWriter } from "../../../src/storage/writer/worker-batch-writer.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const MEMORY: ColumnMemory = { memtableBytes: 1024 * 1024, cacheBytes: 64 * 1024 };
const row = (key: string): readonly WriteOperation[] => [
  { column: "log", key: Buffer.from(key), value: Buffer.from("value") },
];

describe("a batch writer with a thread of its own", () => {
  let path: string;
  let db: RocksDb;
  let writer: WorkerBatchWriter;

  beforeEach(async () => {
    path = await createTempFolder("batch-writer-");
    db = await RocksDb.open({ path, columns: { default: MEMORY, log: MEMORY, state: MEMORY } });
    writer = await WorkerBatchWriter.start({ db, path });
  });

  afterEach(async () => {
    vi.restoreAllMocks();
    await writer.close();
    await db.close();
    await rm(path, { recursive: true, force: true });
  });

  it("writes a batch once where it knows no file of the log", async () => {
    const write = vi.spyOn(db, "write");
    await writer.write(row("a"), { sync: true });
    writer.releaseFiles();
    await writer.write(row("b"), { sync: true });

    expect(write).not.toHaveBeenCalled();
    expect(db.get("log", Buffer.from("b"))).toEqual(Buffer.from("value"));
  });

  it("has a database that uses one native batch for all writes, however large", async () => {
    const create = vi.spyOn(await loadBinding(importBinding), "batch_init");
    const value = Buffer.alloc(8 * 1024 * 1024);

    for (const key of ["a", "b", "c"]) {
      db.write([{ column: "state", key: Buffer.from(key), value }], { sync: false });
    }

    expect(create).toHaveBeenCalledOnce();
  });

  it("opens the log's file after a synced write, before a later one can begin another", async () => {
    const seen: (Uint8Array | null)[] = [];
    const follow = vi.spyOn(WalSync.prototype, "follow");
    follow.mockImplementationOnce(function (this: WalSync) {
      seen.push(db.get("log", Buffer.from("b")));
      this.follow();
    });
    const sync = vi.spyOn(WalSync.prototype, "sync");

    await Promise.all([
      writer.write(row("a"), { sync: true }),
      writer.write(row("b"), { sync: false }),
    ]);
    expect(seen).toEqual([null]);

    await writer.write(row("c"), { sync: true });
    expect(sync).toHaveBeenCalledOnce();
  });

  it("leaves a write during a sync to its thread, because the file system may block it", async () => {
    await writer.write(row("a"), { sync: true });
    const write = vi.spyOn(db, "write");

    await Promise.all([
      writer.write(row("b"), { sync: true }),
      writer.write(row("c"), { sync: false }),
    ]);

    expect(write).toHaveBeenCalledOnce();
    expect(db.get("log", Buffer.from("c"))).toEqual(Buffer.from("value"));
  });
});
