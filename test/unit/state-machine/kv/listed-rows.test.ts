import { describe, expect, it, vi } from "vitest";
import {
  KV_RANGE_DEFAULTS,
  type KvRangeRequest,
} from "../../../../src/state-machine/kv/commands/query.ts";
import * as packedRows from "../../../../src/state-machine/kv/reading/packed-rows.ts";
import type { OpenRange } from "../../../../src/state-machine/kv/reading/range.ts";
import { encodeRecord } from "../../../../src/state-machine/kv/rows/stored-record.ts";
import { MemoryStateStage } from "../../../../src/state-machine/memory-state-store.ts";
import { Loans } from "../../../../src/utils/loans.ts";
import { ALL, KvDriver, put, remove, show } from "../../../support/kv-driver.ts";

const KEYS = 1500;
const { signal } = new AbortController();

const keyAt = (number: number): string => `k${String(number).padStart(4, "0")}`;

/** A store whose long ranges may borrow `unused` bytes. */
class Lists {
  unused = 1 << 20;
  readonly loans = new Loans({ unused: () => this.unused });
  readonly kv = new KvDriver({ mayStoreOnce: () => true });

  static async filled(keys = KEYS, value = "v"): Promise<Lists> {
    const lists = new Lists();
    await lists.kv.apply(...Array.from({ length: keys }, (_, at) => put(keyAt(at), value)));
    while (lists.kv.machine.countKeys());
    return lists;
  }

  async open(options: Partial<KvRangeRequest>): Promise<OpenRange> {
    const request = { ...KV_RANGE_DEFAULTS, ...ALL, ...options };
    return await this.kv.machine.openRange(request, { signal, loans: this.loans });
  }

  /** Makes both passes of a response, checks their results, and returns the rows scanned. */
  async check(options: Partial<KvRangeRequest> = {}, pause?: () => Promise<void>): Promise<number> {
    const expected = this.kv.shown(options);
    this.kv.store.forget();
    const range = await this.open(options);
    const shown: string[] = [];
    let headCount = 0;
    for await (const heads of range.heads(options.limit ?? 0)) {
      headCount += heads.length;
      await pause?.();
    }
    for await (const page of range.pages(options.limit ?? 0)) {
      shown.push(...page.map(show));
      await pause?.();
    }
    range.close();
    expect(shown.join("\n")).toBe(expected.join("\n"));
    expect(headCount).toBe(expected.length);
    return this.kv.store.rowsScanned;
  }
}

describe("a long range", () => {
  it("scans each row once, and none when it is listed again", async () => {
    const lists = await Lists.filled();

    expect(await lists.check()).toBe(KEYS);
    expect(await lists.check()).toBe(0);
  });

  it("scans only the changes and the page with a changed key after a write", async () => {
    const lists = await Lists.filled();
    await lists.check();
    await lists.kv.apply(put(keyAt(700), "new"), remove(keyAt(701)));

    expect(await lists.check()).toBe(2 + 255);
  });

  it("frees the memory of a dropped page at once, while a list still has its rows", async () => {
    const lists = await Lists.filled();
    using packing = vi.spyOn(packedRows, "packRows");
    await lists.check();
    const sizes = (): number[] =>
      packing.mock.results.map(({ value }) => (value as Uint8Array).buffer.byteLength);
    const range = await lists.open({});
    const records = [];
    for await (const page of range.pages(0)) {
      records.push(...page);
    }
    range.close();
    expect(sizes().filter((bytes) => bytes > 0)).toHaveLength(6);

    lists.unused = 0;
    lists.loans.recall();

    expect(sizes()).toEqual([0, 0, 0, 0, 0, 0]);
    expect(records.map(show)).toEqual(lists.kv.shown({}));
  });

  it("keeps its beginning if it does not fit into the unused memory", async () => {
    const lists = await Lists.filled();
    lists.unused = 20_000;
    await lists.check();

    expect(await lists.check()).toBe(2 * (KEYS - 3 * 256));
    expect(lists.loans.lent).toBeLessThanOrEqual(lists.unused);
  });

  it("does not read the values beyond its limit, nor any for keys alone", async () => {
    const lists = await Lists.filled(50, "v".repeat(4000));

    await lists.check({ key: Buffer.from("k"), limit: 10 });
    expect(lists.kv.store.gets).toBe(10);
    await lists.check({ key: Buffer.from("k"), limit: 10, keysOnly: true });
    expect(lists.kv.store.gets).toBe(0);
  });

  it("shows a change that an earlier list of a part of the same page did not cover", async () => {
    const lists = await Lists.filled();
    await lists.check();
    await lists.kv.apply(put(keyAt(1), "new"));

    await lists.check({ key: Buffer.from(keyAt(100)) });
    await lists.check();
  });

  it("shows a deletion whose change was compacted", async () => {
    const lists = await Lists.filled(600);
    const { kv } = lists;
    await lists.check();
    await kv.apply(remove(keyAt(7)), put("later"));
    await kv.done({ type: "compact", revision: kv.machine.revision() });
    while (!kv.machine.compaction().isSwept) {
      await kv.done({ type: "sweep" });
    }

    await lists.check();
  });

  it("shows a large deletion whose changes are not written yet", async () => {
    const lists = await Lists.filled();
    await lists.check();
    const counted = { revision: lists.kv.machine.revision(), keys: KEYS };
    await lists.kv.done({ type: "deleteLargeRange", ...ALL, counted });

    await lists.check();
  });

  it("shows an installed snapshot, even before the state machine is told of it", async () => {
    const [lists, other] = [await Lists.filled(300), await Lists.filled(300, "other")];
    const { machine, store, index } = lists.kv;
    await lists.check();
    const stage = new MemoryStateStage();
    await machine.applySnapshot(
      other.kv.machine.createSnapshot({ chunkBytesMax: 1 << 20, signal }),
      stage,
    );

    store.inner.install(stage, index + 1);
    await lists.check();
    machine.installed(index + 1);
    expect(lists.loans.lent).toBe(0);
    await lists.check();
  });

  it("does not cache a large record that has no reference, since its value may be unread", () => {
    const value = Buffer.alloc(4000);
    const record = encodeRecord({ modRevision: 2, createRevision: 2, version: 1, lease: 0, value });

    expect(packedRows.packedBytes([{ key: Buffer.from("k"), record }])).toBeNull();
  });

  it.each([1, 2, 3])(
    "stays correct amid writes, other lists and recalls: seed %i",
    async (seed) => {
      let state = seed;
      const below = (max: number): number => {
        state = (state * 48_271) % 0x7fff_ffff;
        return state % max;
      };
      const lists = await Lists.filled();
      const { kv } = lists;
      let writing: Promise<unknown> = Promise.resolve();
      const disturb = async (): Promise<void> => {
        const key = keyAt(below(KEYS)) + "+".repeat(below(2));
        const command = below(3) === 0 ? remove(key) : put(key, "w".repeat(below(5000)));
        lists.unused = below(12) === 0 ? below(30_000) : 1 << 20;
        lists.loans.recall();
        expect(lists.loans.lent).toBeLessThanOrEqual(lists.unused);
        writing = below(4) === 0 ? writing.then(() => kv.apply(command)) : writing;
        await writing;
      };
      const list = async (): Promise<void> => {
        for (let round = 0; round < 15; round += 1) {
          const request = {
            key: Buffer.from(keyAt(below(KEYS / 2))),
            rangeEnd: Buffer.from(keyAt(KEYS / 3 + below(KEYS))),
            revision: below(3) === 0 ? kv.machine.revision() - below(10) : 0,
            limit: below(2) * below(KEYS),
            minModRevision: below(4) === 0 ? below(KEYS) : 0,
          };
          await lists.check(request, disturb);
        }
      };

      await Promise.all([list(), list(), list()]);
      await kv.machine.close();

      expect(lists.loans.lent).toBe(0);
    },
  );
});
