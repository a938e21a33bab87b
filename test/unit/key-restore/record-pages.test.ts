import { Metadata } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { callFailed } from "../../../src/etcd-client/call-failure.ts";
import type { PinnedConnection } from "../../../src/etcd-client/pinned-connection.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { recordPages } from "../../../src/key-restore/tenant-client.ts";

const KEYS = ["a", "a\0", "b", "c", "d"];

/** Reads all keys from a member that ends each stream with `code` after `keysMax` keys. */
async function read(keysMax: number, code: number): Promise<readonly string[]> {
  async function* stream(_method: unknown, request: { readonly key: Uint8Array }) {
    const rest = KEYS.map((key) => Buffer.from(key)).filter((key) => key.compare(request.key) >= 0);
    yield { rangeResponse: { kvs: rest.slice(0, keysMax).map((key) => ({ key })) } };
    if (rest.length > keysMax) {
      const status = { code, details: "ended", metadata: new Metadata() };
      const error = Object.assign(new Error("ended"), status);
      throw callFailed({ method: "RangeStream", writes: false, endpoint: "member:1", error });
    }
  }
  const member = { stream: stream as PinnedConnection["stream"] };
  const range = { key: Buffer.from("a"), rangeEnd: Buffer.from("z"), revision: 7 };
  const keys: string[] = [];
  for await (const page of recordPages(member, range, () => undefined)) {
    keys.push(...page.map(({ key }) => Buffer.from(key).toString()));
  }
  return keys;
}

it("resumes an ended stream directly after its last key", async () => {
  expect(await read(1, RPC_CODE.UNAVAILABLE)).toEqual(KEYS);
});

it.each([
  ["has delivered nothing", 0, RPC_CODE.UNAVAILABLE],
  ["was refused", 1, RPC_CODE.OUT_OF_RANGE],
])("gives up on a stream that %s", async (_, keysMax, code) => {
  await expect(read(keysMax, code)).rejects.toMatchObject({ cause: { code } });
});
