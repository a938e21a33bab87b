import { CLUSTER_PARTY } from "../../../../src/fairness/party.ts";
import { beforeAll, describe, expect, it } from "vitest";
import { etcdserverpb as pb } from "../../../../src/gen/proto.js";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import type { RpcContext } from "../../../../src/grpc/rpc.ts";
import {
  createKvServiceHarness,
  type KvServiceHarness,
} from "../../../support/kv-service-harness.ts";
import { callUnary, fakeContext } from "../../../support/service-fakes.ts";

const { SortOrder, SortTarget } = pb.RangeRequest;
const KEYS = 1100;
const ALL = { key: Buffer.from("k"), rangeEnd: Buffer.from("l") };

/** Each message as it is sent. */
async function* streamOf(
  { service }: KvServiceHarness,
  request: pb.RangeRequest.$Properties,
  context: RpcContext = fakeContext({}),
): AsyncGenerator<Uint8Array, void, void> {
  const method = service.methods.find(({ name }) => name === "RangeStream");
  if (method?.kind !== "stream") {
    throw new Error("RangeStream is a stream");
  }
  async function* requests(): AsyncGenerator<Uint8Array, void, void> {
    yield pb.RangeRequest.encode(request).finish();
  }
  yield* method.call(requests(), context);
}

async function answersOf(
  harness: KvServiceHarness,
  request: pb.RangeRequest.$Properties,
): Promise<readonly pb.RangeResponse.$Properties[]> {
  const context = fakeContext({});
  const answers: pb.RangeResponse.$Properties[] = [];
  for await (const message of streamOf(harness, request, context)) {
    answers.push(pb.RangeStreamResponse.decode(message).rangeResponse!);
  }
  context.end();
  return answers;
}

async function put({ service }: KvServiceHarness, key: string, value: Buffer): Promise<void> {
  await callUnary(service, "Put", pb.PutRequest.encode({ key: Buffer.from(key), value }).finish());
}

describe("RangeStream", () => {
  let short: KvServiceHarness;
  /** Holds no range as a whole. */
  let long: KvServiceHarness;

  beforeAll(async () => {
    const memory = { keyBytesMax: 1 << 20, rangeBytesMax: 1 << 23 };
    short = await createKvServiceHarness(memory);
    long = await createKvServiceHarness({ ...memory, resultBytesMax: 0 });
    for (const { service } of [short, long]) {
      for (let number = 0; number < KEYS; number += 100) {
        const success = Array.from({ length: 100 }, (_, at) => ({
          requestPut: { key: Buffer.from(`k${number + at}`), value: Buffer.alloc(at, "v") },
        }));
        await callUnary(service, "Txn", pb.TxnRequest.encode({ success }).finish());
      }
    }
  });

  it.each([
    ["all keys", {}],
    ["some keys", { limit: 300 }],
    ["exactly all keys", { limit: KEYS }],
    ["an older revision", { revision: 5 }],
    ["nothing", { key: Buffer.from("kx") }],
    ["keys alone", { keysOnly: true }],
    ["their number", { countOnly: true }],
    ["keys in their order", { sortOrder: SortOrder.ASCEND, sortTarget: SortTarget.KEY }],
  ])("sends %s, merged as by Range, and the header with the last message", async (_, options) => {
    const request = { ...ALL, ...options };
    const context = fakeContext({});
    const range = pb.RangeRequest.encode(request).finish();
    const expected = pb.RangeResponse.decode(
      await callUnary(short.service, "Range", range, context),
    );
    context.end();

    for (const harness of [short, long]) {
      const answers = await answersOf(harness, request);

      const last = answers.at(-1);
      const { header, more, count } = last!;
      expect({ header, more, count }).toEqual({
        header: expected.header,
        more: expected.more,
        count: expected.count,
      });
      expect(answers.flatMap(({ kvs }) => kvs)).toEqual(expected.kvs);
      for (const answer of answers.slice(0, -1)) {
        expect(answer.kvs?.length).toBeGreaterThan(0);
        expect([answer.header ?? null, answer.more, answer.count]).toEqual([null, false, 0]);
      }
    }
  });

  it("sends a single key in one message", async () => {
    const answers = await answersOf(short, { key: Buffer.from("k7") });

    expect(answers.map(({ kvs, count }) => [kvs?.length, count])).toEqual([[1, 1]]);
  });

  it("divides a long range into several messages", async () => {
    expect((await answersOf(long, ALL)).length).toBeGreaterThan(1);
  });

  it("divides what it held as a whole, so that no message is too large for its client", async () => {
    const harness = await createKvServiceHarness({ keyBytesMax: 1 << 20, rangeBytesMax: 1 << 23 });
    for (const key of ["k1", "k2", "k3", "k4", "k5"]) {
      await put(harness, key, Buffer.alloc(700_000));
    }

    const answers = await answersOf(harness, ALL);

    expect(answers.map(({ kvs }) => kvs?.length)).toEqual([2, 2, 1]);
  });

  it.each([
    [{ key: new Uint8Array(0) }, RPC_CODE.INVALID_ARGUMENT, "etcdserver: key is not provided"],
    [{ sortOrder: 7 }, RPC_CODE.INVALID_ARGUMENT, "etcdserver: invalid sort option"],
    [
      { sortOrder: SortOrder.DESCEND },
      RPC_CODE.UNIMPLEMENTED,
      "RangeStream does not support custom sort orders",
    ],
    [
      { maxCreateRevision: 3 },
      RPC_CODE.UNIMPLEMENTED,
      "RangeStream does not support revision filters",
    ],
    [
      { revision: 100 },
      RPC_CODE.OUT_OF_RANGE,
      "etcdserver: mvcc: required revision is a future revision",
    ],
  ])("refuses %j as etcd does", async (options, code, message) => {
    const first = streamOf(short, { ...ALL, ...options }).next();

    await expect(first).rejects.toSatisfy((error) => {
      const status = short.service.toStatus!(error);
      expect([status.code, status.message]).toEqual([code, message]);
      return true;
    });
  });

  it("shows one revision, also while the history is compacted", async () => {
    const harness = await createKvServiceHarness({
      keyBytesMax: 1 << 20,
      rangeBytesMax: 1 << 23,
      resultBytesMax: 0,
    });
    const before = Buffer.alloc(2000, "before");
    for (let number = 0; number < 600; number += 1) {
      await put(harness, `k${number}`, before);
    }
    const context = fakeContext({});
    const stream = streamOf(harness, ALL, context);
    const messages = [(await stream.next()).value!];

    for (const number of [0, 300, 599]) {
      await put(harness, `k${number}`, Buffer.from("after"));
    }
    const compaction = pb.CompactionRequest.encode({ revision: 604, physical: true }).finish();
    await callUnary(harness.service, "Compact", compaction);
    for await (const message of stream) {
      messages.push(message);
    }
    context.end();

    const answers = messages.map((bytes) => pb.RangeStreamResponse.decode(bytes).rangeResponse!);
    const values = answers.flatMap(({ kvs }) => kvs!.map(({ value }) => Buffer.from(value!)));
    expect(answers.length).toBeGreaterThan(2);
    expect(answers.at(-1)?.header?.revision).toBe(601);
    expect(values).toHaveLength(600);
    expect(values.every((value) => value.equals(before))).toBe(true);
  });

  it("does not wait for the memory of short lists if there are very many keys", async () => {
    const harness = await createKvServiceHarness({ keyBytesMax: 1 << 20, rangeBytesMax: 1 << 19 });
    const { service, machine, rangeBudget } = harness;
    const keys = 3000;
    for (let number = 0; number < keys; number += 100) {
      const success = Array.from({ length: 100 }, (_, at) => ({
        requestPut: { key: Buffer.from(`k${number + at}`) },
      }));
      await callUnary(service, "Txn", pb.TxnRequest.encode({ success }).finish());
    }
    while (machine.countKeys()) {
      // Counts some more.
    }
    const held = rangeBudget.reserve(CLUSTER_PARTY, 1 << 19);
    const call = { signal: new AbortController().signal, deadlineMs: Number.POSITIVE_INFINITY };
    // One more would be refused.
    const waiting = [
      rangeBudget.take(CLUSTER_PARTY, 1, call),
      rangeBudget.take(CLUSTER_PARTY, 1, call),
    ];

    const answers = await answersOf(harness, ALL);

    expect(answers.at(-1)?.count).toBe(keys);
    held.release();
    await Promise.all(waiting);
  });

  it("ends when its process stops, and gives back its memory when the call is over", async () => {
    const stopping = new AbortController();
    const context = fakeContext({ stopping: stopping.signal });
    const stream = streamOf(long, ALL, context);
    await stream.next();
    expect(long.longRangeBudget.used).toBeGreaterThan(0);

    stopping.abort();

    await expect(stream.next()).rejects.toMatchObject({ code: RPC_CODE.UNAVAILABLE });
    context.end();
    expect(long.longRangeBudget.used).toBe(0);
  });

  it("is ended if its client takes nothing of it", async () => {
    const context = fakeContext({});
    const stream = streamOf(long, ALL, context);
    await stream.next();

    long.clock.advance(29_999);
    expect(context.isDestroyed).toBe(false);
    long.clock.advance(1);

    expect(context.isDestroyed).toBe(true);
    context.end();
  });

  it("needs a request", async () => {
    const method = short.service.methods.find(({ name }) => name === "RangeStream");
    const none = async function* (): AsyncGenerator<Uint8Array, void, void> {};

    const answers = method?.kind === "stream" ? method.call(none(), fakeContext({})) : null;

    await expect(answers![Symbol.asyncIterator]().next()).rejects.toBeInstanceOf(RpcError);
  });
});
