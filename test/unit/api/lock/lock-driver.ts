import { onTestFinished } from "vitest";
import { createElectionService } from "../../../../src/api/services/election-service.ts";
import { FairBudget } from "../../../../src/fairness/fair-budget.ts";
import { createLockService } from "../../../../src/api/services/lock-service.ts";
import { UserMeters } from "../../../../src/api/tenants/user-meters.ts";
import type { WatchHub } from "../../../../src/api/watch/watch-hub.ts";
import { WatchHubs } from "../../../../src/api/watch/watch-hubs.ts";
import { RaftError } from "../../../../src/core/errors.ts";
import { v3electionpb, v3lockpb } from "../../../../src/gen/proto.js";
import type { RpcService } from "../../../../src/grpc/rpc.ts";
import { KV_RANGE_DEFAULTS } from "../../../../src/state-machine/kv/commands/query.ts";
import type { CommandResult } from "../../../../src/state-machine/types.ts";
import type { Caller } from "../../../../src/model/caller.ts";
import type { NodeStatus } from "../../../../src/node.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { failingAccess, fakeAccess } from "../../../support/fake-access.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import {
  callUnary,
  FAKE_STATUS,
  fakeContext,
  fakeClientMemory,
  fakeFairness,
  fakeNode,
} from "../../../support/service-fakes.ts";
import { put } from "../../../support/kv-driver.ts";
import { StoredKv } from "../../../support/stored-kv.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";

export const bytes = (text: string): Uint8Array => Buffer.from(text);
export const text = (value: Uint8Array | null | undefined): string =>
  Buffer.from(value ?? []).toString();

/** A call that may wait for long. */
export interface Waiting<Response> {
  readonly answer: Promise<Response>;
  /** What was answered so far. */
  readonly state: { answer: Response | Error | null };
  /** The client goes away. */
  cancel(): void;
}

/** The services for locks and elections on the real state machine, on a real RocksDB. */
export class LockDriver {
  readonly kv: StoredKv;
  readonly clock: ManualClock = new ManualClock();
  readonly meters: UserMeters;
  readonly locks: RpcService;
  readonly elections: RpcService;
  /** Throws it in place of the running node, if set. */
  failure: Error | null = null;
  /** What the member applies before it confirms a linearizable read. */
  catchUp: (() => Promise<unknown>) | null = null;
  /** What the member applies after a proposal, before the call that made it continues. */
  afterProposal: (() => Promise<unknown>) | null = null;
  /** Proposals fail with it, and have no effect. */
  refusal: Error | null = null;
  /** While this is set, proposals fail with an unknown outcome. Each function here commits one. */
  late: (() => Promise<void>)[] | null = null;
  status: NodeStatus = FAKE_STATUS;
  readonly hub: WatchHub;
  /** The client of each proposal. */
  readonly clients: readonly (string | undefined)[];
  #proposals = 0;

  private constructor(kv: StoredKv, watchesBytesMax: number) {
    const { clock } = this;
    this.kv = kv;
    // As in the log, proposals are applied in order, and those that arrive together in one batch.
    let last: Promise<readonly CommandResult[]> = Promise.resolve([]);
    let batch: Uint8Array[] = [];
    const node = fakeNode({
      propose: async (data, { onLateResult }) => {
        if (this.refusal !== null) {
          throw this.refusal;
        }
        if (this.late !== null) {
          this.late.push(async () =>
            onLateResult?.((await kv.applyBytes(data))[0] as CommandResult),
          );
          throw new RaftError("no response", { code: "OUTCOME_UNKNOWN", index: null });
        }
        const at = batch.push(data) - 1;
        if (at === 0) {
          last = last.then(async () => {
            const taken = batch;
            batch = [];
            return await kv.applyBytes(...taken);
          });
        }
        this.#proposals += 1;
        const result = (await last)[at];
        this.#proposals -= 1;
        await this.afterProposal?.();
        return { index: 1, term: 1, result: result as CommandResult };
      },
      read: async () => {
        await this.catchUp?.();
        return 1;
      },
    });
    this.clients = node.clients;
    node.status = () => this.status;
    this.meters = new UserMeters({ fairness: fakeFairness(clock), machine: () => kv.machine });
    const dependencies = {
      meters: this.meters,
      access: failingAccess(
        fakeAccess({ node, kv: kv.machine, leases: { ttlMin: 2, leasesMax: 100 } }),
        () => this.failure,
      ),
      clock,
      hubs: new WatchHubs(
        { historyBytesMax: MIB, messagesBytesMax: MIB, fragmentBytesMax: MIB },
        {
          fairness: fakeFairness(clock),
          clients: fakeClientMemory(clock, watchesBytesMax),
          yieldToIo,
        },
      ),
    };
    const rangeBudget = new FairBudget(
      { name: "memory", unit: "bytes", capacity: MIB },
      fakeFairness(clock),
    );
    this.hub = dependencies.hubs.of(kv.machine);
    this.locks = createLockService({ requestTimeoutMs: 1000 }, dependencies);
    this.elections = createElectionService(
      { requestTimeoutMs: 1000 },
      { ...dependencies, rangeBudget },
    );
  }

  /** Grants the leases from 1 to `leases`. The driver closes by itself after the test. */
  static async create({
    watchesBytesMax = MIB,
    leases = 4,
  }: {
    readonly watchesBytesMax?: number;
    readonly leases?: number;
  } = {}): Promise<LockDriver> {
    const kv = await StoredKv.create();
    onTestFinished(async () => await kv.close());
    const ids = Array.from({ length: leases }, (_, at) => at + 1);
    await kv.apply(...ids.map((id) => ({ type: "leaseGrant", id, ttl: 60 }) as const));
    return new LockDriver(kv, watchesBytesMax);
  }

  lock(lease: number, name = "lock", caller?: Caller): Waiting<v3lockpb.LockResponse> {
    const request = v3lockpb.LockRequest.encode({ name: bytes(name), lease }).finish();
    return this.#begin(this.locks, "Lock", request, v3lockpb.LockResponse, caller);
  }

  async unlock(key: Uint8Array | string): Promise<void> {
    const request = { key: typeof key === "string" ? bytes(key) : key };
    await callUnary(this.locks, "Unlock", v3lockpb.UnlockRequest.encode(request).finish());
  }

  campaign(lease: number, value = ""): Waiting<v3electionpb.CampaignResponse> {
    const request = { name: bytes("election"), lease, value: bytes(value) };
    const encoded = v3electionpb.CampaignRequest.encode(request).finish();
    return this.#begin(this.elections, "Campaign", encoded, v3electionpb.CampaignResponse);
  }

  /** Adds users without any role, who may do everything while authentication is off. */
  async addUsers(...names: readonly string[]): Promise<readonly Caller[]> {
    for (const name of names) {
      await this.kv.done({ type: "auth", change: { type: "userAdd", name, hash: null } });
    }
    return names.map((name) => ({ kind: "user", name, revision: 99 }));
  }

  /** Puts keys that wait at another member, with one revision each. */
  async enqueue(name: string, count: number): Promise<readonly string[]> {
    const keys = Array.from({ length: count }, (_, at) => `${name}/other-${count - at}`);
    await this.kv.apply(...keys.map((key) => put(key)));
    return keys;
  }

  /** Resolves when all calls have done what they can do without another change. */
  async settle(): Promise<void> {
    for (let quiet = 0, revision = 0; quiet < 50; quiet += 1) {
      await yieldToIo();
      if (this.#proposals > 0 || revision !== this.kv.machine.revision()) {
        [quiet, revision] = [0, this.kv.machine.revision()];
      }
    }
  }

  /** All keys that exist, in order. */
  get keys(): readonly string[] {
    const all = { ...KV_RANGE_DEFAULTS, key: Buffer.of(0), rangeEnd: Buffer.of(0) };
    const result = this.kv.machine.range(all);
    return result.kind === "range" ? result.kvs.map(({ key }) => text(key)) : [];
  }

  #begin<Response>(
    service: RpcService,
    method: string,
    request: Uint8Array,
    codec: { decode(bytes: Uint8Array): Response },
    caller?: Caller,
  ): Waiting<Response> {
    const gone = new AbortController();
    const deadlineMs = Number.POSITIVE_INFINITY;
    const party = this.meters.of(caller ?? null)?.party;
    const context = fakeContext({
      ...(party === undefined ? {} : { party }),
      signal: gone.signal,
      deadlineMs,
      ...(caller === undefined ? {} : { caller }),
    });
    const state: Waiting<Response>["state"] = { answer: null };
    const answer = callUnary(service, method, request, context).then((found) =>
      codec.decode(found),
    );
    answer.then(
      (response) => {
        state.answer = response;
      },
      (error: Error) => {
        state.answer = error;
      },
    );
    return { answer, state, cancel: () => gone.abort(new Error("the client is gone")) };
  }
}
