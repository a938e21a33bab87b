import {
  type AdminCallOptions,
  AdminError,
  type AdminTarget,
} from "../../../operator/admin/admin-client.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { leaderOf } from "../status/cluster-view.ts";
import {
  type Asked,
  askedOf,
  askSupportedNodes,
  describeAll,
  requirePods,
} from "../status/node-answers.ts";

export interface AdminMember {
  readonly asked: Asked;
  readonly endpoint: AdminTarget;
  readonly options: AdminCallOptions;
}

/**
 * Runs a command with the admin port of a member that manages users and tenants for it.
 *
 * @throws CliError if no member responds or an admin call fails; what `run` throws.
 */
export async function withAdminMember(
  context: CommandContext,
  run: (member: AdminMember) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { command, signal } = context;
  const asked = requirePods(await askedOf(context));
  const options = { deadlineMs: timeoutSeconds(command) * 1000, signal };
  const answers = await askSupportedNodes(asked.endpoints, options);
  const leader = leaderOf(answers);
  // Choose the leader if it has responded, or else any member that has. Every member accepts the
  // admin calls that list and delete users, so the leader need not be among the endpoints that the
  // command was given.
  const member =
    answers.find(({ status }) => leader !== null && status === leader) ??
    answers.find(({ status }) => status !== null);
  if (member === undefined) {
    const why = describeAll(answers, asked.advice);
    throw new CliError(`no member responds: ${why}`, EXIT_CODE.unavailable);
  }
  try {
    return await run({ asked, endpoint: member.endpoint, options });
  } catch (error) {
    if (!(error instanceof AdminError)) {
      throw error;
    }
    const code = error.code === "REFUSED" ? EXIT_CODE.failure : EXIT_CODE.unavailable;
    throw new CliError(error.message, code, { cause: error });
  }
}
