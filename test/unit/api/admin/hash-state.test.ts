import { describe, expect, it } from "vitest";
import { hashStateMethod } from "../../../../src/api/admin/hash-state.ts";
import type { ServedNode } from "../../../../src/api/served-node.ts";
import { toRaftStatus } from "../../../../src/api/status.ts";
import { raft } from "../../../../src/gen/proto.js";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import type { RpcContext, RpcService } from "../../../../src/grpc/rpc.ts";
import { eventually } from "../../../support/eventually.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import { Gate } from "../../../support/gate.ts";
import { rejection } from "../../../support/node-harness.ts";
import { callUnary, fakeContext } from "../../../support/service-fakes.ts";

function setUp(
  hashState: ServedNode["hashState"] = async () => ({ index: 11, hash: new Uint8Array([1, 2]) }),
): RpcService {
  const methods = [hashStateMethod({ access: fakeAccess({ node: { hashState } }) })];
  return { name: "raft.v1.Admin", toStatus: toRaftStatus, methods };
}

describe("the hash of a member's state", () => {
  it("comes with the index that it is of", async () => {
    const hash = raft.v1.HashStateResponse.decode(
      await callUnary(setUp(), "HashState", new Uint8Array(0)),
    );

    expect(hash.index).toBe(11);
    expect([...hash.hash]).toEqual([1, 2]);
  });

  it("is done for one caller at a time", async () => {
    const hashing = new Gate();
    const service = setUp(async () => {
      await hashing.wait();
      return { index: 1, hash: new Uint8Array(0) };
    });
    const first = callUnary(service, "HashState", new Uint8Array(0));
    await eventually(() => expect(hashing.waitingCount).toBe(1));

    const second = await rejection(callUnary(service, "HashState", new Uint8Array(0)));
    hashing.open();
    await first;
    await callUnary(service, "HashState", new Uint8Array(0));

    expect(second).toMatchObject({ code: RPC_CODE.RESOURCE_EXHAUSTED });
  });

  it("takes as long as the caller waits, whatever a request may take", async () => {
    const service = setUp();

    expect(service.methods[0]?.kind).toBe("stream");
  });

  it.each(["signal", "stopping"] as const)(
    "ends when the call's %s is aborted, and can be repeated",
    async (name) => {
      const abort = new AbortController();
      let hashing = 0;
      const service = setUp(
        ({ signal }) =>
          new Promise((_, reject) => {
            hashing += 1;
            signal.throwIfAborted();
            signal.addEventListener("abort", () => reject(signal.reason as Error));
          }),
      );
      const hash = (context: RpcContext): Promise<Uint8Array> =>
        callUnary(service, "HashState", new Uint8Array(0), context);
      const answer = rejection(hash(fakeContext({ [name]: abort.signal })));
      await eventually(() => expect(hashing).toBe(1));

      abort.abort(new RpcError(RPC_CODE.CANCELLED, "the client ended the call"));

      expect(await answer).toMatchObject({
        code: name === "signal" ? RPC_CODE.CANCELLED : RPC_CODE.UNAVAILABLE,
      });
      const again = rejection(
        hash(fakeContext({ signal: AbortSignal.abort(new Error("enough")) })),
      );
      expect(await again).not.toMatchObject({ code: RPC_CODE.RESOURCE_EXHAUSTED });
    },
  );
});
