import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { GrpcFront } from "../../../src/grpc/grpc-front.ts";
import type { RpcService } from "../../../src/grpc/rpc.ts";
import { eventually } from "../../support/eventually.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { startTestFront } from "../../support/test-front.ts";
import { CODE } from "../bad-input/bad-input-node.ts";
import { answerOf, framed, GrpcProbe } from "../bad-input/grpc-probe.ts";

const PART_BYTES = 1024 * 1024;
const PARTS = 50;
/** What a client's windows and both sockets may hold of an answer that nobody reads. */
const PARTS_AHEAD_MAX = 10;

describe("an answer in parts", () => {
  let front: GrpcFront;
  let probe: GrpcProbe;
  const clock = new ManualClock();
  let read = 0;
  let isOver = false;
  /** Fails before this part. */
  let failsAt = Infinity;

  async function* parts(): AsyncGenerator<Uint8Array, void, void> {
    try {
      while (read < PARTS) {
        if (read === failsAt) {
          throw new Error("the store cannot be read");
        }
        read += 1;
        yield Buffer.alloc(PART_BYTES, read);
      }
    } finally {
      isOver = true;
    }
  }

  const service: RpcService = {
    name: "test.Large",
    methods: [
      {
        kind: "unary",
        name: "Get",
        call: async () => await Promise.resolve({ byteLength: PARTS * PART_BYTES, parts: parts() }),
      },
    ],
  };

  beforeEach(async () => {
    read = 0;
    isOver = false;
    failsAt = Infinity;
    const started = await startTestFront(service, { clock });
    front = started.front;
    probe = GrpcProbe.open(`127.0.0.1:${started.port}`);
  });

  afterEach(() => {
    probe.close();
    front.close();
  });

  function ask(): ReturnType<GrpcProbe["request"]> {
    const stream = probe.request("/test.Large/Get");
    stream.end(framed(new Uint8Array(0)));
    return stream;
  }

  it("is one message to its client", async () => {
    const { code, messages } = await answerOf(ask());

    expect([code, messages.length]).toEqual([CODE.ok, 1]);
    expect(messages[0]).toHaveLength(PARTS * PART_BYTES);
    expect([messages[0]![0], messages[0]!.at(-1)]).toEqual([1, PARTS]);
    expect(isOver).toBe(true);
  });

  it("is read no faster than its client takes it, and not at all once that has left", async () => {
    const stream = ask();
    stream.on("error", () => undefined);
    await eventually(() => expect(read).toBeGreaterThan(0));
    const other = await answerOf(probe.request("/test.Large/None").end());
    expect(other.code).toBe(CODE.unimplemented);
    expect(read).toBeLessThan(PARTS_AHEAD_MAX);

    stream.close();
    await eventually(() => expect(isOver).toBe(true));
    expect(read).toBeLessThan(PARTS_AHEAD_MAX);
  });

  it("fails alone if its client takes nothing", async () => {
    const stream = ask();
    stream.on("error", () => undefined);
    const trailers = new Promise((resolve) => stream.once("trailers", resolve));
    await eventually(() => expect(read).toBeGreaterThan(0));
    for (let second = 0; second < 45; second += 1) {
      clock.advance(1000);
      // Other calls go on, which also keeps the connection from counting as silent.
      const other = await answerOf(probe.request("/test.Large/None").end());
      expect(other.code).toBe(CODE.unimplemented);
    }
    expect(isOver).toBe(true);
    expect(await trailers).toMatchObject({ "grpc-status": "14" });
    read = 0;
    expect((await answerOf(ask())).code).toBe(CODE.ok);
  });

  it("is not taken for a whole one where a part cannot be read", async () => {
    failsAt = 3;
    const { code, messages } = await answerOf(ask());

    expect(code).toBeNull();
    expect(messages[0]?.length ?? 0).toBeLessThan(PARTS * PART_BYTES);
  });
});
