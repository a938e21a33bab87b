import { KEYSPACE_HEADER, WITH_TENANTS, WITHOUT_TENANTS } from "../../../api/auth/named-tenant.ts";
import { unless } from "../../../etcd-client/call-failure.ts";
import { CLIENT, MAINTENANCE } from "../../../gen/methods.ts";
import { RPC_CODE } from "../../../grpc/rpc-error.ts";
import { tooOldText } from "../../../model/too-old.ts";
import type { TargetKeyspace } from "../../../snapshot-files/file-fit.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { kvClient } from "./kv.ts";

/**
 * Finds out whether the command's login sees a whole cluster or one tenant.
 *
 * @throws CliError if the member is too old to tell.
 */
export async function callersKeyspace(context: CommandContext): Promise<TargetKeyspace> {
  using member = await (await kvClient(context)).open();
  const asking = member.with(KEYSPACE_HEADER, "?").trailersOf(MAINTENANCE.Status, {});
  const [seen] = (await unless([RPC_CODE.PERMISSION_DENIED], asking))?.get(KEYSPACE_HEADER) ?? [];
  if (typeof seen === "string") {
    return seen === WITH_TENANTS || seen === WITHOUT_TENANTS
      ? { kind: "cluster", hasTenants: seen === WITH_TENANTS }
      : { kind: "tenant", names: [seen] };
  }
  // An etcd sends no such trailer, and has no tenants. An old member may have some.
  if ((await unless([RPC_CODE.UNIMPLEMENTED], member.call(CLIENT.Members, {}))) !== null) {
    throw new CliError(tooOldText(member.endpoint), EXIT_CODE.failure);
  }
  return { kind: "cluster", hasTenants: false };
}
