import { describe, expect, it } from "vitest";
import { createParty } from "../../../src/fairness/party.ts";
import { unsharedConnection } from "../../../src/grpc/connection-shares.ts";
import { FLAG, FRAME } from "../../../src/grpc/http2/protocol.ts";
import { InflateQueue } from "../../../src/grpc/inflate-queue.ts";
import { MESSAGE_UNITS_PER_ITERATION } from "../../../src/grpc/limits.ts";
import { CALL_BYTES, RequestMemory } from "../../../src/grpc/request-memory.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { StreamCall } from "../../../src/grpc/stream-call.ts";
import { UnreadLimit } from "../../../src/grpc/unread-limit.ts";
import { DeadlineTimers } from "../../../src/utils/deadline.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { IterationAllowance } from "../../../src/utils/iteration-allowance.ts";
import { eventually } from "../../support/eventually.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { fakeFairness } from "../../support/service-fakes.ts";
import {
  REQUEST_BLOCK,
  TestConnection,
  frameBytes,
  nextIteration,
} from "./http2/connection-harness.ts";

const HEADER_BYTES = 28;
const OPEN_BYTES = CALL_BYTES + HEADER_BYTES;
const MESSAGE_BYTES_MAX = 100_000;

async function openStream(
  memory: RequestMemory,
  messageAllowance = new IterationAllowance({ units: MESSAGE_UNITS_PER_ITERATION }),
  connection = unsharedConnection(),
): Promise<StreamCall> {
  const opened = await TestConnection.open({ streamsMax: 1 });
  await opened.feed(
    frameBytes({ type: FRAME.HEADERS, flags: FLAG.END_HEADERS, streamId: 1 }, REQUEST_BLOCK),
  );
  const [request] = opened.requests;
  return new StreamCall(
    { path: "/s/m", deadlineMs: 1000, messageBytesMax: MESSAGE_BYTES_MAX },
    {
      connection,
      stream: request!.stream,
      headers: request!.headers,
      timers: new DeadlineTimers({ stepMs: 20 }, { clock: new ManualClock() }),
      stopping: new AbortController().signal,
      traffic: { receivedBytes: 0, sentBytes: 0 },
      memory,
      inflateQueue: new InflateQueue(),
      unread: new UnreadLimit({ timers: new ManualClock(), logger: SILENT_LOGGER }),
      identity: null,
      limitWait: () => ({ [Symbol.dispose]: () => undefined }),
      messageAllowance,
    },
  );
}

describe("the requests of a stream", () => {
  it("count before anybody reads them, also if they never become whole", async () => {
    const memory = new RequestMemory({ bytesMax: 1_000_000 });
    const call = await openStream(memory);
    const half = Buffer.concat([Buffer.from([0, 0, 1, 0, 0]), Buffer.alloc(40_000)]);

    call.receiveData(half);
    expect(memory.bytes).toBeGreaterThanOrEqual(OPEN_BYTES + half.length);
    const reading = call.readRequests()[Symbol.asyncIterator]().next();
    await eventually(() => expect(memory.bytes).toBe(OPEN_BYTES + half.length));
    call.receiveData(Buffer.alloc(0x1_0000 - 40_000));
    expect((await reading).done).toBe(false);
    expect(memory.bytes).toBeGreaterThanOrEqual(OPEN_BYTES + 0x1_0000);
    call.close();

    expect(memory.bytes).toBe(0);
  });

  it("do not keep the call from closing if one of them has found no memory", async () => {
    const memory = new RequestMemory({ bytesMax: OPEN_BYTES + 60_000 });
    const call = await openStream(memory);
    call.receiveData(Buffer.concat([Buffer.from([0, 0, 0, 0xa0, 0]), Buffer.alloc(0xa000)]));

    const reading = call.readRequests()[Symbol.asyncIterator]().next();

    await expect(reading).rejects.toMatchObject({ code: RPC_CODE.RESOURCE_EXHAUSTED });
    call.closed();
    expect(memory.bytes).toBe(OPEN_BYTES);
  });

  it("are offered directly only while no earlier request is waiting or incomplete", async () => {
    const call = await openStream(new RequestMemory({ bytesMax: 1_000_000 }));
    const request = (number: number): Buffer => Buffer.of(0, 0, 0, 0, 1, number);
    const seen: string[] = [];
    call.offerRequests(([number]) => number !== 2 && seen.push(`offered ${number}`) > 0);
    const reading = (async (): Promise<void> => {
      for await (const bytes of call.readRequests()) {
        seen.push(`read ${bytes.at(-1)}`);
      }
    })();

    // The body of the fourth request looks like a whole request itself.
    const bursts = [[1, 2, 3].map(request), [Buffer.of(0, 0, 0, 0, 6)], [request(4)], [request(5)]];
    for (const burst of bursts) {
      await nextIteration();
      burst.forEach((bytes) => call.receiveData(bytes));
    }
    call.receiveEnd();
    await reading;

    expect(seen).toEqual(["offered 1", "read 2", "read 3", "read 4", "offered 5"]);
  });

  it("do not keep the chunk alive that a tiny piece came in", async () => {
    const memory = new RequestMemory({ bytesMax: 1_000_000 });
    const call = await openStream(memory);
    const chunk = Buffer.alloc(64 * 1024);

    call.receiveData(chunk.subarray(0, 6));
    chunk.fill(0xff);

    const first = await call.readRequests()[Symbol.asyncIterator]().next();
    expect(first.value).toEqual(Buffer.alloc(0));
  });

  it("give way to newer ones while they are incomplete", async () => {
    const memory = new RequestMemory({ bytesMax: 2 * OPEN_BYTES + 6000 });
    const idle = await openStream(memory);
    const old = await openStream(memory);
    const half = Buffer.concat([Buffer.from([0, 0, 0, 0x20, 0]), Buffer.alloc(4000)]);
    old.receiveData(half);
    const reading = old.readRequests()[Symbol.asyncIterator]().next();

    idle.receiveData(half);

    await expect(reading).rejects.toMatchObject({ code: RPC_CODE.CANCELLED });
    expect(old.isClosed).toBe(true);
    expect(idle.isClosed).toBe(false);
  });

  it("are divided among iterations of the event loop, however many arrive at once", async () => {
    let iterations = 0;
    let next: () => void = () => undefined;
    const messageAllowance = new IterationAllowance(
      { units: MESSAGE_UNITS_PER_ITERATION },
      {
        yieldToIo: async () => {
          await new Promise<void>((resolve) => {
            next = resolve;
          });
          iterations += 1;
        },
      },
    );
    const call = await openStream(new RequestMemory({ bytesMax: 1_000_000 }), messageAllowance);
    call.receiveData(Buffer.alloc(5 * 3 * MESSAGE_UNITS_PER_ITERATION));
    call.receiveEnd();
    const readIn = [0, 0, 0];
    const reading = (async () => {
      for await (const _request of call.readRequests()) {
        readIn[iterations]! += 1;
      }
    })();

    for (const iteration of readIn.keys()) {
      await eventually(() => expect(readIn[iteration]).toBe(MESSAGE_UNITS_PER_ITERATION));
      next();
    }
    await reading;
  });
});

it.each([
  { stream: "an ordinary stream", isExempt: false, atOnce: 1 },
  { stream: "a keep-alive stream", isExempt: true, atOnce: 3 },
])(
  "reads $atOnce of 3 requests on $stream while its user must wait",
  async ({ isExempt, atOnce }) => {
    const sharing = { name: "memory", fairness: fakeFairness(new ManualClock()) };
    const waiting: (() => void)[] = [];
    const call = await openStream(new RequestMemory({ bytesMax: 1_000_000 }, sharing), undefined, {
      party: createParty("user", "ann"),
      assign: () => undefined,
      // Only the first request that asks has to wait.
      mayContinue: (resume) => waiting.push(resume) > 1,
    });
    call.chargeParty({ isExempt });
    call.receiveData(Buffer.alloc(3 * 5));
    call.receiveEnd();
    const requests: Uint8Array[] = [];
    const reading = (async () => {
      for await (const request of call.readRequests()) {
        requests.push(request);
      }
    })();

    await nextIteration();
    expect(requests).toHaveLength(atOnce);
    waiting[0]?.();
    await reading;
    expect(requests).toHaveLength(3);
  },
);
