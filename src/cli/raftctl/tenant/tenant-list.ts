import { type ListedTenant, UserAdminClient } from "../../../operator/admin/user-admin.ts";
import { bytesText } from "../../../utils/bytes-text.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { closureText } from "../connect/closure-text.ts";
import type { CommandContext } from "../shell/context.ts";
import { table } from "../shell/terminal.ts";
import { withAdminMember } from "./user-admin-member.ts";

const HEADINGS = [
  "PREFIX",
  "STATE",
  "USER",
  "STORED",
  "STORAGE LIMIT",
  "WATCH LIMIT",
  "CALLS/S LIMIT",
];

/** Runs `raftctl tenant list`, which also shows the data that deleted tenants have left behind. */
export async function tenantList(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  return await withAdminMember(context, async ({ endpoint, options }) => {
    const tenants = await new UserAdminClient().listTenants(endpoint, options);
    if (command.flags.has("json")) {
      terminal.out(
        JSON.stringify({ tenants: tenants.map((one) => ({ ...one, state: stateOf(one) })) }),
      );
    } else if (tenants.length === 0) {
      terminal.out("the cluster has no tenants");
    } else {
      terminal.out(table([HEADINGS, ...tenants.map(rowOf)]).join("\n"));
      for (const { closedReasons, user, keyPrefix } of tenants) {
        if (closedReasons !== undefined) {
          terminal.note(closureText(closedReasons, user ?? keyPrefix, context.invocation));
        }
      }
    }
    return EXIT_CODE.ok;
  });
}

function stateOf({ user }: ListedTenant): string {
  return user === null ? "retained" : "live";
}

function rowOf(tenant: ListedTenant): readonly string[] {
  const { keyPrefix, user, storedBytes, limits } = tenant;
  const limit = (value: number | undefined, text: (value: number) => string = String): string =>
    value === undefined || value === 0 ? "-" : text(value);
  return [
    keyPrefix,
    tenant.closedReasons === undefined
      ? stateOf(tenant)
      : `${stateOf(tenant)}, closed (${tenant.closedReasons.join(", ")})`,
    user ?? "-",
    storedBytes === null ? "counting" : bytesText(storedBytes),
    limit(limits?.storageBytes, bytesText),
    limit(limits?.watches),
    limit(limits?.callsPerSecond),
  ];
}
