import { createHmac } from "node:crypto";
import type { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import { identityOf } from "../../state-machine/kv/auth/tenants.ts";

const ID_DIGITS = 12;

/**
 * Computes the opaque ids by which the metrics label users and tenants, because anybody may read
 * the metrics. Its methods return null if the cluster shows the names instead.
 */
export class MetricsIds {
  readonly #key: () => string;
  readonly #auth: () => AuthState | null;

  constructor(dependencies: {
    /** Returns the cluster's secret for the ids, or an empty string if it shows the names. */
    readonly key: () => string;
    /** Returns null with a custom state machine, whose callers have names but are not stored. */
    readonly auth: () => AuthState | null;
  }) {
    this.#key = dependencies.key;
    this.#auth = dependencies.auth;
  }

  /** Returns the id of a user, or of any other name in a client certificate. */
  ofUser(name: string): string | null {
    const tenant = this.#auth()?.tenantOf(name) ?? null;
    return tenant === null ? this.#idOf(this.#key(), name) : this.ofTenant(tenant.prefix);
  }

  /**
   * A tenant's id follows from its own random identity. It therefore outlasts the tenant's user,
   * and is the same at a standby and in a new cluster that is restored from a backup.
   */
  ofTenant(prefix: string): string | null {
    const auth = this.#auth();
    return this.#idOf((auth && identityOf(auth, prefix)) ?? this.#key(), prefix);
  }

  #idOf(secret: string, name: string): string | null {
    return this.#key() === ""
      ? null
      : createHmac("sha256", secret).update(name).digest("hex").slice(0, ID_DIGITS);
  }
}
