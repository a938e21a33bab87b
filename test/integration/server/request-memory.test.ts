import { once } from "node:events";
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect as connectHttp2,
} from "node:http2";
import { type Socket, connect } from "node:net";
import { afterEach, describe, expect, it } from "vitest";
import { applySteps } from "../../../src/api/pipeline/apply-steps.ts";
import { requireToken } from "../../../src/api/pipeline/authenticate.ts";
import type { RpcMethod } from "../../../src/grpc/rpc.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { UNPROVEN_MAX } from "../../../src/grpc/unproven-connections.ts";
import { eventually } from "../../support/eventually.ts";
import { startTestFront } from "../../support/test-front.ts";
import { MIB } from "../../../src/utils/byte-units.ts";

const TOKEN = "Bearer test-token";
const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const cleanup of cleanups.splice(0).reverse()) {
    cleanup();
  }
});

const ECHO: RpcMethod = { kind: "unary", name: "Echo", call: async (request) => request };
const STREAM: RpcMethod = { kind: "stream", name: "Stream", call: (requests) => requests };

async function start(
  options: Parameters<typeof startTestFront>[1] & { readonly isGuarded?: boolean },
): Promise<number> {
  const { isGuarded = false, ...rest } = options;
  const service = { name: "test.Service", methods: [ECHO, STREAM] };
  const { front, port } = await startTestFront(
    isGuarded
      ? applySteps(service, [requireToken({ accepts: (found) => found === TOKEN })])
      : service,
    { connectionsMax: 1000, ...rest },
  );
  cleanups.push(() => front.close());
  return port;
}

function dial(port: number): ClientHttp2Session {
  const session = connectHttp2(`http://127.0.0.1:${port}`);
  session.on("error", () => undefined);
  cleanups.push(() => session.destroy());
  return session;
}

function open(
  session: ClientHttp2Session,
  method: string,
  metadata: Readonly<Record<string, string>> = {},
): { readonly stream: ClientHttp2Stream; readonly code: Promise<number> } {
  const stream = session.request({
    ":method": "POST",
    ":path": `/test.Service/${method}`,
    "content-type": "application/grpc",
    te: "trailers",
    ...metadata,
  });
  stream.on("error", () => undefined);
  stream.resume();
  const code = new Promise<number>((resolve) => {
    for (const event of ["response", "trailers"] as const) {
      stream.on(event, (headers) => {
        if (headers["grpc-status"] !== undefined) {
          resolve(Number(headers["grpc-status"]));
        }
      });
    }
  });
  return { stream, code };
}

/** The beginning of a message that announces `bytes`. */
function half(bytes: number, sent: number): Buffer {
  const message = Buffer.alloc(5 + sent);
  message.writeUInt32BE(bytes, 1);
  return message;
}

const WHOLE = Buffer.from([0, 0, 0, 0, 1, 0x61]);

async function echo(port: number): Promise<number> {
  const { stream, code } = open(dial(port), "Echo");
  stream.end(WHOLE);
  return await code;
}

describe("requests that never become whole", () => {
  it.each(["Echo", "Stream"])("of %s keep nobody out, however many there are", async (method) => {
    const port = await start({ requestBytesMax: MIB, requestsBytesMax: 8 * MIB });
    const halves = Array.from({ length: 40 }, () => {
      const { stream, code } = open(dial(port), method);
      stream.write(half(MIB, MIB / 2));
      return code;
    });

    const refused = await Promise.race(halves);

    expect(refused).toBe(RPC_CODE.RESOURCE_EXHAUSTED);
    expect(await echo(port)).toBe(RPC_CODE.OK);
  });
});

describe("a port with a token", () => {
  it("refuses a call by its headers, before its message is there", async () => {
    const port = await start({ isGuarded: true });
    for (const method of ["Echo", "Stream"]) {
      const { stream, code } = open(dial(port), method, { authorization: "Bearer wrong" });
      stream.write(half(1000, 10));

      expect(await code).toBe(RPC_CODE.UNAUTHENTICATED);
    }
  });

  it("keeps few connections that have not shown it, and each that has", async () => {
    const port = await start({ isGuarded: true });
    const proven = dial(port);
    const first = open(proven, "Echo", { authorization: TOKEN });
    first.stream.end(WHOLE);
    expect(await first.code).toBe(RPC_CODE.OK);

    const idle: Socket[] = [];
    for (let count = 0; count < UNPROVEN_MAX + 20; count += 1) {
      const socket = connect(port, "127.0.0.1");
      cleanups.push(() => socket.destroy());
      socket.on("error", () => undefined);
      socket.resume();
      await once(socket, "connect");
      idle.push(socket);
    }

    await eventually(() => expect(idle.filter(({ closed }) => !closed)).toHaveLength(UNPROVEN_MAX));
    for (const session of [proven, dial(port)]) {
      const { stream, code } = open(session, "Echo", { authorization: TOKEN });
      stream.end(WHOLE);
      expect(await code).toBe(RPC_CODE.OK);
    }
  });
});
