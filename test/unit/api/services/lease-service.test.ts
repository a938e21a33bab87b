import { assert, describe, expect, it } from "vitest";
import { applySteps } from "../../../../src/api/pipeline/apply-steps.ts";
import { requireLeader } from "../../../../src/api/pipeline/require-leader.ts";
import { createLeaseService } from "../../../../src/api/services/lease-service.ts";
import { createLeaseTimesService } from "../../../../src/api/services/lease-times-service.ts";
import { LeaseTimes } from "../../../../src/api/lease/lease-times.ts";
import { Lessor } from "../../../../src/api/lease/lessor.ts";
import { UserMeters } from "../../../../src/api/tenants/user-meters.ts";
import { FairBudget } from "../../../../src/fairness/fair-budget.ts";
import { etcdserverpb, raft } from "../../../../src/gen/proto.js";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import {
  callUnary,
  FAKE_STATUS,
  fakeContext,
  fakeFairness,
} from "../../../support/service-fakes.ts";
import type {
  AuthChange,
  PermissionType,
} from "../../../../src/state-machine/kv/commands/auth-change.ts";
import { ANONYMOUS, type Caller } from "../../../../src/model/caller.ts";
import { put } from "../../../support/kv-driver.ts";
import { LeaseCluster } from "../lease/lease-cluster.ts";

const pb = etcdserverpb;
const LARGE = 2n ** 63n - 1n;

function setup({ leasesMax = 100, answerBytesMax = 100_000 } = {}) {
  const cluster = new LeaseCluster();
  const dependencies = cluster.dependencies();
  const lessor = new Lessor({ electionTimeoutMs: 1000 }, dependencies);
  cluster.clock.advance(500);
  const times = new LeaseTimes(
    { electionTimeoutMs: 1000 },
    {
      ...dependencies,
      node: { leadership: dependencies.node.status },
      lessor,
      member: () => lessor,
    },
  );
  const { node, machine } = dependencies;
  const leases = { times, lessor, ttlMin: 2, leasesMax };
  const access = fakeAccess({ node, kv: cluster.driver.machine, leases });
  const meters = new UserMeters({
    fairness: fakeFairness(cluster.clock),
    machine: () => cluster.driver.machine,
  });
  const service = createLeaseService(
    { requestTimeoutMs: 1000, streamProposalsMax: 4, rangeReadBytesMax: answerBytesMax },
    {
      access,
      meters,
      clock: cluster.clock,
      rangeBudget: new FairBudget(
        { name: "memory for lists", unit: "bytes", capacity: answerBytesMax, waitersMax: 1 },
        fakeFairness(cluster.clock),
      ),
    },
  );
  const call =
    <Request, Response>(
      name: string,
      request: { encode(message: Request): { finish(): Uint8Array } },
      response: { decode(bytes: Uint8Array): Response },
    ) =>
    async (message: Request, caller: Caller = ANONYMOUS): Promise<Response> => {
      const context = fakeContext({ caller });
      try {
        return response.decode(
          await callUnary(service, name, request.encode(message).finish(), context),
        );
      } finally {
        context.end();
      }
    };
  return {
    cluster,
    machine,
    meters,
    peers: createLeaseTimesService({ access }),
    service,
    grant: call("LeaseGrant", pb.LeaseGrantRequest, pb.LeaseGrantResponse),
    revoke: call("LeaseRevoke", pb.LeaseRevokeRequest, pb.LeaseRevokeResponse),
    keepAlive: call("LeaseKeepAlive", pb.LeaseKeepAliveRequest, pb.LeaseKeepAliveResponse),
    timeToLive: call("LeaseTimeToLive", pb.LeaseTimeToLiveRequest, pb.LeaseTimeToLiveResponse),
    list: call("LeaseLeases", pb.LeaseLeasesRequest, pb.LeaseLeasesResponse),
  };
}

describe("lease service", () => {
  it("grants with a given id or a chosen one, and for no less time than an election may take", async () => {
    const leases = setup();

    expect((await leases.list({})).leases).toEqual([]);
    expect(await leases.grant({ ID: LARGE, TTL: 60 })).toMatchObject({ ID: LARGE, TTL: 60 });
    expect(await leases.grant({ ID: -5, TTL: -1 })).toMatchObject({ ID: -5, TTL: 2 });
    const chosen = await leases.grant({ TTL: 9_000_000_000 });

    expect(chosen.ID).toBeGreaterThan(0);
    expect(chosen.TTL).toBe(9_000_000_000);
    const { leases: listed } = await leases.list({});
    expect(listed.map(({ ID }) => ID)).toEqual([LARGE, -5, chosen.ID]);
  });

  it.each([
    [100, 20],
    [500, 400],
  ])("charges a user for listing and revoking a lease with %i keys", async (keys, revocation) => {
    const leases = setup();
    const ann = { kind: "user", name: "ann", revision: 9 } as const;
    await leases.grant({ ID: 1, TTL: 60 });
    await leases.cluster.driver.apply(
      { type: "auth", change: { type: "userAdd", name: "ann", hash: null } },
      ...Array.from({ length: keys }, (_, at) => put(`key-${at}`, "", { lease: 1 })),
    );

    await leases.timeToLive({ ID: 1, keys: true }, ann);
    expect(leases.meters.of(ann)?.work.total).toBeCloseTo(keys / 25);
    await leases.revoke({ ID: 1 }, ann);
    expect(leases.meters.of(ann)?.work.total).toBeCloseTo(keys / 25 + revocation);
  });

  it("refuses what etcd refuses, in its words", async () => {
    const leases = setup();
    await leases.grant({ ID: 1, TTL: 60 });

    const refusals: readonly [() => Promise<unknown>, number, string][] = [
      [() => leases.grant({ ID: 1, TTL: 5 }), RPC_CODE.FAILED_PRECONDITION, "lease already exists"],
      [() => leases.grant({ TTL: 9_000_000_001 }), RPC_CODE.OUT_OF_RANGE, "too large lease TTL"],
      [() => leases.revoke({ ID: 9 }), RPC_CODE.NOT_FOUND, "requested lease not found"],
      [() => leases.revoke({}), RPC_CODE.NOT_FOUND, "requested lease not found"],
    ];
    for (const [ask, code, message] of refusals) {
      await expect(ask()).rejects.toMatchObject({ code, message: `etcdserver: ${message}` });
    }
  });

  it("proposes no end of an unknown lease, since then no older program could be put back", async () => {
    const leases = setup();

    await expect(leases.revoke({ ID: 9 })).rejects.toMatchObject({ code: RPC_CODE.NOT_FOUND });

    expect(leases.cluster.driver.index).toBe(0);
  });

  it("refuses more leases than there is memory for, in a sentence", async () => {
    const leases = setup({ leasesMax: 2 });
    await leases.grant({ TTL: 60 });
    await leases.grant({ ID: 1, TTL: 60 });

    await expect(leases.grant({ TTL: 60 })).rejects.toMatchObject({
      code: RPC_CODE.RESOURCE_EXHAUSTED,
      message: expect.stringContaining("is enough for 2 leases"),
    });
    await leases.revoke({ ID: 1 });
    await leases.grant({ TTL: 60 });
  });

  it("tells the time that is left, and the keys", async () => {
    const leases = setup();
    await leases.grant({ ID: LARGE, TTL: 60 });
    const keys = Array.from({ length: 600 }, (_, at) => `key-${String(at).padStart(3, "0")}`);
    await leases.cluster.driver.apply(...keys.map((key) => put(key, "", { lease: LARGE })));
    await leases.cluster.wait(20.5);

    expect(await leases.timeToLive({ ID: LARGE })).toMatchObject({
      ID: LARGE,
      TTL: 39,
      grantedTTL: 60,
      keys: [],
    });
    const { keys: found } = await leases.timeToLive({ ID: LARGE, keys: true });
    expect(found.map((key) => Buffer.from(key).toString())).toEqual(keys);
    expect(await leases.timeToLive({ ID: 5, keys: true })).toMatchObject({ ID: 5, TTL: -1 });
  });

  it("shows the keys of a lease, and ends it, only for users with permission for all (CVE-2023-32082)", async () => {
    const leases = setup();
    const { driver } = leases.cluster;
    const grant = (type: PermissionType, key: string): AuthChange => {
      const permission = { type, key, rangeEnd: "" };
      return { type: "roleGrantPermission", name: "r", permission };
    };
    const changes: readonly AuthChange[] = [
      { type: "userAdd", name: "ann", hash: null },
      { type: "roleAdd", name: "r" },
      { type: "userGrantRole", name: "ann", role: "r" },
      grant("readwrite", "a"),
      grant("read", "b"),
      { type: "setMode", mode: "Allow", command: "kubectl edit raft demo" },
    ];
    await driver.apply(...changes.map((change) => ({ type: "auth", change }) as const));
    const { revision } = driver.machine.auth.state.settings;
    const ann = { kind: "user", name: "ann", revision } as const;
    for (const [id, ...keys] of [
      [1, "a"],
      [2, "a", "b"],
      [3, "b", "c"],
    ] as const) {
      await leases.grant({ ID: id, TTL: 60 });
      await driver.apply(...keys.map((key) => put(key, "", { lease: id })));
    }
    const denied = { code: RPC_CODE.PERMISSION_DENIED };

    expect((await leases.timeToLive({ ID: 2, keys: true }, ann)).keys).toHaveLength(1);
    await expect(leases.timeToLive({ ID: 3, keys: true }, ann)).rejects.toMatchObject(denied);
    expect((await leases.timeToLive({ ID: 3 }, ann)).TTL).toBe(60);
    await expect(leases.list({}, ann)).rejects.toMatchObject(denied);
    for (const use of [leases.keepAlive, leases.revoke]) {
      await expect(use({ ID: 3 }, ann)).rejects.toMatchObject(denied);
    }
    await leases.revoke({ ID: 1 }, ann);
    expect((await leases.keepAlive({ ID: 1 }, ann)).TTL, "etcd 20615").toBe(0);
  });

  it("refuses to list more keys than an answer may have", async () => {
    const leases = setup({ answerBytesMax: 1000 });
    await leases.grant({ ID: 1, TTL: 60 });
    await leases.cluster.driver.apply(put("k".repeat(600), "", { lease: 1 }));

    await expect(leases.timeToLive({ ID: 1, keys: true })).rejects.toMatchObject({
      code: RPC_CODE.RESOURCE_EXHAUSTED,
      message: expect.stringContaining("ask without keys"),
    });
    expect(await leases.timeToLive({ ID: 1 })).toMatchObject({ TTL: 60 });
  });

  it("keeps leases alive, any number on one stream, and says of an unknown one that it is gone", async () => {
    const leases = setup();
    await leases.grant({ ID: 1, TTL: 60 });
    await leases.grant({ ID: LARGE, TTL: 30 });
    await leases.cluster.wait(20);
    const ids = [1, LARGE, 9, 1, LARGE];
    async function* requests(): AsyncIterable<Uint8Array> {
      for (const ID of ids) {
        yield pb.LeaseKeepAliveRequest.encode({ ID }).finish();
      }
    }
    const method = leases.service.methods.find(({ name }) => name === "LeaseKeepAlive");
    const answers: unknown[] = [];
    if (method?.kind === "stream") {
      for await (const answer of method.call(requests(), fakeContext({}))) {
        const { ID, TTL } = pb.LeaseKeepAliveResponse.decode(answer);
        answers.push([ID, TTL]);
      }
    }

    expect(answers).toEqual([
      [1, 60],
      [LARGE, 30],
      [9, 0],
      [1, 60],
      [LARGE, 30],
    ]);
    expect(await leases.timeToLive({ ID: 1 })).toMatchObject({ TTL: 60 });
  });

  it("ends the stream that keeps leases alive when its member has lost the leader", async () => {
    const leases = setup();
    let leader: number | null = 7;
    async function* requests(): AsyncIterable<Uint8Array> {
      yield pb.LeaseKeepAliveRequest.encode({ ID: 1 }).finish();
      await new Promise(() => undefined);
    }
    const { clock } = leases.cluster;
    const access = fakeAccess({ node: { status: () => ({ ...FAKE_STATUS, leader }) } });
    const { methods } = applySteps(leases.service, [requireLeader({ ...access, clock })], {
      isEtcd: true,
    });
    const method = methods.find(({ name }) => name === "LeaseKeepAlive");
    assert(method?.kind === "stream");
    const context = fakeContext({ headers: { hasleader: "true" } });
    const answers = method.call(requests(), context)[Symbol.asyncIterator]();
    await answers.next();
    const next = expect(answers.next()).rejects.toThrow("no leader");
    leader = null;
    for (let looks = 0; looks < 10; looks += 1) {
      clock.advance(500);
    }

    await next;
  });

  it("ends a lease with its keys at the next revision", async () => {
    const leases = setup();
    await leases.grant({ ID: 1, TTL: 60 });
    await leases.cluster.driver.apply(put("a", "", { lease: 1 }), put("b", "", { lease: 1 }));
    const { header } = await leases.revoke({ ID: 1 });

    expect(header).toMatchObject({ memberId: 7, revision: 4 });
    expect(leases.cluster.keys).toBe("");
  });
});

describe("the service for other members", () => {
  it("answers as the leader, and only what is meant for this node", async () => {
    const leases = setup();
    await leases.grant({ ID: -2, TTL: 60 });
    await leases.cluster.wait(10);
    const { LeaseTimesRequest, LeaseTimesResponse } = raft.v1;
    const ask = async (change: raft.v1.LeaseTimesRequest.$Shape): Promise<readonly number[]> => {
      const request = { clusterId: "c1", toNodeId: 7, ...change };
      const bytes = LeaseTimesRequest.encode(request).finish();
      return LeaseTimesResponse.decode(await callUnary(leases.peers, "Times", bytes)).leftMs;
    };
    const id = Buffer.from("fffffffffffffffe", "hex");
    const other = Buffer.from("0000000000000001", "hex");

    expect(await ask({ asked: Buffer.concat([id, other]) })).toEqual([50_000, -1]);
    expect(await ask({ renewed: id, asked: id })).toEqual([60_000, 60_000]);
    await expect(ask({ toNodeId: 8 })).rejects.toThrow(/is for node 8 of cluster c1/);
    await expect(ask({ renewed: id.subarray(1) })).rejects.toThrow(/8 bytes each, found 7/);
    leases.cluster.elect(false);
    await expect(ask({ renewed: id })).rejects.toMatchObject({
      code: RPC_CODE.UNAVAILABLE,
    });
  });
});
