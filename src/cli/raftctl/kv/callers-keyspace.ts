import {
  KEYSPACE_HEADER,
  TENANT_HEADER,
  WITH_TENANTS,
  WITHOUT_TENANTS,
} from "../../../api/auth/named-tenant.ts";
import { unless } from "../../../etcd-client/call-failure.ts";
import type { PinnedConnection } from "../../../etcd-client/pinned-connection.ts";
import { AUTH, KV, MAINTENANCE } from "../../../gen/methods.ts";
import { RPC_CODE } from "../../../grpc/rpc-error.ts";
import type { SavedKeyspace, TargetKeyspace } from "../../../snapshot-files/file-fit.ts";
import type { CommandContext } from "../shell/context.ts";
import { kvClient } from "./kv.ts";

const { FAILED_PRECONDITION, NOT_FOUND, PERMISSION_DENIED } = RPC_CODE;

/** Finds out whether the command's login sees a whole cluster or one tenant. */
export async function callersKeyspace(
  context: CommandContext,
  { tenant }: SavedKeyspace,
): Promise<TargetKeyspace> {
  using member = await (await kvClient(context)).open();
  const asking = member.with(KEYSPACE_HEADER, "?").trailersOf(MAINTENANCE.Status, {});
  const [seen] = (await unless([PERMISSION_DENIED], asking))?.get(KEYSPACE_HEADER) ?? [];
  if (typeof seen !== "string") {
    return tenant === undefined
      ? { kind: "cluster", hasTenants: false }
      : await inOlderRelease(member, tenant);
  }
  return seen === WITH_TENANTS || seen === WITHOUT_TENANTS
    ? { kind: "cluster", hasTenants: seen === WITH_TENANTS }
    : { kind: "tenant", names: [seen] };
}

/** An older member only tells whether the caller may act as a tenant, which root may do too. */
async function inOlderRelease(member: PinnedConnection, tenant: string): Promise<TargetKeyspace> {
  const request = { key: Uint8Array.of(0), countOnly: true };
  const acting = member.with(TENANT_HEADER, tenant).trailersOf(KV.Range, request);
  const trailers = await unless([FAILED_PRECONDITION, NOT_FOUND, PERMISSION_DENIED], acting);
  const isRoot = (await unless([PERMISSION_DENIED], member.call(AUTH.UserList, {}))) !== null;
  if (trailers?.get(TENANT_HEADER)[0] === undefined) {
    return { kind: "cluster", hasTenants: trailers === null && !isRoot };
  }
  return isRoot ? { kind: "cluster", hasTenants: true } : { kind: "tenant", names: [tenant] };
}
