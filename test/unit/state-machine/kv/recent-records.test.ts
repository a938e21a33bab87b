import { Buffer } from "node:buffer";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { BLOCK_KEYS } from "../../../../src/state-machine/kv/counting/key-counts.ts";
import type { KvPutCommand } from "../../../../src/state-machine/kv/commands/operations.ts";
import {
  KV_RANGE_DEFAULTS,
  type KvRangeRequest,
  type KvRangeResult,
} from "../../../../src/state-machine/kv/commands/query.ts";
import { ALL, KvDriver, put, remove } from "../../../support/kv-driver.ts";
import { sized } from "../../../support/test-size.ts";

const KEYS = 4 * BLOCK_KEYS;
const { signal } = new AbortController();

function name(number: number): string {
  return `k${String(number).padStart(6, "0")}`;
}

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

function shown(result: KvRangeResult): readonly string[] {
  expect(result.kind).toBe("range");
  return result.kind === "range" ? result.kvs.map(showPair) : [];
}

function showPair({ key, value }: Pick<KvPutCommand, "key" | "value">): string {
  return `${text(key)}=${text(value)}`;
}

function puts(value: (number: number) => string): KvPutCommand[] {
  return Array.from({ length: KEYS }, (_, number) => put(name(number), value(number)));
}

async function start(...options: ConstructorParameters<typeof KvDriver>): Promise<KvDriver> {
  const kv = new KvDriver(...options);
  await kv.apply(...puts(String));
  while (kv.machine.countKeys());
  return kv;
}

describe("records that are listed again and again", () => {
  it.each([
    ["a page", { key: Buffer.from(name(1)), limit: 100 }, 100],
    ["all", { key: Buffer.from(name(1)) }, KEYS - 1],
  ])("are not read from the store: %s", async (_, request, length) => {
    const kv = await start();
    const bounds = { rangeEnd: Buffer.from("l"), ...request };
    kv.range(bounds);
    kv.range(bounds);
    await kv.apply(put(name(3), "new"), remove(name(4)), put(`${name(4)}+`, "more"));
    kv.store.forget();

    const found = shown(kv.range(bounds));

    expect(kv.store.rowsScanned).toBe(0);
    expect(found).toHaveLength(length);
    expect(found.slice(0, 5)).toEqual([
      `${name(1)}=1`,
      `${name(2)}=2`,
      `${name(3)}=new`,
      `${name(4)}+=more`,
      `${name(5)}=5`,
    ]);
  });

  it("are not read from the store when 60 blocks of them are listed in turn", async () => {
    const kv = new KvDriver();
    const count = 60 * BLOCK_KEYS;
    await kv.apply(...Array.from({ length: count }, (_, number) => put(name(number))));
    while (kv.machine.countKeys());
    const listAll = (): void => {
      for (let first = 0; first < count; first += BLOCK_KEYS / 2) {
        const page = kv.range({
          key: Buffer.from(name(first)),
          rangeEnd: ALL.rangeEnd,
          limit: 100,
        });
        expect(shown(page)).toHaveLength(100);
      }
    };
    for (let first = 0; first < count; first += BLOCK_KEYS / 2) {
      const request = { key: Buffer.from(name(first)), rangeEnd: Buffer.from(name(first + 50)) };
      kv.range(request);
      kv.range(request);
    }
    listAll();
    kv.store.forget();

    listAll();

    expect(kv.store.rowsScanned).toBe(0);
  });

  it("cost what is listed once no more than before", async () => {
    const kv = await start();
    kv.store.forget();

    kv.range({ key: Buffer.from(name(BLOCK_KEYS)), rangeEnd: Buffer.from(name(BLOCK_KEYS + 10)) });

    expect(kv.store.rowsScanned).toBe(10);
  });

  it("are all listed after a part of one block has joined the block before it", async () => {
    const kv = await start();
    const bounds = { key: Buffer.from(name(0)), rangeEnd: Buffer.from("l") };
    kv.range(bounds);
    kv.range(bounds);
    const gone = Array.from({ length: 400 }, (_, number) => name(number + 10));
    const more = Array.from({ length: 3 * BLOCK_KEYS }, (_, number) => `${name(600)}+${number}`);
    await kv.apply(...gone.map((key) => remove(key)), ...more.map((key) => put(key)));
    while (kv.machine.countKeys());
    const length = KEYS - gone.length + more.length;

    const found = kv.range(bounds);

    expect(found).toMatchObject({ count: length });
    expect(new Set(shown(found)).size).toBe(length);
  });

  it("do not make short lists read a block of large ones again and again", async () => {
    const kv = new KvDriver();
    const value = "x".repeat(40_000);
    await kv.apply(...Array.from({ length: 300 }, (_, number) => put(name(number), value)));
    while (kv.machine.countKeys());
    const request = { key: Buffer.from(name(5)), rangeEnd: Buffer.from(name(10)) };
    const rowsOf = (): number => {
      kv.store.forget();
      expect(shown(kv.range(request))).toHaveLength(5);
      return kv.store.rowsScanned;
    };

    const rows = Array.from({ length: 6 }, rowsOf);

    expect(rows).toEqual([5, expect.any(Number), 5, 5, 5, 5]);
    expect(rows[1]).toBeLessThan(200);
  });

  it("are those of the state at the beginning of a read, whatever is written meanwhile", async () => {
    let paused = async (): Promise<void> => undefined;
    const kv = await start({}, { yieldToIo: () => paused() });
    const request: KvRangeRequest = { ...KV_RANGE_DEFAULTS, ...ALL };
    await kv.machine.rangeInTurns(request, { signal });
    await kv.machine.rangeInTurns(request, { signal });
    let pauses = 0;
    paused = async () => {
      pauses += 1;
      await kv.apply(...puts(() => "later"), remove(name(KEYS - 1)), put(`${name(KEYS - 2)}+`));
    };

    const found = await kv.machine.rangeInTurns(request, { signal });

    expect(pauses).toBeGreaterThan(0);
    expect(shown(found)).toEqual(puts(String).map(showPair));
  });

  it.each([1_000, 100_000, undefined])(
    "stay right while keys come and go, with memory for %s bytes",
    async (cacheBytesMax) => {
      const kv = await start(cacheBytesMax === undefined ? {} : { cacheBytesMax });
      const model = new Map(puts(String).map(({ key, value }) => [text(key), text(value)]));
      const number = fc.integer({ min: 0, max: KEYS });
      const steps = fc.sample(
        fc.tuple(number, number, fc.constantFrom("put", "new", "remove"), fc.nat({ max: 40 })),
        { seed: 7, numRuns: sized({ short: 15, full: 150 }) },
      );
      for (const [changed, other, change, limit] of steps) {
        const key = change === "new" ? `${name(changed)}+` : name(changed);
        await kv.apply(change === "remove" ? remove(key) : put(key, `${other}`));
        if (change === "remove") {
          model.delete(key);
        } else {
          model.set(key, `${other}`);
        }
        const [first, end] = [name(Math.max(0, changed - (other % 20))), name(changed + other)];
        kv.machine.countKeys();

        const found = kv.range({
          key: Buffer.from(first),
          rangeEnd: Buffer.from(end),
          limit: limit * limit,
        });

        const keys = [...model.keys()].filter((name) => name >= first && name < end).toSorted();
        const listed = limit === 0 ? keys : keys.slice(0, limit * limit);
        expect(found).toMatchObject({ count: keys.length, more: listed.length < keys.length });
        expect(shown(found)).toEqual(listed.map((name) => `${name}=${model.get(name)}`));
      }
    },
  );
});
