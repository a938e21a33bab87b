import { rm } from "node:fs/promises";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { initialClusterState } from "../../../src/core/members/initial-cluster-state.ts";
import type { KeyValueView, KeyValueWrite } from "../../../src/model/key-value.ts";
import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../../../src/storage/rocksdb-options.ts";
import { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { RocksDb } from "../../../src/storage/rocksdb/rocksdb-binding.ts";
import { DELETIONS_PER_SPAN } from "../../../src/storage/state/deleted-spans.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { eventually } from "../../support/eventually.ts";
import { Random } from "../../support/random.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const WRITES_PER_BATCH = 5000;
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

  private constructor(path: string) {
    this.#path = path;
  }

  static async create(): Promise<Store> {
    const store = new Store(await createTempFolder("tombstone-covers-"));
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
      memoryBudgetBytes: 128 * MIB,
    });
  }

  async reopen(): Promise<void> {
    await this.storage.close();
    await this.#open();
  }

  /** Applies the writes in batches, and lets the store reclaim after each, as a node does. */
  async write(op: "put" | "delete", keys: readonly number[]): Promise<void> {
    const { storage } = this;
    for (let from = 0; from < keys.length; from += WRITES_PER_BATCH) {
      const index = storage.lastIndex() + 1;
      const entry = { index, term: 1, type: "normal", data: VALUE, context: Buffer.of() } as const;
      const persisted = { hardState: null, snapshot: null, commitIndex: index, mustSync: false };
      await storage.writeBatch({ ...persisted, entries: [entry] });
      const stateWrites = keys
        .slice(from, from + WRITES_PER_BATCH)
        .map((number): KeyValueWrite => ({ op, key: keyOf(number), value: VALUE }));
      const applied = { appliedIndex: index, appliedTerm: 1, confState: null, memberBook: null };
      await storage.apply({ ...applied, stateWrites });
      await storage.reclaim();
    }
  }

  /** Lets a minute pass, in which the store examines all its spans again. */
  async idle(): Promise<void> {
    const now = performance.now.bind(performance);
    vi.spyOn(performance, "now").mockImplementation(() => now() + 60_000);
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
      // These include a sample, which is the first key of a span.
      const again = [deleted[DELETIONS_PER_SPAN - 1] ?? 0, deleted[100] ?? 0, deleted[6000] ?? 0];
      await store.write("put", again);
      await store.write("delete", deleted.slice(20_000));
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

    // An empty batch goes before each range tombstone.
    expect(writes.mock.calls.filter(([batch]) => batch.length === 0)).toHaveLength(33);
    expect(numbersIn(store.view())).toEqual(all.filter((key) => key % 100 === 0));
  });

  it("wait while the writer thread writes", async () => {
    const store = await Store.create();
    const { storage } = store;
    const reclaim = vi.spyOn(storage, "reclaim").mockResolvedValue();
    await store.write("delete", numbers(2 * DELETIONS_PER_SPAN));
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

  it("make the first read across many deleted rows cheap, although they were in memtables", async () => {
    const store = await Store.create();
    const count = 51 * DELETIONS_PER_SPAN;
    const opened = vi.spyOn(RocksDb.prototype, "write");
    await store.write("put", [count]);
    const db = opened.mock.contexts[0] as RocksDb;
    opened.mockRestore();
    const range = { column: "state", start: Buffer.of(), end: Buffer.of(0xff) } as const;
    // RocksDB is read directly, because a view would remember the run after its first read. Other
    // threads only ever add time, so the fastest read counts.
    const crossingMs = (): number =>
      Math.min(
        ...numbers(5).map(() => {
          const startedAtMs = performance.now();
          db.queryKeys(range);
          return performance.now() - startedAtMs;
        }),
      );
    const reclaim = vi.spyOn(store.storage, "reclaim").mockResolvedValue();
    await store.write("delete", numbers(count));
    const uncoveredMs = crossingMs();
    reclaim.mockRestore();

    await store.idle();

    expect(numbersIn(store.view())).toEqual([count]);
    await eventually(() => expect(crossingMs()).toBeLessThan(uncoveredMs / 4));
  });
});
