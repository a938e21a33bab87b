import { CLUSTER_PARTY } from "../../../../src/fairness/party.ts";
import { Buffer } from "node:buffer";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ClientLimit } from "../../../../src/api/limits/client-limit.ts";
import { etcdserverpb as pb } from "../../../../src/gen/proto.js";
import type { GrpcFront } from "../../../../src/grpc/grpc-front.ts";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import { eventually } from "../../../support/eventually.ts";
import {
  createKvServiceHarness,
  type KvServiceHarness,
} from "../../../support/kv-service-harness.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { callUnary, fakeContext } from "../../../support/service-fakes.ts";
import { startTestFront } from "../../../support/test-front.ts";
import { answerOf, framed, GrpcProbe } from "../../../integration/bad-input/grpc-probe.ts";

const REQUEST_TIMEOUT_MS = 7000;
const MEMORY_BYTES = 1 << 20;
const ALL = pb.RangeRequest.encode({ key: Buffer.of(0), rangeEnd: Buffer.of(0) }).finish();

let kv: KvServiceHarness;
let front: GrpcFront;
let probe: GrpcProbe;

beforeEach(async () => {
  kv = await createKvServiceHarness({ keyBytesMax: MEMORY_BYTES, rangeBytesMax: MEMORY_BYTES });
  await callUnary(kv.service, "Put", pb.PutRequest.encode({ key: Buffer.from("a") }).finish());
  const options = { clock: kv.clock, requestTimeoutMs: REQUEST_TIMEOUT_MS };
  const started = await startTestFront(kv.service, options);
  front = started.front;
  probe = GrpcProbe.open(`127.0.0.1:${started.port}`);
});

afterEach(() => {
  probe.close();
  front.close();
});

/** A list that waits for the memory of another answer, long after the server's own limit. */
async function readLate(): Promise<{
  readonly stream: ReturnType<GrpcProbe["request"]>;
  readonly free: () => void;
}> {
  const other = kv.rangeBudget.reserve(CLUSTER_PARTY, MEMORY_BYTES);
  const stream = probe.request("/etcdserverpb.KV/Range");
  stream.end(framed(ALL));
  await eventually(() => expect(kv.rangeBudget.waiting).toBe(1));
  for (let seconds = 0; seconds < 60; seconds += 1) {
    kv.clock.advance(1000);
  }
  expect(kv.rangeBudget.waiting).toBe(1);
  return { stream, free: () => other.release() };
}

it("a read is answered however long it takes, as long as its client waits", async () => {
  const { stream, free } = await readLate();
  const answer = answerOf(stream);
  free();

  const { code, messages } = await answer;
  expect(code).toBe(RPC_CODE.OK);
  expect(pb.RangeResponse.decode(messages[0]!).count).toBe(1);
});

it("a read ends soon after its client has left, also after the server's limit", async () => {
  const { stream } = await readLate();
  stream.on("error", () => undefined);
  stream.close();

  await eventually(() => {
    kv.clock.advance(250);
    expect(kv.rangeBudget.waiting).toBe(0);
  });
});

it("a read ends where the node stops", () => {
  const clock = new ManualClock();
  const [limited, stopping] = [new AbortController(), new AbortController()];
  const call = { ...fakeContext({ stopping: stopping.signal }), isClosed: false };
  const limit = new ClientLimit({ ...call, signal: limited.signal }, { clock });
  const { signal } = limit;
  limited.abort(new RpcError(RPC_CODE.DEADLINE_EXCEEDED, "too late"));
  clock.advance(1000);
  expect(signal.aborted).toBe(false);
  stopping.abort();
  clock.advance(1000);

  expect(signal.reason).toMatchObject({ code: RPC_CODE.UNAVAILABLE });
});
