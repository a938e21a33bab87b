import { Buffer } from "node:buffer";
import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { BLOCK_KEYS, KeyCounts } from "../../../../src/state-machine/kv/counting/key-counts.ts";
import {
  LARGE_DELETION_KEYS_MAX,
  LargeDeletions,
} from "../../../../src/state-machine/kv/rows/large-deletions.ts";
import type { KvTxnCommand } from "../../../../src/state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../../../../src/state-machine/kv/commands/query.ts";
import { latestKey } from "../../../../src/state-machine/kv/rows/layout.ts";
import type { ScanRange } from "../../../../src/model/key-value.ts";
import { StoredKv } from "../../../support/stored-kv.ts";
import { ALL, KvDriver, put, remove } from "../../../support/kv-driver.ts";

const KEYS = 20 * BLOCK_KEYS;
/** What is read at the two ends of a range. */
const ROWS_READ_MAX = 4 * BLOCK_KEYS;

function name(number: number): string {
  return `k${String(number).padStart(6, "0")}`;
}

function putAll(): ReturnType<typeof put>[] {
  return Array.from({ length: KEYS }, (_, number) => put(name(number)));
}

describe("counted keys", () => {
  let kv: KvDriver;

  beforeEach(async () => {
    kv = new KvDriver();
    await kv.apply(...putAll());
    while (kv.machine.countKeys());
    kv.store.forget();
  });

  it("keep pace with writers of new keys: a step counts a block or more", async () => {
    const started = new KvDriver();
    await started.apply(...putAll());

    let steps = 0;
    while (started.machine.countKeys()) {
      steps += 1;
    }

    expect(steps).toBeLessThanOrEqual(KEYS / BLOCK_KEYS);
  });

  it.each([
    ["one record", { limit: 1 }, KEYS - 2, 1],
    ["a page", { limit: 100, sortOrder: "ascend" }, KEYS - 2, 100],
    ["their number alone", { countOnly: true }, KEYS - 2, 0],
  ] as const)("let a large range give %s without being read", (_, request, count, length) => {
    const bounds = { key: Buffer.from(name(1)), rangeEnd: Buffer.from(name(KEYS - 1)) };

    const found = kv.range({ ...bounds, ...request });

    expect(found).toMatchObject({ count, more: length > 0 });
    expect(found.kind === "range" && found.kvs).toHaveLength(length);
    expect(kv.store.rowsScanned).toBeLessThan(ROWS_READ_MAX);
  });

  it("read the keys at the ends of a range once, whatever comes and goes there", async () => {
    const bounds = { key: Buffer.from(name(7)), rangeEnd: Buffer.from(name(KEYS - 7)) };
    const first = kv.range({ ...bounds, limit: 1 });
    kv.store.forget();
    await kv.apply(
      put(`${name(9)}+`),
      put(`${name(2)}+`),
      remove(name(12)),
      remove(name(KEYS - 2)),
    );
    await kv.apply(put(name(KEYS)), put(name(11), "again"), put(`${name(KEYS - 9)}+`));
    const rowsByWrites = kv.store.rowsScanned;

    const next = kv.range({ ...bounds, limit: 1 });
    const narrower = kv.range({ ...bounds, key: Buffer.from(name(10)), limit: 1 });

    expect(first).toMatchObject({ count: KEYS - 14 });
    expect(next).toMatchObject({ count: KEYS - 14 + 1 });
    expect(narrower).toMatchObject({ count: KEYS - 14 + 1 - 4 });
    expect(kv.store.rowsScanned - rowsByWrites).toBeLessThanOrEqual(4);
  });

  it("read no more than the ends again where their keys are too long to be kept", async () => {
    const long = (number: number): string => `${name(number)}${"x".repeat(500)}`;
    const started = new KvDriver();
    await started.apply(...Array.from({ length: KEYS }, (_, number) => put(long(number))));
    while (started.machine.countKeys());
    const request = { key: Buffer.from(long(1)), rangeEnd: Buffer.from(long(KEYS)), limit: 1 };
    const first = started.range(request);
    started.store.forget();

    const next = started.range(request);

    expect(first).toMatchObject({ count: KEYS - 1 });
    expect(next).toEqual(first);
    expect(started.store.rowsScanned).toBeLessThanOrEqual(BLOCK_KEYS);
  });

  it("do not scan a deleted range to list or count its neighbours", async () => {
    await kv.apply(put("a/1"), put("z/1"));
    const deleted = { key: Buffer.from("k"), rangeEnd: Buffer.from("l") };
    const counted = { revision: kv.machine.revision(), keys: KEYS };
    await kv.done({ type: "deleteLargeRange", ...deleted, counted });
    while (!kv.machine.compaction().isSwept) {
      await kv.done({ type: "sweep" });
    }
    while (kv.machine.countKeys());
    const middle = latestKey(Buffer.from(name(KEYS / 2)));
    const open = kv.store.view.bind(kv.store);
    const crossings: ScanRange[] = [];
    kv.store.view = () => {
      const view = open();
      const scan: typeof view.scan = (range) => {
        const endsAfter = range.end === null || middle.compare(range.end) < 0;
        crossings.push(...(endsAfter && middle.compare(range.start) >= 0 ? [range] : []));
        return view.scan(range);
      };
      return { ...view, scan };
    };

    for (const prefix of ["a", "z", "a", "z"]) {
      const bounds = { key: Buffer.from(`${prefix}/`), rangeEnd: Buffer.from(`${prefix}0`) };
      expect(kv.shown(bounds)).toHaveLength(1);
      expect(kv.range({ ...bounds, countOnly: true })).toMatchObject({ count: 1 });
    }

    expect(crossings).toEqual([]);
  });

  it("stay right while keys come and go between the questions", async () => {
    const number = fc.integer({ min: 0, max: KEYS + 5 });
    const keys = new Set(Array.from({ length: KEYS }, (_, at) => name(at)));
    const steps = fc.sample(fc.tuple(number, number, fc.boolean()), { seed: 7, numRuns: 100 });
    for (const [changed, other, isPut] of steps) {
      // Close to the ends, where keys are told apart.
      const near = name(Math.max(0, changed - (other % 3)));
      await kv.apply(isPut ? put(near) : remove(near));
      keys[isPut ? "add" : "delete"](near);
      const [first, last] = [name(Math.min(changed, other)), name(Math.max(changed, other))];

      const found = kv.range({
        key: Buffer.from(first),
        rangeEnd: Buffer.from(`${last}+`),
        countOnly: true,
      });

      const count = [...keys].filter((key) => key >= first && key <= last).length;
      expect(found).toMatchObject({ count });
    }
  });

  it("serve the next pages at the revision of the first one", async () => {
    const revision = kv.machine.revision();
    await kv.apply(put("new"), remove(name(7)), put(name(8), "again"), remove("new"), put("k"));
    kv.store.forget();

    const next = kv.range({ key: Buffer.from(name(5)), revision, limit: 3 });

    expect(next).toMatchObject({ count: KEYS - 5, more: true });
    expect(kv.store.rowsScanned).toBeLessThan(ROWS_READ_MAX);
  });

  it("let a transaction pay for what it reads, unless an older release wrote its entry", async () => {
    const request = { ...KV_RANGE_DEFAULTS, ...ALL, limit: 1 };
    const reads = Array.from({ length: 120 }, () => ({ type: "range", request }) as const);
    const txn = { type: "txn", compares: [], success: reads, failure: [] } as const;

    const read = await kv.machine.readTxnInTurns(txn, { signal: new AbortController().signal });
    const writes = { ...txn, success: [...reads, put("z")] };
    const [older, newer] = await kv.apply(writes, { ...writes, paysForReadKeys: true });

    expect(read).toMatchObject({ type: "txn", succeeded: true });
    expect(older).toMatchObject({ kind: "rejected", code: "RESOURCE_EXHAUSTED" });
    expect(newer?.kind).toBe("applied");
  });

  it("are free for an entry only at the latest revision, else members might have to read them", async () => {
    const before = { ...KV_RANGE_DEFAULTS, ...ALL, limit: 1, revision: kv.machine.revision() - 1 };
    const reads = Array.from({ length: 12 }, () => ({ type: "range", request: before }) as const);
    const txn = { type: "txn", compares: [], success: [...reads, put("z")], failure: [] } as const;

    const [result] = await kv.apply({ ...txn, paysForReadKeys: true });

    expect(result).toMatchObject({ kind: "rejected", code: "RESOURCE_EXHAUSTED" });
  });

  it("are read by one transaction, not by each, where the node has only started", async () => {
    const started = new KvDriver();
    await started.apply(...putAll());
    const bounds = { key: Buffer.from(name(9)), rangeEnd: Buffer.from(name(KEYS - 9)) };
    const request = { ...KV_RANGE_DEFAULTS, ...bounds, limit: 1 };
    const read = { type: "range", request } as const;
    const txn = { type: "txn", compares: [], success: [read], failure: [] } as const;
    const costs: number[] = [];

    for (const key of ["k", "l", "m"]) {
      started.store.forget();
      const writes = { ...txn, success: [put(key), read, read], paysForReadKeys: true } as const;
      expect(await started.done(writes)).toMatchObject({
        results: [{}, { range: { count: KEYS - 18 } }, { range: { count: KEYS - 18 } }],
      });
      costs.push(started.store.rowsScanned);
    }

    expect(costs[0]).toBeGreaterThan(KEYS / 2);
    expect(Math.max(...costs.slice(1))).toBeLessThan(ROWS_READ_MAX);
    // What the transactions did not concern is still to be counted.
    expect(started.machine.countKeys()).toBe(true);
  });

  it.each([{}, { paysForReadKeys: true } as const])(
    "are right while those of a large lease are still to be deleted, and some are put again: %j",
    async (form) => {
      const leased = new KvDriver();
      await leased.done({ type: "leaseGrant", id: 5, ttl: 60 });
      const keys = Array.from({ length: LARGE_DELETION_KEYS_MAX + 500 }, (_, at) => name(at));
      await leased.apply(put("other"), ...keys.map((key) => put(key, "", { lease: 5 })));
      await leased.done({ type: "leaseRevoke", id: 5 });
      const last = keys.at(-1) ?? "";
      const request = { ...KV_RANGE_DEFAULTS, ...ALL, countOnly: true };
      const count = { type: "range", request } as const;
      const success = [put(last), count, put("new"), count] as const;
      const txn: KvTxnCommand = { type: "txn", compares: [], success, failure: [], ...form };

      const result = await leased.done(txn);

      expect(leased.machine.compaction().isSwept).toBe(false);
      expect(result).toMatchObject({
        results: [{}, { range: { count: 2 } }, {}, { range: { count: 3 } }],
      });
    },
  );

  it("cost a transaction the same, however many of its keys are in the same batch", async () => {
    const other = new KvDriver();
    // The first key has revision 2. So this reads 900 keys until it has two.
    const request = { ...KV_RANGE_DEFAULTS, ...ALL, limit: 1, minModRevision: 900 };
    const reads = (count: number) =>
      ({
        type: "txn",
        compares: [],
        success: Array.from({ length: count }, () => ({ type: "range", request }) as const),
        failure: [],
        paysForReadKeys: true,
      }) as const;

    const apart = await kv.apply(reads(111), reads(112));
    const together = await other.apply(...putAll(), reads(111), reads(112));

    expect(apart.map(({ kind }) => kind)).toEqual(["applied", "rejected"]);
    expect(together.slice(-2)).toEqual(apart);
  });

  it("forget blocks that have become small", async () => {
    const { store } = kv;
    const view = store.view();
    const state = { view, deletions: LargeDeletions.NONE };
    let counts: KeyCounts = KeyCounts.NONE;
    for (
      let next: KeyCounts | null = counts;
      next !== null;
      next = counts.countNext(state, BLOCK_KEYS)
    ) {
      counts = next;
    }
    const gone = Array.from({ length: KEYS }, (_, number) => [name(number), -1] as const);

    const merged = counts.with(gone).countNext(state, BLOCK_KEYS);

    expect(merged?.within({ start: Buffer.of(), end: null })).toEqual({ counted: 0, left: [] });
    expect(merged?.countNext(state, BLOCK_KEYS)).toBeNull();
    view.close();
  });
});

describe("counted keys on RocksDB", () => {
  let kv: StoredKv;

  beforeEach(async () => {
    kv = await StoredKv.create();
  });

  afterEach(async () => {
    await kv.close();
  });

  it("stay right while keys come and go between the steps", async () => {
    await kv.apply(...putAll());
    const live = new Set(Array.from({ length: KEYS }, (_, number) => number));
    const { signal } = new AbortController();
    for (let round = 0; round < 60; round += 1) {
      kv.machine.countKeys();
      const from = (round * 7919) % KEYS;
      const count = { ...KV_RANGE_DEFAULTS, key: Buffer.from(name(from)), countOnly: true };
      const rangeEnd = Buffer.from(name(from + 3000));
      const early = kv.machine.rangeInTurns({ ...count, rangeEnd }, { signal });
      const expected = [...live].filter((number) => number >= from && number < from + 3000).length;

      await kv.apply(remove(name(from), name(from + 50)), put(name(KEYS + round)));

      expect(await early).toMatchObject({ count: expected });
      for (let number = from; number < from + 50; number += 1) {
        live.delete(number);
      }
      live.add(KEYS + round);
      const all = kv.machine.range({ ...count, ...ALL });
      expect(all).toMatchObject({ count: live.size });
    }
    expect(kv.machine.countKeys()).toBe(false);
  });
});
