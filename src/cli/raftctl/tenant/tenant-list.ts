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
  "METRICS ID",
];

/** Runs `raftctl tenant list`, which also shows the data that deleted tenants have left behind. */
export async function tenantList(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  return await withAdminMember(context, async ({ endpoint, options }) => {
    const admin = new UserAdminClient();
    const tenants = await admin.listTenants(endpoint, options);
    const listed = new Set(tenants.map(({ user }) => user));
    // Users of etcd's API have no RaftUser, so nothing else translates their ids.
    const ids = await admin.listMetricsIds(endpoint, options);
    const otherUsers = ids.filter(({ user }) => !listed.has(user));
    if (command.flags.has("json")) {
      const withStates = tenants.map((one) => ({ ...one, state: stateOf(one) }));
      const others = otherUsers.length === 0 ? {} : { otherUsers };
      terminal.out(JSON.stringify({ tenants: withStates, ...others }));
      return EXIT_CODE.ok;
    }
    if (tenants.length === 0) {
      terminal.out("the cluster has no tenants");
    } else {
      terminal.out(table([HEADINGS, ...tenants.map(rowOf)]).join("\n"));
      for (const { closedReasons, user, keyPrefix } of tenants) {
        if (closedReasons !== undefined) {
          terminal.note(closureText(closedReasons, user ?? keyPrefix, context.invocation));
        }
      }
    }
    if (otherUsers.length > 0) {
      const rows = otherUsers.map(({ user, metricsId }) => [user, metricsId]);
      terminal.out(["", ...table([["OTHER USER", "METRICS ID"], ...rows])].join("\n"));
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
    tenant.metricsId ?? "-",
  ];
}
