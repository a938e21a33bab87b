import { CLUSTER_PARTY } from "../../../../src/fairness/party.ts";
import { describe, expect, it } from "vitest";
import { RaftError } from "../../../../src/core/errors.ts";
import { etcdserverpb } from "../../../../src/gen/proto.js";
import { etcdClusterId } from "../../../../src/api/response-header.ts";
import { encodeRangeAnswer } from "../../../../src/api/kv/range-response.ts";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import { RECORD_OVERHEAD_BYTES } from "../../../../src/state-machine/kv/reading/range.ts";
import { eventually } from "../../../support/eventually.ts";
import { createKvServiceHarness } from "../../../support/kv-service-harness.ts";
import { type FakeContext, callUnary, fakeContext } from "../../../support/service-fakes.ts";

const {
  CompactionRequest,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  DeleteRangeRequest,
  DeleteRangeResponse,
  TxnRequest,
  TxnResponse,
} = etcdserverpb;
const { CompareTarget, CompareResult } = etcdserverpb.Compare;
/** The largest 64-bit number that a test can send as a plain one. */
const MAX_INT64 = 2 ** 63 - 1024;
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const text = (value: Uint8Array | null | undefined): string =>
  new TextDecoder().decode(value ?? new Uint8Array());

const KEY_BYTES_MAX = 1000;
const RANGE_BYTES_MAX = 5000;
const ALL = { key: bytes("\0"), rangeEnd: bytes("\0"), serializable: true };

async function setup(
  options: {
    readonly failure?: RaftError;
    readonly failuresMax?: number;
    readonly isJoining?: boolean;
    readonly catchUp?: () => Promise<unknown>;
  } = {},
) {
  const harness = await createKvServiceHarness({
    keyBytesMax: KEY_BYTES_MAX,
    rangeBytesMax: RANGE_BYTES_MAX,
    ...options,
  });
  const { service } = harness;
  return {
    ...harness,
    put: async (request: etcdserverpb.PutRequest.$Shape) =>
      PutResponse.decode(await callUnary(service, "Put", PutRequest.encode(request).finish())),
    range: async (request: etcdserverpb.RangeRequest.$Shape, context = fakeContext({})) =>
      RangeResponse.decode(
        await callUnary(service, "Range", RangeRequest.encode(request).finish(), context),
      ),
    deleteRange: async (request: etcdserverpb.DeleteRangeRequest.$Shape) =>
      DeleteRangeResponse.decode(
        await callUnary(service, "DeleteRange", DeleteRangeRequest.encode(request).finish()),
      ),
    /** Its call ends with it, unless it is the test's own. */
    txn: async (request: etcdserverpb.TxnRequest.$Properties, given?: FakeContext) => {
      const context = given ?? fakeContext({});
      const bytes = await callUnary(service, "Txn", TxnRequest.encode(request).finish(), context);
      if (given === undefined) {
        context.end();
      }
      return TxnResponse.decode(bytes);
    },
  };
}

describe("kv service", () => {
  it("puts and gets, with etcd's header and revisions", async () => {
    const kv = await setup();

    const put = await kv.put({ key: bytes("a"), value: bytes("1") });
    const range = await kv.range({ key: bytes("a") });

    expect(put.header).toMatchObject({
      clusterId: etcdClusterId("c1"),
      memberId: 7,
      revision: 2,
      raftTerm: 1,
    });
    expect(range.header).toMatchObject({ memberId: 7, revision: 2, raftTerm: 4 });
    expect(range).toMatchObject({ count: 1, more: false });
    expect(
      range.kvs.map((kv) => [
        text(kv.key ?? bytes("")),
        text(kv.value ?? bytes("")),
        kv.createRevision,
        kv.modRevision,
        kv.version,
      ]),
    ).toEqual([["a", "1", 2, 2, 1]]);
  });

  it("answers a physical compaction once the old values are removed and their space is free", async () => {
    const kv = await setup();
    const compact = async (revision: number, physical: boolean): Promise<unknown> =>
      await callUnary(
        kv.service,
        "Compact",
        CompactionRequest.encode({ revision, physical }).finish(),
      );
    for (const value of ["1", "2", "3"]) {
      await kv.put({ key: bytes("a"), value: bytes(value) });
    }

    await compact(3, false);
    expect(kv.machine.compaction()).toEqual({ revision: 3, sweptRevision: -1, isSwept: false });
    expect(kv.reclaims).toEqual([]);

    await compact(4, true);
    expect(kv.machine.compaction()).toEqual({ revision: 4, sweptRevision: 4, isSwept: true });
    expect(kv.reclaims).toEqual([true]);
  });

  it("returns the previous value where asked", async () => {
    const kv = await setup();
    await kv.put({ key: bytes("a"), value: bytes("1") });

    const put = await kv.put({ key: bytes("a"), value: bytes("2"), prevKv: true });

    expect(text(put.prevKv?.value ?? bytes(""))).toBe("1");
  });

  it("deletes a range and counts it", async () => {
    const kv = await setup();
    for (const key of ["a", "b", "c"]) {
      await kv.put({ key: bytes(key), value: bytes(key) });
    }

    const deleted = await kv.deleteRange({ key: bytes("a"), rangeEnd: bytes("c"), prevKv: true });
    const left = await kv.range({ key: bytes("\0"), rangeEnd: bytes("\0") });

    expect(deleted.deleted).toBe(2);
    expect(deleted.prevKvs).toHaveLength(2);
    expect(left.kvs.map((kv) => text(kv.key ?? bytes("")))).toEqual(["c"]);
  });

  it("has no answer while its member has joined and not received any state", async () => {
    const joined = await setup({ isJoining: true });

    await expect(joined.range({ key: bytes("a"), serializable: true })).rejects.toMatchObject({
      code: RPC_CODE.UNAVAILABLE,
    });
  });

  it("reads linearizably unless serializable is set", async () => {
    const kv = await setup();

    await kv.range({ key: bytes("a"), serializable: true });
    expect(kv.node.reads).toBe(0);
    await kv.range({ key: bytes("a") });

    expect(kv.node.reads).toBe(1);
  });

  it.each(["Range", "Txn"])(
    "waits for a revision that this member does not have yet, also in a serializable %s",
    async (method) => {
      const missing = [{ key: bytes("a"), value: bytes("1") }];
      const kv = await setup({
        catchUp: async () => {
          await Promise.all(missing.splice(0).map((request) => member.put(request)));
        },
      });
      const member = kv;
      const read = async (revision: number): Promise<etcdserverpb.RangeResponse.$Properties> => {
        const request = { key: bytes("a"), revision, serializable: true };
        if (method === "Txn") {
          const { responses } = await kv.txn({ success: [{ requestRange: request }] });
          return responses[0]?.responseRange ?? {};
        }
        const context = fakeContext({});
        return await kv.range(request, context).finally(() => context.end());
      };

      expect(text((await read(2)).kvs?.[0]?.value)).toBe("1");
      await expect(read(3)).rejects.toMatchObject({
        code: RPC_CODE.OUT_OF_RANGE,
        message: "etcdserver: mvcc: required revision is a future revision",
      });
      expect(kv.node.reads).toBe(2);
    },
  );

  it.each([
    [{ key: bytes("") }, RPC_CODE.INVALID_ARGUMENT, "etcdserver: key is not provided"],
    [
      { key: bytes("a"), value: bytes("1"), ignoreValue: true },
      RPC_CODE.INVALID_ARGUMENT,
      "etcdserver: value is provided",
    ],
    [
      { key: bytes("a"), ignoreValue: true },
      RPC_CODE.INVALID_ARGUMENT,
      "etcdserver: key not found",
    ],
    [{ key: bytes("a"), lease: 5 }, RPC_CODE.NOT_FOUND, "etcdserver: requested lease not found"],
    [{ key: bytes("a"), lease: -1 }, RPC_CODE.NOT_FOUND, "etcdserver: requested lease not found"],
  ])("refuses the put %j in etcd's words", async (request, code, message) => {
    const kv = await setup();

    await expect(kv.put(request)).rejects.toMatchObject({
      code,
      message: expect.stringContaining(message),
    });
  });

  it.each([
    [1, "etcdserver: mvcc: required revision has been compacted"],
    [99, "etcdserver: mvcc: required revision is a future revision"],
  ])("proposes no compaction at revision %i, for the same reason", async (revision, message) => {
    const kv = await setup();
    await kv.put({ key: bytes("a") });
    const compact = (at: number): Promise<unknown> =>
      callUnary(kv.service, "Compact", CompactionRequest.encode({ revision: at }).finish());
    await compact(1);
    const before = kv.node.proposed.length;

    await expect(compact(revision)).rejects.toMatchObject({
      code: RPC_CODE.OUT_OF_RANGE,
      message,
    });
    expect(kv.node.proposed).toHaveLength(before);
  });

  it("proposes no put with an unknown lease, since then no older program could be put back", async () => {
    const kv = await setup();

    await expect(kv.put({ key: bytes("a"), lease: 5 })).rejects.toThrow(/lease not found/);

    expect(kv.node.reads).toBe(1);
    expect(kv.node.proposed).toEqual([]);
  });

  it.each([
    [{ key: bytes("") }, RPC_CODE.INVALID_ARGUMENT, "etcdserver: key is not provided"],
    [
      { key: bytes("a"), revision: 99 },
      RPC_CODE.OUT_OF_RANGE,
      "etcdserver: mvcc: required revision is a future revision",
    ],
    [
      { key: bytes("a"), sortOrder: 9 },
      RPC_CODE.INVALID_ARGUMENT,
      "etcdserver: invalid sort option",
    ],
    [
      { key: bytes("a"), sortTarget: 9 },
      RPC_CODE.INVALID_ARGUMENT,
      "etcdserver: invalid sort option",
    ],
    [
      { key: bytes("a"), revision: MAX_INT64 },
      RPC_CODE.OUT_OF_RANGE,
      "etcdserver: mvcc: required revision is a future revision",
    ],
  ])("refuses the range %j", async (request, code, message) => {
    const kv = await setup();

    await expect(kv.range(request)).rejects.toMatchObject({
      code,
      message: expect.stringContaining(message),
    });
  });

  it("takes a limit and a revision below 0 as etcd does: as 0", async () => {
    const kv = await setup();
    await kv.put({ key: bytes("a"), value: bytes("1") });

    expect((await kv.range({ key: bytes("a"), limit: -1, revision: -5 })).count).toBe(1);
  });

  it.each([
    [{ limit: MAX_INT64 }, 1],
    [{ maxModRevision: MAX_INT64, maxCreateRevision: MAX_INT64 }, 1],
    [{ minModRevision: MAX_INT64 }, 0],
    [{ minCreateRevision: MAX_INT64 }, 0],
    [{ minModRevision: -MAX_INT64 }, 1],
    [{ maxModRevision: -1 }, 0],
  ])("takes the bounds %j as etcd does, of any size", async (bounds, length) => {
    // Each holds the memory of one list until its call is over.
    const [reader, writer] = [await setup(), await setup()];
    await reader.put({ key: bytes("a"), value: bytes("1") });
    await writer.put({ key: bytes("a"), value: bytes("1") });
    const request = { key: bytes("a"), rangeEnd: bytes("b"), ...bounds };
    const isOld = {
      key: bytes("a"),
      target: CompareTarget.MOD,
      result: CompareResult.LESS,
      modRevision: MAX_INT64,
    };

    const read = await reader.range(request);
    const txn = await writer.txn({
      compare: [isOld],
      success: [{ requestRange: request }, { requestPut: { key: bytes("c") } }],
    });

    expect(read).toMatchObject({ count: 1, more: false });
    expect(read.kvs).toHaveLength(length);
    expect(txn.succeeded).toBe(true);
    expect(txn.responses?.[0]?.responseRange?.kvs).toHaveLength(length);
  });

  it("writes after a look at a few of very many keys", async () => {
    const kv = await setup();
    for (let first = 0; first < 1000; first += 100) {
      const keys = Array.from({ length: 100 }, (_, number) => bytes(`k${first + number}`));
      await kv.txn({ success: keys.map((key) => ({ requestPut: { key } })) });
    }
    const before = kv.node.proposed.length;
    const count = { key: bytes("k"), rangeEnd: bytes("l"), countOnly: true };
    const counts = Array.from({ length: 120 }, () => ({ requestRange: count }));

    const txn = await kv.txn({ success: [...counts, { requestPut: { key: bytes("z") } }] });

    expect(txn.succeeded).toBe(true);
    expect(txn.responses?.[119]?.responseRange?.count).toBe(1000);
    // Most need no entry that older members do not know, so that one comes second.
    const versions = kv.node.proposed
      .slice(before)
      .map(({ data }) => kv.machine.formatVersionOf(data));
    expect(versions).toEqual([1, 5]);
  });

  it("does not begin the use of a format for a transaction that answers too much in any case", async () => {
    const kv = await setup();
    for (let number = 1; number <= 9; number += 1) {
      await kv.put({ key: bytes(`k${number}`), value: Buffer.alloc(1 << 20) });
    }
    const before = kv.node.proposed.length;
    const list = { key: bytes("k"), rangeEnd: bytes("l"), limit: 10 };

    const txn = kv.txn({ success: [{ requestRange: list }, { requestPut: { key: bytes("z") } }] });

    await expect(txn).rejects.toMatchObject({ code: RPC_CODE.RESOURCE_EXHAUSTED });
    const versions = kv.node.proposed
      .slice(before)
      .map(({ data }) => kv.machine.formatVersionOf(data));
    expect(versions).toEqual([1]);
  });

  it("proposes again what lost its place to an election, and gives up where no leader lasts", async () => {
    const failure = new RaftError("x", { code: "PROPOSAL_DROPPED", reason: "overwritten" });
    const once = await setup({ failure, failuresMax: 1 });
    const always = await setup({ failure });

    expect((await once.put({ key: bytes("a") })).header?.revision).toBe(2);
    await expect(always.put({ key: bytes("a") })).rejects.toMatchObject({
      code: RPC_CODE.UNAVAILABLE,
      message: "etcdserver: leader changed",
    });
  });

  it("answers a lost leader so that nobody repeats a write that may have happened", async () => {
    const unknown = await setup({
      failure: new RaftError("x", { code: "OUTCOME_UNKNOWN", index: 3 }),
    });
    const dropped = await setup({
      failure: new RaftError("x", { code: "NOT_LEADER", leader: null }),
    });

    await expect(unknown.put({ key: bytes("a") })).rejects.toMatchObject({
      code: RPC_CODE.UNKNOWN,
    });
    await expect(dropped.put({ key: bytes("a") })).rejects.toMatchObject({
      code: RPC_CODE.UNAVAILABLE,
      message: "etcdserver: no leader",
    });
  });
});

/** A number that the enum does not have, as a newer client may send it. */
function unknownIn<Message extends object>(message: Message, field: string): Message {
  Reflect.set(message, field, 9);
  return message;
}

describe("kv service: Txn", () => {
  const requestPut = (key: string, value = "v") => ({
    requestPut: { key: bytes(key), value: bytes(value) },
  });
  const requestRange = (key: string, options: etcdserverpb.RangeRequest.$Properties = {}) => ({
    requestRange: { key: bytes(key), ...options },
  });

  it("compares and swaps under one revision, with etcd's headers", async () => {
    const kv = await setup();
    await kv.put({ key: bytes("a"), value: bytes("1") });
    const compare = [
      { key: bytes("a"), target: CompareTarget.VALUE, value: bytes("1") },
      { key: bytes("b"), target: CompareTarget.CREATE, createRevision: 0 },
    ];
    const request = {
      compare,
      success: [requestPut("a", "2"), requestPut("b"), requestRange("a")],
      failure: [requestRange("a")],
    };

    const swapped = await kv.txn(request);
    const refused = await kv.txn(request);

    expect(swapped).toMatchObject({
      succeeded: true,
      header: { clusterId: etcdClusterId("c1"), memberId: 7, revision: 3, raftTerm: 1 },
    });
    expect(swapped.responses.map((op) => op.responsePut?.header?.revision)).toEqual([
      3,
      3,
      undefined,
    ]);
    expect(text(swapped.responses[2]?.responseRange?.kvs?.[0]?.value)).toBe("2");
    expect(refused).toMatchObject({ succeeded: false, header: { revision: 3 } });
    expect(text(refused.responses[0]?.responseRange?.kvs?.[0]?.value)).toBe("2");
  });

  it("without writes never enters the log, and reads linearizably unless all of it is serializable", async () => {
    const kv = await setup();
    await kv.put({ key: bytes("a"), value: bytes("1") });
    const proposed = kv.node.proposed.length;

    await kv.txn({
      success: [requestRange("a", { serializable: true })],
      failure: [requestRange("a", { serializable: true })],
    });
    expect(kv.node.reads).toBe(0);
    await kv.txn({ success: [requestRange("a", { serializable: true }), requestRange("b")] });
    expect(kv.node.reads).toBe(1);
    const compared = await kv.txn({
      compare: [{ key: bytes("a"), target: CompareTarget.VERSION, version: 1 }],
    });

    expect(compared.succeeded).toBe(true);
    expect(kv.node.reads).toBe(2);
    expect(kv.node.proposed).toHaveLength(proposed);
  });

  it.each<[string, etcdserverpb.TxnRequest.$Properties, number, string]>([
    [
      "a key twice",
      { success: [requestPut("a"), requestPut("a")] },
      RPC_CODE.INVALID_ARGUMENT,
      "etcdserver: duplicate key given in txn request",
    ],
    [
      "a key put and deleted",
      { failure: [requestPut("a"), { requestDeleteRange: { key: bytes("a") } }] },
      RPC_CODE.INVALID_ARGUMENT,
      "etcdserver: duplicate key given in txn request",
    ],
    [
      "10,001 operations",
      { success: Array.from({ length: 10_001 }, (_, number) => requestPut(`k${number}`)) },
      RPC_CODE.INVALID_ARGUMENT,
      "etcdserver: too many operations in txn request",
    ],
    [
      "an operation that says nothing",
      { success: [{}] },
      RPC_CODE.INVALID_ARGUMENT,
      "etcdserver: key not found",
    ],
    [
      "no key in a compare",
      { compare: [{ version: 1 }] },
      RPC_CODE.INVALID_ARGUMENT,
      "etcdserver: key is not provided",
    ],
    [
      "no key in an inner put",
      { success: [{ requestTxn: { success: [requestPut("")] } }] },
      RPC_CODE.INVALID_ARGUMENT,
      "etcdserver: key is not provided",
    ],
    [
      "a read at a revision to come, after a write",
      { success: [requestPut("a"), requestRange("a", { revision: 99 })] },
      RPC_CODE.OUT_OF_RANGE,
      "etcdserver: mvcc: required revision is a future revision",
    ],
    [
      "an unknown target",
      { compare: [unknownIn({ key: bytes("a") }, "target")] },
      RPC_CODE.INVALID_ARGUMENT,
      "target",
    ],
    [
      "an unknown result",
      { compare: [unknownIn({ key: bytes("a") }, "result")] },
      RPC_CODE.INVALID_ARGUMENT,
      "result",
    ],
    [
      "an unknown lease",
      { success: [{ requestPut: { key: bytes("a"), lease: 1 } }] },
      RPC_CODE.NOT_FOUND,
      "etcdserver: requested lease not found",
    ],
  ])("refuses %s, and changes nothing", async (_what, request, code, message) => {
    const kv = await setup();

    await expect(kv.txn(request)).rejects.toMatchObject({
      code,
      message: expect.stringContaining(message),
    });
    expect((await kv.range(ALL)).header?.revision).toBe(1);
  });

  it("waits for the memory of lists before it is proposed, and for nothing after", async () => {
    const kv = await setup();
    await kv.put({ key: bytes("a"), value: bytes("123") });
    const other = await kv.rangeBudget.take(CLUSTER_PARTY, 1, fakeContext({}));
    const keys = await kv.keyBudget.take(CLUSTER_PARTY, KEY_BYTES_MAX, fakeContext({}));
    const proposed = kv.node.proposed.length;
    const context = fakeContext({});
    const lists = kv.txn(
      { success: [requestPut("b"), requestRange("a", { rangeEnd: bytes("z") })] },
      context,
    );
    await eventually(() => expect(kv.rangeBudget.waiting).toBe(1));
    expect(kv.node.proposed).toHaveLength(proposed);

    const single = fakeContext({});
    await kv.txn({ success: [requestPut("c"), requestRange("a")] }, single);
    expect(kv.keyBudget.used).toBe(KEY_BYTES_MAX + 1 + 3 + RECORD_OVERHEAD_BYTES);
    other.release();
    expect((await lists).succeeded).toBe(true);

    keys.release();
    context.end();
    single.end();
    expect([kv.rangeBudget.used, kv.keyBudget.used]).toEqual([0, 0]);
  });
});

describe("ranges within a budget", () => {
  it("holds what an answer takes until its call is over", async () => {
    const kv = await setup();
    await kv.put({ key: bytes("a"), value: bytes("123") });
    const context = fakeContext({});

    await kv.range(ALL, context);
    expect(kv.rangeBudget.used).toBe(1 + 3 + RECORD_OVERHEAD_BYTES);
    context.end();

    expect(kv.rangeBudget.used).toBe(0);
    expect(kv.metrics.bytes).toBe(0);
  });

  it("waits without reading while other answers take the budget, and reads when they have left", async () => {
    const kv = await setup();
    const other = await kv.rangeBudget.take(CLUSTER_PARTY, 1, fakeContext({}));
    let isAnswered = false;
    const answer = kv.range(ALL).finally(() => {
      isAnswered = true;
    });
    await eventually(() => expect(kv.rangeBudget.waiting).toBe(1));
    await kv.put({ key: bytes("a"), value: bytes("1") });
    expect(isAnswered).toBe(false);

    other.release();

    expect((await answer).count).toBe(1);
  });

  it("refuses in etcd's words a write that waited until its deadline", async () => {
    const kv = await setup();
    await kv.rangeBudget.take(CLUSTER_PARTY, 1, fakeContext({}));
    const success = [{ requestPut: { key: bytes("a") } }, { requestRange: ALL }];
    const answer = kv.txn({ success }, fakeContext({ deadlineMs: 500 }));
    const refused = expect(answer).rejects.toMatchObject({
      code: RPC_CODE.RESOURCE_EXHAUSTED,
      message: "etcdserver: too many requests",
    });
    await eventually(() => expect(kv.rangeBudget.waiting).toBe(1));

    kv.clock.advance(520);

    await refused;
    expect(kv.metrics.refusals).toEqual(["expired"]);
    expect(kv.rangeBudget.waiting).toBe(0);
  });

  it("refuses at once what would wait behind too many", async () => {
    const kv = await setup();
    const other = await kv.rangeBudget.take(CLUSTER_PARTY, 1, fakeContext({}));
    const waiting = [ALL, ALL].map(async (request) => {
      const context = fakeContext({});
      await kv.range(request, context);
      context.end();
    });
    await eventually(() => expect(kv.rangeBudget.waiting).toBe(2));

    await expect(kv.range(ALL)).rejects.toMatchObject({
      code: RPC_CODE.RESOURCE_EXHAUSTED,
      message: "etcdserver: too many requests",
    });
    other.release();

    await Promise.all(waiting);
  });

  it("forgets a range whose client leaves while it waits", async () => {
    const kv = await setup();
    const other = await kv.rangeBudget.take(CLUSTER_PARTY, 1, fakeContext({}));
    const abort = new AbortController();
    const answer = kv.range(ALL, fakeContext({ signal: abort.signal }));
    const failed = expect(answer).rejects.toMatchObject({ code: RPC_CODE.INTERNAL });
    await eventually(() => expect(kv.rangeBudget.waiting).toBe(1));

    abort.abort(new Error("gone"));
    await failed;
    other.release();

    expect(kv.rangeBudget.used).toBe(0);
  });

  it("gives back what a range took that failed or was rejected, when its call is over", async () => {
    const kv = await setup();
    const context = fakeContext({});

    await expect(kv.range({ ...ALL, revision: 99 }, context)).rejects.toThrow("future revision");
    context.end();

    expect(kv.rangeBudget.used).toBe(0);
  });

  it("answers one key and a count while ranges take their whole budget", async () => {
    const kv = await setup();
    await kv.put({ key: bytes("a"), value: bytes("1") });
    await kv.rangeBudget.take(CLUSTER_PARTY, RANGE_BYTES_MAX, fakeContext({}));

    expect((await kv.range({ key: bytes("a") })).count).toBe(1);
    expect(kv.keyBudget.used).toBe(1 + 1 + RECORD_OVERHEAD_BYTES);
    expect((await kv.range({ ...ALL, countOnly: true })).count).toBe(1);
  });
});

describe("the encoded answer of a range", () => {
  it.each([0, 1, 500, 501, 1203])("has %i records in order and everything beside them", (count) => {
    const kvs = Array.from({ length: count }, (_, number) => ({
      key: bytes(`key-${number}`),
      value: bytes(`value-${number}`),
      createRevision: number + 2,
      modRevision: number + 3,
      version: 2,
      lease: 0,
    }));
    const header = { clusterId: 1, memberId: 7, revision: 9, raftTerm: 4 };

    const answer = RangeResponse.decode(
      encodeRangeAnswer({ header, kvs, more: true, count: count + 5 }),
    );

    expect(answer.header).toMatchObject(header);
    expect(answer).toMatchObject({ more: true, count: count + 5 });
    expect(answer.kvs).toHaveLength(count);
    expect(
      answer.kvs.map(({ key, value, createRevision, modRevision }) => [
        text(key),
        text(value),
        createRevision,
        modRevision,
      ]),
    ).toEqual(
      kvs.map(({ key, value, createRevision, modRevision }) => [
        text(key),
        text(value),
        createRevision,
        modRevision,
      ]),
    );
  });
});

describe("the cluster id of a header", () => {
  it("is a stable safe integer above 0, another for another name", () => {
    const ids = ["a", "b", "c"].map(etcdClusterId);

    expect(new Set(ids).size).toBe(3);
    for (const id of ids) {
      expect(Number.isSafeInteger(id) && id > 0).toBe(true);
    }
    expect(etcdClusterId("a")).toBe(ids[0]);
  });
});
