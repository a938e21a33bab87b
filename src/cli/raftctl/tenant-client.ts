import { TENANT_HEADER } from "../../api/auth/named-tenant.ts";
import { etcdserverpb as pb, mvccpb } from "../../gen/proto.js";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { clientMethod, isCallError } from "../../grpc/unary-client.ts";
import type { TenantKey } from "../../process/snapshots/tenant-keys.ts";
import type { TenantState } from "../../process/snapshots/tenant-snapshot.ts";
import type { Int64 } from "../../utils/bytes.ts";
import { EXIT_CODE } from "../exit-codes.ts";
import { readFromAnyMember } from "./any-member.ts";
import { CliError } from "./cli-error.ts";
import { clientTarget } from "./client-target.ts";
import { usage } from "./command-line.ts";
import type { CommandContext } from "./context.ts";
import { kvClient } from "./kv.ts";
import type { MemberConnection } from "./member-connection.ts";

const [KV, LEASE] = ["etcdserverpb.KV", "etcdserverpb.Lease"];
const RANGE = clientMethod<pb.IRangeRequest, pb.RangeResponse>(KV, "Range", {
  request: pb.RangeRequest,
  response: pb.RangeResponse,
});
const RANGE_STREAM = clientMethod<pb.IRangeRequest, pb.RangeStreamResponse>(KV, "RangeStream", {
  request: pb.RangeRequest,
  response: pb.RangeStreamResponse,
});
const DELETE = clientMethod<pb.IDeleteRangeRequest, pb.DeleteRangeResponse>(KV, "DeleteRange", {
  request: pb.DeleteRangeRequest,
  response: pb.DeleteRangeResponse,
});
const TXN = clientMethod<pb.ITxnRequest, pb.TxnResponse>(KV, "Txn", {
  request: pb.TxnRequest,
  response: pb.TxnResponse,
});
const LEASES = clientMethod<object, pb.LeaseLeasesResponse>(LEASE, "LeaseLeases", {
  request: pb.LeaseLeasesRequest,
  response: pb.LeaseLeasesResponse,
});
const TIME_TO_LIVE = clientMethod<pb.ILeaseTimeToLiveRequest, pb.LeaseTimeToLiveResponse>(
  LEASE,
  "LeaseTimeToLive",
  { request: pb.LeaseTimeToLiveRequest, response: pb.LeaseTimeToLiveResponse },
);
const GRANT = clientMethod<pb.ILeaseGrantRequest, pb.LeaseGrantResponse>(LEASE, "LeaseGrant", {
  request: pb.LeaseGrantRequest,
  response: pb.LeaseGrantResponse,
});
const REVOKE = clientMethod<pb.ILeaseRevokeRequest, pb.LeaseRevokeResponse>(LEASE, "LeaseRevoke", {
  request: pb.LeaseRevokeRequest,
  response: pb.LeaseRevokeResponse,
});

const ALL = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
/** Few enough that the other tenants do not notice. */
const CALLS_AT_ONCE = 16;
/** For a call that reads or deletes all keys. */
const LONG_CALL = { timeoutMs: 600_000 };
/** A short lease may end between its grant and the puts. */
const PUT_ATTEMPTS_MAX = 3;

/** Acts as one tenant: the member confines every call to that tenant's keys and leases. */
export class TenantClient implements Disposable {
  readonly name: string;
  readonly prefix: string;
  readonly #member: MemberConnection;

  private constructor(member: MemberConnection, tenant: { name: string; prefix: string }) {
    this.#member = member;
    this.name = tenant.name;
    this.prefix = tenant.prefix;
  }

  /** `name`: that of its user, or its prefix. @throws CliError */
  static async open(context: CommandContext, name: string): Promise<TenantClient> {
    requireTenantName(name);
    const member = await (await kvClient(context)).open();
    try {
      return await TenantClient.#on(member, name);
    } catch (error) {
      member[Symbol.dispose]();
      throw error;
    }
  }

  /**
   * Runs `read` as the tenant on one member. If that member fails, `read` starts over on another.
   *
   * @throws CliError, and the errors of `read`.
   */
  static async readAnywhere<Result>(
    context: CommandContext,
    name: string,
    read: (tenant: TenantClient) => Promise<Result>,
  ): Promise<Result> {
    requireTenantName(name);
    return await readFromAnyMember({
      options: (await clientTarget(context)).options,
      note: (sentence) => context.terminal.note(sentence),
      prepare: (member, limit) => TenantClient.#on(member, name, limit),
      read,
    });
  }

  static async #on(
    member: MemberConnection,
    name: string,
    limit: { readonly timeoutMs?: number } = {},
  ): Promise<TenantClient> {
    member.metadata.set(TENANT_HEADER, name);
    const trailers = await member.trailersOf(RANGE, { key: ALL.key, countOnly: true }, limit);
    const [prefix] = trailers.get(TENANT_HEADER);
    if (typeof prefix !== "string") {
      // It has ignored the header, and would give the keys of everybody.
      throw new CliError(
        `${member.endpoint} has no tenants: it is an etcd, or runs an older release`,
        EXIT_CODE.failure,
      );
    }
    return new TenantClient(member, { name, prefix });
  }

  /** The number of its keys, and the cluster's revision. */
  async count(): Promise<{ readonly count: number; readonly revision: number }> {
    const answer = await this.#member.call(RANGE, { ...ALL, countOnly: true }, LONG_CALL);
    return { count: answer.count, revision: answer.header?.revision ?? 0 };
  }

  /** A key whose lease ends meanwhile is left out, as it is in the next revision. */
  async state(progress: (keys: number) => void): Promise<TenantState> {
    const member = this.#member;
    const { header } = await member.call(RANGE, { key: ALL.key, countOnly: true });
    const revision = header?.revision ?? 0;
    const leases = new Map<Int64, number>();
    await inGroups(await this.#leaseIds(), async (ID) => {
      const { TTL, grantedTTL } = await member.call(TIME_TO_LIVE, { ID });
      if (TTL >= 0) {
        leases.set(ID, grantedTTL);
      }
    });
    async function* pages(): AsyncGenerator<readonly mvccpb.KeyValue[], void, void> {
      let count = 0;
      for await (const { rangeResponse } of member.stream(RANGE_STREAM, { ...ALL, revision })) {
        const records = (rangeResponse?.kvs ?? []).map((kv) => new mvccpb.KeyValue(kv));
        count += records.length;
        progress(count);
        yield records.filter(({ lease }) => lease === 0 || leases.has(lease));
      }
    }
    return { name: this.name, revision, leases, pages };
  }

  /** Deletes all its keys and leases. */
  async clear(): Promise<void> {
    await this.#member.call(DELETE, ALL, LONG_CALL);
    await inGroups(await this.#leaseIds(), (ID) =>
      unless(RPC_CODE.NOT_FOUND, this.#member.call(REVOKE, { ID })),
    );
  }

  /** In one transaction, after their leases. */
  async put(keys: readonly TenantKey[]): Promise<void> {
    const leases = new Map(keys.flatMap(({ lease }) => (lease ? [[lease.id, lease.ttl]] : [])));
    const success = keys.map(({ key, value, lease }) => ({
      requestPut: { key, value, lease: lease?.id ?? 0 },
    }));
    for (let attempt = 1; ; attempt += 1) {
      await inGroups([...leases], ([ID, TTL]) =>
        // It exists already if earlier keys have it too.
        unless(RPC_CODE.FAILED_PRECONDITION, this.#member.call(GRANT, { ID, TTL })),
      );
      const writing = this.#member.call(TXN, { success });
      const answer = await (attempt < PUT_ATTEMPTS_MAX
        ? unless(RPC_CODE.NOT_FOUND, writing)
        : writing);
      if (answer !== null) {
        return;
      }
    }
  }

  [Symbol.dispose](): void {
    this.#member[Symbol.dispose]();
  }

  async #leaseIds(): Promise<readonly Int64[]> {
    return (await this.#member.call(LEASES, {})).leases.map(({ ID }) => ID ?? 0);
  }
}

function requireTenantName(name: string): void {
  if (!/^[!-~]{1,512}$/.test(name)) {
    throw usage(
      `TENANT must be the status.userName or status.keyPrefix of a RaftUser, found ${JSON.stringify(name)}`,
    );
  }
}

async function inGroups<Item>(
  items: readonly Item[],
  call: (item: Item) => Promise<unknown>,
): Promise<void> {
  for (let at = 0; at < items.length; at += CALLS_AT_ONCE) {
    await Promise.all(items.slice(at, at + CALLS_AT_ONCE).map(call));
  }
}

/** Null if the call fails with this code. */
async function unless<T>(code: number, call: Promise<T>): Promise<T | null> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof CliError && isCallError(error.cause) && error.cause.code === code) {
      return null;
    }
    throw error;
  }
}
