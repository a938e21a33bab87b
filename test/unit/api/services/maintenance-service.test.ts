import { createHash } from "node:crypto";
import { describe, expect, it } from "vitest";
import { createMaintenanceService } from "../../../../src/api/services/maintenance-service.ts";
import type { ServedNode } from "../../../../src/api/served-node.ts";
import { RaftError } from "../../../../src/core/errors.ts";
import { etcdserverpb } from "../../../../src/gen/proto.js";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import type { RpcContext } from "../../../../src/grpc/rpc.ts";
import type { NodeStatus } from "../../../../src/node.ts";
import { UNBOUNDED_HISTORY } from "../../../../src/state-machine/kv/history-window.ts";
import { encodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import { MemoryStateBatch } from "../../../../src/state-machine/memory-state-store.ts";
import type { MemberVolume } from "../../../../src/transport/types.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import {
  FAKE_STATUS,
  callUnary,
  fakeContext,
  WITHOUT_TLS,
} from "../../../support/service-fakes.ts";
import { KvDriver, put } from "../../../support/kv-driver.ts";

const pb = etcdserverpb;
const { AlarmAction } = pb.AlarmRequest;
const { DowngradeAction } = pb.DowngradeRequest;
const { AlarmType } = pb;
const MEMBERS = [7, 8, 9].map((nodeId) => ({ nodeId, address: "h:1", storeId: `s${nodeId}` }));

const volume = (nodeId: number, isShort: boolean): MemberVolume => ({
  nodeId,
  volumeBytes: 1000,
  freeBytes: 10,
  marginBytes: 100,
  isShort,
  isSettling: false,
  lastIndex: 1,
});

interface Facts {
  readonly status?: Partial<NodeStatus>;
  readonly spaceShortage?: string;
  readonly volumes?: readonly MemberVolume[];
  readonly transfer?: () => Promise<number>;
}

function setup(facts: Facts = {}) {
  const kv = new KvDriver();
  const calls: string[] = [];
  const status: NodeStatus = {
    ...FAKE_STATUS,
    confState: { ...FAKE_STATUS.confState, voters: [7, 8], learners: [9] },
    memberBook: { ...FAKE_STATUS.memberBook, members: MEMBERS },
    ...facts.status,
  };
  const node: Partial<ServedNode> = {
    status: () => status,
    position: () => status,
    reclaimSpace: async () => void calls.push("reclaimSpace"),
    hashState: async () => ({ index: 11, hash: Uint8Array.of(1, 2, 3, 4, 5) }),
    transferLeadership: async ({ nodeId }) => {
      calls.push(`transfer to ${nodeId}`);
      return await (facts.transfer?.() ?? Promise.resolve(nodeId ?? 0));
    },
  };
  const clock = new ManualClock();
  const service = createMaintenanceService(
    { version: "1.2.3" },
    {
      clock,
      meters: { of: () => null },
      requestBytesMax: 1024,
      token: { accepts: (found) => found === "Bearer token" },
      access: fakeAccess({
        node,
        kv: kv.machine,
        transport: { volumeReports: () => [{ from: 8, volumes: facts.volumes ?? [] }] },
      }),
      control: {
        status: () => ({
          state: "running",
          identity: { kind: "assigned", storeId: "s7", clusterId: "c1", nodeId: 7 },
          node: status,
          readiness: { ready: true },
          diskBytes: 4096,
          spaceShortage: facts.spaceShortage ?? null,
          quotaBytes: 9000,
          spareBytes: null,
          divergence: null,
          scaleCommand: null,
          historyBounds: UNBOUNDED_HISTORY,
          restartReason: null,
          givenUpClusterIds: [],
          tls: WITHOUT_TLS,
          lastTerm: 3,
          revision: 5,
          auth: null,
        }),
      },
    },
  );
  const ask = (name: string, request: Uint8Array = new Uint8Array()): Promise<Uint8Array> =>
    callUnary(service, name, request);
  return { kv, calls, clock, service, ask };
}

async function statusOf(facts: Facts): Promise<etcdserverpb.StatusResponse> {
  return pb.StatusResponse.decode(await setup(facts).ask("Status"));
}

describe("the status for etcd's clients", () => {
  it("has what they decide by", async () => {
    const status = await statusOf({});

    expect(status).toMatchObject({
      header: { memberId: 7, revision: 1, raftTerm: 4 },
      storageVersion: "3.7.0",
      dbSize: 4096,
      dbSizeInUse: 4096,
      dbSizeQuota: 9000,
      leader: 7,
      raftIndex: 12,
      raftTerm: 4,
      raftAppliedIndex: 11,
      isLearner: false,
      errors: [],
    });
    // kube-apiserver asks for progress notifications from 3.5.13 on.
    const [major = 0, minor = 0, patch = 0] = status.version.split(".").map(Number);
    expect(major * 1e6 + minor * 1e3 + patch).toBeGreaterThanOrEqual(3_005_013);
  });

  it("names what is wrong, as etcd does", async () => {
    const status = await statusOf({
      status: { nodeId: 9, leader: null },
      volumes: [volume(8, true)],
    });

    expect(status.isLearner).toBe(true);
    expect(status.errors).toEqual(["etcdserver: no leader", "memberID:8 alarm:NOSPACE "]);
  });

  it("says why a member that knows a leader cannot serve", async () => {
    const serving = { kind: "refusing", reason: "the disk hangs", forMs: 0 } as const;

    const { errors } = await statusOf({ status: { serving } });

    expect(errors).toEqual(["this member cannot serve: the disk hangs"]);
  });
});

describe("alarms", () => {
  const alarm = async (
    facts: Facts,
    request: etcdserverpb.AlarmRequest.$Shape = {},
  ): Promise<readonly object[]> => {
    const answer = await setup(facts).ask("Alarm", pb.AlarmRequest.encode(request).finish());
    return pb.AlarmResponse.decode(answer).alarms;
  };

  it("are those of members whose volume stops the writes of all", async () => {
    const volumes = [volume(8, true), volume(9, false), volume(3, true)];

    expect(await alarm({})).toEqual([]);
    expect(await alarm({ volumes })).toMatchObject([{ memberID: 8, alarm: AlarmType.NOSPACE }]);
    expect(await alarm({ volumes, spaceShortage: "full" })).toMatchObject([
      { memberID: 7 },
      { memberID: 8 },
    ]);
    // What another one still says of this member is older than what it knows itself.
    expect(await alarm({ volumes: [volume(7, true)] })).toEqual([]);
  });

  it("can be asked for by member and by kind", async () => {
    const facts = { volumes: [volume(8, true)], spaceShortage: "full" };

    expect(await alarm(facts, { memberID: 7 })).toMatchObject([{ memberID: 7 }]);
    expect(await alarm(facts, { alarm: AlarmType.CORRUPT })).toEqual([]);
  });

  it("are disarmed by room on the volume, and by nothing else", async () => {
    const action = AlarmAction.DEACTIVATE;

    expect(await alarm({}, { action })).toEqual([]);
    await expect(alarm({ spaceShortage: "full" }, { action })).rejects.toMatchObject({
      code: RPC_CODE.FAILED_PRECONDITION,
      message: expect.stringContaining("volume of node 7: delete keys and compact"),
    });
    await expect(alarm({}, { action: AlarmAction.ACTIVATE })).rejects.toMatchObject({
      code: RPC_CODE.UNIMPLEMENTED,
    });
  });
});

describe("hashes", () => {
  const hashKv = async (
    { ask }: ReturnType<typeof setup>,
    revision: number,
  ): Promise<etcdserverpb.HashKVResponse> =>
    pb.HashKVResponse.decode(await ask("HashKV", pb.HashKVRequest.encode({ revision }).finish()));

  it("are those of the latest revision, or of the one that is asked for", async () => {
    const first = setup();
    await first.kv.apply(put("a", "1"), put("a", "2"));
    const latest = await hashKv(first, 0);

    expect(latest).toMatchObject({
      header: { revision: 3 },
      compactRevision: -1,
      hashRevision: 3,
    });
    await first.kv.apply(put("b"));
    expect(await hashKv(first, 3)).toMatchObject({ hash: latest.hash, header: { revision: 4 } });
    await expect(hashKv(first, 5)).rejects.toMatchObject({
      code: RPC_CODE.OUT_OF_RANGE,
      message: "etcdserver: mvcc: required revision is a future revision",
    });
  });

  it("of all rows are the beginning of the state's digest", async () => {
    const answer = await setup().ask("Hash");

    expect(pb.HashResponse.decode(answer).hash).toBe(0x01020304);
  });
});

describe("a move of the leader", () => {
  const move = (facts: Facts, targetID: number): Promise<readonly string[]> => {
    const { ask, calls } = setup(facts);
    return ask("MoveLeader", pb.MoveLeaderRequest.encode({ targetID }).finish()).then(() => calls);
  };

  it("is asked of the algorithm, unless that member leads already", async () => {
    expect(await move({}, 8)).toEqual(["transfer to 8"]);
    expect(await move({}, 7)).toEqual([]);
  });

  it("is refused with etcd's texts", async () => {
    const code = RPC_CODE.FAILED_PRECONDITION;
    await expect(move({ status: { leader: 8 } }, 8)).rejects.toMatchObject({
      code,
      message: "etcdserver: not leader",
    });
    for (const targetID of [0, 9, 10, 2 ** 60]) {
      await expect(move({}, targetID)).rejects.toMatchObject({
        code,
        message: "etcdserver: bad leader transferee",
      });
    }
  });

  it("that does not come about says why", async () => {
    const transfer = (): Promise<never> =>
      Promise.reject(
        new RaftError("leadership did not go to node 8", {
          code: "RAFT",
          reason: "transferRefused",
        }),
      );

    await expect(move({ transfer }, 8)).rejects.toThrow("leadership did not go to node 8");
  });
});

describe("a downgrade", () => {
  it.each([
    [DowngradeAction.VALIDATE, "x", "etcdserver: wrong downgrade target version format"],
    [DowngradeAction.ENABLE, "", "etcdserver: wrong downgrade target version format"],
    [DowngradeAction.VALIDATE, "3.4.0", "etcdserver: invalid downgrade target version"],
    [DowngradeAction.ENABLE, "3.5", "etcdserver: invalid downgrade target version"],
  ])("by action %s to version %j is refused: %s", async (action, version, message) => {
    const request = pb.DowngradeRequest.encode({ action, version }).finish();

    await expect(setup().ask("Downgrade", request)).rejects.toMatchObject({
      code: RPC_CODE.INVALID_ARGUMENT,
      message,
    });
  });

  it("is cancelled where there is none", async () => {
    const request = pb.DowngradeRequest.encode({ action: DowngradeAction.CANCEL }).finish();

    const answer = await setup().ask("Downgrade", request);

    expect(pb.DowngradeResponse.decode(answer).version).toBe("3.7");
  });
});

describe("defragmentation", () => {
  it("has the storage free what it can", async () => {
    const { ask, calls } = setup();

    await ask("Defragment");

    expect(calls).toEqual(["reclaimSpace"]);
  });
});

describe("a snapshot", () => {
  async function* noRequest(): AsyncIterable<Uint8Array> {
    yield new Uint8Array();
  }

  function responses(
    { service }: ReturnType<typeof setup>,
    context: RpcContext = fakeContext({}),
  ): AsyncIterable<Uint8Array> {
    const method = service.methods.find(({ name }) => name === "Snapshot");
    if (method?.kind !== "stream") {
      throw new Error("Snapshot must be a stream");
    }
    return method.call(noRequest(), context);
  }

  it("is a stream that etcd's client takes: 512-byte blocks and their digest", async () => {
    const world = setup();
    await world.kv.apply(put("a", "x".repeat(700_000)), put("b"));
    const parts: etcdserverpb.SnapshotResponse[] = [];
    for await (const bytes of responses(world)) {
      parts.push(pb.SnapshotResponse.decode(bytes));
    }

    const file = Buffer.concat(parts.map(({ blob }) => blob));
    expect(file.length % 512).toBe(32);
    expect(file.subarray(-32)).toEqual(createHash("sha256").update(file.subarray(0, -32)).digest());
    expect(parts[0]).toMatchObject({ header: { memberId: 7, revision: 3 } });
    expect(new Set(parts.map(({ version }) => version))).toEqual(new Set(["3.7.0"]));
    expect(parts.map(({ remainingBytes }) => remainingBytes === 0)).toEqual([
      ...parts.slice(1).map(() => false),
      true,
    ]);
    expect(world.kv.store.openViews).toBe(0);
  });

  it("tells the revision that it has, also while a batch is written but not reported as applied", async () => {
    const world = setup();
    await world.kv.apply(put("a"));
    const batch = new MemoryStateBatch();
    const entry = { index: 2, term: 1, data: encodeKvCommand(put("b")) };
    await world.kv.machine.apply([entry], batch);
    world.kv.store.inner.commit(batch, entry.index);

    const first = await responses(world)[Symbol.asyncIterator]().next();

    const { header, blob } = pb.SnapshotResponse.decode(first.value);
    expect(header?.revision).toBe(3);
    expect(Buffer.from(blob).toString()).toContain('"revision":3');
  });

  it("is refused while two are being sent, and given again once one is left", async () => {
    const world = setup();
    const open = [responses(world), responses(world)].map((all) => all[Symbol.asyncIterator]());
    await Promise.all(open.map((all) => all.next()));

    await expect(responses(world)[Symbol.asyncIterator]().next()).rejects.toMatchObject({
      message: "etcdserver: too many requests",
    });
    await open[0]?.return?.();
    expect(await responses(world)[Symbol.asyncIterator]().next()).toMatchObject({ done: false });
    expect(world.kv.store.openViews).toBe(2);
  });

  it("has a place for clients with the token, which others cannot take", async () => {
    const world = setup();
    const next = async (context?: RpcContext): Promise<IteratorResult<Uint8Array>> =>
      await responses(world, context)[Symbol.asyncIterator]().next();
    const backup = (): RpcContext => fakeContext({ headers: { authorization: "Bearer token" } });
    const wrong = fakeContext({ headers: { authorization: "Bearer other" } });
    await Promise.all([next(), next()]);

    await expect(next(wrong)).rejects.toThrow("too many requests");
    expect(await next(backup())).toMatchObject({ done: false });
    await expect(next(backup())).rejects.toThrow("too many requests");
    await expect(next()).rejects.toThrow("too many requests");
  });

  it("leaves two places for others while a backup runs", async () => {
    const world = setup();
    const next = async (context?: RpcContext): Promise<IteratorResult<Uint8Array>> =>
      await responses(world, context)[Symbol.asyncIterator]().next();
    await next(fakeContext({ headers: { authorization: "Bearer token" } }));

    expect(await next()).toMatchObject({ done: false });
    expect(await next()).toMatchObject({ done: false });
    await expect(next()).rejects.toThrow("too many requests");
  });

  it("ends for a client that makes hardly any progress, once another one wants it", async () => {
    const world = setup();
    await world.kv.apply(put("a", "x".repeat(3 * 1024 * 1024)));
    const contexts = [fakeContext({}), fakeContext({})];
    const [fast, slow] = contexts.map((context) =>
      responses(world, context)[Symbol.asyncIterator](),
    );
    await Promise.all([fast?.next(), slow?.next()]);
    for (let piece = 0; piece < 20; piece += 1) {
      await fast?.next();
    }
    await slow?.next();
    world.clock.advance(59_000);
    await expect(responses(world)[Symbol.asyncIterator]().next()).rejects.toThrow("too many");
    world.clock.advance(1000);

    expect(await responses(world)[Symbol.asyncIterator]().next()).toMatchObject({ done: false });
    expect(contexts.map(({ isDestroyed }) => isDestroyed)).toEqual([false, true]);
  });

  it("is not kept for a client that takes nothing of it", async () => {
    const world = setup();
    const context = fakeContext({});
    const all = responses(world, context)[Symbol.asyncIterator]();
    await all.next();
    world.clock.advance(299_000);
    await all.next();
    world.clock.advance(299_000);
    expect(context.isDestroyed).toBe(false);
    world.clock.advance(1000);

    expect(context.isDestroyed).toBe(true);
  });

  it("ends when the node stops", async () => {
    const stopping = new AbortController();
    const world = setup();
    const all = responses(world, fakeContext({ stopping: stopping.signal }))[
      Symbol.asyncIterator
    ]();
    await all.next();
    stopping.abort();

    await expect(all.next()).rejects.toMatchObject({ code: RPC_CODE.UNAVAILABLE });
    expect(world.kv.store.openViews).toBe(0);
  });
});
