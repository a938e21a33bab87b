import { describe, expect, it } from "vitest";
import type { KvCompare } from "../../../../src/state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../../../../src/state-machine/kv/commands/query.ts";
import { ALL, KvDriver, put } from "../../../support/kv-driver.ts";

const LARGE = "v".repeat(16_000);
const ONLY_A = { key: Buffer.from("a"), rangeEnd: Buffer.alloc(0) };
const BYTES_MAX = 4 * 1024 * 1024;

async function storeWith(count: number, value: string): Promise<KvDriver> {
  const kv = new KvDriver({ mayStoreOnce: () => true });
  await kv.apply(...Array.from({ length: count }, (_, at) => put(`key ${at}`, value)));
  return kv;
}

async function snapshotOf({ machine }: KvDriver): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  const { signal } = new AbortController();
  for await (const chunk of machine.createSnapshot({ chunkBytesMax: 4 * BYTES_MAX, signal })) {
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

describe("the history in a snapshot", () => {
  it("is found without reading the keys that have not changed since the compaction", async () => {
    const kv = await storeWith(1000, "short");
    await kv.apply({ type: "compact", revision: 1001 }, { type: "sweep" }, put("key 7", "new"));
    kv.store.forget();

    await snapshotOf(kv);

    expect(kv.store.rowsScanned).toBeLessThan(1020);
  });

  it.each([
    ["few", 300],
    ["more than it can remember", 4500],
  ])("is that of the first release, with pauses, if %s keys have changed", async (_name, count) => {
    const keys = Array.from({ length: count }, (_, at) => `key ${at}`.padEnd(1000, "."));
    const commands = [...keys.map((key) => put(key)), put(keys[7] ?? "", "new")];
    const plain = new KvDriver();
    let pauses = 0;
    const yieldToIo = async (): Promise<void> => void (pauses += 1);
    const kv = new KvDriver({ mayStoreOnce: () => true }, { yieldToIo });
    await plain.apply(...commands);
    await kv.apply(...commands);

    expect((await snapshotOf(kv)).equals(await snapshotOf(plain))).toBe(true);
    // Three of them follow its three chunks.
    expect(pauses).toBeGreaterThan(3 + count / 256);
  });
});

describe("a large value", () => {
  it("is read for a comparison only if its value is compared", async () => {
    const kv = await storeWith(0, "");
    await kv.apply(put("a", LARGE));
    const readsFor = async (operand: KvCompare["operand"]): Promise<number> => {
      kv.store.forget();
      const compares = [{ ...ONLY_A, result: "equal", operand } as const];
      const txn = { type: "txn", compares, success: [put("a", LARGE)], failure: [] } as const;
      expect(await kv.done(txn)).toMatchObject({ succeeded: true });
      return kv.store.gets;
    };

    expect(await readsFor({ target: "mod", number: 2 })).toBe(0);
    expect(await readsFor({ target: "value", value: Buffer.from(LARGE) })).toBe(1);
  });

  it("displaces no short records from memory when it is written", async () => {
    const kv = await storeWith(0, "");
    await kv.apply(put("a", "short"));
    await kv.apply(...Array.from({ length: 1000 }, (_, at) => put(`key ${at}`, LARGE)));
    kv.store.forget();

    expect(kv.shown(ONLY_A)).toEqual(["a=short@2/2/1"]);
    expect(kv.store.gets).toBe(0);
  });

  it("is not read to find the length of a page at an older revision", async () => {
    const kv = await storeWith(100, LARGE);
    await kv.apply(put("later"));
    const request = { ...KV_RANGE_DEFAULTS, ...ALL, revision: 101 };
    const range = await kv.machine.openRange(request, new AbortController());
    kv.store.forget();
    const lengths: number[] = [];
    for await (const heads of range.heads(0)) {
      lengths.push(...heads.map(({ valueBytes }) => valueBytes));
    }
    range.close();

    expect(lengths).toEqual(Array.from({ length: 100 }, () => LARGE.length));
    expect(kv.store.gets).toBe(0);
  });

  it("is read once for a snapshot, also if it was replaced", async () => {
    const kv = await storeWith(50, LARGE);
    await kv.apply(...Array.from({ length: 50 }, (_, at) => put(`key ${at}`, LARGE)));
    kv.store.forget();

    const { length } = await snapshotOf(kv);

    expect(length).toBeGreaterThan(100 * LARGE.length);
    expect(kv.store.valueBytes).toBeLessThan(1.01 * length);
  });

  it("is not read to find the changes that a watch has missed, nor to count keys", async () => {
    const kv = await storeWith(100, LARGE);
    while (kv.machine.countKeys());
    kv.store.forget();

    const { changes } = kv.machine.readChanges((reader) =>
      reader.read({ from: { revision: 2, sub: 0 }, end: { revision: 102, sub: 0 } }),
    );
    const counted = kv.machine.range({
      ...KV_RANGE_DEFAULTS,
      ...ALL,
      revision: 100,
      countOnly: true,
    });

    expect(changes).toHaveLength(100);
    expect(counted).toMatchObject({ count: 99 });
    expect(kv.store.valueBytes).toBeLessThan(2 * LARGE.length);
  });

  it.each([
    [LARGE, { limit: 500 }, true],
    [LARGE, { limit: 200 }, false],
    [LARGE, { limit: 500, keysOnly: true }, false],
    ["short", { limit: 500 }, false],
  ])("makes a page long before it is read: case %#", async (value, options, isLong) => {
    const kv = await storeWith(1000, value);
    while (kv.machine.countKeys());
    const request = { ...KV_RANGE_DEFAULTS, ...ALL, ...options };

    expect(kv.machine.isLongRange(request, { bytesMax: BYTES_MAX })).toBe(isLong);
  });
});
