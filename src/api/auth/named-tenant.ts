import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import { type Caller, tenantOfCaller } from "../../model/caller.ts";
import { whyNotCall } from "./callers.ts";

/**
 * Metadata by which root acts as a tenant: the name of its user, or its prefix. Older releases
 * ignore it, so the answer has a trailer of the same name, with the prefix.
 */
export const TENANT_HEADER = "raft-tenant";

/** The same caller with the keys of a tenant, or why it cannot have them. */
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

/** The call must not go on, since it would reach the keys of all. */
export function withoutTenants(): RpcError {
  return new RpcError(
    RPC_CODE.FAILED_PRECONDITION,
    "nobody can act as a tenant while authentication is off",
  );
}
