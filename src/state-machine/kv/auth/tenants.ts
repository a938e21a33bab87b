import { toInt64 } from "../../../utils/bytes.ts";
import type { Tenant } from "../../../model/caller.ts";
import type { LeaseId } from "../commands/operations.ts";

/**
 * Maps the lease id that a tenant sees to the stored id, or back: the mapping is an XOR with the
 * tenant's secret number, and so its own inverse. It lets different tenants choose the same ids,
 * and keeps them from using each other's leases. The id 0 always means "no lease".
 */
export function tenantLeaseId({ secret }: Pick<Tenant, "secret">, id: LeaseId): LeaseId {
  return id === 0 || id === secret ? id : toInt64(BigInt(id) ^ BigInt(secret));
}
