import type { ExitCode } from "../../exit-codes.ts";
import type { CommandSpec } from "../shell/command-spec.ts";
import type { CommandContext } from "../shell/context.ts";
import { BUCKET_ACCESS, KUBECTL_OPTIONS, type OptionName } from "../shell/options.ts";

export interface CommandRow extends CommandSpec {
  /** Imports the command's module and runs it. The import is lazy, so that raftctl starts fast. */
  readonly run: (context: CommandContext) => Promise<ExitCode>;
}

/** Returns the rows of the commands that the help lists under one heading. */
export function forTask(
  task: string,
  rows: readonly Omit<CommandRow, "task">[],
): readonly CommandRow[] {
  return rows.map((row) => ({ ...row, task }));
}

type Options = readonly OptionName[];

export const JSON_OUTPUT: Options = ["json", "output"];
/** The options that select a cluster on this machine. */
export const LOCAL: Options = ["cluster", "namespace", "dir"];
export const KUBERNETES: Options = ["kubernetes", ...KUBECTL_OPTIONS];
/** The options of all commands that send requests to the members of a cluster. */
export const REQUEST: Options = ["timeout", ...JSON_OUTPUT, ...LOCAL, ...KUBERNETES];
const TLS: Options = ["cacert", "cert", "key", "insecure-skip-tls-verify"];
export const CLIENT: Options = [...REQUEST, "endpoint", "endpoints", "login", "password", ...TLS];
export const ADMIN: Options = [...REQUEST, "admin-endpoint", "admin-token-file", ...TLS];

export const BUCKETS: Options = [...BUCKET_ACCESS, "s3-sse", "s3-kms-key-id"];
export const ENCRYPTION: Options = ["encryption-key", "recipient"];
export const EARLIER: Options = ["to-revision", "to-time", "timeline"];

type Arguments = Pick<CommandSpec, "usage" | "arguments">;

export const NO_ARGUMENT: Arguments = { usage: "", arguments: { min: 0, kinds: [] } };
export const OPTIONAL_CLUSTER: Arguments = {
  usage: "[NAME]",
  arguments: { min: 0, kinds: ["cluster"] },
};

/** The help for `--timeout` in a command that then reads a whole snapshot. */
export const TRANSFER_TIMEOUT =
  "how long to wait for a response, such as 30s or 2m; the transfer of the data may take longer";
/** The help for `--accept-data-loss` in a command that reads a backup. */
export const UNFINISHED_COPY = "use the backup even if a mirror had copied only a part of its keys";
export const JSON_LINES = "print one JSON object on each line";
