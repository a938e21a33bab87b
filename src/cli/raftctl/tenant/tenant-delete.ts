import { type ListedTenant, UserAdminClient } from "../../../operator/admin/user-admin.ts";
import { bytesText } from "../../../utils/bytes-text.ts";
import { someNames } from "../../../utils/some-names.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
import { withAdminMember } from "./user-admin-member.ts";

/** Runs `raftctl tenant delete`, which deletes the keys and leases of a deleted tenant. */
export async function tenantDelete(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const [name = ""] = command.arguments;
  const admin = new UserAdminClient();
  return await withAdminMember(context, async ({ endpoint, options }) => {
    const { keyPrefix, storedBytes } = findRetained(
      await admin.listTenants(endpoint, options),
      name,
    );
    const size = storedBytes === null ? "" : ` (${bytesText(storedBytes)})`;
    if (!(await confirm(context, `All keys below ${keyPrefix}${size} will be deleted for good.`))) {
      throw new CliError("nothing was deleted", EXIT_CODE.failure);
    }
    // The cluster refuses this call if the tenant has got a user again since it was listed.
    await admin.deleteKeys(endpoint, keyPrefix, options);
    terminal.out(
      command.flags.has("json")
        ? JSON.stringify({ keyPrefix, storedBytes })
        : `the keys below ${keyPrefix}${size} are deleted; the next compaction frees their space`,
    );
    return EXIT_CODE.ok;
  });
}

/**
 * Finds a tenant by its key prefix, or by the name from which the operator derives that prefix.
 *
 * @throws CliError if there is no such tenant, or if it still has a user.
 */
function findRetained(tenants: readonly ListedTenant[], name: string): ListedTenant {
  const tenant =
    tenants.find(({ keyPrefix, user }) => keyPrefix === name || user === name) ??
    tenants.find(({ keyPrefix }) => keyPrefix === `tenants/${name}/`);
  if (tenant === undefined) {
    const retained = tenants.filter(({ user }) => user === null).map(({ keyPrefix }) => keyPrefix);
    throw new CliError(
      `there is no tenant ${JSON.stringify(name)}; the retained tenants are: ${retained.length === 0 ? "none" : someNames(retained)}`,
      EXIT_CODE.failure,
    );
  }
  if (tenant.user !== null) {
    throw new CliError(
      `${tenant.keyPrefix} belongs to the user ${tenant.user}, and only the data of a deleted tenant can be deleted. Delete its RaftUser first, or run user remove if it has none`,
      EXIT_CODE.failure,
    );
  }
  return tenant;
}
