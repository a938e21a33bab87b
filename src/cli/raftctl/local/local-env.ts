import { join } from "node:path";
import { TOKEN_FILE } from "../../../operator/local-host/local-host.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { hintLine } from "../shell/context.ts";
import {
  clientFiles,
  clientUrls,
  exportLine,
  findCluster,
  isUp,
} from "../clusters/local-clusters.ts";
import { needsCredentials } from "../clusters/local-tls.ts";
import { quoteWord } from "../shell/invocation.ts";
import { LOCAL_USER_VARIABLE } from "../connect/login.ts";
import { userEnvironment } from "./users-env.ts";

/**
 * Runs `raftctl local env`, which prints how clients connect to a local cluster. Scripts need this
 * because the default address may belong to another program.
 */
export async function localEnv(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const cluster = await findCluster(context);
  const endpoints = clientUrls(cluster);
  if (!isUp(cluster) || endpoints.length === 0) {
    const { name } = cluster.key;
    throw new CliError(
      `local cluster ${name} is not running: start it with ${hintLine(context, `local up ${name}`)}`,
      EXIT_CODE.unavailable,
    );
  }
  const user = command.values.get("user");
  if (user !== undefined) {
    terminal.out(await userEnvironment(context, cluster, user));
    return EXIT_CODE.ok;
  }
  const unset = context.environment[LOCAL_USER_VARIABLE]
    ? `unset ${LOCAL_USER_VARIABLE} ETCDCTL_USER ETCDCTL_PASSWORD ETCDCTL_CERT ETCDCTL_KEY; `
    : "";
  // Without TLS, the admin token is the only credential that a custom state machine accepts.
  const needsToken = needsCredentials(cluster.resource) && !cluster.tls?.client;
  const tokenFile = needsToken ? join(cluster.folder, TOKEN_FILE) : undefined;
  const token = tokenFile === undefined ? "" : ` RAFTCLUSTER_TOKEN_FILE=${quoteWord(tokenFile)}`;
  terminal.out(
    command.flags.has("json")
      ? JSON.stringify({ endpoints, ...clientFiles(cluster), tokenFile })
      : unset + exportLine(cluster) + token,
  );
  return EXIT_CODE.ok;
}
