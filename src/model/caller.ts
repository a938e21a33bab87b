/** The keys and leases of one tenant, among those of all. */
export interface Tenant {
  /** Of all its keys, which it never sees. Printable ASCII that ends with a slash. */
  readonly prefix: string;
  /** Random. It marks the tenant's leases, and gives their ids a space of their own. */
  readonly secret: number;
  /** The revision at its creation. Older history may be that of another tenant. */
  readonly since: number;
}

/** On whose behalf a request is made, or an entry of the log was proposed. */
export type Caller =
  | { readonly kind: "anonymous" }
  /** It has shown a login that is not valid, or not any more. */
  | { readonly kind: "unproven"; readonly isRevoked?: true }
  /** One of the members, the operator, or whoever else has the cluster's token. */
  | { readonly kind: "cluster"; readonly tenant?: Tenant }
  | {
      readonly kind: "user";
      readonly name: string;
      /** The revision of the users and roles at which the user has proved its identity. */
      readonly revision: number;
      /** Whose keys the request means: the user's own, or those that root has asked for. */
      readonly tenant?: Tenant;
    };

export const ANONYMOUS: Caller = { kind: "anonymous" };
export const UNPROVEN: Caller = { kind: "unproven" };
export const REVOKED: Caller = { kind: "unproven", isRevoked: true };
export const CLUSTER: Caller = { kind: "cluster" };

/** Null if the caller's requests mean the keys as they are stored. */
export function tenantOfCaller(caller: Caller | null): Tenant | null {
  return caller?.kind === "user" || caller?.kind === "cluster" ? (caller.tenant ?? null) : null;
}
