/** Identifies one tenant's keys and leases within the store that all tenants share. */
export interface Tenant {
  /**
   * The prefix under which all the tenant's keys are stored, and which the tenant never sees. It is
   * printable ASCII and ends with a slash.
   */
  readonly prefix: string;
  /**
   * A random number that is stored with each of the tenant's leases as their owner. It also keeps
   * the tenant's lease ids apart from those of other tenants.
   */
  readonly secret: number;
  /**
   * The revision at which the tenant was created. Older history under its prefix may belong to
   * another tenant.
   */
  readonly since: number;
}

/** The identity on whose behalf a request is made, or a log entry was proposed. */
export type Caller =
  | { readonly kind: "anonymous" }
  /** The caller has presented credentials that are not valid, or no longer valid. */
  | { readonly kind: "unproven"; readonly isRevoked?: true; readonly needsPassword?: true }
  /**
   * The caller is a cluster member, the operator, or whoever else has the cluster's shared
   * authentication token.
   */
  | { readonly kind: "cluster"; readonly tenant?: Tenant }
  | {
      readonly kind: "user";
      readonly name: string;
      /**
       * The revision of the authentication data (users and roles) at which the user authenticated.
       */
      readonly revision: number;
      /**
       * The tenant whose keys the request addresses: the user's own tenant, or the one that the
       * root user has asked to act as.
       */
      readonly tenant?: Tenant;
    };

export const ANONYMOUS: Caller = { kind: "anonymous" };
export const UNPROVEN: Caller = { kind: "unproven" };
export const REVOKED: Caller = { kind: "unproven", isRevoked: true };
/** The caller has only the certificate of a root user that must log in with its password. */
export const NEEDS_PASSWORD: Caller = { kind: "unproven", needsPassword: true };
export const CLUSTER: Caller = { kind: "cluster" };

/**
 * Returns the tenant whose keys the caller's requests address, or null if they address the stored
 * keys directly.
 */
export function tenantOfCaller(caller: Caller | null): Tenant | null {
  return caller?.kind === "user" || caller?.kind === "cluster" ? (caller.tenant ?? null) : null;
}

/** Returns the name under which a custom state machine knows a caller, or null if it has none. */
export function nameOfCaller(caller: Caller | null): string | null {
  return caller?.kind === "user" ? caller.name : caller?.kind === "cluster" ? "root" : null;
}
