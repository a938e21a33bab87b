import { toCopiedChange, toKeyspaceFacts } from "../../api/keyspaces/keyspace-messages.ts";
import { unless } from "../../etcd-client/call-failure.ts";
import { ARCHIVE, KV, LEASE, SPACES } from "../../gen/methods.ts";
import { type etcdserverpb, raft } from "../../gen/proto.js";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { bytesOf } from "../entries.ts";
import type { Target } from "../ports.ts";
import type { KeyValue } from "../../model/key-value.ts";
import type { CopiedChange, KeyspaceRequest, KeyspaceFacts } from "../../model/keyspaces.ts";
import { MIB } from "../../utils/byte-units.ts";
import type { Int64 } from "../../utils/bytes.ts";
import { prefixRange } from "../../etcd-client/kv-client.ts";
import { packLeaseIds } from "../../etcd-client/lease-ids.ts";
import { applyToKeyspace } from "../../etcd-client/keyspace-port.ts";
import type { Member, MemberLink } from "./member-link.ts";

/** etcd limits a page only by its keys, so their number is adjusted to reach about this size. */
const PAGE_BYTES = 4 * MIB;
/**
 * On a thin link, pages shrink until each takes about this long. A call that breaks loses its
 * whole page.
 */
const PAGE_MS = 10_000;
/** A source may be slow with pages of any size, and tiny pages would then only be more of them. */
const SLOW_PAGE_BYTES_MIN = MIB / 2;
const FIRST_PAGE_KEYS = 16;
const PAGE_KEYS_MAX = 5000;

interface PageRequest {
  readonly key: Uint8Array;
  readonly revision: number;
  readonly limit: number;
}

/** Reads the keys of an etcd, a RaftCluster or a tenant. A RaftCluster can also be a target. */
export class GrpcStore implements Target {
  readonly link: MemberLink;
  readonly range: { readonly key: Uint8Array; readonly rangeEnd: Uint8Array };
  #users: { readonly version: string; readonly rows: readonly KeyValue[] } = {
    version: "",
    rows: [],
  };

  constructor(link: MemberLink, prefix = "") {
    this.link = link;
    this.range = prefixRange(Buffer.from(prefix));
  }

  async revision(): Promise<number> {
    const request = { key: this.range.key, countOnly: true };
    return (await this.link.read("keys", KV.Range, request)).header?.revision ?? 0;
  }

  async count(revision: number): Promise<number> {
    const request = { ...this.range, revision, countOnly: true };
    return (await this.link.read("keys", KV.Range, request)).count;
  }

  async record(key: Uint8Array, revision: number): Promise<CopiedChange | null> {
    const [kv] = (await this.link.read("keys", KV.Range, { key, revision })).kvs;
    return kv === undefined ? null : toCopiedChange({ kv });
  }

  async *pages(
    revision: number,
    after?: Uint8Array,
  ): AsyncGenerator<readonly CopiedChange[], void, void> {
    const key = after === undefined ? this.range.key : keyAfter(after);
    let reading = this.#page({ key, revision, limit: FIRST_PAGE_KEYS });
    for (;;) {
      const { changes, next } = await reading;
      if (next === null) {
        yield changes;
        return;
      }
      // The next page travels while the caller works on this one. The latest revision is not read
      // ahead, because the caller may write to it meanwhile.
      const ahead = revision === 0 ? null : this.#page(next);
      // A failure is thrown when its page is due, and does not matter to a caller that stops here.
      void Promise.allSettled([ahead]);
      yield changes;
      reading = ahead ?? this.#page(next);
    }
  }

  /** Reads at most the requested keys, and returns the request for the page after them. */
  async #page(
    request: PageRequest,
  ): Promise<{ readonly changes: readonly CopiedChange[]; readonly next: PageRequest | null }> {
    let { limit } = request;
    let sentMs: number | null = null;
    const ask = ({ keys }: Member): Promise<etcdserverpb.RangeResponse> => {
      // The size of the page may be the reason why the attempt before this one has failed.
      limit = sentMs === null ? limit : Math.ceil(limit / 8);
      sentMs = performance.now();
      return keys.call(KV.Range, { ...this.range, ...request, limit });
    };
    let response: etcdserverpb.RangeResponse | null = null;
    while (response === null) {
      response = await unless(
        limit > 1 ? [RPC_CODE.RESOURCE_EXHAUSTED] : [],
        this.link.repeat(ask),
      );
    }
    const tookMs = performance.now() - (sentMs ?? 0);
    const changes = response.kvs.map((kv) => toCopiedChange({ kv }));
    const last = changes.at(-1);
    if (!response.more || last === undefined) {
      return { changes, next: null };
    }
    const bytes = changes.reduce((sum, change) => sum + bytesOf(change), 0);
    const timelyBytes = Math.max(SLOW_PAGE_BYTES_MIN, (bytes * PAGE_MS) / tookMs);
    const fitting = Math.ceil((changes.length * Math.min(PAGE_BYTES, timelyBytes)) / bytes);
    const key = keyAfter(last.key);
    return {
      changes,
      next: { ...request, key, limit: Math.min(PAGE_KEYS_MAX, 4 * limit, fitting) },
    };
  }

  async leaseIds(): Promise<readonly Int64[]> {
    const { leases } = await this.link.repeat(async ({ keys }) => {
      // etcd lists leases without catching up, so a linearizable read at that member comes first.
      await keys.call(KV.Range, { key: this.range.key, countOnly: true });
      return await keys.call(LEASE.LeaseLeases, {});
    });
    return leases.map(({ ID }) => ID ?? 0);
  }

  async users(): Promise<readonly KeyValue[]> {
    const known = this.#users;
    const response = await this.link.read("root", ARCHIVE.Observe, { usersVersion: known.version });
    if (response.usersVersion !== known.version) {
      const rows = response.users.map((row) => new raft.v1.StateRow(row));
      this.#users = { version: response.usersVersion, rows };
    }
    return this.#users.rows;
  }

  /** Returns the stored rows of those leases of a whole RaftCluster that exist. */
  async leaseRows(ids: readonly Int64[]): Promise<readonly KeyValue[]> {
    const leases = packLeaseIds(ids);
    const request = { usersVersion: this.#users.version, leases };
    const response = await this.link.read("root", ARCHIVE.Observe, request);
    return response.leases.map((row) => new raft.v1.StateRow(row));
  }

  async renewLease(ID: Int64): Promise<boolean> {
    return await this.link.repeat(async ({ keys }) => {
      for await (const { TTL } of keys.stream(LEASE.LeaseKeepAlive, { ID })) {
        return TTL > 0;
      }
      return false;
    });
  }

  async describe(): Promise<KeyspaceFacts> {
    const { tenant } = this.link.side;
    return toKeyspaceFacts(await this.link.read("root", SPACES.Describe, { tenant }));
  }

  async apply(command: KeyspaceRequest): Promise<number | null> {
    return await this.link.once(({ root }) => applyToKeyspace(root, command));
  }
}

function keyAfter(key: Uint8Array): Uint8Array {
  return Buffer.concat([key, Uint8Array.of(0)]);
}
