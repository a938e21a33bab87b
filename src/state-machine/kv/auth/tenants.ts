import { toInt64 } from "../../../utils/bytes.ts";
import type { Tenant } from "../../../model/caller.ts";
import type { LeaseId } from "../commands/operations.ts";

/**
 * The stored id of a lease from the one that its tenant sees, and the other way round. So tenants
 * can choose the same ids, and none can name the lease of another. 0 stays "no lease".
 */
export function tenantLeaseId({ secret }: Pick<Tenant, "secret">, id: LeaseId): LeaseId {
  return id === 0 || id === secret ? id : toInt64(BigInt(id) ^ BigInt(secret));
}
