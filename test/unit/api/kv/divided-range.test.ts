import { beforeAll, describe, expect, it } from "vitest";
import { etcdserverpb as pb } from "../../../../src/gen/proto.js";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import type { DividedAnswer } from "../../../../src/grpc/rpc.ts";
import {
  createKvServiceHarness,
  type KvServiceHarness,
} from "../../../support/kv-service-harness.ts";
import { callUnary, type FakeContext, fakeContext } from "../../../support/service-fakes.ts";
import { wholeAnswer } from "../../../support/whole-answer.ts";

const { SortOrder, SortTarget } = pb.RangeRequest;
const KEYS = 700;
const ALL = { key: Buffer.from("k"), rangeEnd: Buffer.from("l") };

/** The answer as it leaves the service. Its call must end before the next one has memory. */
async function answerOf(
  { service }: KvServiceHarness,
  request: pb.RangeRequest.$Properties,
  context: FakeContext,
): Promise<Uint8Array | DividedAnswer> {
  const method = service.methods.find(({ name }) => name === "Range");
  if (method?.kind !== "unary") {
    throw new Error("Range is unary");
  }
  return await method.call(pb.RangeRequest.encode(request).finish(), context);
}

describe("a range that is larger than the memory for one", () => {
  let small: KvServiceHarness;
  let large: KvServiceHarness;

  beforeAll(async () => {
    const memory = { keyBytesMax: 1 << 20, rangeBytesMax: 1 << 22 };
    small = await createKvServiceHarness({ ...memory, resultBytesMax: 0 });
    large = await createKvServiceHarness(memory);
    for (const { service } of [small, large]) {
      for (let number = 0; number < KEYS; number += 100) {
        const success = Array.from({ length: 100 }, (_, at) => ({
          requestPut: { key: Buffer.from(`k${number + at}`), value: Buffer.alloc(at, "v") },
        }));
        await callUnary(service, "Txn", pb.TxnRequest.encode({ success }).finish());
      }
    }
  });

  it.each([
    ["all of it", {}],
    ["a part of it", { limit: 300 }],
    ["exactly as much as there is", { limit: KEYS }],
    ["an older revision", { revision: 5 }],
    ["what was made at some revisions", { minModRevision: 3, maxModRevision: 6, limit: 250 }],
    ["keys alone", { keysOnly: true }],
    ["what is sorted by the key", { sortOrder: SortOrder.ASCEND, sortTarget: SortTarget.KEY }],
  ])("gives %s in parts, with the same bytes in all", async (_, options) => {
    const context = fakeContext({});
    const divided = await answerOf(small, { ...ALL, ...options }, context);
    const whole = await answerOf(large, { ...ALL, ...options }, context);

    expect(whole).toBeInstanceOf(Uint8Array);
    expect(divided).not.toBeInstanceOf(Uint8Array);
    const { byteLength } = divided;
    const bytes = await wholeAnswer(divided);
    context.end();
    expect(bytes).toHaveLength(byteLength);
    expect(pb.RangeResponse.decode(bytes)).toEqual(
      pb.RangeResponse.decode(await wholeAnswer(whole)),
    );
  });

  it.each([
    ["sorted by something else", { sortOrder: SortOrder.DESCEND }, true],
    ["to be one document", {}, false],
  ])("is refused where it is %s", async (_, options, takesParts) => {
    const context = Object.assign(fakeContext({}), { takesParts });

    await expect(answerOf(small, { ...ALL, ...options }, context)).rejects.toMatchObject({
      code: RPC_CODE.RESOURCE_EXHAUSTED,
      message: expect.stringContaining("ask for less with limit"),
    });
    context.end();
  });

  it("gives the memory of its cached rows to the first list that needs it", async () => {
    const { rangeBudget } = small;
    const context = fakeContext({});
    const answer = await answerOf(small, ALL, context);
    expect(rangeBudget.loans.lent).toBeGreaterThan(0);

    const hold = rangeBudget.takeNow(context.party, rangeBudget.options.capacity);
    const bytes = await wholeAnswer(answer);

    expect(hold).not.toBeNull();
    expect(rangeBudget.loans.lent).toBe(0);
    expect(bytes).toHaveLength(answer.byteLength);
    expect(pb.RangeResponse.decode(bytes).kvs).toHaveLength(KEYS);
    hold?.release();
    context.end();
  });

  it("shows the state of its beginning, however late its parts are taken", async () => {
    const context = fakeContext({});
    const answer = await answerOf(small, ALL, context);
    const put = pb.PutRequest.encode({ key: Buffer.from("k0"), value: Buffer.from("later") });
    await callUnary(small.service, "Put", put.finish());

    const { kvs, header } = pb.RangeResponse.decode(await wholeAnswer(answer));
    context.end();

    expect(kvs).toHaveLength(KEYS);
    expect(Buffer.from(kvs[0]!.value!)).toHaveLength(0);
    expect(kvs.every(({ modRevision }) => modRevision! <= header!.revision!)).toBe(true);
  });
});
