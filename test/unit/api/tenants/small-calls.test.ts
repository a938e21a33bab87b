import { expect, it } from "vitest";
import { applySteps } from "../../../../src/api/pipeline/apply-steps.ts";
import { limitUser } from "../../../../src/api/pipeline/user-steps.ts";
import { isSmallCall } from "../../../../src/api/tenants/small-calls.ts";
import { UserMeters } from "../../../../src/api/tenants/user-meters.ts";
import { KV } from "../../../../src/gen/methods.ts";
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

/** Runs these loads as one user, and counts the served and the refused calls of each. */
async function run(...loads: (typeof HEALTH)[]): Promise<{ served: number; refused: number }[]> {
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
    const method: RpcMethod = { kind: "unary", name: "Range", call: () => response };
    const service = applySteps({ name: KV.name, methods: [method] }, [limitUser(meters)]);
    return { ...load, service, counts: { served: 0, refused: 0 } };
  });
  for (let ms = 0; ms < SECONDS * 1000; ms += 5) {
    for (const { service, range, everyMs, timeoutMs, counts } of clients) {
      if (ms % everyMs === 0) {
        const context = { ...fakeContext({ deadlineMs: clock.now() + timeoutMs }), caller };
        callUnary(service, "Range", KV.Range.request.encode(range).finish(), context).then(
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

it("serves health checks beside a user's gets of a large value", async () => {
  const [large, health] = await run(
    { range: LARGE_KEY, bytes: LARGE_BYTES, everyMs: 20, timeoutMs: 2000 },
    HEALTH,
  );

  expect(large?.refused).toBeGreaterThan(0);
  expect(health).toEqual({ served: SECONDS, refused: 0 });
});

it.each([KEY, LIST])("holds the rate against large responses to short requests", async (range) => {
  const [large] = await run({ range, bytes: 100 * 4096, everyMs: 20, timeoutMs: 2000 });

  // The burst and the debt add up to three seconds of the rate.
  expect(large!.served * 100).toBeLessThanOrEqual((SECONDS + 3) * RATE);
  expect(large!.served * 100).toBeGreaterThanOrEqual(SECONDS * RATE);
});

it.each([
  ["a get", { requestRange: KEY }, true],
  ["a count", { requestRange: { ...LIST, countOnly: true } }, true],
  ["the first key of a range", { requestRange: { ...LIST, limit: 1 } }, true],
  ["a nested list", { requestTxn: { failure: [{ requestRange: LIST }] } }, false],
  ["a deletion that returns its keys", { requestDeleteRange: { ...LIST, prevKv: true } }, false],
  ["a get of a large value", { requestRange: LARGE_KEY }, false],
  ["the key of a large value", { requestRange: { ...LARGE_KEY, keysOnly: true } }, true],
  ["a put over a large value", { requestPut: LARGE_KEY }, true],
  ["a put that returns a large value", { requestPut: { ...LARGE_KEY, prevKv: true } }, false],
  ["nine gets", { requestTxn: { success: Array(9).fill({ requestRange: KEY }) } }, false],
  ["a large put", { requestPut: { ...KEY, value: Buffer.alloc(20_000) } }, false],
])("tells whether a transaction with %s is small", (_, operation, isSmall) => {
  const request = KV.Txn.request.encode({ success: [operation] }).finish();
  const { path } = KV.Txn;
  const valueBytes = (key: Uint8Array): number => (LARGE_KEY.key.equals(key) ? LARGE_BYTES : 10);

  expect(isSmallCall({ path, request }, valueBytes)).toBe(isSmall);
  expect(isSmallCall({ path, request: request.subarray(0, -1) }, valueBytes)).toBe(false);
});
