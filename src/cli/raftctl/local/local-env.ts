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
  terminal.out(
    command.flags.has("json")
      ? JSON.stringify({ endpoints, ...clientFiles(cluster) })
      : unset + exportLine(cluster),
  );
  return EXIT_CODE.ok;
}
