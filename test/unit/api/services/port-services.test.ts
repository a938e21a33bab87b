import protobuf from "protobufjs";
import { describe, expect, it } from "vitest";
import { AnonymousCalls } from "../../../../src/api/auth/auth-status.ts";
import { applySteps } from "../../../../src/api/pipeline/apply-steps.ts";
import { authenticate } from "../../../../src/api/pipeline/authenticate.ts";
import { createPipelines } from "../../../../src/api/pipeline/pipelines.ts";
import { GrpcHealth } from "../../../../src/api/services/grpc-health.ts";
import { createPortServices } from "../../../../src/api/services/port-services.ts";
import { MetricsIds } from "../../../../src/api/tenants/metrics-ids.ts";
import { FairBudget } from "../../../../src/fairness/fair-budget.ts";
import { reflectionServices } from "../../../../src/api/services/reflection.ts";
import type { ServiceEnvironment } from "../../../../src/api/service-environment.ts";
import { WatchHubs } from "../../../../src/api/watch/watch-hubs.ts";
import descriptor from "../../../../src/gen/descriptor.json" with { type: "json" };
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import type { RpcMethod, RpcService } from "../../../../src/grpc/rpc.ts";
import type { AuthChange } from "../../../../src/state-machine/kv/commands/auth-change.ts";
import type { Caller } from "../../../../src/model/caller.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { fakeTracing } from "../../../support/fake-tracing.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import {
  callUnary,
  fakeContext,
  fakeNode,
  fakeClientMemory,
  fakeFairness,
} from "../../../support/service-fakes.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import { KvDriver } from "../../../support/kv-driver.ts";

const TOKEN = "Bearer 0123456789abcdef";

function services(facts: { readonly isKv: boolean }): ReturnType<typeof createPortServices> {
  const clock = new ManualClock();
  const budget = new FairBudget(
    { name: "memory for lists", unit: "bytes", capacity: 1000, waitersMax: 1 },
    fakeFairness(clock),
  );
  const refuse = (sentence: string) => (): never => {
    throw new RpcError(RPC_CODE.UNAVAILABLE, sentence);
  };
  const environment: ServiceEnvironment = {
    running: refuse("the running node was asked"),
    transport: refuse("the transport was asked"),
    customMachine: () => null,
    control: {
      status: refuse("the process was asked"),
      configure: refuse("the process was asked"),
      bootstrap: refuse("the process was asked"),
      join: refuse("the process was asked"),
      recover: refuse("the process was asked"),
      giveUpRecovery: refuse("the process was asked"),
      restart: refuse("the process was asked"),
    },
    integrity: {
      status: refuse("the checks were asked"),
      startScrub: refuse("the checks were asked"),
      whenScrubEnds: refuse("the checks were asked"),
      startComparison: refuse("the checks were asked"),
      fetchValues: refuse("the checks were asked"),
      hashAt: refuse("the checks were asked"),
      report: refuse("the checks were asked"),
    },
    clock,
    adminToken: {
      accepts: () => false,
      authorization: () => TOKEN,
      tokens: () => ({ current: TOKEN, others: [], retired: [] }),
    },
    tokens: { issue: refuse("a token was asked for") },
    callers: { identify: refuse("the caller was asked for") },
    version: "1.2.3",
    advertisePeerAddress: null,
    requestTimeoutMs: 1000,
    requestBytesMax: 1024,
    streamProposalsMax: 10,
    keyBudget: budget,
    rangeBudget: budget,
    longRangeBudget: budget,
    keyAnswerBytesMax: 100,
    rangeReadBytesMax: 100,
    hubs: new WatchHubs(
      { historyBytesMax: 1, messagesBytesMax: 1, fragmentBytesMax: 1 },
      { fairness: fakeFairness(clock), clients: fakeClientMemory(clock, 1), yieldToIo },
    ),
    anonymousCalls: new AnonymousCalls(),
    meters: { of: () => null, partyOf: () => null, valueBytes: () => 0 },
    fairness: fakeFairness(new ManualClock()),
    metricsIds: new MetricsIds({ key: () => "", auth: () => null }),
    activity: { measure: refuse("the activity was asked") },
    ...facts,
  };
  return createPortServices(environment, {
    withdrawn: { ...environment, running: refuse("the withdrawn node was asked") },
    pipelines: createPipelines(environment, {
      tracing: fakeTracing(clock),
      token: { accepts: (authorization) => authorization === TOKEN },
    }),
  });
}

const namesOf = (found: readonly RpcService[]): readonly string[] =>
  found.map(({ name }) => name).sort();

function serviceNames(namespace: protobuf.NamespaceBase): readonly string[] {
  return namespace.nestedArray.flatMap((inner) =>
    inner instanceof protobuf.Service
      ? [inner.fullName.slice(1)]
      : inner instanceof protobuf.Namespace
        ? serviceNames(inner)
        : [],
  );
}

describe("the services of a node", () => {
  it("are all that src/proto defines, with all their methods", () => {
    const root = protobuf.Root.fromJSON(descriptor);
    const { client, admin, peer } = services({ isKv: true });
    // The reflection of v1alpha has the same messages, and no definition of its own.
    const [reflection] = reflectionServices([]);
    const served = new Map(
      [
        ...services({ isKv: false }).client,
        ...client,
        ...admin,
        ...peer,
        new GrpcHealth([]).service,
        reflection!,
      ].map((service) => [service.name, service]),
    );

    expect([...served.keys()].sort()).toEqual([...serviceNames(root)].sort());
    for (const [name, { methods }] of served) {
      const defined = Object.keys(root.lookupService(name).methods).sort();
      expect(methods.map((method) => method.name).sort(), name).toEqual(defined);
    }
  });

  it("are on the ports that the documentation names", () => {
    const { client, admin, peer } = services({ isKv: true });

    expect(namesOf(client)).toEqual([
      "etcdserverpb.Auth",
      "etcdserverpb.Cluster",
      "etcdserverpb.KV",
      "etcdserverpb.Lease",
      "etcdserverpb.Maintenance",
      "etcdserverpb.Watch",
      "raft.v1.Archive",
      "raft.v1.Client",
      "raft.v1.Holds",
      "raft.v1.Spaces",
      "v3electionpb.Election",
      "v3lockpb.Lock",
    ]);
    expect(namesOf(admin)).toEqual([
      "etcdserverpb.KV",
      "etcdserverpb.Maintenance",
      "raft.v1.Admin",
      "raft.v1.Backups",
      "raft.v1.Checks",
      "raft.v1.Client",
      "raft.v1.ManagedUsers",
      "raft.v1.Rows",
      "raft.v1.Usage",
    ]);
    expect(namesOf(peer)).toEqual([
      "raft.v1.Leases",
      "raft.v1.MemberChecks",
      "raft.v1.MemberHolds",
      "raft.v1.Transport",
      "raft.v1.Volumes",
    ]);
  });

  it("have none of etcd's for clients where a user's state machine runs", () => {
    expect(namesOf(services({ isKv: false }).client)).toEqual([
      "raft.v1.Backups",
      "raft.v1.Client",
    ]);
  });

  it("read a withdrawn member through the admin port, for those who have the token", async () => {
    const { client, admin } = services({ isKv: true });
    const ask = async (found: readonly RpcService[], authorization: string): Promise<unknown> => {
      const service = found.find(({ name }) => name === "etcdserverpb.KV");
      const context = fakeContext({ headers: { authorization } });
      return await callUnary(service!, "Range", Uint8Array.of(10, 1, 97), context);
    };

    await expect(ask(client, "")).rejects.toThrow("the running node was asked");
    await expect(ask(admin, TOKEN)).rejects.toThrow("the withdrawn node was asked");
    await expect(ask(admin, "")).rejects.toThrow("needs the cluster's admin token");
  });
});

/** The same methods, which all answer at once. */
function answering(service: RpcService): RpcService {
  const answer = new Uint8Array();
  const methods = service.methods.map(
    ({ kind, name }): RpcMethod =>
      kind === "unary"
        ? { kind, name, call: async () => await Promise.resolve(answer) }
        : {
            kind,
            name,
            call: async function* call() {
              yield await Promise.resolve(answer);
            },
          },
  );
  return { name: service.name, methods };
}

/** The methods of the client port that this caller may not call at all. */
async function refusedTo(caller: Caller): Promise<readonly string[]> {
  const driver = new KvDriver();
  const changes: readonly AuthChange[] = [
    { type: "userAdd", name: "ann", hash: null },
    { type: "userAdd", name: "root", hash: null },
    { type: "userGrantRole", name: "root", role: "root" },
    { type: "setMode", mode: "Require", command: "kubectl edit raft demo" },
  ];
  await driver.apply(...changes.map((change) => ({ type: "auth", change }) as const));
  const access = {
    ...fakeAccess({ node: fakeNode({}), kv: driver.machine, leases: {} }),
    anonymousCalls: new AnonymousCalls(),
  };
  const callers = { identify: () => caller };
  const { client } = services({ isKv: true });
  const names = client.map(({ name }) => name);
  const refused: string[] = [];
  for (const service of [...client, new GrpcHealth(names).service, ...reflectionServices(names)]) {
    const guarded = applySteps(answering(service), [
      authenticate({ ...access, callers, clock: new ManualClock() }),
    ]);
    for (const { name } of service.methods) {
      await callUnary(guarded, name, new Uint8Array(), fakeContext({})).catch(() => {
        refused.push(`${service.name}/${name}`);
      });
    }
  }
  return refused;
}

describe("a method of the client port", () => {
  it("is open to those who have not logged in only if a rule says so (CVE-2026-33413)", async () => {
    const refused = new Set(await refusedTo({ kind: "anonymous" }));
    const all = await refusedTo({ kind: "user", name: "nobody", revision: 9 });

    expect(refused.size).toBeGreaterThan(50);
    expect([...refused].toSorted()).toEqual([...all].toSorted());
    for (const open of ["Auth/Authenticate", "Auth/AuthStatus", "Watch/Watch"]) {
      expect(refused.has(`etcdserverpb.${open}`)).toBe(false);
    }
  });

  it("needs root unless a rule says otherwise", async () => {
    expect(await refusedTo({ kind: "cluster" })).toEqual([]);
    expect((await refusedTo({ kind: "user", name: "ann", revision: 9 })).toSorted()).toEqual([
      ...[
        "AuthDisable",
        "AuthEnable",
        "RoleAdd",
        "RoleDelete",
        "RoleGrantPermission",
        "RoleList",
        "RoleRevokePermission",
        "UserAdd",
        "UserChangePassword",
        "UserDelete",
        "UserGrantRole",
        "UserList",
        "UserRevokeRole",
      ].map((name) => `etcdserverpb.Auth/${name}`),
      ...["MemberAdd", "MemberPromote", "MemberRemove", "MemberUpdate"].map(
        (name) => `etcdserverpb.Cluster/${name}`,
      ),
      "etcdserverpb.KV/Compact",
      ...["Defragment", "Downgrade", "Hash", "HashKV", "MoveLeader", "Snapshot"].map(
        (name) => `etcdserverpb.Maintenance/${name}`,
      ),
      "raft.v1.Archive/Observe",
      ...["ListCalls", "LiveQuery", "OpenSession", "Propose", "ProposeStream", "Query"].map(
        (name) => `raft.v1.Client/${name}`,
      ),
      ...["Hold", "List", "Release"].map((name) => `raft.v1.Holds/${name}`),
      ...["Close", "Copy", "Describe", "Open"].map((name) => `raft.v1.Spaces/${name}`),
    ]);
  });
});
