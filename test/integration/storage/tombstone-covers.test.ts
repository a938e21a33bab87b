import { readdirSync } from "node:fs";
import { rm } from "node:fs/promises";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { initialClusterState } from "../../../src/core/members/initial-cluster-state.ts";
import type { KeyValueView, KeyValueWrite } from "../../../src/model/key-value.ts";
import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../../../src/storage/rocksdb-options.ts";
import { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import * as memoryBudget from "../../../src/storage/rocksdb/memory-budget.ts";
import { MEMTABLES_PER_COLUMN, RocksDb } from "../../../src/storage/rocksdb/rocksdb-binding.ts";
import { SpaceWatch } from "../../../src/storage/space/space-watch.ts";
import { DELETIONS_PER_SPAN } from "../../../src/storage/state/deleted-spans.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { Random } from "../../support/random.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const WRITES_PER_BATCH = 5000;
const MEMTABLE_BYTES = 16 * MIB;
const VALUE = Buffer.from("v");

afterEach(() => {
  vi.restoreAllMocks();
});

function keyOf(number: number): Buffer {
  return Buffer.from(String(1_000_000 + number));
}

function numbers(count: number): number[] {
  return Array.from({ length: count }, (_, at) => at);
}

function numbersIn(view: KeyValueView, { reverse = false } = {}): readonly number[] {
  const rows = view.scan({ start: Buffer.of(), end: null, limit: Infinity, reverse });
  return rows.map(({ key }) => Number(Buffer.from(key).toString()) - 1_000_000);
}

/** A store whose memtables are so large that RocksDB would not flush them by itself. */
class Store {
  storage!: RocksDbStorage;
  readonly #path: string;
  #nowMs = 0;

  private constructor(path: string) {
    this.#path = path;
  }

  static async create(memtableBytes = MEMTABLE_BYTES): Promise<Store> {
    const memory = { memtableBytes: MEMTABLES_PER_COLUMN * memtableBytes, cacheBytes: MIB };
    const columns = { default: memory, log: memory, state: memory };
    vi.spyOn(memoryBudget, "shareMemory").mockReturnValue(columns);
    const store = new Store(await createTempFolder("tombstone-covers-"));
    vi.spyOn(performance, "now").mockImplementation(() => store.#nowMs);
    await store.#open();
    onTestFinished(async () => {
      await store.storage.close();
      await rm(store.#path, { recursive: true, force: true });
    });
    const { storeId } = store.storage.identity();
    const initial = initialClusterState({ nodeId: 1, address: "h:1", storeId });
    await store.storage.assign({ clusterId: "c1", nodeId: 1, initial });
    return store;
  }

  async #open(): Promise<void> {
    this.storage = await RocksDbStorage.open({
      ...DEFAULT_ROCKSDB_STORAGE_OPTIONS,
      path: this.#path,
    });
  }

  async reopen(): Promise<void> {
    await this.storage.close();
    await this.#open();
  }

  /** Applies the writes in batches, and lets the store reclaim after each, as a node does. */
  async write(op: "put" | "delete", keys: readonly number[], value = VALUE): Promise<void> {
    const { storage } = this;
    for (let from = 0; from < keys.length; from += WRITES_PER_BATCH) {
      const index = storage.lastIndex() + 1;
      const entry = { index, term: 1, type: "normal", data: VALUE, context: Buffer.of() } as const;
      const persisted = { hardState: null, snapshot: null, commitIndex: index, mustSync: false };
      await storage.writeBatch({ ...persisted, entries: [entry] });
      const stateWrites = keys
        .slice(from, from + WRITES_PER_BATCH)
        .map((number): KeyValueWrite => ({ op, key: keyOf(number), value }));
      const applied = { appliedIndex: index, appliedTerm: 1, confState: null, memberBook: null };
      await storage.apply({ ...applied, stateWrites });
      await storage.reclaim();
    }
  }

  /** Fills the memtable with ordinary writes, outside the keys of the tests. */
  async fillMemtable(): Promise<void> {
    await this.write("put", [8_000_000], Buffer.alloc(1.25 * MEMTABLE_BYTES));
    await this.write("delete", [8_000_000]);
  }

  /** Counts the files of the write-ahead log. RocksDB begins one whenever it seals a memtable. */
  logFiles(): number {
    const names = readdirSync(this.#path, { recursive: true, encoding: "utf8" });
    return names.filter((name) => name.endsWith(".log")).length;
  }

  /** Lets a minute pass, in which the store examines all its spans again. */
  async idle(): Promise<void> {
    this.#nowMs += 60_000;
    for (let turn = 0; turn < 100; turn += 1) {
      await this.storage.reclaim();
    }
  }

  view(): KeyValueView {
    const view = this.storage.stateView();
    onTestFinished(() => view.close());
    return view;
  }
}

function shuffled(keys: readonly number[]): readonly number[] {
  const random = new Random(1);
  const ranked = keys.map((key) => ({ key, rank: random.unit() }));
  return ranked.sort((left, right) => left.rank - right.rank).map(({ key }) => key);
}

/** Returns a function that lists the sizes of the padding written since this call. */
function watchPadding(): () => readonly number[] {
  const wrote = vi.spyOn(SpaceWatch.prototype, "wrote");
  return () => wrote.mock.calls.map(([bytes]) => bytes).filter((bytes) => bytes > MIB);
}

const ORDERS = {
  ascending: (keys: readonly number[]) => keys,
  descending: (keys: readonly number[]) => keys.toReversed(),
  random: shuffled,
};

describe("the covers of tombstones", () => {
  it.each(["ascending", "descending", "random"] as const)(
    "hide no row if keys are deleted in %s order",
    async (order) => {
      const store = await Store.create();
      const all = numbers(8 * DELETIONS_PER_SPAN);
      // The rows that stay are single ones, neighbours, and a dense block.
      const stays = (key: number): boolean => key % 400 < 2 || (key > 9000 && key < 9100);
      const deleted = ORDERS[order](all.filter((key) => !stays(key)));
      const covers = vi.spyOn(RocksDb.prototype, "coverGaps");
      await store.write("put", all);
      const before = store.view();

      await store.write("delete", deleted.slice(0, 20_000));
      await store.fillMemtable();
      // These include a sample, which is the first key of a span.
      const again = [deleted[DELETIONS_PER_SPAN - 1] ?? 0, deleted[100] ?? 0, deleted[6000] ?? 0];
      await store.write("put", again);
      await store.write("delete", deleted.slice(20_000));
      await store.fillMemtable();
      await store.idle();

      expect(covers.mock.results.filter(({ value }) => value === "whole").length).toBeGreaterThan(
        2,
      );
      const expected = all.filter((key) => stays(key) || again.includes(key));
      expect(numbersIn(store.view())).toEqual(expected);
      expect(numbersIn(store.view(), { reverse: true })).toEqual(expected.toReversed());
      expect(numbersIn(before)).toEqual(all);
      await store.reopen();
      expect(numbersIn(store.view())).toEqual(expected);
    },
  );

  it("hide no row of a span that was very slow to read", async () => {
    const store = await Store.create();
    const all = numbers(4 * DELETIONS_PER_SPAN);
    await store.write("put", all);
    let nowMs = 0;
    vi.spyOn(performance, "now").mockImplementation(() => nowMs);
    const queryKeys = vi.spyOn(RocksDb.prototype, "queryKeys");
    queryKeys.mockImplementationOnce(function (this: RocksDb, ...parameters) {
      nowMs += 1000;
      return this.queryKeys(...parameters);
    });
    const writes = vi.spyOn(RocksDb.prototype, "write");

    await store.write(
      "delete",
      all.filter((key) => key % 100 !== 0),
    );

    await store.fillMemtable();

    // An empty batch goes before each range tombstone.
    expect(writes.mock.calls.filter(([batch]) => batch.length === 0)).toHaveLength(33);
    expect(numbersIn(store.view())).toEqual(all.filter((key) => key % 100 === 0));
  });

  it("wait while the writer thread writes", async () => {
    const store = await Store.create();
    const { storage } = store;
    const reclaim = vi.spyOn(storage, "reclaim").mockResolvedValue();
    await store.write("delete", numbers(2 * DELETIONS_PER_SPAN));
    await store.fillMemtable();
    reclaim.mockRestore();
    const covers = vi.spyOn(RocksDb.prototype, "coverGaps");
    const stage = await storage.stage();

    const writing = stage.write([{ op: "put", key: keyOf(0), value: Buffer.alloc(2 * MIB) }]);
    await storage.reclaim();
    expect(covers).not.toHaveBeenCalled();
    await writing;
    await storage.reclaim();

    expect(covers).toHaveReturnedWith("whole");
  });

  it.each([
    ["many keys", numbers(3 * DELETIONS_PER_SPAN)],
    ["many versions of a few keys", numbers(3 * DELETIONS_PER_SPAN).map((key) => key % 20)],
  ])("stay out of the memtable that has the tombstones of %s", async (_, keys) => {
    const store = await Store.create();
    const covers = vi.spyOn(RocksDb.prototype, "coverGaps");

    await store.write("delete", keys);
    await store.idle();
    expect(covers).not.toHaveBeenCalled();
    await store.fillMemtable();

    expect(covers.mock.results.map(({ value }) => value)).toEqual(["whole", "whole"]);
  });

  it("wait again if a span loses its last rows later", async () => {
    const store = await Store.create();
    const covers = vi.spyOn(RocksDb.prototype, "coverGaps");
    const late = numbers(1000).map((key) => DELETIONS_PER_SPAN + key);
    await store.write("delete", numbers(2 * DELETIONS_PER_SPAN));
    await store.write("put", late);
    await store.fillMemtable();

    await store.write("delete", late);
    await store.idle();
    expect(covers).not.toHaveReturnedWith("whole");
    await store.fillMemtable();

    expect(covers).toHaveReturnedWith("whole");
  });

  it.each(["ascending", "random"] as const)(
    "seal the memtable in small steps after many deletions in %s order",
    async (order) => {
      const store = await Store.create();
      const reclaim = vi.spyOn(store.storage, "reclaim").mockResolvedValue();
      await store.write("delete", ORDERS[order](numbers(51 * DELETIONS_PER_SPAN)));
      reclaim.mockRestore();
      const [padding, filesBefore] = [watchPadding(), store.logFiles()];
      const reads = vi.spyOn(RocksDb.prototype, "queryKeys");
      const covers = vi.spyOn(RocksDb.prototype, "coverGaps");
      covers.mockImplementationOnce(function (this: RocksDb, ...parameters) {
        expect(store.logFiles()).toBeGreaterThan(filesBefore);
        return this.coverGaps(...parameters);
      });

      await store.idle();

      expect(covers).not.toHaveReturnedWith("none");
      expect(reads).toHaveBeenCalledTimes(50);
      expect(covers.mock.calls.length).toBeGreaterThanOrEqual(50);
      expect(padding().map((bytes) => Math.round(bytes / MIB))).toEqual(numbers(9).fill(2));
    },
  );

  it("write no padding into a large memtable for the same deletions", async () => {
    const store = await Store.create(48 * MIB);
    const padding = watchPadding();

    await store.write("delete", numbers(51 * DELETIONS_PER_SPAN));
    await store.idle();

    expect(padding()).toEqual([]);
  });
});
