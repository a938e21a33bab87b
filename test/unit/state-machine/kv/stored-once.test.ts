import { describe, expect, it } from "vitest";
import {
  CHAIN_LENGTH_MAX,
  latestKey,
  TABLE_CHANGES,
  TABLE_HISTORY,
  TABLE_LATEST,
} from "../../../../src/state-machine/kv/rows/layout.ts";
import type {
  KvCompareOperand,
  KvTxnCommand,
} from "../../../../src/state-machine/kv/commands/operations.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";
import { changeKey } from "../../../../src/state-machine/kv/rows/change-rows.ts";

const LONG = "v".repeat(1000);

/** Each member has one of its own there, which is no change. */
const OWN_ROW = changeKey({ revision: 0, sub: 0 }).toString("hex");

/** The numbers of rows with records, of those with the latest ones, and of links to older ones. */
function counts(kv: KvDriver): readonly number[] {
  const rows = kv.rows().filter((row) => !row.startsWith(OWN_ROW));
  const tables = rows.map((row) => Number.parseInt(row.slice(0, 2), 16));
  return [TABLE_CHANGES, TABLE_LATEST, TABLE_HISTORY].map(
    (table) => tables.filter((other) => other === table).length,
  );
}

async function compactAll(kv: KvDriver): Promise<void> {
  await kv.done({ type: "compact", revision: kv.machine.revision() });
  while (!kv.machine.compaction().isSwept) {
    await kv.done({ type: "sweep" });
  }
}

describe("values that are stored once", () => {
  it("leave the snapshot of a compacted store without keys as it is in the other layout", async () => {
    const snapshotOf = async (storesOnce: boolean): Promise<Buffer> => {
      const kv = new KvDriver({ mayStoreOnce: () => storesOnce });
      await compactAll(kv);
      const options = { chunkBytesMax: 1024, signal: new AbortController().signal };
      const chunks: Uint8Array[] = [];
      for await (const chunk of kv.machine.createSnapshot(options)) {
        chunks.push(chunk);
      }
      return Buffer.concat(chunks);
    };

    expect(await snapshotOf(true)).toEqual(await snapshotOf(false));
  });

  it("cost an overwriting put two short rows, and no read of the value", async () => {
    const kv = new KvDriver({ cacheBytesMax: 0, mayStoreOnce: () => true });
    await kv.apply(put("a", LONG));
    kv.store.forget();
    const [result] = await kv.apply(put("a", `${LONG}2`));
    expect(result?.kind).toBe("applied");

    const view = kv.store.inner.view();
    expect(kv.store.gets).toBe(1);
    expect(view.get(latestKey(Buffer.from("a")))?.length).toBeLessThan(20);
    expect(view.get(changeKey({ revision: 3, sub: 0 }))?.length).toBeLessThan(LONG.length + 30);
    expect(counts(kv)).toEqual([2, 1, 0]);
  });

  it("are not read by a deletion or a compare of a range, unless it needs them", async () => {
    const kv = new KvDriver({ cacheBytesMax: 0, mayStoreOnce: () => true });
    await kv.apply(...["a/1", "a/2", "b/1", "b/2", "c/1", "c/2"].map((key) => put(key, LONG)));
    const range = (prefix: string) => ({
      key: Buffer.from(`${prefix}/`),
      rangeEnd: Buffer.from(`${prefix}0`),
    });
    const compare = (operand: KvCompareOperand): KvTxnCommand => ({
      type: "txn",
      compares: [{ ...range("c"), result: "equal", operand }],
      success: [],
      failure: [],
    });
    kv.store.forget();

    expect(await kv.done(compare({ target: "version", number: 1 }))).toMatchObject({
      succeeded: true,
    });
    expect(await kv.done(remove("a/", "a0"))).toMatchObject({ deleted: 2 });
    const counted = { revision: kv.machine.revision(), keys: 2 };
    await kv.done({ type: "deleteLargeRange", ...range("b"), counted });
    await kv.done({ type: "sweep" });
    expect(kv.machine.compaction().isSwept).toBe(true);
    expect(kv.store.valueBytes).toBeLessThan(LONG.length);

    const value = Buffer.from(LONG);
    expect(await kv.done(compare({ target: "value", value }))).toMatchObject({ succeeded: true });
    expect(await kv.done(remove("c/", "c0", true))).toMatchObject({ prevKvs: [{}, { value }] });
  });

  it("are found at any revision by few reads, however often they were replaced", async () => {
    const kv = new KvDriver({ cacheBytesMax: 0, mayStoreOnce: () => true });
    const puts = 10 * CHAIN_LENGTH_MAX;
    for (let number = 1; number <= puts; number += 1) {
      await kv.apply(put("hot", `${number}`));
    }
    for (let number = 1; number <= puts; number += 1) {
      kv.store.forget();
      expect(kv.shown({ revision: number + 1 })).toEqual([
        `hot=${number}@2/${number + 1}/${number}`,
      ]);
      expect(kv.store.gets).toBeLessThanOrEqual(2 * CHAIN_LENGTH_MAX + 3);
    }
  });

  it("leave no row behind once their history is compacted", async () => {
    const kv = new KvDriver({ mayStoreOnce: () => true });
    for (let round = 0; round < 40; round += 1) {
      await kv.apply(put("a", `${round}`), put("b", `${round}`), put("c", `${round}`));
      await kv.apply(remove("b"), { type: "txn", compares: [], success: [put("d")], failure: [] });
    }
    const before = kv.shown({});
    await compactAll(kv);

    expect(counts(kv)).toEqual([3, 3, 0]);
    expect(kv.shown({})).toEqual(before);
  });

  it("follow those of a store that began with the first layout, which stay as they are", async () => {
    const kv = new KvDriver();
    await kv.apply(put("a", LONG), put("b", LONG), put("a", `${LONG}2`));
    const later = new KvDriver({ mayStoreOnce: () => true }, { before: kv });
    const rowOfB = latestKey(Buffer.from("b"));
    const before = kv.store.inner.view().get(rowOfB);
    await later.apply(put("a", `${LONG}3`));

    expect(kv.store.inner.view().get(rowOfB)).toEqual(before);
    for (const [revision, value] of [
      [2, LONG],
      [4, `${LONG}2`],
      [5, `${LONG}3`],
    ] as const) {
      expect(later.shown({ key: Buffer.from("a"), rangeEnd: Buffer.alloc(0), revision })).toEqual([
        expect.stringContaining(`a=${value}@`),
      ]);
    }
    await compactAll(later);
    expect(counts(later)).toEqual([1, 2, 0]);
  });

  it("are all that a compaction leaves of the first layout, so no row has to be converted", async () => {
    const kv = new KvDriver();
    await kv.apply(put("a", LONG), put("b", LONG), put("a", `${LONG}2`));
    expect(counts(kv)).toEqual([3, 2, 1]);

    await compactAll(kv);

    expect(counts(kv)).toEqual([0, 2, 0]);
  });
});
