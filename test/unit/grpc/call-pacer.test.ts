import { expect, it } from "vitest";
import { createParty, type Party } from "../../../src/fairness/party.ts";
import { CallPacer } from "../../../src/grpc/call-pacer.ts";
import { FLAG, FRAME } from "../../../src/grpc/http2/protocol.ts";
import { CALLS_PER_ITERATION } from "../../../src/grpc/limits.ts";
import {
  frameBytes,
  REQUEST_BLOCK,
  TestConnection,
  nextIteration,
} from "./http2/connection-harness.ts";

const ANN = createParty("user", "ann");
const BOB = createParty("user", "bob");

function burst(count: number, first = 0): Buffer {
  const frames = Array.from({ length: count }, (_, at) => {
    const streamId = 2 * (first + at) + 1;
    return [
      frameBytes({ type: FRAME.HEADERS, flags: FLAG.END_HEADERS, streamId }, REQUEST_BLOCK),
      frameBytes({ type: FRAME.DATA, flags: FLAG.END_STREAM, streamId }, Buffer.of(first + at)),
    ];
  });
  return Buffer.concat(frames.flat());
}

function setup() {
  let endIteration = (): void => undefined;
  const pacer = new CallPacer({
    yieldToIo: () =>
      new Promise((resolve) => {
        endIteration = resolve;
      }),
  });
  const connect = (party: Party): Promise<TestConnection> =>
    TestConnection.open({
      streamsMax: 1000,
      mayContinue: (resume) => pacer.mayContinue(party, resume),
    });
  const pass = async (count: number): Promise<void> => {
    for (let at = 0; at < count; at += 1) {
      endIteration();
      await nextIteration();
    }
  };
  return { connect, pass };
}

it("spreads a burst over several iterations, and keeps the order and the bodies of its calls", async () => {
  const { connect, pass } = setup();
  const ann = await connect(ANN);

  await ann.feed(burst(100));
  await ann.feed(burst(100, 100));
  expect(ann.requests).toHaveLength(1 + CALLS_PER_ITERATION);
  expect(ann.heldBytes).toBe(burst(100).length);
  await pass(1);
  expect(ann.requests).toHaveLength(1 + 2 * CALLS_PER_ITERATION);
  await pass(200 / CALLS_PER_ITERATION);

  expect(ann.requests.map(({ body }) => body[0])).toEqual([...Array(200).keys()]);
  expect(ann.heldBytes).toBe(0);
});

it("gives all connections of a user one allowance, and does not delay another user", async () => {
  const { connect, pass } = setup();
  const [first, second, bob] = [await connect(ANN), await connect(ANN), await connect(BOB)];
  await first.feed(burst(100));
  await second.feed(burst(100));
  await bob.feed(burst(10));
  expect(bob.requests).toHaveLength(10);

  await pass(2);

  expect(first.requests).toHaveLength(1 + 2 * CALLS_PER_ITERATION);
  expect(second.requests).toHaveLength(2 + CALLS_PER_ITERATION);
});

it("drops the rest of a burst when its connection closes", async () => {
  const { connect, pass } = setup();
  const ann = await connect(ANN);
  await ann.feed(burst(100));

  ann.connection.destroy();
  await pass(2);

  expect(ann.requests).toHaveLength(1 + CALLS_PER_ITERATION);
  expect(ann.heldBytes).toBe(0);
});
