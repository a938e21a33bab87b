import { describe, expect, it, vi } from "vitest";
import { createArchiveService } from "../../../../src/api/services/archive-service.ts";
import { createAuthService } from "../../../../src/api/services/auth-service.ts";
import { createClientService } from "../../../../src/api/services/client-service.ts";
import { registration as maintenance } from "../../../../src/api/services/maintenance-service.ts";
import { registration as keyspaces } from "../../../../src/api/services/keyspaces-service.ts";
import type { ServiceEnvironment } from "../../../../src/api/service-environment.ts";
import { CLUSTER_PARTY } from "../../../../src/fairness/party.ts";
import { etcdserverpb as pb, raft } from "../../../../src/gen/proto.js";
import type { RpcService } from "../../../../src/grpc/rpc.ts";
import { ANONYMOUS, type Caller } from "../../../../src/model/caller.ts";
import type { AuthChange } from "../../../../src/state-machine/kv/commands/auth-change.ts";
import { encodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import type { KvCommand } from "../../../../src/state-machine/kv/commands/operations.ts";
import {
  encodeKvQuery,
  KV_RANGE_DEFAULTS,
} from "../../../../src/state-machine/kv/commands/query.ts";
import { StorageError } from "../../../../src/storage/types.ts";
import { eventually } from "../../../support/eventually.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import { ALL, put } from "../../../support/kv-driver.ts";
import { createKvServiceHarness } from "../../../support/kv-service-harness.ts";
import { callUnary, fakeContext } from "../../../support/service-fakes.ts";
import { declareTenant } from "../../../support/keyspace-commands.ts";

const DENIED = "permission denied";
const NOTHING = new Uint8Array(0);
const BYTES_MAX = 1e6;
const auth = (change: AuthChange): KvCommand => ({ type: "auth", change });
const DELETE_ADMIN = auth({ type: "userDelete", name: "admin" });
const TENANT = declareTenant("blue/", 1);
const FENCE: KvCommand = {
  type: "closeSpace",
  space: "",
  attempt: 0,
  state: "fenced",
  copiesUsers: false,
  plan: "",
};

/** Creates a member in the mode Allow, with the lease 1 and the root user `admin`. */
async function setup() {
  const missed: KvCommand[] = [];
  const apply = async (...commands: readonly KvCommand[]): Promise<void> => {
    for (const command of commands) {
      const data = encodeKvCommand(command);
      const { result } = await harness.node.propose(data, { deadlineMs: Infinity });
      expect(result).toMatchObject({ kind: "applied" });
    }
  };
  const harness = await createKvServiceHarness({
    keyBytesMax: BYTES_MAX,
    rangeBytesMax: BYTES_MAX,
    catchUp: async () => await apply(...missed.splice(0)),
  });
  const { machine, node, clock, rangeBudget } = harness;
  await apply(
    auth({ type: "userAdd", name: "admin", hash: null }),
    auth({ type: "roleAdd", name: "root" }),
    auth({ type: "userGrantRole", name: "admin", role: "root" }),
    auth({ type: "setMode", mode: "Allow", command: "kubectl edit" }),
    { type: "leaseGrant", id: 1, ttl: 60 },
    put("a", "", { lease: 1 }),
  );
  const admin: Caller = {
    kind: "user",
    name: "admin",
    revision: machine.auth.state.settings.revision,
  };
  const access = fakeAccess({ node, kv: machine });
  const parts: Partial<ServiceEnvironment> = { ...access, clock };
  const environment = parts as ServiceEnvironment;
  const hash = async (): Promise<string> => {
    await apply(...missed.splice(0));
    return "hash";
  };
  const services = [
    harness.service,
    harness.leases,
    createArchiveService({ access }),
    createClientService(
      { requestTimeoutMs: 1000, streamProposalsMax: 1 },
      { access, clock, queryBudget: null },
    ),
    createAuthService({ ...environment, access, passwords: { hash, isRight: vi.fn() } }),
    keyspaces.create({ ...environment, access: environment }),
    maintenance.create({ ...environment, access: environment }),
  ];
  const call = async (name: string, request: Uint8Array, caller: Caller = admin) => {
    const service = services.find(({ methods }) => methods.some((one) => one.name === name));
    return await callUnary(service as RpcService, name, request, fakeContext({ caller }));
  };
  /** Makes a call wait for the memory for lists, and applies `commands` meanwhile. */
  const whileQueued = async (begin: () => Promise<Uint8Array>, ...commands: KvCommand[]) => {
    const hold = rangeBudget.reserve(CLUSTER_PARTY, BYTES_MAX);
    const answer = begin();
    await eventually(() => expect(rangeBudget.waiting).toBe(1));
    await apply(...commands);
    hold.release();
    return await answer;
  };
  return { machine, missed, apply, call, whileQueued };
}

describe("a call at a member that catches up", () => {
  const query = encodeKvQuery({ type: "range", request: { ...KV_RANGE_DEFAULTS, ...ALL } });

  it.each([
    ["Query", raft.v1.QueryRequest.encode({ data: query }).finish()],
    ["Observe", NOTHING],
    ["Describe", NOTHING],
    ["UserList", NOTHING],
    ["RoleList", NOTHING],
    ["UserGet", pb.AuthUserGetRequest.encode({ name: "admin" }).finish()],
  ])("gets no response to %s if its user has been deleted", async (name, request) => {
    const { missed, call } = await setup();
    missed.push(DELETE_ADMIN);

    await expect(call(name, request)).rejects.toThrow(DENIED);
  });

  it("gets no users and leases for an archive if the cluster has been closed", async () => {
    const { missed, call } = await setup();
    missed.push(FENCE);

    await expect(call("Observe", NOTHING)).rejects.toThrow("for learner");
  });

  it.each([
    ["a new tenant", TENANT],
    ["a closed cluster", FENCE],
  ])("does not compact the history of %s", async (_what, change) => {
    const { machine, missed, call } = await setup();
    missed.push(put("b"), change);
    const request = pb.CompactionRequest.encode({ revision: machine.revision() + 1 }).finish();
    await Promise.allSettled([call("Compact", request, ANONYMOUS)]);

    expect(missed).toEqual([]);
    expect(machine.compaction().revision).toBeLessThan(1);
  });
});

describe("a call that has waited", () => {
  const TIME_TO_LIVE = pb.LeaseTimeToLiveRequest.encode({ ID: 1, keys: true }).finish();

  it("does not reach the keys of a new tenant without a login", async () => {
    const { call, whileQueued } = await setup();
    const success = [{ requestRange: ALL }, { requestDeleteRange: ALL }];
    const txn = () => call("Txn", pb.TxnRequest.encode({ success }).finish(), ANONYMOUS);

    await expect(whileQueued(txn, TENANT, put("blue/secret"))).rejects.toThrow(DENIED);
  });

  it("does not add a user beside a new tenant without a login", async () => {
    const { missed, call } = await setup();
    missed.push(TENANT);
    const request = pb.AuthUserAddRequest.encode({ name: "eve", password: "p" }).finish();

    await expect(call("UserAdd", request, ANONYMOUS)).rejects.toThrow(DENIED);
  });

  it.each([
    ["LeaseLeases", NOTHING],
    ["LeaseTimeToLive", TIME_TO_LIVE],
  ])("gets no response to %s from a keyspace that has been closed", async (name, request) => {
    const { call, whileQueued } = await setup();

    await expect(whileQueued(() => call(name, request), FENCE)).rejects.toThrow("for learner");
  });

  it("is not told that a revoked lease is alive", async () => {
    const { call, whileQueued } = await setup();
    const revoke = { type: "leaseRevoke", id: 1 } as const;
    const answer = await whileQueued(() => call("LeaseTimeToLive", TIME_TO_LIVE), revoke);

    expect(pb.LeaseTimeToLiveResponse.decode(answer).TTL).toBe(-1);
  });

  it("does not repeat a transaction after a repair if its user has been deleted", async () => {
    const { machine, apply, call } = await setup();
    const damage = new StorageError("a stored value is damaged", {
      code: "VALUE_DAMAGED",
      valueId: "1",
    });
    vi.spyOn(machine, "readTxnInTurns").mockRejectedValueOnce(damage);
    const observe = (_error: unknown, settled: (isRepaired: boolean) => void): Disposable => {
      void apply(DELETE_ADMIN).then(() => settled(true));
      return { [Symbol.dispose]: () => undefined };
    };
    Object.assign(machine, { repairs: { observe, unrepairedValues: () => [] } });
    const request = pb.TxnRequest.encode({ success: [{ requestRange: ALL }] }).finish();

    await expect(call("Txn", request)).rejects.toThrow(DENIED);
  });

  it.each(["Hash", "HashKV"])("gets no %s if its user has been deleted", async (name) => {
    const { machine, apply, call } = await setup();
    vi.spyOn(machine, "hashInTurns").mockImplementationOnce(async () => {
      await apply(DELETE_ADMIN);
      throw new Error("the hash ahead has ended");
    });
    const [, queued] = await Promise.allSettled([call("HashKV", NOTHING), call(name, NOTHING)]);

    expect(queued).toMatchObject({ reason: { message: `etcdserver: ${DENIED}` } });
  });
});
