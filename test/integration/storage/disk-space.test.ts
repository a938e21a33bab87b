import { randomBytes } from "node:crypto";
import { rm, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import type { Entry } from "../../../src/raft/types.ts";
import { RetainedLogs } from "../../../src/storage/rocksdb/retained-logs.ts";
import { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import type { KeyValueWrite } from "../../../src/model/key-value.ts";
import { CONF_STATE, MEMBER_BOOK, NOTHING, apply, append } from "../../compliance/storage.ts";
import { eventually } from "../../support/eventually.ts";
import { GIB, MIB } from "../../../src/utils/byte-units.ts";
import { bytesOf } from "../../support/file-sizes.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const VALUE_BYTES = 256 * 1024;
const EMPTY = new Uint8Array(0);

const OPTIONS = {
  persistIn: "worker",
  memoryBudgetBytes: 256 * MIB,
  windowBytesMax: 0,
} as const;

async function openStore(options: {
  readonly diskBytesMax: number;
}): Promise<{ readonly path: string; readonly storage: RocksDbStorage }> {
  const path = await createTempFolder("raft-space-");
  const storage = await RocksDbStorage.open({
    path,
    ...OPTIONS,
    ...options,
  });
  onTestFinished(async () => {
    await storage.close();
    await rm(path, { recursive: true });
  });
  return { path, storage };
}

function randomEntry(index: number): Entry {
  return { type: "normal", term: 1, index, data: randomBytes(VALUE_BYTES), context: EMPTY };
}

/** As a node does with a put: an entry, then a row. */
async function putRandom(storage: RocksDbStorage, index: number): Promise<void> {
  const entry = randomEntry(index);
  await append(storage, [entry], { term: 1, vote: 1, commit: index - 1 });
  await storage.apply({
    appliedIndex: index,
    appliedTerm: 1,
    stateWrites: [{ op: "put", key: new TextEncoder().encode(`key ${index}`), value: entry.data }],
    confState: null,
    memberBook: null,
  });
}

it("the write-ahead log keeps little of what the files hold, whatever column is seldom written", async () => {
  const { path, storage } = await openStore({ diskBytesMax: 1024 * MIB });
  let logBytesMax = 0;

  // The Raft state takes a few bytes of each.
  for (let index = 1; index <= 240; index += 1) {
    await putRandom(storage, index);
    logBytesMax = Math.max(logBytesMax, bytesOf(path, /\.log$/));
  }

  expect(logBytesMax).toBeLessThan(90 * MIB);

  // From here on the rows' column is written to no more.
  for (let index = 241; index <= 640; index += 1) {
    await append(storage, [randomEntry(index)]);
    logBytesMax = Math.max(logBytesMax, bytesOf(path, /\.log$/));
  }

  expect(logBytesMax).toBeLessThan(130 * MIB);
});

it("a snapshot pads the Raft log's column only once that keeps the write-ahead log", async () => {
  const { path, storage } = await openStore({ diskBytesMax: 256 * MIB });
  const padding = vi.spyOn(RetainedLogs.prototype, "flushBatches");
  onTestFinished(() => padding.mockRestore());
  const stage = await storage.stage();
  let rows = 0;
  const receive = async (): Promise<void> => {
    for (const end = rows + 200; rows < end; rows += 1) {
      const key = new TextEncoder().encode(`key ${rows}`);
      await stage.write([{ op: "put", key, value: randomBytes(VALUE_BYTES) }]);
    }
    await eventually(() => expect(bytesOf(path, /\.log$/)).toBeLessThan(40 * MIB));
  };

  await receive();

  expect(padding).not.toHaveBeenCalledWith("log");

  await append(storage, [randomEntry(1)], { term: 1, vote: 1, commit: 0 });
  await receive();

  expect(padding).toHaveBeenCalledWith("log");
});

it("a volume is limited to its claim from the moment that it is told, over restarts, and grows with it", async () => {
  const { path, storage } = await openStore({ diskBytesMax: Infinity });
  const free = storage.space().freeBytes;

  storage.claimVolume(GIB);

  expect(storage.space()).toMatchObject({ volumeBytes: GIB, marginBytes: GIB / 8 });
  await eventually(() => expect(storage.space().freeBytes).toBeLessThan(GIB));
  await storage.close();
  const again = await RocksDbStorage.open({ ...OPTIONS, path });
  expect(again.space()).toMatchObject({ volumeBytes: GIB, marginBytes: GIB / 8 });
  expect(again.space().freeBytes).toBeLessThan(GIB);
  again.claimVolume(2 * GIB);
  const grown = Math.min(free, 1.5 * GIB);
  await eventually(() => expect(again.space().freeBytes).toBeGreaterThan(grown));
  await again.close();
});

it("a volume that holds more than its claim when that is first told goes on without it", async () => {
  const { path, storage } = await openStore({ diskBytesMax: Infinity });
  // Without bytes in it, the file takes nothing of the disk under the test.
  await writeFile(join(path, "ballast"), "");
  await truncate(join(path, "ballast"), GIB);
  await eventually(() => expect(storage.space().usedBytes).toBeGreaterThan(GIB));

  storage.claimVolume(GIB);

  expect(storage.space().volumeBytes).toBeGreaterThan(GIB);
  expect(storage.space().isShort).toBe(false);
});

it("what a snapshot replaces is off the disk soon, without a write after it, and what was staged in vain too", async () => {
  const { path, storage } = await openStore({ diskBytesMax: 1024 * MIB });
  for (let index = 1; index <= 160; index += 1) {
    await putRandom(storage, index);
  }
  await storage.compact(160);
  const before = bytesOf(path, /\.sst$/);
  expect(before).toBeGreaterThan(32 * MIB);
  const rows = (count: number): readonly KeyValueWrite[] =>
    Array.from({ length: count }, (_, at) => ({
      op: "put",
      key: new TextEncoder().encode(`key ${at}`),
      value: randomBytes(VALUE_BYTES),
    }));
  const inVain = await storage.stage();
  for (let round = 0; round < 10; round += 1) {
    await inVain.write(rows(10));
  }

  await inVain.discard();
  const staged = await storage.stage();
  await staged.write(rows(10));
  await storage.writeBatch({
    ...NOTHING,
    snapshot: {
      metadata: { index: 1000, term: 2, confState: CONF_STATE },
      memberBook: MEMBER_BOOK,
      generation: staged.generation,
    },
  });

  await eventually(() => {
    expect(bytesOf(path, /\.sst$/)).toBeLessThan(20 * MIB);
  });
  expect(storage.stateView().get(new TextEncoder().encode("key 3"))).toHaveLength(VALUE_BYTES);
  await append(storage, [{ ...randomEntry(1001), term: 2 }]);
  await apply(storage, 1001);
});

it("a snapshot that replaces less than the padding of a flush writes no padding", async () => {
  const { storage } = await openStore({ diskBytesMax: 8192 * MIB });
  const padding = vi.spyOn(RetainedLogs.prototype, "flushBatches");
  onTestFinished(() => padding.mockRestore());
  const install = async (index: number): Promise<void> => {
    const { generation } = await storage.stage();
    const metadata = { index, term: 2, confState: CONF_STATE };
    await storage.writeBatch({
      ...NOTHING,
      snapshot: { metadata, memberBook: MEMBER_BOOK, generation },
    });
  };

  await install(1000);
  await install(2000);
  await (await storage.stage()).discard();

  expect(padding).not.toHaveBeenCalled();
});

it("what is deleted is off the disk soon, also if somebody has read since and nothing is written", async () => {
  const { path, storage } = await openStore({ diskBytesMax: 1024 * MIB });
  for (let index = 1; index <= 160; index += 1) {
    await putRandom(storage, index);
  }
  await storage.compact(160);
  await append(storage, [randomEntry(161)], { term: 1, vote: 1, commit: 161 });
  await storage.apply({
    appliedIndex: 161,
    appliedTerm: 1,
    stateWrites: Array.from({ length: 160 }, (_, at) => ({
      op: "delete",
      key: new TextEncoder().encode(`key ${at + 1}`),
    })),
    confState: null,
    memberBook: null,
  });
  expect(bytesOf(path, /\.sst$/)).toBeGreaterThan(32 * MIB);

  storage.stateView().close();
  await storage.reclaim({ isAsked: true });

  // As a node calls it again and again.
  await eventually(async () => {
    await storage.reclaim();
    expect(bytesOf(path, /\.sst$/)).toBeLessThan(16 * MIB);
  });
});

it("frees nothing of a small store, since that would write more than all of it has", async () => {
  const { path, storage } = await openStore({ diskBytesMax: 1024 * MIB });
  await putRandom(storage, 1);
  await append(storage, [randomEntry(2)], { term: 1, vote: 1, commit: 2 });
  await storage.apply({
    appliedIndex: 2,
    appliedTerm: 1,
    stateWrites: [{ op: "delete", key: new TextEncoder().encode("key 1") }],
    confState: null,
    memberBook: null,
  });
  const before = bytesOf(path, /\.(sst|log)$/);

  await storage.reclaim({ isAsked: true });

  expect(bytesOf(path, /\.(sst|log)$/)).toBe(before);
});
