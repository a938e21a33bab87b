import { once } from "node:events";
import { connect as connectHttp2 } from "node:http2";
import { type Socket, connect } from "node:net";
import { afterEach, describe, expect, it } from "vitest";
import type { HttpExchange, HttpService } from "../../../src/grpc/http/http-exchange.ts";
import type { RpcMethod } from "../../../src/grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../../src/grpc/rpc-error.ts";
import { eventually } from "../../support/eventually.ts";
import { Gate } from "../../support/gate.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { poll } from "../../support/poll.ts";
import { startTestFront } from "../../support/test-front.ts";

const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const cleanup of cleanups.splice(0).reverse()) {
    cleanup();
  }
});

const TEXT = { "content-type": "text/plain" };

async function bodyOf(exchange: HttpExchange): Promise<string> {
  const pieces: Uint8Array[] = [];
  for await (const piece of exchange.readBody()) {
    pieces.push(piece);
  }
  return Buffer.concat(pieces).toString();
}

/** Calls the method behind the path with the body as its one request. */
const CALL: HttpService = async (exchange, calls) => {
  const request = Buffer.from(await bodyOf(exchange));
  const call = calls.open({ path: exchange.target, metadata: {} });
  exchange.onClosed(() => call.cancel());
  void call.send(request);
  call.endRequests();
  exchange.begin({ status: 200, fields: TEXT });
  try {
    for await (const answer of call.answers()) {
      await exchange.write(Buffer.from(answer).toString());
    }
  } catch (error) {
    await exchange.write(String(error));
  }
  exchange.end();
  await call.released();
};

async function start(
  http: HttpService,
  options: { readonly methods?: readonly RpcMethod[]; readonly clock?: ManualClock } = {},
): Promise<Awaited<ReturnType<typeof startTestFront>>> {
  const { methods = [], clock } = options;
  const started = await startTestFront(
    { name: "test.Service", methods },
    { http, ...(clock === undefined ? {} : { clock }) },
  );
  cleanups.push(() => started.front.close());
  return started;
}

interface Dialled {
  readonly socket: Socket;
  /** All that was received so far. */
  readonly text: () => string;
  readonly closed: Promise<unknown>;
}

function dial(port: number, bytes: string): Dialled {
  const socket = connect(port, "127.0.0.1");
  socket.on("error", () => undefined);
  cleanups.push(() => socket.destroy());
  let text = "";
  socket.on("data", (chunk) => {
    text += chunk.toString("latin1");
  });
  const closed = new Promise((resolve) => socket.once("close", resolve));
  socket.write(bytes);
  return { socket, text: () => text, closed };
}

const get = (path: string, fields = ""): string =>
  `GET ${path} HTTP/1.1\r\nhost: a\r\n${fields}\r\n`;
const post = (path: string, body: string): string =>
  `POST ${path} HTTP/1.1\r\nhost: a\r\ncontent-length: ${body.length}\r\n\r\n${body}`;

describe("HTTP/1.1 beside gRPC", () => {
  it("is answered on one connection, request by request, in their order", async () => {
    const gate = new Gate();
    const begun: string[] = [];
    const { port } = await start(async (exchange) => {
      begun.push(exchange.target);
      if (exchange.target === "/1") {
        await gate.wait();
      }
      exchange.answer({ status: 200, fields: TEXT }, `<${await bodyOf(exchange)}>`);
    });

    const client = dial(port, post("/1", "one") + post("/2", "two") + get("/3"));
    await eventually(() => expect(begun).toEqual(["/1"]));
    gate.open();

    await eventually(() => expect(client.text()).toMatch(/<one>.*<two>.*<>$/s));
    client.socket.write(get("/4", "connection: close\r\n"));
    await client.closed;
    expect(begun).toEqual(["/1", "/2", "/3", "/4"]);
  });

  it("finds the protocol where the first bytes come one by one", async () => {
    const { port } = await start(async (exchange) =>
      exchange.answer({ status: 200, fields: TEXT }, exchange.method),
    );
    const client = dial(port, "P");
    for (const letter of "ROPFIND / HTTP/1.1\r\nhost: a\r\n\r\n") {
      await new Promise((resolve) => client.socket.write(letter, resolve));
    }

    await eventually(() => expect(client.text()).toContain("PROPFIND"));
  });

  it("asks for a body only when somebody reads it", async () => {
    const { port } = await start(async (exchange) =>
      exchange.answer(
        { status: 200, fields: TEXT },
        exchange.target === "/read" ? await bodyOf(exchange) : "no",
      ),
    );
    const expecting = (path: string): string =>
      `POST ${path} HTTP/1.1\r\nhost: a\r\nexpect: 100-continue\r\ncontent-length: 3\r\n\r\n`;

    const read = dial(port, expecting("/read"));
    await eventually(() => expect(read.text()).toContain("100 Continue"));
    read.socket.write("abc");
    await eventually(() => expect(read.text()).toContain("\r\n\r\nabc"));

    const refused = dial(port, expecting("/refuse"));
    await eventually(() => expect(refused.text()).toMatch(/^HTTP\/1.1 200 OK.*no$/s));
  });

  it("closes a connection that is silent or goes on sending after its answer", async () => {
    const clock = new ManualClock();
    const answer: HttpService = async (exchange) =>
      exchange.answer({ status: 200, fields: TEXT }, "early");
    const { port } = await start(answer, { clock });
    const silent = dial(port, "");
    const half = dial(port, `POST / HTTP/1.1\r\nhost: a\r\ncontent-length: 900\r\n\r\nabc`);
    await eventually(() => expect(half.text()).toContain("early"));
    const endless = dial(port, `POST / HTTP/1.1\r\nhost: a\r\ntransfer-encoding: chunked\r\n\r\n`);
    const more = setInterval(() => endless.socket.write("1\r\nx\r\n"), 10);
    cleanups.push(() => clearInterval(more));
    await eventually(() => expect(endless.text()).toContain("early"));
    expect([silent, half, endless].some(({ socket }) => socket.destroyed)).toBe(false);
    clock.advance(10_020);

    await Promise.all([silent.closed, half.closed, endless.closed]);
  });

  it("closes a connection whose headers do not end, in time or size", async () => {
    const { port } = await start(async (exchange) =>
      exchange.answer({ status: 200, fields: TEXT }, "ok"),
    );
    const large = dial(port, get("/", `x: ${"x".repeat(20_000)}\r\n`));
    const slow = dial(port, `${get("/")}GET / HTTP/1.1\r\n`);

    await large.closed;
    await slow.closed;
    expect(large.text()).toMatch(/^HTTP\/1.1 431 /);
    expect(slow.text()).toMatch(/^HTTP\/1.1 200 .*HTTP\/1.1 408 /s);
  });

  it("closes a connection with more requests waiting than one may have", async () => {
    const { port } = await start(() => new Promise(() => undefined));

    await dial(port, get("/").repeat(101)).closed;
  });

  it("takes answers for a client that has left", async () => {
    let answered = 0;
    const { port } = await start(async (exchange) => {
      if (exchange.target !== "/") {
        await new Promise<void>((resolve) => exchange.onClosed(resolve));
      }
      if (exchange.target === "/pieces") {
        exchange.begin({ status: 200, fields: TEXT });
        await exchange.write("fine");
        exchange.end();
      } else {
        exchange.answer({ status: 200, fields: TEXT }, "fine");
      }
      answered += 1;
    });

    dial(port, get("/whole")).socket.end();
    dial(port, get("/pieces")).socket.end();
    await eventually(() => expect(answered).toBe(2));
    const next = dial(port, get("/"));

    await eventually(() => expect(next.text()).toContain("fine"));
  });

  it("closes the connection after a bug, and serves the next", async () => {
    const { port } = await start(async (exchange) => {
      if (exchange.target === "/bug") {
        throw new TypeError("a bug");
      }
      exchange.answer({ status: 200, fields: TEXT }, "fine");
    });

    await dial(port, get("/bug")).closed;
    const next = dial(port, get("/"));

    await eventually(() => expect(next.text()).toContain("fine"));
  });
});

describe("a call within the process", () => {
  it("ends when its client leaves", async () => {
    let reason: unknown = null;
    const wait: RpcMethod = {
      kind: "unary",
      name: "Wait",
      call: (_request, { signal }) =>
        new Promise((_resolve, reject) => {
          signal.addEventListener("abort", () => {
            reason = signal.reason;
            reject(signal.reason as Error);
          });
        }),
    };
    const { port } = await start(CALL, { methods: [wait] });
    const client = dial(port, post("/test.Service/Wait", ""));
    await eventually(() => expect(client.text()).toBe(""));
    client.socket.end();

    await eventually(() => expect(reason).toMatchObject({ code: RPC_CODE.CANCELLED }));
  });

  it("is waited for by a graceful stop, which closes idle connections first", async () => {
    const gate = new Gate();
    let isCalled = false;
    const slow: RpcMethod = {
      kind: "unary",
      name: "Slow",
      call: async (request) => {
        isCalled = true;
        await gate.wait();
        return request;
      },
    };
    const { front, port } = await start(CALL, { methods: [slow] });
    const idle = dial(port, post("/test.Service/None", ""));
    await eventually(() => expect(idle.text()).toContain("does not implement the method"));
    const busy = dial(port, post("/test.Service/Slow", "answer"));
    await eventually(() => expect(isCalled).toBe(true));

    let isDrained = false;
    const drained = front.drain().then(() => {
      isDrained = true;
    });
    await idle.closed;
    expect(isDrained).toBe(false);
    gate.open();

    await drained;
    await busy.closed;
    expect(busy.text()).toContain("answer");
  });

  it("holds the service back while its client takes nothing", async () => {
    const piece = Buffer.alloc(64 * 1024, "x");
    let sent = 0;
    const flood: RpcMethod = {
      kind: "stream",
      name: "Flood",
      call: async function* answer() {
        for (; sent < 2000; sent += 1) {
          yield piece;
        }
      },
    };
    const { port } = await start(CALL, { methods: [flood] });
    const client = dial(port, "");
    client.socket.pause();
    client.socket.write(post("/test.Service/Flood", ""));

    await eventually(() => expect(sent).toBeGreaterThan(0));
    let before = -1;
    await poll(
      "the server stops sending",
      () => {
        const isStill = sent === before;
        before = sent;
        return isStill;
      },
      { everyMs: 20 },
    );
    expect(sent).toBeLessThan(1000);
    client.socket.resume();

    await eventually(() => expect(sent).toBe(2000));
  });
});

describe("HTTP/2 without gRPC", () => {
  it("is answered by the same service", async () => {
    const { port } = await start(async (exchange) => {
      if (exchange.target === "/refuse") {
        throw new RpcError(RPC_CODE.INTERNAL, "a bug");
      }
      exchange.begin({ status: 201, fields: TEXT });
      await exchange.write(`${exchange.header("host")} `);
      await exchange.write(await bodyOf(exchange));
      exchange.end();
    });
    const session = connectHttp2(`http://127.0.0.1:${port}`);
    cleanups.push(() => session.destroy());
    const stream = session.request({ ":method": "POST", ":path": "/" });
    const status = new Promise((resolve) =>
      stream.once("response", (headers) => resolve(headers[":status"])),
    );
    stream.end("x".repeat(100_000));
    const chunks: Buffer[] = [];
    for await (const chunk of stream) {
      chunks.push(chunk as Buffer);
    }

    expect(await status).toBe(201);
    expect(Buffer.concat(chunks).toString()).toBe(`127.0.0.1:${port} ${"x".repeat(100_000)}`);
  });

  it.each(["/whole", "/pieces"])("has no body in the response to HEAD %s", async (path) => {
    const { port } = await start(async (exchange) => {
      if (exchange.target === "/whole") {
        exchange.answer({ status: 200, fields: TEXT }, "body");
      } else {
        exchange.begin({ status: 200, fields: TEXT });
        await exchange.write("body");
        exchange.end();
      }
    });
    const session = connectHttp2(`http://127.0.0.1:${port}`);
    cleanups.push(() => session.destroy());
    const stream = session.request({ ":method": "HEAD", ":path": path });

    const [[headers], body] = await Promise.all([once(stream, "response"), stream.toArray()]);

    expect([headers[":status"], body, stream.rstCode]).toEqual([200, [], 0]);
    expect(headers["content-length"]).toBe(path === "/whole" ? "4" : undefined);
  });

  it("is refused to a client that does not take the answers that it has asked for", async () => {
    const answer = "x".repeat(33 * 1024 * 1024);
    let answered = 0;
    const { port } = await start(async (exchange) => {
      exchange.answer({ status: 200, fields: TEXT }, answer);
      answered += 1;
    });
    const session = connectHttp2(`http://127.0.0.1:${port}`);
    cleanups.push(() => session.destroy());
    for (const count of [1, 2]) {
      session.request({ ":path": "/" }).on("error", () => undefined);
      await eventually(() => expect(answered).toBe(count));
    }
    const third = session.request({ ":path": "/" });

    const error = await new Promise((resolve) => third.once("error", resolve));
    expect(String(error)).toContain("ENHANCE_YOUR_CALM");
    expect(answered).toBe(2);
  });
});
