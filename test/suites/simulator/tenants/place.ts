import { Buffer } from "node:buffer";
import { whyNotEnter } from "../../../../src/api/keyspaces/closed-calls.ts";
import type { Caller } from "../../../../src/model/caller.ts";
import type { ClusterKey } from "../../../../src/operator/crd/names.ts";
import { rangeOfPrefix, txnOf } from "../../../support/keyspace-commands.ts";
import { put } from "../../../support/kv-driver.ts";
import { isHashOf } from "./member.ts";
import { EMPTY, MIXED, TenantModel } from "./model.ts";
import type { Resources, Site } from "./site.ts";
import type { TenantWorld } from "./world.ts";

/** Clients give all these keys the same value at once, so that half a copy is recognizable. */
export const KEYS: readonly string[] = ["a", "b"];

/** No two values fit into one entry of a mirror. */
export function valueOf(content: string): string {
  return content.padEnd(2500);
}

/** A tenant's name in one cluster, which one team after another may have, as clients see it. */
export class Place {
  readonly key: ClusterKey;
  readonly name: string;
  readonly prefix: string;
  readonly model: TenantModel;
  site: Site;

  constructor(world: TenantWorld, site: Site, name: string) {
    this.key = { namespace: "team", name };
    this.name = `team/${name}`;
    this.prefix = `tenants/team/${name}/`;
    this.model = new TenantModel((exception) => world.excuse(exception));
    this.site = site;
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
      this.exists &&
      (["unary", "stream"] as const).some((kind) => whyNotEnter(call, auth, kind) === null)
    );
  }

  get content(): string {
    const found = this.site.member.cluster.kv.range(rangeOfPrefix(this.prefix));
    const records = found.kind === "rejected" ? [] : found.kvs;
    const values = KEYS.map((_, at) => Buffer.from(records[at]?.value ?? []).toString());
    return [...new Set(values.map((value) => value.trimEnd() || EMPTY))].join(MIXED);
  }

  /** A run is shorter than the day for which a previous password works. */
  accepts(password: string): boolean {
    const user = this.site.member.auth.users.get(this.name);
    return [user?.hash, user?.managed?.previous?.hash].some((hash) => isHashOf(password, hash));
  }

  /** Writes as the tenant's client, and returns true if the write is acknowledged. */
  async write(content: string): Promise<boolean> {
    const { cluster } = this.site.member;
    const txn = txnOf(...KEYS.map((key) => put(this.prefix + key, valueOf(content))));
    return await cluster.serially(async () => {
      const isApplied =
        this.hasUser && this.isOpen && (await cluster.apply(txn)).kind === "applied";
      if (isApplied) {
        this.model.written(content);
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
