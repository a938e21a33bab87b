import { describe, expect, it } from "vitest";
import { applySteps } from "../../../../src/api/pipeline/apply-steps.ts";
import { requireLeader } from "../../../../src/api/pipeline/require-leader.ts";
import { toEtcdStatus } from "../../../../src/api/status.ts";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import type { RpcContext, RpcService } from "../../../../src/grpc/rpc.ts";
import type { NodeStatus } from "../../../../src/node.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { callUnary, FAKE_STATUS, fakeContext } from "../../../support/service-fakes.ts";

const REQUEST = new Uint8Array(0);
const ANSWER = Uint8Array.of(7);

async function* answerOnce(): AsyncIterable<Uint8Array> {
  yield ANSWER;
}

function serviceOf(leader: number | null, status: Partial<NodeStatus> = {}): RpcService {
  return applySteps(
    {
      name: "etcdserverpb.KV",
      toStatus: toEtcdStatus,
      methods: [
        { kind: "unary", name: "Put", call: async () => ANSWER },
        { kind: "stream", name: "Watch", call: answerOnce },
        { kind: "stream", name: "LeaseKeepAlive", call: answerOnce },
      ],
    },
    [
      requireLeader({
        ...fakeAccess({ node: { status: () => ({ ...FAKE_STATUS, ...status, leader }) } }),
        clock: new ManualClock(),
      }),
    ],
    { isEtcd: true },
  );
}

const requiring = fakeContext({ headers: { hasleader: "true" } });

describe("a call of an etcd client that requires a leader", () => {
  it("is refused at once where none is known, with etcd's words and safe to send elsewhere", async () => {
    await expect(callUnary(serviceOf(null), "Put", REQUEST, requiring)).rejects.toMatchObject({
      code: RPC_CODE.UNAVAILABLE,
      message: "etcdserver: no leader",
      trailers: { "raft-not-done": "true" },
    });
  });

  it("goes on where one is known, as does a call that requires none", async () => {
    expect(await callUnary(serviceOf(3), "Put", REQUEST, requiring)).toBe(ANSWER);
    expect(await callUnary(serviceOf(null), "Put", REQUEST)).toBe(ANSWER);
    const other = fakeContext({ headers: { hasleader: "false" } });
    expect(await callUnary(serviceOf(null), "Put", REQUEST, other)).toBe(ANSWER);
  });
});

describe("a stream at a member without a state", () => {
  it.each([{ applied: 0 }, { isStateMissing: true }])(
    "is sent elsewhere, and not by the text that ends a watch for good: %j",
    async (status) => {
      for (const context of [fakeContext({}), requiring]) {
        const refused = callUnary(serviceOf(null, status), "Watch", REQUEST, context);

        await expect(refused).rejects.toMatchObject({
          code: RPC_CODE.UNAVAILABLE,
          message: expect.stringContaining("use another one") as string,
        });
      }
      expect(await callUnary(serviceOf(null), "Watch", REQUEST)).toBe(ANSWER);
    },
  );
});

describe("a new stream at a member that knows a leader but refuses clients", () => {
  const refusing = (forMs: number) =>
    serviceOf(3, { serving: { kind: "refusing", reason: "the disk hangs", forMs } });
  const resumable = {
    code: RPC_CODE.UNAVAILABLE,
    message: "etcdserver: this member cannot serve, so use another one: the disk hangs",
  };

  async function refusalsOf(service: RpcService, peers: readonly string[]): Promise<unknown[]> {
    const watches = peers.map((peer) =>
      callUnary(service, "Watch", REQUEST, { ...requiring, peer }),
    );
    return await Promise.all(watches.map((watch) => watch.catch((error: unknown) => error)));
  }
  const same = Array.from({ length: 8 }, () => "10.0.0.1:5000");

  it("is sent elsewhere if it requires a leader, however long the fault has lasted", async () => {
    const others = same.map((peer, at) => `${peer}${at}`);

    expect(await refusalsOf(refusing(2900), same)).toMatchObject(same.map(() => resumable));
    expect(await refusalsOf(refusing(60_000), others)).toMatchObject(same.map(() => resumable));
  });

  it("is told that there is no leader if its client keeps coming back", async () => {
    const refusals = await refusalsOf(refusing(3000), same);

    expect(refusals.slice(-2)).toMatchObject([resumable, { message: "etcdserver: no leader" }]);
  });

  it("is always sent elsewhere if it renews leases, which `no leader` would give up", async () => {
    for (const context of [fakeContext({}), requiring]) {
      const renewal = callUnary(refusing(60_000), "LeaseKeepAlive", REQUEST, context);

      await expect(renewal).rejects.toMatchObject(resumable);
    }
  });

  it("is accepted if it does not need the leader", async () => {
    expect(await callUnary(refusing(0), "Watch", REQUEST)).toBe(ANSWER);
  });
});

describe("an open stream that requires a leader", () => {
  async function open() {
    const clock = new ManualClock();
    const state = { leader: 3 as number | null, signalReads: 0 };
    const contexts: RpcContext[] = [];
    const call = (_requests: unknown, context: RpcContext) => {
      contexts.push(context);
      return answerOnce();
    };
    const node = { status: () => ({ ...FAKE_STATUS, leader: state.leader }) };
    const [method] = applySteps(
      { name: "etcdserverpb.Lease", methods: [{ kind: "stream", name: "LeaseKeepAlive", call }] },
      [requireLeader({ ...fakeAccess({ node }), clock })],
      { isEtcd: true },
    ).methods;
    const client = new AbortController();
    const outer = {
      ...requiring,
      get signal(): AbortSignal {
        state.signalReads += 1;
        return client.signal;
      },
    };
    if (method?.kind === "stream") {
      await method.call(answerOnce(), outer)[Symbol.asyncIterator]().next();
    }
    const loseLeader = (): void => {
      state.leader = null;
      clock.advance(4000);
    };
    return { context: contexts[0]!, state, client, loseLeader };
  }
  const noLeader = { message: "etcdserver: no leader" };

  it("is told that the leader is lost, without the cost of an AbortSignal", async () => {
    const { context, state, loseLeader } = await open();
    const reasons: unknown[] = [];

    context.onServerEnd?.((reason) => void reasons.push(reason));
    loseLeader();
    context.onServerEnd?.((reason) => void reasons.push(reason));

    expect(reasons).toMatchObject([noLeader, noLeader]);
    expect(state.signalReads).toBe(0);
  });

  it("has an aborted signal, whether that was read before or after the loss", async () => {
    const [early, late] = [await open(), await open()];
    const { signal } = early.context;

    early.loseLeader();
    late.loseLeader();

    expect([signal.reason, late.context.signal.reason]).toMatchObject([noLeader, noLeader]);
  });

  it("has an aborted signal when its client has left", async () => {
    const { context, client } = await open();
    const { signal } = context;

    client.abort("left");

    expect(signal.reason).toBe("left");
  });
});
