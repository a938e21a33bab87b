import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
} from "node:http2";
import { afterEach, describe, expect, it } from "vitest";
import type { GrpcFrontOptions } from "../../../src/grpc/grpc-front.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { eventually } from "../../support/eventually.ts";
import { startTestFront } from "../../support/test-front.ts";
import { ManualClock } from "../../support/manual-clock.ts";

const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const cleanup of cleanups.splice(0).reverse()) {
    cleanup();
  }
});

/**
 * A port with Echo, and with Slow, whose calls go on until `finish`, whatever their client does.
 */
async function start(options: Partial<GrpcFrontOptions> = {}): Promise<{
  readonly session: ClientHttp2Session;
  readonly clock: ManualClock;
  readonly slowCount: () => number;
  readonly finish: () => void;
}> {
  const clock = new ManualClock();
  const slow: (() => void)[] = [];
  const { front, port } = await startTestFront(
    {
      name: "test.Service",
      methods: [
        { kind: "unary", name: "Echo", call: async (request) => request },
        {
          kind: "unary",
          name: "Slow",
          call: async (request) => {
            await new Promise<void>((resolve) => slow.push(resolve));
            return request;
          },
        },
      ],
    },
    { ...options, clock },
  );
  const session = connect(`http://127.0.0.1:${port}`);
  // The limit of calls that are open at a time is known from here on.
  await new Promise((resolve) => session.once("remoteSettings", resolve));
  cleanups.push(() => {
    session.destroy();
    front.close();
  });
  return {
    session,
    clock,
    slowCount: () => slow.length,
    finish: () => {
      for (const resolve of slow.splice(0)) {
        resolve();
      }
    },
  };
}

function request(
  session: ClientHttp2Session,
  method: string,
  options: { readonly headers?: Record<string, string>; readonly flag?: number } = {},
): ClientHttp2Stream {
  const stream = session.request({
    ":method": "POST",
    ":path": `/test.Service/${method}`,
    "content-type": "application/grpc",
    te: "trailers",
    ...options.headers,
  });
  stream.end(Buffer.of(options.flag ?? 0, 0, 0, 0, 1, 7));
  return stream;
}

interface Answer {
  readonly headers: IncomingHttpHeaders;
  readonly status: number;
  readonly message: string;
  readonly resetCode: number;
}

async function answerOf(stream: ClientHttp2Stream): Promise<Answer> {
  let headers: IncomingHttpHeaders = {};
  let trailers: IncomingHttpHeaders = {};
  stream.on("response", (received) => (headers = received));
  stream.on("trailers", (received) => (trailers = received));
  stream.resume();
  await new Promise<void>((resolve) => stream.once("close", resolve));
  const { "grpc-status": status, "grpc-message": message } = { ...headers, ...trailers };
  return {
    headers,
    status: Number(status ?? -1),
    message: String(message ?? ""),
    resetCode: stream.rstCode ?? 0,
  };
}

describe("gRPC over HTTP/2", () => {
  it("says with each answer which encodings a request may have", async () => {
    const { session } = await start();

    for (const method of ["Echo", "Missing"]) {
      const { headers } = await answerOf(request(session, method));

      expect(headers["grpc-accept-encoding"]).toBe("identity,deflate,gzip");
    }
  });

  it.each([
    ["no encoding", {}, RPC_CODE.INTERNAL, "Compressed-Flag"],
    ["identity", { "grpc-encoding": "identity" }, RPC_CODE.INTERNAL, "Compressed-Flag"],
    [
      "an encoding that is not supported",
      { "grpc-encoding": "snappy" },
      RPC_CODE.UNIMPLEMENTED,
      "supported are identity, deflate, gzip",
    ],
  ])("refuses a compressed message with %s", async (_name, headers, status, message) => {
    const { session } = await start();

    const answer = await answerOf(request(session, "Echo", { headers, flag: 1 }));

    expect(answer.status).toBe(status);
    expect(answer.message).toContain(message);
  });

  it("resets a call whose client's deadline has passed", async () => {
    const { session, clock, slowCount } = await start();
    const answer = answerOf(request(session, "Slow", { headers: { "grpc-timeout": "1S" } }));
    await eventually(() => expect(slowCount()).toBe(1));

    clock.advance(1020);

    expect(await answer).toMatchObject({ status: -1, resetCode: constants.NGHTTP2_CANCEL });
  });

  it("works on for cancelled calls up to a limit of its own, then refuses calls in words", async () => {
    const { session, slowCount, finish } = await start({ connectionStreamsMax: 20 });
    for (let cancelled = 0; cancelled < 200; cancelled += 20) {
      const calls = Array.from({ length: 20 }, () => request(session, "Slow"));
      await eventually(() => expect(slowCount()).toBe(cancelled + 20));
      for (const call of calls) {
        call.close(constants.NGHTTP2_CANCEL);
      }
    }

    const refused = await answerOf(request(session, "Echo"));
    finish();

    expect(refused).toMatchObject({ status: RPC_CODE.RESOURCE_EXHAUSTED, resetCode: 0 });
    expect(refused.message).toContain("200 cancelled calls");
    await eventually(async () => {
      expect(await answerOf(request(session, "Echo"))).toMatchObject({ status: RPC_CODE.OK });
    });
  });
});
