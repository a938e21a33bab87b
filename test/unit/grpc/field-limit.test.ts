import { describe, expect, it } from "vitest";
import { KV } from "../../../src/gen/methods.ts";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { FIELDS_MAX } from "../../../src/grpc/field-limit.ts";
import { unaryMethod } from "../../../src/grpc/rpc.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { fakeContext } from "../../support/service-fakes.ts";

const { PutRequest } = etcdserverpb;

/** The number of operations that a service was given. */
async function operationsOf(request: Uint8Array): Promise<number> {
  let count = -1;
  const method = unaryMethod(KV.Txn, async ({ success }) => {
    count = success.length;
    return {};
  });
  await (method.kind === "unary" ? method.call(request, fakeContext({})) : null);
  return count;
}

/** Empty messages: a tag and the length 0. */
function emptyFields(tag: number, count: number): Buffer {
  return Buffer.alloc(2 * count, Buffer.of(tag, 0));
}

describe("the fields of a request", () => {
  const refusal = {
    code: RPC_CODE.INVALID_ARGUMENT,
    message: expect.stringContaining(`a request may have ${FIELDS_MAX} fields`),
  };

  it("are limited while they are decoded, wherever they are", async () => {
    const success = 0x12;
    const unknown = 0x7a;
    const nested = emptyFields(0x0a, FIELDS_MAX);
    const inOperation = Buffer.concat([Buffer.of(success, 0xc0, 0xa9, 0x07), nested]);

    expect(await operationsOf(emptyFields(success, FIELDS_MAX))).toBe(FIELDS_MAX);
    await expect(operationsOf(emptyFields(success, FIELDS_MAX + 1))).rejects.toMatchObject(refusal);
    await expect(operationsOf(emptyFields(unknown, FIELDS_MAX + 1))).rejects.toMatchObject(refusal);
    await expect(operationsOf(inOperation)).rejects.toMatchObject(refusal);
  });

  it("may be as large as the request", async () => {
    const value = Buffer.alloc(1024 * 1024, 0x08);
    let found: Uint8Array | null = null;
    const method = unaryMethod(KV.Put, async (request) => {
      found = request.value;
      return {};
    });
    const request = PutRequest.encode({ key: Buffer.from("k"), value }).finish();

    await (method.kind === "unary" ? method.call(request, fakeContext({})) : null);

    expect(value.equals(found ?? Buffer.alloc(0))).toBe(true);
  });
});
