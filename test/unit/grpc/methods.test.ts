import { describe, expect, it } from "vitest";
import { ADMIN, KV, MAINTENANCE, WATCH } from "../../../src/gen/methods.ts";
import { etcdserverpb, raft } from "../../../src/gen/proto.js";
import { longUnaryMethod, streamMethod, unaryMethod } from "../../../src/grpc/rpc.ts";

async function* noResponses(): AsyncIterable<never> {
  yield* [];
}

describe("the table of gRPC methods", () => {
  it.each([
    [KV.Put, "/etcdserverpb.KV/Put", "unary"],
    [KV.RangeStream, "/etcdserverpb.KV/RangeStream", "server_stream"],
    [WATCH.Watch, "/etcdserverpb.Watch/Watch", "bidi_stream"],
    [ADMIN.Snapshot, "/raft.v1.Admin/Snapshot", "unary"],
  ])("has the path and the kind of streaming of $name", (method, path, shape) => {
    expect(method).toMatchObject({ path, shape });
  });

  it("tells apart messages that have the same name in two packages", () => {
    expect(ADMIN.Status.request).toBe(raft.v1.StatusRequest);
    expect(MAINTENANCE.Status.request).toBe(etcdserverpb.StatusRequest);
    expect(MAINTENANCE.Status.response).toBe(etcdserverpb.StatusResponse);
  });

  // `npm run check` fails if one of these lines compiles.
  it("lets the compiler refuse a handler that does not fit its method", () => {
    // @ts-expect-error A streaming method has a unary handler.
    unaryMethod(KV.RangeStream, async () => ({}));
    // @ts-expect-error A streaming method has a unary handler.
    longUnaryMethod(WATCH.Watch, async () => ({}));
    // @ts-expect-error A unary method has a streaming handler.
    streamMethod(KV.Put, noResponses);
    // @ts-expect-error The handler takes the request of another method.
    unaryMethod(KV.Range, async (_request: etcdserverpb.PutRequest) => ({}));
    // @ts-expect-error The response has a field of another method instead of its own.
    unaryMethod(KV.Put, async () => ({ count: 1 }));
  });
});
