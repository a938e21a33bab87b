import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { unsharedConnection } from "../../../src/grpc/connection-shares.ts";
import { FLAG, FRAME } from "../../../src/grpc/http2/protocol.ts";
import { InflateQueue } from "../../../src/grpc/inflate-queue.ts";
import { CALL_BYTES, RequestMemory } from "../../../src/grpc/request-memory.ts";
import { RequestHeaders } from "../../../src/grpc/http2/request-headers.ts";
import { UnaryCall } from "../../../src/grpc/unary-call.ts";
import { UnreadLimit } from "../../../src/grpc/unread-limit.ts";
import { DeadlineTimers } from "../../../src/utils/deadline.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { eventually } from "../../support/eventually.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import {
  REQUEST_BLOCK,
  TestConnection,
  frameBytes,
  nextIteration,
  uint32,
} from "./http2/connection-harness.ts";

const MESSAGE_BYTES_MAX = 1000;
/** :method POST, :scheme http, :path /. */
const HEADER_BYTES = 28;
const OPEN_BYTES = CALL_BYTES + HEADER_BYTES;
/** Of all calls. */
const INFLATE_QUEUE = new InflateQueue();

/** A call on a request of a client that is the test, and what its listener heard. */
async function openCall(
  memory: RequestMemory,
  metadata: Readonly<Record<string, string>> = {},
): Promise<{
  readonly opened: TestConnection;
  readonly call: UnaryCall;
  readonly heard: readonly string[];
  readonly errors: readonly unknown[];
}> {
  const opened = await TestConnection.open({ streamsMax: 1 });
  await opened.feed(
    frameBytes({ type: FRAME.HEADERS, flags: FLAG.END_HEADERS, streamId: 1 }, REQUEST_BLOCK),
  );
  const [request] = opened.requests;
  const heard: string[] = [];
  const errors: unknown[] = [];
  const call = new UnaryCall(
    { path: "/s/m", deadlineMs: 1000, messageBytesMax: MESSAGE_BYTES_MAX },
    {
      connection: unsharedConnection(),
      stream: request!.stream,
      headers: withMetadata(request!.headers, metadata),
      timers: new DeadlineTimers({ stepMs: 20 }, { clock: new ManualClock() }),
      stopping: new AbortController().signal,
      traffic: { receivedBytes: 0, sentBytes: 0 },
      memory,
      inflateQueue: INFLATE_QUEUE,
      unread: new UnreadLimit({ timers: new ManualClock(), logger: SILENT_LOGGER }),
      identity: null,
    },
    {
      requested: (_call, bytes) => heard.push(Buffer.from(bytes).toString()),
      failed: (failed, error) => {
        errors.push(error);
        failed.close();
      },
    },
  );
  return { opened, call, heard, errors };
}

function withMetadata(
  headers: RequestHeaders,
  metadata: Readonly<Record<string, string>>,
): RequestHeaders {
  const all = { ":method": "POST", ":scheme": "http", ":path": "/", ...metadata };
  return Object.keys(metadata).length === 0
    ? headers
    : new RequestHeaders({
        names: Object.keys(all),
        values: Object.values(all),
        isTooLarge: false,
      });
}

const HALF = Buffer.concat([Buffer.from([0, 0, 0, 3, 0xe8]), Buffer.alloc(400, 0x61)]);

describe("a unary call's request", () => {
  it("is told once it is whole and the client has said so", async () => {
    const { call, heard } = await openCall(new RequestMemory({ bytesMax: 10_000 }));

    call.receiveData(HALF);
    call.receiveData(Buffer.alloc(600, 0x61));
    expect(heard).toEqual([]);
    call.receiveEnd();

    expect(heard).toEqual(["a".repeat(1000)]);
  });

  it("gives its place on the connection to the next where its client leaves before it is whole", async () => {
    const { opened, call } = await openCall(new RequestMemory({ bytesMax: 10_000 }));
    call.receiveData(HALF);

    await opened.feed(
      frameBytes({ type: FRAME.RST_STREAM, streamId: 1 }, uint32(8)),
      frameBytes({ type: FRAME.HEADERS, flags: FLAG.END_HEADERS, streamId: 3 }, REQUEST_BLOCK),
    );

    expect(opened.resets()).toEqual([]);
    expect(opened.requests).toHaveLength(2);
  });

  it("takes the memory of the oldest incomplete one, as halves could keep others out for ever", async () => {
    const memory = new RequestMemory({ bytesMax: 2 * OPEN_BYTES + 900 });
    const old = await openCall(memory);
    old.call.receiveData(HALF);
    const complete = await openCall(memory);
    complete.call.receiveData(Buffer.from([0, 0, 0, 0, 1, 0x61]));
    complete.call.receiveEnd();
    expect(memory.bytes).toBe(2 * OPEN_BYTES + 405 + 1);

    const next = await openCall(memory);
    next.call.receiveData(HALF);

    expect(old.errors).toMatchObject([
      {
        code: RPC_CODE.RESOURCE_EXHAUSTED,
        message: `the requests of all clients take more than ${memory.bytesMax} bytes: try again later`,
      },
    ]);
    expect([complete.errors, next.errors]).toEqual([[], []]);
  });

  it("counts from its first byte until the method is done with it, also if the client leaves", async () => {
    const memory = new RequestMemory({ bytesMax: 10_000 });
    const { opened, call, heard } = await openCall(memory);
    expect(memory.bytes).toBe(OPEN_BYTES);
    call.receiveData(HALF);
    expect(memory.bytes).toBe(OPEN_BYTES + HALF.length);
    call.receiveData(Buffer.alloc(600, 0x61));
    call.receiveEnd();
    expect(heard).toHaveLength(1);

    await opened.feed(frameBytes({ type: FRAME.RST_STREAM, streamId: 1 }, uint32(8)));
    expect(memory.bytes).toBe(OPEN_BYTES + 1000);
    call.close();

    expect(memory.bytes).toBe(0);
  });

  it("counts decompressed before that is in memory, a few at a time", async () => {
    const memory = new RequestMemory({ bytesMax: 100_000 });
    const zipped = gzipSync(Buffer.alloc(900, 0x61));
    const calls = await Promise.all(
      Array.from({ length: 10 }, () => openCall(memory, { "grpc-encoding": "gzip" })),
    );
    const openBytes = memory.bytes;
    for (const { call } of calls) {
      call.receiveData(Buffer.concat([Buffer.from([1, 0, 0, 0, zipped.length]), zipped]));
      call.receiveEnd();
    }
    await Promise.resolve();
    expect(memory.bytes).toBe(openBytes + 10 * zipped.length + 2 * MESSAGE_BYTES_MAX);

    await eventually(() => expect(calls.flatMap(({ heard }) => heard)).toHaveLength(10));
    expect(memory.bytes).toBe(openBytes + 10 * 900);
  });

  it("is refused if there is no memory for what it decompresses to", async () => {
    const zipped = gzipSync(Buffer.alloc(10, 0x61));
    const memory = new RequestMemory({ bytesMax: OPEN_BYTES + 500 });
    const { call, heard, errors } = await openCall(memory, { "grpc-encoding": "gzip" });

    call.receiveData(Buffer.concat([Buffer.from([1, 0, 0, 0, zipped.length]), zipped]));
    call.receiveEnd();

    await eventually(() => expect(errors).toHaveLength(1));
    expect(errors).toMatchObject([{ code: RPC_CODE.RESOURCE_EXHAUSTED }]);
    expect(heard).toEqual([]);
  });
});

describe("a unary call's signal", () => {
  const whole = Buffer.from([0, 0, 0, 0, 1, 0x61]);

  it("stops the method when the client leaves before the answer", async () => {
    const { opened, call } = await openCall(new RequestMemory({ bytesMax: 10_000 }));
    const { signal } = call;
    call.receiveData(whole);
    call.receiveEnd();

    await opened.feed(frameBytes({ type: FRAME.RST_STREAM, streamId: 1 }, uint32(8)));

    expect(signal.reason).toMatchObject({ code: RPC_CODE.CANCELLED });
  });

  it("stays quiet once the answer is on its way, as nothing is left to stop", async () => {
    const { opened, call } = await openCall(new RequestMemory({ bytesMax: 10_000 }));
    const { signal } = call;
    await opened.feed(frameBytes({ type: FRAME.DATA, flags: FLAG.END_STREAM, streamId: 1 }, whole));

    call.answer(Buffer.from("b"));
    call.close();

    expect(signal.aborted).toBe(false);
  });
});

describe("a part that the socket still holds", () => {
  /** Sends the first of two parts to a socket that does not finish the write. */
  async function sendFirstPart(): Promise<{
    readonly opened: TestConnection;
    readonly answering: Promise<boolean>;
    readonly produced: readonly number[];
  }> {
    const { opened, call } = await openCall(new RequestMemory({ bytesMax: 1_000_000 }));
    const produced: number[] = [];
    async function* parts(): AsyncGenerator<Uint8Array, void, void> {
      await nextIteration();
      opened.socket.isStuck = true;
      for (const number of [1, 2]) {
        produced.push(number);
        yield Buffer.alloc(40_000, number);
      }
    }
    const noLimit = (): Disposable => ({ [Symbol.dispose]: () => undefined });
    const answering = call.answerInParts({ byteLength: 80_000, parts: parts() }, noLimit);
    await eventually(() => expect(produced).not.toEqual([]));
    await opened.feed(
      frameBytes({ type: FRAME.WINDOW_UPDATE }, uint32(80_000)),
      frameBytes({ type: FRAME.WINDOW_UPDATE, streamId: 1 }, uint32(80_000)),
    );
    return { opened, answering, produced };
  }

  it("delays the next part, which may overwrite it", async () => {
    const { opened, answering, produced } = await sendFirstPart();
    expect(produced).toEqual([1]);

    opened.socket.unstick();

    expect([await answering, produced]).toEqual([true, [1, 2]]);
  });

  it.each(["resets the stream", "disconnects"])("is the last if the client %s", async (action) => {
    const { opened, answering, produced } = await sendFirstPart();

    if (action === "disconnects") {
      opened.socket.destroy();
    } else {
      await opened.feed(frameBytes({ type: FRAME.RST_STREAM, streamId: 1 }, uint32(8)));
      opened.socket.unstick();
    }

    expect([await answering, produced]).toEqual([false, [1]]);
  });
});
