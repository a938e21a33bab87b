import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import { ManualClock } from "../../../support/manual-clock.ts";
import { RequestBody } from "../../../../src/api/gateway/request-body.ts";
import type { HttpExchange, LocalCalls } from "../../../../src/grpc/http/http-exchange.ts";
import { IterationAllowance } from "../../../../src/utils/iteration-allowance.ts";
import { CALL_BYTES, RequestMemory } from "../../../../src/grpc/request-memory.ts";

/** What of an exchange is read for a body. */
function exchangeOf(pieces: readonly string[], length: number | null = null): HttpExchange {
  const nothing = (): never => {
    throw new Error("not expected here");
  };
  return {
    method: "POST",
    target: "/",
    peerName: "test",
    progress: 0,
    header: (name) => (name === "content-length" && length !== null ? String(length) : null),
    async *readBody() {
      yield* pieces.map((piece) => Buffer.from(piece, "latin1"));
    },
    stopBody: nothing,
    answer: nothing,
    begin: nothing,
    write: nothing,
    end: nothing,
    onClosed: nothing,
    destroyConnection: nothing,
  };
}

function callsWith(options: { readonly bytesMax?: number } = {}): LocalCalls {
  return {
    refusal: null,
    identity: null,
    messageBytesMax: 3000,
    requestMemory: new RequestMemory({ bytesMax: options.bytesMax ?? 1_000_000 }),
    messageAllowance: new IterationAllowance({}),
    open: () => {
      throw new Error("not expected here");
    },
  };
}

async function documentsOf(pieces: readonly string[], calls = callsWith()): Promise<string[]> {
  using body = new RequestBody({ exchange: exchangeOf(pieces), calls });
  return await Readable.from(body.readDocuments()).toArray();
}

async function wholeOf(exchange: HttpExchange, calls: LocalCalls): Promise<string> {
  using body = new RequestBody({ exchange, calls });
  return (await body.readWhole(new ManualClock())).toString();
}

describe("the documents of a stream's body", () => {
  const body = '{"a":{"b":"}\\"{"}} \n{}\r\n{"c":"\\\\"}  ';

  it("are found wherever the body is cut", async () => {
    const expected = ['{"a":{"b":"}\\"{"}}', "{}", '{"c":"\\\\"}'];

    expect(await documentsOf([body])).toEqual(expected);
    expect(await documentsOf(body.split(""))).toEqual(expected);
    for (let at = 1; at < body.length; at += 1) {
      expect(await documentsOf([body.slice(0, at), body.slice(at)])).toEqual(expected);
    }
  });

  it("must be objects, and whole", async () => {
    await expect(documentsOf(["{}7"])).rejects.toThrow("must be JSON objects, one after another");
    await expect(documentsOf(["{}}"])).rejects.toThrow("must be JSON objects, one after another");
    await expect(documentsOf(['{"a":'])).rejects.toThrow("the body ends within a JSON object");
  });

  it("may be any number, but none too large", async () => {
    const one = `{"a":"${"x".repeat(10_000)}"}`;

    expect(await documentsOf(Array.from({ length: 50 }, () => one))).toHaveLength(50);
    await expect(documentsOf(['{"', ...Array.from({ length: 20 }, () => one)])).rejects.toThrow(
      "the body of a request may have 69536 bytes",
    );
  });
});

describe("the memory of bodies", () => {
  it("is shared by all requests, and given back", async () => {
    const calls = callsWith({ bytesMax: CALL_BYTES + 50 });
    const { requestMemory } = calls;
    requestMemory.take(20);

    await expect(wholeOf(exchangeOf(["x".repeat(20), "x".repeat(20)]), calls)).rejects.toThrow(
      "the requests of all clients take more than",
    );
    expect(await wholeOf(exchangeOf(["x".repeat(30)]), calls)).toHaveLength(30);
    await expect(documentsOf(["{}  {", "x".repeat(40)], calls)).rejects.toThrow("all clients");
    expect(requestMemory.bytes).toBe(20);
  });

  it("is not used for a body that says that it is too large", async () => {
    const calls = callsWith({ bytesMax: 0 });

    await expect(wholeOf(exchangeOf(["x"], 70_000), calls)).rejects.toThrow(
      "the body of a request may have 69536 bytes, found 70000 or more",
    );
  });
});
