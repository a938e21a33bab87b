import { Buffer } from "node:buffer";
import { historyFromFor, whyNotEnter } from "../../../../src/api/keyspaces/closed-calls.ts";
import { Reign } from "../../../../src/api/lease/reign.ts";
import type { Caller } from "../../../../src/model/caller.ts";
import type { ClusterKey } from "../../../../src/operator/crd/names.ts";
import { tenantLeaseId } from "../../../../src/state-machine/kv/auth/tenants.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { rangeOfPrefix, txnOf } from "../../../support/keyspace-commands.ts";
import { put } from "../../../support/kv-driver.ts";
import { FAKE_STATUS } from "../../../support/service-fakes.ts";
import { isHashOf } from "./member.ts";
import { EMPTY, MIXED, TenantModel } from "./model.ts";
import type { Resources, Site } from "./site.ts";
import type { TenantWorld } from "./world.ts";

/** Clients give all these keys the same value at once, so that half a copy is recognizable. */
const KEYS: readonly string[] = ["a", "b"];
/** No lease expires in a run, and one this short needs no checkpoints. */
const LEASE_TTL = 30;

/** No two values fit into one entry of a mirror. */
function valueOf(content: string): string {
  return content.padEnd(2500);
}

/** A tenant's name in one cluster, which one team after another may have, as clients see it. */
export class Place {
  readonly key: ClusterKey;
  readonly name: string;
  readonly prefix: string;
  readonly model: TenantModel;
  site: Site;
  readonly #world: TenantWorld;

  constructor(world: TenantWorld, site: Site, name: string) {
    this.key = { namespace: "team", name };
    this.name = `team/${name}`;
    this.prefix = `tenants/team/${name}/`;
    this.model = new TenantModel((exception) => world.excuse(exception));
    this.site = site;
    this.#world = world;
  }

  get resources(): Resources | undefined {
    return this.site.resources.get(this.key.name);
  }

  get lacksPassword(): boolean {
    const { user, chosenPassword } = this.resources ?? {};
    return user?.spec.authentication.passwordSecretName !== undefined && chosenPassword === null;
  }

  /** True if the team has a RaftUser that the operator can put in force. */
  get isDeclared(): boolean {
    return this.resources !== undefined && !this.lacksPassword && !this.resources.isStale;
  }

  get exists(): boolean {
    return this.site.member.auth.tenants.has(this.prefix);
  }

  get hasUser(): boolean {
    return this.site.member.auth.users.has(this.name);
  }

  /** True if the member serves the tenant's user, or would serve it if it existed. */
  get isOpen(): boolean {
    const { auth } = this.site.member;
    const call = { caller: this.#caller() };
    return (
      this.site.servesClients &&
      this.exists &&
      (["unary", "stream"] as const).some((kind) => whyNotEnter(call, auth, kind) === null)
    );
  }

  get content(): string {
    return this.contentAt(0);
  }

  /** The first revision at which the tenant's watches are not cancelled as compacted. */
  get historyFrom(): number {
    const { auth, cluster } = this.site.member;
    const hidden = historyFromFor({ caller: this.#caller() }, auth);
    return Math.max(hidden, cluster.kv.machine.compaction().revision);
  }

  contentAt(revision: number): string {
    const found = this.site.member.cluster.kv.range({ ...rangeOfPrefix(this.prefix), revision });
    const records = found.kind === "rejected" ? [] : found.kvs;
    const values = KEYS.map((_, at) => Buffer.from(records[at]?.value ?? []).toString());
    return [...new Set(values.map((value) => value.trimEnd() || EMPTY))].join(MIXED);
  }

  /** True if any password works. */
  get canLogIn(): boolean {
    const { passwords, revoked, undeclared } = this.model;
    return [...passwords, ...revoked, ...undeclared].some((password) => this.accepts(password));
  }

  /** A run is shorter than the day for which a previous password works. */
  accepts(password: string): boolean {
    const user = this.site.member.auth.users.get(this.name);
    return [user?.hash, user?.managed?.previous?.hash].some((hash) => isHashOf(password, hash));
  }

  /** Returns those of the tenant's leases that the leader would renew. */
  renewable(ids: readonly number[]): readonly number[] {
    const { auth, cluster } = this.site.member;
    const { time } = this.#world;
    const reign = new Reign(
      { term: 1, entryLeasesMax: 1, extraMs: 0 },
      {
        node: { position: () => FAKE_STATUS, propose: () => Promise.reject(new Error("unused")) },
        machine: cluster.kv.machine,
        clock: time,
        time,
        leaseClock: { offsetMs: () => 0 },
        logger: SILENT_LOGGER,
      },
    );
    return ids.filter((id) => {
      const question = { id: tenantLeaseId(auth.tenants.get(this.prefix)!, id), isRenewal: true };
      return reign.answer(question, time.now()) !== "unknown";
    });
  }

  /** Writes as the tenant's client, with a new lease. Returns true if that is acknowledged. */
  async write(content: string): Promise<boolean> {
    const { member } = this.site;
    const { cluster } = member;
    return await cluster.serially(async () => {
      if (!this.hasUser || !this.isOpen) {
        return false;
      }
      const tenant = member.auth.tenants.get(this.prefix)!;
      const id = Number(this.#world.unique(""));
      const lease = tenantLeaseId(tenant, id);
      await cluster.apply({ type: "leaseGrant", id: lease, ttl: LEASE_TTL, owner: tenant.secret });
      const txn = txnOf(...KEYS.map((key) => put(this.prefix + key, valueOf(content), { lease })));
      const isApplied = (await cluster.apply(txn)).kind === "applied";
      if (isApplied) {
        this.model.written(content);
        this.model.clients!.leases.set(id, true);
        member.afterEntry();
      }
      return isApplied;
    });
  }

  #caller(): Caller {
    const { settings, tenants } = this.site.member.auth;
    const tenant = tenants.get(this.prefix);
    const user = { kind: "user", name: this.name, revision: settings.revision } as const;
    return tenant === undefined ? user : { ...user, tenant };
  }
}
