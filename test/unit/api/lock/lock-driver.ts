import { onTestFinished } from "vitest";
import { createElectionService } from "../../../../src/api/services/election-service.ts";
import { createLockService } from "../../../../src/api/services/lock-service.ts";
import { UserMeters } from "../../../../src/api/tenants/user-meters.ts";
import { WatchHubs } from "../../../../src/api/watch/watch-hubs.ts";
import { v3electionpb, v3lockpb } from "../../../../src/gen/proto.js";
import type { RpcService } from "../../../../src/grpc/rpc.ts";
import { KV_RANGE_DEFAULTS } from "../../../../src/state-machine/kv/commands/query.ts";
import type { CommandResult } from "../../../../src/state-machine/types.ts";
import type { Caller } from "../../../../src/model/caller.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { failingAccess, fakeAccess } from "../../../support/fake-access.ts";
import {
  callUnary,
  fakeContext,
  fakeFairness,
  FakeClock,
  fakeNode,
} from "../../../support/service-fakes.ts";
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
  readonly clock: FakeClock = new FakeClock();
  readonly meters: UserMeters;
  readonly locks: RpcService;
  readonly elections: RpcService;
  /** Throws it in place of the running node, if set. */
  failure: Error | null = null;

  private constructor(kv: StoredKv, watchesBytesMax: number) {
    const { clock } = this;
    this.kv = kv;
    // As in the log, one after another.
    let last: Promise<unknown> = Promise.resolve();
    const node = fakeNode({
      propose: async (data) => {
        const turn = last.then(async () => await kv.applyBytes(data));
        last = turn;
        const [result] = await turn;
        return { index: 1, term: 1, result: result as CommandResult };
      },
    });
    this.meters = new UserMeters({ fairness: fakeFairness(clock), machine: () => kv.machine });
    const dependencies = {
      meters: this.meters,
      access: failingAccess(
        fakeAccess({ node, kv: kv.machine, leases: { ttlMin: 2, leasesMax: 100 } }),
        () => this.failure,
      ),
      clock,
      hubs: new WatchHubs(
        { historyBytesMax: MIB, messagesBytesMax: MIB, watchesBytesMax, fragmentBytesMax: MIB },
        { fairness: fakeFairness(clock), yieldToIo },
      ),
    };
    this.locks = createLockService({ requestTimeoutMs: 1000 }, dependencies);
    this.elections = createElectionService({ requestTimeoutMs: 1000 }, dependencies);
  }

  /** With the leases 1 to 4. Closes by itself after the test. */
  static async create({
    watchesBytesMax = MIB,
  }: {
    readonly watchesBytesMax?: number;
  } = {}): Promise<LockDriver> {
    const kv = await StoredKv.create();
    onTestFinished(async () => await kv.close());
    for (const id of [1, 2, 3, 4]) {
      await kv.done({ type: "leaseGrant", id, ttl: 60 });
    }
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
    const context = fakeContext({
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
