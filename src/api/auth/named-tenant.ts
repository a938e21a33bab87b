import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import { type Caller, tenantOfCaller } from "../../model/caller.ts";
import { whyNotCall } from "./callers.ts";

/**
 * The gRPC metadata key with which root acts as a tenant (a user that is confined to its own key
 * prefix). Its value is the tenant's user name or key prefix. An etcd would ignore this metadata,
 * so the server confirms it with a response trailer of the same name, which holds the prefix.
 */
export const TENANT_HEADER = "raft-tenant";

/**
 * With this metadata, a caller of Maintenance.Status asks which keys it sees. The trailer of the
 * same name holds a tenant's prefix, or one of the two texts below. An etcd sends none.
 */
export const KEYSPACE_HEADER = "raft-keyspace";
export const WITH_TENANTS = "with-tenants";
export const WITHOUT_TENANTS = "without-tenants";

/**
 * Handles a request to act as the tenant (a user confined to its own key prefix) with this user
 * name or prefix. Returns the caller confined to that tenant, or the error that says why this is
 * not allowed. Only root and the tenant itself may do this.
 */
export function asTenant(caller: Caller, name: string, auth: AuthState): Caller | RpcError {
  const tenant = auth.tenantOf(name) ?? auth.tenants.get(name) ?? null;
  if (tenant !== null && tenant === tenantOfCaller(caller)) {
    return caller;
  }
  const refusal = whyNotCall("root", caller, auth);
  if (refusal !== null) {
    return refusal;
  }
  if (caller.kind !== "user" && caller.kind !== "cluster") {
    return new RpcError(RPC_CODE.PERMISSION_DENIED, "to act as a tenant, log in as root");
  }
  return tenant === null
    ? new RpcError(RPC_CODE.NOT_FOUND, `there is no tenant ${JSON.stringify(name.slice(0, 100))}`)
    : { ...caller, tenant };
}

/**
 * The error for a call that names a tenant while authentication is off. Such a call must not
 * proceed, because it would reach the keys of all tenants.
 */
export function withoutTenants(): RpcError {
  return new RpcError(
    RPC_CODE.FAILED_PRECONDITION,
    "nobody can act as a tenant while authentication is off",
  );
}
