import { expect, it } from "vitest";
import { applySteps } from "../../../../src/api/pipeline/apply-steps.ts";
import { limitUser } from "../../../../src/api/pipeline/user-steps.ts";
import { kindOfCall } from "../../../../src/api/tenants/small-calls.ts";
import { UserMeters } from "../../../../src/api/tenants/user-meters.ts";
import { KV } from "../../../../src/gen/methods.ts";
import type { etcdserverpb } from "../../../../src/gen/proto.js";
import type { RpcMethod } from "../../../../src/grpc/rpc.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { KvDriver, put } from "../../../support/kv-driver.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { callUnary, fakeContext, fakeFairness } from "../../../support/service-fakes.ts";

const RATE = 500;
const SECONDS = 10;
const KEY = { key: Buffer.from("a") };
const LIST = { ...KEY, rangeEnd: Buffer.from("b") };
const LARGE_KEY = { key: Buffer.from("large") };
const LARGE_BYTES = 1024 * 1024;
const HEALTH = { range: KEY, bytes: 30, everyMs: 1000, timeoutMs: 2000 };
const LISTS = { range: LIST, bytes: 3e6, everyMs: 500, timeoutMs: 7000 };

/** Calls at a fixed interval, each with a response of `bytes`. Without a range, they are puts. */
interface Load {
  readonly range?: etcdserverpb.RangeRequest.$Properties;
  readonly bytes: number;
  readonly everyMs: number;
  readonly timeoutMs: number;
}

/** Runs these loads as one user, and counts the served and the refused calls of each. */
async function run(...loads: Load[]): Promise<{ served: number; refused: number }[]> {
  const clock = new ManualClock();
  const driver = new KvDriver();
  const limits = { storageBytes: 0, watches: 0, callsPerSecond: RATE };
  await driver.apply(
    { type: "auth", change: { type: "userAdd", name: "ann", hash: null } },
    { type: "auth", change: { type: "setDefaultLimits", limits } },
    put("large", "x".repeat(LARGE_BYTES)),
  );
  const meters = new UserMeters({ fairness: fakeFairness(clock), machine: () => driver.machine });
  const caller = { kind: "user", name: "ann", revision: 9 } as const;
  const clients = loads.map((load) => {
    const response = Promise.resolve(new Uint8Array(load.bytes));
    const name = load.range === undefined ? "Put" : "Range";
    const request =
      load.range === undefined
        ? KV.Put.request.encode({ ...KEY, value: Buffer.alloc(2000) }).finish()
        : KV.Range.request.encode(load.range).finish();
    const method: RpcMethod = { kind: "unary", name, call: () => response };
    const service = applySteps({ name: KV.name, methods: [method] }, [limitUser(meters)]);
    return { ...load, service, name, request, counts: { served: 0, refused: 0 } };
  });
  for (let ms = 0; ms < SECONDS * 1000; ms += 5) {
    for (const { service, name, request, everyMs, timeoutMs, counts } of clients) {
      if (ms % everyMs === 0) {
        const context = { ...fakeContext({ deadlineMs: clock.now() + timeoutMs }), caller };
        callUnary(service, name, request, context).then(
          () => (counts.served += 1),
          () => (counts.refused += 1),
        );
      }
    }
    await yieldToIo();
    clock.advance(5);
  }
  return clients.map(({ counts }) => counts);
}

it("serves health checks beside a user's large lists and many other small calls", async () => {
  const counts = await run(
    { range: LIST, bytes: 10e6, everyMs: 3000, timeoutMs: 7000 },
    { range: KEY, bytes: 1000, everyMs: 5, timeoutMs: 7000 },
    HEALTH,
  );

  expect(counts.map(({ refused }) => refused)).toEqual([0, 0, 0]);
  expect(counts[2]?.served).toBeGreaterThanOrEqual(SECONDS - 1);
});

it.each([
  ["gets of a large value", LARGE_KEY],
  ["gets of an old, large value", { ...KEY, revision: 1 }],
  ["reads of the first value of a range", { ...LIST, limit: 1 }],
])("serves health checks beside a user's %s", async (_, range) => {
  const gets = { range, bytes: LARGE_BYTES, everyMs: 20, timeoutMs: 2000 };
  const [large, health] = await run(gets, HEALTH);

  expect(large?.refused).toBeGreaterThan(0);
  expect(health).toEqual({ served: SECONDS, refused: 0 });
});

it("serves small writes at more than half of the rate beside large lists", async () => {
  const [, writes] = await run(LISTS, { bytes: 30, everyMs: 5, timeoutMs: 2000 });

  expect(writes).toEqual({ served: SECONDS * 200, refused: 0 });
});

it("serves health checks beside large lists and more writes than the rate allows", async () => {
  const puts = { bytes: 30, everyMs: 5, timeoutMs: 2000 };
  const [, first, , health] = await run(LISTS, puts, puts, HEALTH);

  expect(first?.refused).toBeGreaterThan(0);
  expect(health?.refused).toBe(0);
  expect(health?.served).toBeGreaterThanOrEqual(SECONDS - 1);
});

it.each([KEY, LIST])("holds the rate against large responses to short requests", async (range) => {
  const [large] = await run({ range, bytes: 100 * 4096, everyMs: 20, timeoutMs: 2000 });

  // The burst and the debt add up to three seconds of the rate.
  expect(large!.served * 100).toBeLessThanOrEqual((SECONDS + 3) * RATE);
  expect(large!.served * 100).toBeGreaterThanOrEqual(SECONDS * RATE);
});

it.each([
  ["a get", { requestRange: KEY }, "smallRead"],
  ["a count", { requestRange: { ...LIST, countOnly: true } }, "smallRead"],
  [
    "the first key of a range",
    { requestRange: { ...LIST, limit: 1, keysOnly: true } },
    "smallRead",
  ],
  ["a list of keys", { requestRange: { ...LIST, keysOnly: true } }, "large"],
  ["a nested list", { requestTxn: { failure: [{ requestRange: LIST }] } }, "large"],
  ["a deletion that returns its keys", { requestDeleteRange: { ...LIST, prevKv: true } }, "large"],
  ["a get of a large value", { requestRange: LARGE_KEY }, "large"],
  ["the key of a large value", { requestRange: { ...LARGE_KEY, keysOnly: true } }, "smallRead"],
  ["a put over a large value", { requestPut: LARGE_KEY }, "smallWrite"],
  ["a put that returns a large value", { requestPut: { ...LARGE_KEY, prevKv: true } }, "large"],
  [
    "nine gets",
    { requestTxn: { success: Array.from({ length: 9 }, () => ({ requestRange: KEY })) } },
    "large",
  ],
  ["a large put", { requestPut: { ...KEY, value: Buffer.alloc(20_000) } }, "large"],
])("classifies a transaction with %s", (_, operation, kind) => {
  const request = KV.Txn.request.encode({ success: [operation] }).finish();
  const { path } = KV.Txn;
  const valueBytes = (key: Uint8Array): number => (LARGE_KEY.key.equals(key) ? LARGE_BYTES : 10);

  expect(kindOfCall({ path, request }, valueBytes)).toBe(kind);
  expect(kindOfCall({ path, request: request.subarray(0, -1) }, valueBytes)).toBe("large");
});
