import { hash } from "node:crypto";
import { closureOf } from "../../../model/closure.ts";
import { toInt64 } from "../../../utils/bytes.ts";
import type { Tenant } from "../../../model/caller.ts";
import type { LeaseId } from "../commands/operations.ts";
import type { AuthState } from "./auth-state.ts";

/**
 * Maps the lease id that a tenant sees to the stored id, or back: the mapping is an XOR with the
 * tenant's secret number, and so its own inverse. It lets different tenants choose the same ids,
 * and keeps them from using each other's leases. The id 0 always means "no lease".
 */
export function tenantLeaseId({ secret }: Pick<Tenant, "secret">, id: LeaseId): LeaseId {
  return id === 0 || id === secret ? id : toInt64(BigInt(id) ^ BigInt(secret));
}

/**
 * Returns a text that tells a tenant from all others that have had its name, or undefined if there
 * is no such tenant. It lasts until the tenant's data is deleted, so a recreated user that regains
 * retained keys has the same one. Mirrors store it in other clusters, so it hides the secret.
 */
export function identityOf(auth: AuthState, prefix: string): string | undefined {
  const tenant = auth.tenants.get(prefix);
  if (tenant === undefined) {
    return undefined;
  }
  const { identity } = closureOf(auth.gateOf(prefix));
  return identity ?? hash("sha256", `tenant ${tenant.secret}`).slice(0, 16);
}
