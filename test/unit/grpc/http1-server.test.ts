/** This is a unit test so that it also runs on Node.js 20, which emits fewer events. */
import { type Socket, connect, createServer } from "node:net";
import { Readable } from "node:stream";
import { describe, expect, it, onTestFinished } from "vitest";
import type { HttpExchange } from "../../../src/grpc/http/http-exchange.ts";
import { Http1Server } from "../../../src/grpc/http/http1-server.ts";
import { RequestMemory } from "../../../src/grpc/request-memory.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { yieldToIo } from "../../../src/utils/clock.ts";
import { listen } from "../../../src/utils/listen.ts";
import { eventually } from "../../support/eventually.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";

const OK = { status: 200, fields: {} };
const post = (length: number, body: string): string =>
  `POST / HTTP/1.1\r\nhost: a\r\ncontent-length: ${length}\r\n\r\n${body}`;

/** Sends the bytes on a new connection, and returns once the first request is being served. */
async function send(bytes: string, options: { readonly isDismissing?: boolean } = {}) {
  const memory = new RequestMemory({ bytesMax: 10_000_000 });
  const served: { exchange: HttpExchange; socket: Socket }[] = [];
  const http1 = new Http1Server(
    { headersTimeoutMs: WAIT_MAX_MS, requestsMax: 100 },
    {
      clock: new ManualClock(),
      memory,
      serve: (exchange, socket) => served.push({ exchange, socket }),
      isDismissing: () => options.isDismissing === true,
      onClosed: () => undefined,
    },
  );
  const listener = createServer((socket) => http1.accept(socket));
  const address = { host: "127.0.0.1", port: 0 };
  const { port } = await listen(listener, { purpose: "http", address });
  const client = connect(port, address.host).resume();
  onTestFinished(() => {
    client.destroy();
    http1.close();
    listener.close();
  });
  client.write(bytes);
  await eventually(() => expect(served).toHaveLength(1));
  const hangUp = async (): Promise<void> => {
    client.end();
    await eventually(() => expect(http1.connectionCount).toBe(0));
    await yieldToIo();
  };
  return { ...served[0]!, memory, served, client, hangUp };
}

/** Starts to read the body. The returned function tells what has come of that so far. */
function startReading(exchange: HttpExchange): () => unknown {
  let outcome: unknown = "waiting";
  const note = (value: unknown): void => {
    outcome = value;
  };
  Readable.from(exchange.readBody()).toArray().then(note, note);
  return () => outcome;
}

describe("when an HTTP/1.1 connection closes", () => {
  it("frees the memory of all pipelined requests, once", async () => {
    const { exchange, memory, served, hangUp } = await send(post(1, "1").repeat(10));
    let closings = 0;
    exchange.onClosed(() => (closings += 1));
    expect(memory.bytes).toBeGreaterThan(0);

    await hangUp();

    expect([memory.bytes, closings, served.length]).toEqual([0, 1, 1]);
  });

  it("does not serve the requests behind its last response", async () => {
    const { exchange, memory, served, hangUp } = await send(post(0, "").repeat(2), {
      isDismissing: true,
    });

    exchange.answer(OK, "");
    await hangUp();

    expect([memory.bytes, served.length]).toEqual([0, 1]);
  });

  it("ends the reading of a body that had arrived completely", async () => {
    const { exchange, hangUp } = await send(post(3, "abc"));
    await hangUp();

    const outcome = startReading(exchange);
    await yieldToIo();

    expect(outcome()).toMatchObject({ code: RPC_CODE.CANCELLED });
  });

  it("ends the reading of a body whose request was already answered", async () => {
    const { exchange, socket } = await send(post(900, "abc"));
    const outcome = startReading(exchange);
    exchange.answer(OK, "");
    await new Promise<void>((resolve) => exchange.onClosed(resolve));

    await new Promise((resolve) => socket.destroy().once("close", resolve));
    await yieldToIo();

    expect(outcome()).toMatchObject({ code: RPC_CODE.CANCELLED });
  });
});

describe("an open HTTP/1.1 connection", () => {
  it("keeps no listener for a request that was answered before its body came", async () => {
    const { exchange, socket, served, client } = await send(post(3, ""));
    const listeners = socket.listenerCount("close");
    exchange.answer(OK, "");
    await new Promise<void>((resolve) => exchange.onClosed(resolve));

    client.write(`abc${post(3, "")}`);
    await eventually(() => expect(served).toHaveLength(2));

    expect(socket.listenerCount("close")).toBe(listeners);
  });

  it("gives the first value of a repeated header, as HTTP/2 does", async () => {
    const { exchange } = await send("GET / HTTP/1.1\r\nhost: a\r\nKey: one\r\nkey: two\r\n\r\n");

    expect([exchange.header("key"), exchange.header("missing")]).toEqual(["one", null]);
  });
});
