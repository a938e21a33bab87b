import { TENANT_HEADER } from "../api/auth/named-tenant.ts";
import {
  parseRestoreFacts,
  RESTORE_FACTS_TRAILER,
  type RestoreFacts,
} from "../api/tenants/restore-facts.ts";
import { toKeyspaceFacts } from "../api/keyspaces/keyspace-messages.ts";
import { EtcdError } from "../etcd-client/etcd-error.ts";
import { KV, LEASE, MAINTENANCE, SPACES } from "../gen/methods.ts";
import { type etcdserverpb as pb, mvccpb } from "../gen/proto.js";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import type { CallError } from "../grpc/unary-client.ts";
import type { ClientMethod } from "../grpc/unary-client.ts";
import { CLOSED_KEYSPACE_HEADER } from "../model/keyspaces.ts";
import { tooOldText } from "../model/too-old.ts";
import type { TenantState } from "../snapshot-files/tenant-snapshot.ts";
import type { Int64 } from "../utils/bytes.ts";
import { readFromAnyMember } from "../etcd-client/any-member.ts";
import { codeOf, failedCall, unless } from "../etcd-client/call-failure.ts";
import { KvClient, type KvClientOptions } from "../etcd-client/kv-client.ts";
import type { PinnedConnection } from "../etcd-client/pinned-connection.ts";
import { copiedRevision } from "./standby-tenant.ts";
import type { TenantChange } from "./tenant-difference.ts";
import { KeyRestoreError } from "./restore-error.ts";

const ALL = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
/**
 * The most concurrent lease calls while a tenant is saved or restored. The limit keeps other
 * tenants' requests from being delayed.
 */
const CALLS_AT_ONCE = 16;
/**
 * The connection timeout for the members that a tenant's restore only asks for their limits and
 * free space, without sending writes to them.
 */
const CONNECT_OTHER_MS = 3000;
/**
 * The most attempts at one write of a tenant's restore. The restore grants a lease and then puts
 * the keys that use it; a short lease may expire in between, and then both steps are retried.
 */
const PUT_ATTEMPTS_MAX = 3;

export interface MemberCapacity extends RestoreFacts {
  readonly endpoint: string;
  /** The bytes that the tenant stores now, including old versions of its keys. */
  readonly storedBytes: number;
}

/** Acts as one tenant: the member confines every call to that tenant's keys and leases. */
export class TenantClient implements Disposable {
  readonly name: string;
  readonly prefix: string;
  readonly #member: PinnedConnection;
  /** The revision to read if a mirror is writing to the tenant, and otherwise null. */
  #copiedRevision: number | null = null;

  private constructor(member: PinnedConnection, tenant: { name: string; prefix: string }) {
    this.#member = member;
    this.name = tenant.name;
    this.prefix = tenant.prefix;
  }

  /**
   * Connects to a member and acts as a tenant. `name` is the tenant's user name or its key prefix.
   * @throws KeyRestoreError, EtcdError
   */
  static async open(options: KvClientOptions, name: string): Promise<TenantClient> {
    return await TenantClient.#connect(new KvClient(options), name);
  }

  /**
   * Runs `use` with a connection to each member that answers. The first one is for writes.
   *
   * @throws KeyRestoreError, EtcdError, and the errors of `use`.
   */
  static async withAllMembers<Result>(
    {
      options,
      leftOut,
    }: {
      readonly options: KvClientOptions;
      /** Is told of each further member that cannot be asked. */
      readonly leftOut: (endpoint: string, error: EtcdError | KeyRestoreError) => void;
    },
    name: string,
    use: (members: readonly [TenantClient, ...TenantClient[]]) => Promise<Result>,
  ): Promise<Result> {
    using first = await TenantClient.#connect(new KvClient(options), name);
    const others: TenantClient[] = [];
    try {
      for (const endpoint of options.endpoints.filter((one) => one !== first.#member.endpoint)) {
        const client = new KvClient({
          ...options,
          endpoints: [endpoint],
          connectMaxMs: CONNECT_OTHER_MS,
        });
        try {
          others.push(await TenantClient.#connect(client, name));
        } catch (error) {
          if (!(error instanceof EtcdError || error instanceof KeyRestoreError)) {
            throw error;
          }
          leftOut(endpoint, error);
        }
      }
      return await use([first, ...others]);
    } finally {
      for (const other of others) {
        other[Symbol.dispose]();
      }
    }
  }

  /** Connects for a restore, which must also reach a tenant that is closed. */
  static async #connect(client: KvClient, name: string): Promise<TenantClient> {
    const member = await client.open();
    try {
      const open = await unless([RPC_CODE.FAILED_PRECONDITION], TenantClient.#on(member, name));
      if (open !== null) {
        return open;
      }
      member.metadata.set(CLOSED_KEYSPACE_HEADER, "target");
      return await TenantClient.#on(member, name);
    } catch (error) {
      member[Symbol.dispose]();
      throw error;
    }
  }

  /**
   * Runs `read` as the tenant on one member. If that member fails, `read` starts over on another.
   *
   * @throws KeyRestoreError, EtcdError, and the errors of `read`.
   */
  static async readAnywhere<Result>(
    from: Pick<Parameters<typeof readFromAnyMember>[0], "options" | "startingOver">,
    name: string,
    read: (tenant: TenantClient) => Promise<Result>,
  ): Promise<Result> {
    return await readFromAnyMember({
      ...from,
      prepare: async (member, limit) => {
        try {
          return await TenantClient.#on(member, name, limit);
        } catch (error) {
          if (!(error instanceof EtcdError) || error.failure.kind !== "closedTenant") {
            throw error;
          }
          member.metadata.remove(TENANT_HEADER);
          const revision = await copiedRevision(member, name, from.options.signal);
          if (revision === null) {
            throw error;
          }
          member.metadata.set(CLOSED_KEYSPACE_HEADER, "target");
          const client = await TenantClient.#on(member, name);
          client.#copiedRevision = revision;
          return client;
        }
      },
      read,
    });
  }

  static async #on(
    member: PinnedConnection,
    name: string,
    limit: { readonly timeoutMs?: number } = {},
  ): Promise<TenantClient> {
    member.metadata.set(TENANT_HEADER, name);
    const trailers = await member
      .trailersOf(KV.Range, { key: ALL.key, countOnly: true }, limit)
      .catch((error: unknown) => {
        const call = failedCall(error);
        throw call?.problem.kind === "closed" ? closedTenant(name, call.error) : error;
      });
    const [prefix] = trailers.get(TENANT_HEADER);
    if (typeof prefix !== "string") {
      // The server has ignored the gRPC header that confines calls to one tenant, so it would
      // return everybody's keys.
      throw new KeyRestoreError(
        `${member.endpoint} has no tenants: it is an etcd, or runs a release before 0.7.0`,
        "inapplicable",
      );
    }
    return new TenantClient(member, { name, prefix });
  }

  /** True if the tenant was closed when this client connected, or if this client has closed it. */
  get isClosed(): boolean {
    return this.#member.metadata.get(CLOSED_KEYSPACE_HEADER).length > 0;
  }

  /** Lets this client read the tenant while it is closed. */
  enterClosed(): void {
    this.#member.metadata.set(CLOSED_KEYSPACE_HEADER, "target");
  }

  /** Makes a call with the caller's own rights. No other call may start meanwhile. */
  async callAsOwner<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    return await this.#outsideTenant(() => this.#member.call(method, request));
  }

  /** @throws KeyRestoreError if the member is too old to report its limits. */
  async capacity(): Promise<MemberCapacity> {
    const { endpoint } = this.#member;
    const [facts] = (await this.#member.trailersOf(MAINTENANCE.Status, {})).get(
      RESTORE_FACTS_TRAILER,
    );
    if (typeof facts !== "string") {
      throw new KeyRestoreError(tooOldText(endpoint), "refused");
    }
    const { dbSize: storedBytes } = await this.#member.call(MAINTENANCE.Status, {});
    return { ...parseRestoreFacts(facts), endpoint, storedBytes };
  }

  /**
   * Returns the text that tells the tenant from others that have had its name. A member of 0.7.0
   * tells it only to root. No other call may start meanwhile.
   */
  async identity(): Promise<string | undefined> {
    const described = await unless(
      [RPC_CODE.UNIMPLEMENTED, RPC_CODE.PERMISSION_DENIED],
      this.callAsOwner(SPACES.Describe, { tenant: this.prefix }),
    );
    return (described === null ? await this.capacity() : toKeyspaceFacts(described)).identity;
  }

  /** Returns the cluster's revision. */
  async revision(): Promise<number> {
    const { header } = await this.#member.call(KV.Range, { key: ALL.key, countOnly: true });
    return header?.revision ?? 0;
  }

  /**
   * Starts reading the tenant's keys and leases as of the current revision. `progress` gets the
   * number of keys read so far. A key whose lease expires during this call is left out, since the
   * cluster is about to delete it anyway.
   */
  async state(progress: (keys: number) => void): Promise<TenantState> {
    const member = this.#member;
    const revision = this.#copiedRevision ?? (await this.revision());
    const leases = new Map<Int64, number>();
    await inGroups(await this.#leaseIds(), async (ID) => {
      const { TTL, grantedTTL } = await member.call(LEASE.LeaseTimeToLive, { ID });
      // The leases of a closed tenant stay, even if their time has run out.
      if (TTL >= 0 || (this.isClosed && grantedTTL > 0)) {
        leases.set(ID, grantedTTL);
      }
    });
    return this.stateAt({ revision, leases }, progress);
  }

  /** Starts reading the tenant's keys at a revision at which it had the given leases. */
  stateAt(
    { revision, leases }: Pick<TenantState, "revision" | "leases">,
    progress: (keys: number) => void,
  ): TenantState {
    const member = this.#member;
    async function* pages(): AsyncGenerator<readonly mvccpb.KeyValue[], void, void> {
      for await (const records of recordPages(member, { ...ALL, revision }, progress)) {
        yield records.filter(({ lease }) => lease === 0 || leases.has(lease));
      }
    }
    return { name: this.name, revision, leases, pages };
  }

  /** Grants each lease with its time to live in seconds, unless the lease exists already. */
  async grant(leases: ReadonlyMap<Int64, number>): Promise<void> {
    await inGroups([...leases], ([ID, TTL]) =>
      unless([RPC_CODE.FAILED_PRECONDITION], this.#member.call(LEASE.LeaseGrant, { ID, TTL })),
    );
  }

  async revoke(ids: readonly Int64[]): Promise<void> {
    await inGroups(ids, (ID) =>
      unless([RPC_CODE.NOT_FOUND], this.#member.call(LEASE.LeaseRevoke, { ID })),
    );
  }

  /** Gives leases their full time to live again. */
  async renew(ids: readonly Int64[]): Promise<void> {
    await inGroups(ids, async (ID) => {
      const answers = this.#member.stream(LEASE.LeaseKeepAlive, { ID });
      await answers.next();
      await answers.return();
    });
  }

  /**
   * Stops the existing MVCC history of the tenant's keys, such as the values that a restore has
   * overwritten, from counting against the tenant's storage limit. To do so, it puts and then
   * deletes the key that equals the tenant's prefix. Members treat that put as a signal to leave
   * all earlier history out of the tenant's usage (see `StoredBytes`).
   */
  async releaseHistory(): Promise<void> {
    const key = Buffer.from(this.prefix);
    await this.#outsideTenant(async () => {
      await this.#member.call(KV.Put, { key });
      await this.#member.call(KV.DeleteRange, { key });
    });
  }

  /**
   * Writes a batch of puts and deletes to the tenant's keys atomically, in a single revision. The
   * leases that the puts refer to are granted first.
   */
  async write(changes: readonly TenantChange[]): Promise<void> {
    const puts = changes.filter((change) => change.kind === "put");
    const leases = new Map(puts.flatMap(({ lease }) => (lease ? [[lease.id, lease.ttl]] : [])));
    const success: pb.IRequestOp[] = changes.map((change) =>
      change.kind === "put"
        ? { requestPut: { key: change.key, value: change.value, lease: change.lease?.id ?? 0 } }
        : { requestDeleteRange: { key: change.key } },
    );
    // Send a single put without a transaction. A transaction adds a few bytes, so it cannot carry
    // the largest value that Put accepts.
    const onlyPut = success.length === 1 ? success[0]?.requestPut : null;
    for (let attempt = 1; ; attempt += 1) {
      await this.grant(leases);
      const writing: Promise<object> = onlyPut
        ? this.#member.call(KV.Put, onlyPut)
        : this.#member.call(KV.Txn, { success });
      const answer = await (attempt < PUT_ATTEMPTS_MAX
        ? unless([RPC_CODE.NOT_FOUND], writing)
        : writing);
      if (answer !== null) {
        return;
      }
    }
  }

  [Symbol.dispose](): void {
    this.#member[Symbol.dispose]();
  }

  /**
   * Runs calls without the gRPC header that confines them to the tenant's keys. No other call of
   * this client may start meanwhile.
   */
  async #outsideTenant<T>(calls: () => Promise<T>): Promise<T> {
    this.#member.metadata.remove(TENANT_HEADER);
    try {
      return await calls();
    } finally {
      this.#member.metadata.set(TENANT_HEADER, this.name);
    }
  }

  async #leaseIds(): Promise<readonly Int64[]> {
    return (await this.#member.call(LEASE.LeaseLeases, {})).leases.map(({ ID }) => ID ?? 0);
  }
}

/**
 * Yields the records of a range at a revision in pages. `progress` gets the number of keys read so
 * far. A member ends a stream that is paused while others need its memory, so a stream that has
 * delivered keys is resumed after the last one.
 */
export async function* recordPages(
  member: Pick<PinnedConnection, "stream">,
  request: Pick<pb.RangeRequest, "key" | "rangeEnd" | "revision">,
  progress: (keys: number) => void,
): AsyncGenerator<readonly mvccpb.KeyValue[], void, void> {
  let count = 0;
  for (let { key } = request; ;) {
    let last: mvccpb.KeyValue | undefined;
    try {
      for await (const { rangeResponse } of member.stream(KV.RangeStream, { ...request, key })) {
        const records = (rangeResponse?.kvs ?? []).map((kv) => new mvccpb.KeyValue(kv));
        last = records.at(-1) ?? last;
        count += records.length;
        progress(count);
        yield records;
      }
      return;
    } catch (error) {
      if (last === undefined || request.revision <= 0 || codeOf(error) !== RPC_CODE.UNAVAILABLE) {
        throw error;
      }
      key = Buffer.concat([last.key, Uint8Array.of(0)]);
    }
  }
}

export function closedTenant(tenant: string, error?: CallError): EtcdError {
  return new EtcdError({ kind: "closedTenant", tenant, error }, { cause: error });
}

async function inGroups<Item>(
  items: readonly Item[],
  call: (item: Item) => Promise<unknown>,
): Promise<void> {
  for (let at = 0; at < items.length; at += CALLS_AT_ONCE) {
    await Promise.all(items.slice(at, at + CALLS_AT_ONCE).map(call));
  }
}
