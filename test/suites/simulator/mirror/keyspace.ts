import { type MirrorPlan, mirrorPlanOf } from "../../../../src/mirror/plans.ts";
import { MirrorProblem } from "../../../../src/mirror/problems.ts";
import { isLossMark } from "../../../../src/model/after-loss.ts";
import type { Tenant } from "../../../../src/model/caller.ts";
import type { KeyValue } from "../../../../src/model/key-value.ts";
import {
  type CopiedChange,
  type CopiedLease,
  type CopiedRecord,
  type Gate,
  type KeyspaceFacts,
  WHOLE_KEYSPACE,
} from "../../../../src/model/keyspaces.ts";
import { tenantLeaseId } from "../../../../src/state-machine/kv/auth/tenants.ts";
import type { LeaseId } from "../../../../src/state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../../../../src/state-machine/kv/commands/query.ts";
import { leaseOf } from "../../../../src/state-machine/kv/commands/record.ts";
import type { KvStateMachine } from "../../../../src/state-machine/kv/kv-state-machine.ts";
import { TABLE_AUTH } from "../../../../src/state-machine/kv/rows/layout.ts";
import { declareTenant, NextEntries, rangeOfPrefix } from "../../../support/keyspace-commands.ts";
import { SimCluster } from "./cluster.ts";
import type { World } from "./world.ts";

/** The limit is so low that forty changes fill an entry. */
export const REQUEST_BYTES_MAX = 8192;
/** All keys of the simulated clients begin with this prefix. */
export const CLIENT_PREFIX = "app/";

export const SOURCE_KINDS = ["etcd", "prefix", "cluster", "tenant"] as const;
export const TARGET_KINDS = ["cluster", "tenant"] as const;
export type KeyspaceKind = (typeof SOURCE_KINDS)[number];

/** The source or target of a mirror, with the keys and lease ids that its clients see. */
export class SimKeyspace {
  readonly kind: KeyspaceKind;
  readonly cluster: SimCluster;
  readonly tenant: Pick<Tenant, "prefix" | "secret"> | null;
  readonly name: string;
  readonly prefix: string;
  readonly next: NextEntries;
  /** Makes the keyspace refuse a mirror's entries that need room. */
  isFull = false;
  /** The clusters from which this one was restored or recovered. */
  earlierClusterIds: readonly number[] = [];
  pageKeysMax: number = Number.POSITIVE_INFINITY;

  static async create(world: World, kind: KeyspaceKind, id: number): Promise<SimKeyspace> {
    const isEtcd = kind === "etcd" || kind === "prefix";
    const tenant = kind === "tenant" ? { prefix: `tenant${id}/`, secret: id * 2 ** 40 } : null;
    const keyspace = new SimKeyspace(kind, new SimCluster(world, { id, isEtcd }), tenant);
    if (keyspace.tenant !== null) {
      await keyspace.cluster.write(declareTenant(keyspace.name, keyspace.tenant.secret));
    }
    return keyspace;
  }

  constructor(kind: KeyspaceKind, cluster: SimCluster, tenant: SimKeyspace["tenant"]) {
    this.kind = kind;
    this.cluster = cluster;
    this.tenant = tenant;
    this.name = this.tenant?.prefix ?? WHOLE_KEYSPACE;
    this.prefix = kind === "prefix" ? CLIENT_PREFIX : "";
    this.next = new NextEntries(cluster.kv, this.name);
  }

  get gate(): Gate {
    return this.cluster.kv.machine.auth.state.gateOf(this.name);
  }

  get plan(): MirrorPlan | null {
    return mirrorPlanOf(this.gate);
  }

  get isWritable(): boolean {
    return this.cluster.alarms.size === 0 && this.gate.state === "open";
  }

  facts(): KeyspaceFacts {
    return {
      space: this.name,
      clusterId: this.cluster.id,
      revision: this.cluster.revision,
      gate: this.gate,
      progress: this.next.progress,
      isClusterClosed: this.cluster.kv.machine.auth.state.gateOf(WHOLE_KEYSPACE).state !== "open",
      isSupported: true,
      authMode: "Allow",
      requestBytesMax: REQUEST_BYTES_MAX,
      limitBytes: 0,
      spareBytes: null,
    };
  }

  /** Translates a lease id from the clients' form to the stored one, or back. */
  leaseId(id: LeaseId): LeaseId {
    return this.tenant === null ? id : tenantLeaseId(this.tenant, id);
  }

  /** Translates a stored key and its record to the clients' form. */
  changeOf(revision: number, key: Uint8Array, stored: CopiedRecord | null): CopiedChange {
    const record = stored && { ...stored, lease: this.leaseId(stored.lease) };
    return { revision, key: key.subarray(this.name.length), record };
  }

  records(
    revision = 0,
    machine: KvStateMachine = this.cluster.kv.machine,
  ): readonly CopiedChange[] {
    const range = rangeOfPrefix(this.name + this.prefix);
    const readsHeld = !this.cluster.isEtcd && revision >= this.gate.historyFrom - 1;
    const result = machine.range({ ...KV_RANGE_DEFAULTS, ...range, revision, readsHeld });
    if (result.kind === "rejected") {
      throw new MirrorProblem("SourceCompacted", result.message);
    }
    return result.kvs.map((kv) => {
      const { key, modRevision, createRevision, version, value } = kv;
      return this.changeOf(modRevision, key, {
        createRevision,
        version,
        value,
        lease: leaseOf(kv),
      });
    });
  }

  leases(): readonly CopiedLease[] {
    const { tenant } = this;
    return [...this.cluster.kv.machine.leases().entries()]
      .filter(([id, lease]) => !isLossMark(id, lease))
      .filter(([, { owner }]) => tenant === null || owner === tenant.secret)
      .map(([id, { ttl, owner = 0 }]) => ({
        id: this.leaseId(id),
        ttl,
        owner: tenant ? 0 : owner,
      }));
  }

  users(): readonly KeyValue[] {
    const bounds = { start: Uint8Array.of(TABLE_AUTH), end: Uint8Array.of(TABLE_AUTH + 1) };
    return this.cluster.kv.store.inner.view().scan({ ...bounds, limit: Number.MAX_SAFE_INTEGER });
  }

  /** Lifts all fences by hand, like `etcdctl alarm disarm` or `raftctl reopen`. */
  async reopen(): Promise<void> {
    for (const memberId of this.cluster.alarms) {
      this.cluster.changeAlarm("delete", memberId);
    }
    if (!this.cluster.isEtcd) {
      await this.cluster.write(this.next.open());
    }
  }

  /** Empties the keyspace and opens it, like `raftctl reopen --discard`. */
  async discard(): Promise<void> {
    const { cluster, next } = this;
    await cluster.serially(async () => {
      await cluster.apply(next.close());
      for (const { key } of this.records()) {
        await cluster.apply(next.copy({ changes: [{ revision: 0, key, record: null }] }));
      }
      await cluster.apply(next.open({ hidesHistory: true }));
    });
  }
}
