import { rm } from "node:fs/promises";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { MemoryStateStore } from "../../../src/state-machine/memory-state-store.ts";
import { FrozenRows } from "../../../src/storage/state/frozen-rows.ts";
import { rowKey, rowRange } from "../../../src/storage/key-layout.ts";
import {
  MEMORY_BUDGET_BYTES_MIN,
  shareMemory,
} from "../../../src/storage/rocksdb/memory-budget.ts";
import {
  RocksDb,
  RocksDbCursor,
  type WriteOperation,
} from "../../../src/storage/rocksdb/rocksdb-binding.ts";
import { createStore } from "../../../src/storage/startup/rocksdb-recovery.ts";
import { WorkerBatchWriter } from "../../../src/storage/writer/worker-batch-writer.ts";
import type {
  KeyValue,
  KeyValueView,
  KeyValueWrite,
  ScanRange,
} from "../../../src/model/key-value.ts";
import { Random } from "../../support/random.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

/** Few different bytes give many keys that are prefixes or direct neighbours of each other. */
const KEY_BYTES = [0, 1, 2, 0xfe, 0xff];

let path: string;
let db: RocksDb;
let generation: number;

beforeEach(async () => {
  path = await createTempFolder("frozen-rows-");
  const columns = shareMemory(MEMORY_BUDGET_BYTES_MIN, { volumeBytes: 2 ** 30 });
  db = await RocksDb.open({ path, columns });
  generation = createStore(db).log.generation;
});

afterEach(async () => {
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
  await db.close();
  await rm(path, { recursive: true, force: true });
});

function operationsOf(writes: readonly KeyValueWrite[]): readonly WriteOperation[] {
  return writes.map((write) => ({
    column: "state",
    key: rowKey(generation, write.key),
    value: write.op === "put" ? write.value : null,
  }));
}

function write(...writes: readonly KeyValueWrite[]): void {
  db.write(operationsOf(writes), { sync: false });
}

function put(key: string, value = "v"): KeyValueWrite {
  return { op: "put", key: Buffer.from(key), value: Buffer.from(value) };
}

function freeze(): FrozenRows {
  return new FrozenRows({ generation }, { db });
}

function hex(bytes: Uint8Array | null): string | null {
  return bytes === null ? null : Buffer.from(bytes).toString("hex");
}

function shown(rows: readonly KeyValue[]): string {
  return rows.map(({ key, value }) => `${hex(key)}=${hex(value)}`).join();
}

function keysOf(rows: FrozenRows, range: Partial<ScanRange> = {}): readonly string[] {
  return rows
    .scan({ start: Buffer.of(), end: null, limit: 100, ...range }, (key, value) => ({ key, value }))
    .map(({ key }) => Buffer.from(key).toString());
}

/**
 * With this clock, the given share of all reads seems slow, so that runs of tombstones are found
 * everywhere.
 */
function slowDownReads(random: Random, percent: number): void {
  let nowMs = 0;
  const now = (): number => {
    nowMs += random.chance(percent) ? random.pick([3, 3, 3, 200]) : 0;
    return nowMs;
  };
  vi.stubGlobal("performance", { now });
}

function randomKey(random: Random): Buffer {
  return Buffer.from(Array.from({ length: random.between(0, 4) }, () => random.pick(KEY_BYTES)));
}

function randomRange(random: Random): ScanRange {
  const start = randomKey(random);
  const afterPrefix = Buffer.from(start.map((byte, at) => byte + Number(at === start.length - 1)));
  return {
    start,
    end: random.pick([null, randomKey(random), afterPrefix, Buffer.concat([start, Buffer.of(0)])]),
    limit: random.pick([1, 1, 2, 17, 1000]),
    reverse: random.chance(40),
  };
}

/** Puts or deletes single keys, or deletes a whole range of the keys in `view`. */
function randomBatch(random: Random, view: KeyValueView): readonly KeyValueWrite[] {
  if (random.chance(10)) {
    return view.scan(randomRange(random)).map(({ key }) => ({ op: "delete", key }));
  }
  return Array.from({ length: random.pick([1, 1, 3, 3, 20, 600]) }, () =>
    random.chance(75)
      ? { op: "put", key: randomKey(random), value: Buffer.of(random.below(256)) }
      : { op: "delete", key: randomKey(random) },
  );
}

function expectSameReads(random: Random, rows: FrozenRows, model: KeyValueView): void {
  const key = randomKey(random);
  expect(hex(rows.get(key))).toBe(hex(model.get(key)));
  const range = randomRange(random);
  expect(shown(rows.scan(range, (key, value) => ({ key, value })))).toBe(shown(model.scan(range)));
}

describe("frozen rows", () => {
  it.each([0, 5, 60])(
    "equal a view of the in-memory store under random writes, if %i percent of reads are slow",
    (percent) => {
      const random = new Random(percent + 1);
      slowDownReads(random.fork("clock"), percent);
      const store = new MemoryStateStore();
      const views: { readonly rows: FrozenRows; readonly model: KeyValueView }[] = [];
      for (let step = 0; step < 120; step += 1) {
        const writes = randomBatch(random, store.view());
        write(...writes);
        store.commit({ writes }, step);
        views.push({ rows: freeze(), model: store.view() });
        for (const { rows, model } of [...views, ...views.slice(-2)]) {
          expectSameReads(random, rows, model);
        }
        if (views.length > 4) {
          views.splice(random.below(views.length), 1)[0]?.rows.close();
        }
      }
    },
  );

  it("never show what the writer thread writes while they are read", async () => {
    const writer = await WorkerBatchWriter.start({ db, path });
    const random = new Random(7);
    const store = new MemoryStateStore();
    const stepKey = Buffer.from("step");
    try {
      for (let step = 0; step < 60; step += 1) {
        const [rows, before] = [freeze(), store.view()];
        const value = Buffer.of(step);
        const writes = [
          ...randomBatch(random, before),
          { op: "put", key: stepKey, value } as const,
        ];
        store.commit({ writes }, step);
        // A synced write goes to the other thread as long as the writer knows no log file.
        writer.releaseFiles();
        const written = writer.write(operationsOf(writes), { sync: true });
        for (let round = 0; round < 4; round += 1) {
          expectSameReads(random, rows, before);
          // This view is opened at an unknown moment of the write, and must have all or none of it.
          const racing = freeze();
          const isAfter = hex(racing.get(stepKey)) === hex(value);
          expectSameReads(random, racing, isAfter ? store.view() : before);
          racing.close();
        }
        await written;
        expectSameReads(random, rows, before);
        rows.close();
      }
    } finally {
      await writer.close();
    }
  });

  it("ignore a write that arrives between the check of the journal and the read", () => {
    write(put("a", "old"), put("b/1"));
    const rows = freeze();
    const [get, openCursor] = [db.get.bind(db), db.openCursor.bind(db)];
    vi.spyOn(db, "get").mockImplementationOnce((...parameters) => {
      write(put("a", "new"));
      return get(...parameters);
    });
    vi.spyOn(db, "openCursor").mockImplementationOnce((...parameters) => {
      write(put("b/2"));
      return openCursor(...parameters);
    });

    expect(rows.get(Buffer.from("a"))).toEqual(Buffer.from("old"));
    const range = { start: Buffer.from("b/"), end: Buffer.from("b0"), reverse: true };
    expect(keysOf(rows, range)).toEqual(["b/1"]);
    expect(keysOf(freeze(), range)).toEqual(["b/2", "b/1"]);
  });

  it("keep their rows when the whole generation is deleted", () => {
    write(put("a"), put("b"));
    const rows = freeze();
    db.deleteRange({ column: "state", ...rowRange(generation) });

    expect(rows.get(Buffer.from("a"))).toEqual(Buffer.from("v"));
    expect(keysOf(rows, { reverse: true })).toEqual(["b", "a"]);
  });

  it("find a key that was put into a run of tombstones, even if the journal has lost that put", () => {
    slowDownReads(new Random(1), 100);
    write(put("a"), put("z"));
    expect(keysOf(freeze())).toEqual(["a", "z"]);
    expect(db.tombstoneRuns.current().all).not.toEqual([]);

    const long = put("z".repeat(100_000));
    write(put("m"), ...Array.from({ length: 10 }, () => long), { op: "delete", key: long.key });

    expect(keysOf(freeze())).toEqual(["a", "m", "z"]);
  });

  it("do not cross new tombstones even once, unless the wanted range has changed", () => {
    const deleted = Array.from({ length: 100 }, (_, at) => put(`b/${at}`));
    write(put("a/1"), ...deleted);
    write(...deleted.map(({ key }) => ({ op: "delete", key }) as const));
    const rows = freeze();
    write(put("c/1"));
    const seek = vi.spyOn(RocksDbCursor.prototype, "seek");
    const openCursor = vi.spyOn(db, "openCursor");
    slowDownReads(new Random(1), 0);

    expect(rows.get(Buffer.from("a/2"))).toBeNull();
    expect(keysOf(rows, { start: Buffer.from("a/"), end: Buffer.from("a0") })).toEqual(["a/1"]);
    expect(seek).not.toHaveBeenCalled();
    expect(openCursor.mock.calls.map(([{ end }]) => end)).toEqual([
      rowKey(generation, Buffer.from("a0")),
    ]);
  });

  it("refuse to be read once they are closed", () => {
    const rows = freeze();
    rows.close();

    expect(() => rows.get(Buffer.from("a"))).toThrow(/closed/);
    expect(() => keysOf(rows, { reverse: true })).toThrow(/closed/);
  });
});
