import { randomBytes } from "node:crypto";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { divideRange } from "../../../src/api/kv/divided-range.ts";
import { toKeyValue } from "../../../src/api/kv/range-response.ts";
import { streamRange } from "../../../src/api/kv/range-stream.ts";
import {
  type KeyTranslation,
  PASS_THROUGH,
  TenantTranslation,
} from "../../../src/api/tenants/key-translation.ts";
import { etcdserverpb as pb } from "../../../src/gen/proto.js";
import type { KvCommand } from "../../../src/state-machine/kv/commands/operations.ts";
import {
  KV_RANGE_DEFAULTS,
  type KvRangeRequest,
} from "../../../src/state-machine/kv/commands/query.ts";
import type { KvRecord } from "../../../src/state-machine/kv/commands/record.ts";
import { hasBounds, type OpenRange } from "../../../src/state-machine/kv/reading/range.ts";
import { isValueDamaged } from "../../../src/storage/values/damage-reports.ts";
import { Loans } from "../../../src/utils/loans.ts";
import { put, remove } from "../../support/kv-driver.ts";
import { slowDownDisk } from "../../support/slow-disk.ts";
import { StoredKv } from "../../support/stored-kv.ts";
import { sized } from "../../support/test-size.ts";
import { wholeAnswer } from "../../support/whole-answer.ts";

// Clients get values that are read straight into their responses. These tests compare those with
// `OpenRange.pages`, which looks up each value's row and uses no cached place.

const { signal } = new AbortController();
const loans = new Loans({ unused: () => 1 << 20 });
const header = { revision: 7 };
const KEYS = 90;
const LEASES = [0, 5, 2n ** 60n];
const SIZES = [0, 1, 200, 1000, 3071, 3072, 12_000, 20_000, 300_000];
const BLUE = new TenantTranslation({ prefix: "blue/", secret: 12_345, since: 0 });

const nameOf = (at: number): string => `k${String(at).padStart(2, "0")}`;

/** Writes some of the keys, with another size and lease for each in each round. */
function round(number: number): readonly KvCommand[] {
  const numbers = Array.from({ length: KEYS }, (_, at) => at).filter((at) => at % number === 0);
  return numbers.map((at): KvCommand => {
    const key = `${at % 5 === 4 ? "" : "blue/"}${nameOf(at)}`;
    const value = randomBytes(SIZES[(at + number) % SIZES.length] ?? 0);
    const lease = LEASES[(at * number) % 7] ?? 0;
    return number > 1 && at % 11 === 0 ? remove(key) : { ...put(key, ""), lease, value };
  });
}

const stores: StoredKv[] = [];

beforeAll(async () => {
  const [oldest, newest, receiver] = [
    await StoredKv.create(),
    await StoredKv.create({ isNewest: true }),
    await StoredKv.create({ isNewest: true }),
  ];
  stores.push(oldest, newest, receiver);
  for (const kv of [oldest, newest]) {
    await kv.apply(
      ...LEASES.slice(1).map((id): KvCommand => ({ type: "leaseGrant", id, ttl: 60 })),
    );
    await kv.apply(...round(1));
    await kv.done({ type: "compact", revision: KEYS / 2 });
    await kv.sweep();
    await kv.apply(...round(2));
  }
  // The receiver has other values at the same revisions. It then gets rows of the first format,
  // whose large values go to the history and to changes with made-up numbers.
  await receiver.apply(
    ...LEASES.slice(1).map((id): KvCommand => ({ type: "leaseGrant", id, ttl: 60 })),
  );
  await receiver.apply(...round(1));
  await receiver.install(oldest);
  for (const kv of stores) {
    await kv.apply(...round(3), { ...put("blue/k05", ""), ignoreValue: true });
  }
});

afterAll(async () => {
  for (const kv of stores) {
    await kv.close();
  }
});

const sometimes = (max: number): fc.Arbitrary<number> =>
  fc.oneof({ arbitrary: fc.constant(0), weight: 2 }, fc.integer({ min: KEYS / 2, max }));
const requests = fc.record({
  key: fc.oneof(fc.constant("a"), fc.nat(KEYS).map(nameOf)).map((key) => Buffer.from(key)),
  rangeEnd: fc
    .oneof(fc.constant("\0"), fc.constant("\0"), fc.constant(""), fc.nat(KEYS).map(nameOf))
    .map((key) => Buffer.from(key)),
  limit: fc.oneof(fc.constant(0), fc.nat(KEYS)),
  revision: sometimes(150),
  minModRevision: sometimes(150),
  keysOnly: fc.nat(5).map((number) => number === 5),
});

function encode(answer: pb.RangeResponse.$Properties): Buffer {
  return Buffer.from(pb.RangeResponse.encode(answer).finish());
}

async function oldAnswer(
  range: OpenRange,
  { limit }: KvRangeRequest,
  translation: KeyTranslation,
): Promise<{ readonly kvs: Buffer; readonly more: boolean; readonly count: number }> {
  const all: KvRecord[] = [];
  for await (const page of range.pages(limit > 0 ? limit + 1 : 0)) {
    all.push(...page);
  }
  const kept = all.slice(0, limit > 0 ? limit : undefined);
  const kvs = encode({ kvs: kept.map((record) => toKeyValue(translation.shownRecord(record))) });
  return { kvs, more: kept.length < all.length, count: range.count ?? all.length };
}

async function compare(
  { machine }: StoredKv,
  request: KvRangeRequest,
  translation: KeyTranslation,
): Promise<void> {
  const range = await machine.openRange(request, { signal, loans });
  try {
    const { kvs, more, count } = await oldAnswer(range, request, translation);
    const shown = { ...translation.shownPages(range), kind: "long" } as const;
    const { limit } = request;

    const divided = await divideRange(shown, { header, limit, signal });
    const expected = Buffer.concat([encode({ header, more, count }), kvs]);
    expect(expected.equals(await wholeAnswer(divided))).toBe(true);
    expect(divided.byteLength).toBe(expected.length);

    if (!hasBounds(request)) {
      const parts: pb.RangeResponse.$Properties[] = [];
      for await (const message of streamRange(shown, { header, limit })) {
        parts.push(pb.RangeStreamResponse.decode(message).rangeResponse ?? {});
      }
      expect(encode({ kvs: parts.flatMap((part) => part.kvs ?? []) }).equals(kvs)).toBe(true);
      expect(parts.filter((part) => part.header !== null)).toHaveLength(1);
      expect(parts.at(-1)).toMatchObject({ header, more, count });
    }

    const got = request.rangeEnd.length === 0 ? machine.get(request) : null;
    await got?.reading;
    const whole = got?.result ?? (await machine.rangeInTurns(request, { signal }));
    const records = whole.kind === "range" ? translation.shownRange(whole).kvs : [];
    expect(encode({ kvs: records.map(toKeyValue) }).equals(kvs)).toBe(true);
  } finally {
    range.close();
  }
}

it.each(["fast", "slow"])("sends the bytes of the whole rows from a %s disk", async (disk) => {
  const handedOver = disk === "slow" ? slowDownDisk() : null;
  try {
    await fc.assert(
      fc.asyncProperty(fc.nat(2), requests, fc.boolean(), async (store, asked, isTenant) => {
        const translation = isTenant ? BLUE : PASS_THROUGH;
        const request = translation.storedRange({ ...KV_RANGE_DEFAULTS, ...asked });
        await compare(stores[store]!, request, translation);
      }),
      { numRuns: sized({ short: 80, full: 1000 }) },
    );
    expect(handedOver?.mock.calls.length).not.toBe(0);
  } finally {
    vi.restoreAllMocks();
  }
});

it("sends no page with a damaged value, and does not read a value beyond the limit", async () => {
  const kv = await StoredKv.create({ isNewest: true });
  stores.push(kv);
  const [first, second] = [randomBytes(12_000), randomBytes(12_000)];
  await kv.apply({ ...put("a", ""), value: first }, { ...put("b", ""), value: second });
  await kv.damage(second);
  const send = async (limit: number): Promise<number> => {
    const keys = { key: Buffer.from("a"), rangeEnd: Buffer.from("z") };
    const range = await kv.machine.openRange({ ...KV_RANGE_DEFAULTS, ...keys, limit }, { signal });
    try {
      const { value } = await streamRange({ ...range, kind: "long" }, { header, limit }).next();
      return Buffer.from(value ?? []).indexOf(first);
    } finally {
      range.close();
    }
  };

  expect(await send(1)).toBeGreaterThan(0);
  await expect(send(2)).rejects.toSatisfy(isValueDamaged);
});
