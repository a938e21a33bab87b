import type { KvClientOptions } from "../../../etcd-client/kv-client.ts";
import { clientTarget } from "../connect/client-target.ts";
import { usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";

/** Checks the tenant's name, and returns how to reach its cluster. @throws CliError */
export async function tenantTarget(
  context: CommandContext,
  name: string,
): Promise<KvClientOptions> {
  if (!/^[!-~]{1,512}$/.test(name)) {
    throw usage(
      `TENANT must be the status.userName or status.keyPrefix of a RaftUser, found ${JSON.stringify(name)}`,
    );
  }
  return (await clientTarget(context)).options;
}
