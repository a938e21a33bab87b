import { HostError } from "../../operator/crd/host-error.ts";
import { readVersion } from "../../process/version.ts";
import { CertificateError } from "../../tls/pem.ts";
import type { Clock } from "../../utils/clock.ts";
import { EXIT_CODE, type ExitCode } from "../exit-codes.ts";
import { COMMANDS } from "./commands.ts";
import { worded } from "./connect/failure-texts.ts";
import { CliError } from "./shell/cli-error.ts";
import { helpText } from "./shell/command-help.ts";
import { parseCommandLine } from "./shell/command-line.ts";
import type { OwnNode } from "./shell/own-node.ts";
import { COLUMNS_UNKNOWN, type Terminal, withPlainText } from "./shell/terminal.ts";
import { describeExhaustion } from "../../utils/exhaustion.ts";
import { isDiskFull } from "../../utils/thrown.ts";

export interface ProgramInput {
  /** The prefix of each message: raftctl, or kubectl raft. */
  readonly program: string;
  /** How the user called this program, for hints and help. */
  readonly invocation: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly signal: AbortSignal;
  readonly nodeCommand: readonly [string, ...string[]];
  readonly ownNode?: OwnNode | null;
}

/**
 * Runs one command line of raftctl. Errors that the user can fix become messages with an exit code;
 * all others are bugs and are thrown. A command that is interrupted by the signal only prints
 * "stopped", unless it throws a CliError to say what it leaves behind.
 */
export async function run(
  input: ProgramInput,
  dependencies: { readonly terminal: Terminal; readonly clock: Clock },
): Promise<ExitCode> {
  const { clock } = dependencies;
  const terminal = withPlainText(dependencies.terminal);
  try {
    if (input.args[0] === "__complete") {
      const { complete } = await import("./completion/complete.ts");
      await complete({ ...input, terminal, clock }, input.args.slice(1), COMMANDS);
      return EXIT_CODE.ok;
    }
    const program = { invocation: input.invocation, commands: COMMANDS };
    const line = parseCommandLine(input.args, program);
    if (line.kind === "command") {
      return await line.command.spec.run({ ...input, command: line.command, terminal, clock });
    }
    if (line.kind === "help") {
      const columns =
        terminal.screen?.columns ?? (Number(input.environment["COLUMNS"]) || COLUMNS_UNKNOWN);
      terminal.out(helpText(line.topic, program, columns));
    } else {
      terminal.out(line.isJson ? JSON.stringify({ version: readVersion() }) : readVersion());
    }
    return EXIT_CODE.ok;
  } catch (thrown) {
    const error = worded(thrown);
    if (input.signal.aborted && !(error instanceof CliError)) {
      terminal.note(`${input.program}: stopped`);
      return EXIT_CODE.interrupted;
    }
    const failure = failureOf(error);
    if (failure === null) {
      throw error;
    }
    for (const text of failure.message.split("\n")) {
      terminal.note(`${input.program}: ${text}`);
    }
    return failure.exitCode;
  }
}

const LOCAL_CODES: ReadonlySet<ExitCode> = new Set([EXIT_CODE.io, EXIT_CODE.configuration]);
const SYSTEM_CODES: ReadonlySet<unknown> = new Set(["EACCES", "EPERM", "EROFS", "ENOTDIR"]);

/**
 * Converts an error that the user can fix to a CliError. Returns null for any other error, which is
 * a bug.
 */
function failureOf(error: unknown): CliError | null {
  const exhaustion = describeExhaustion(error);
  // A command that blames the disk or a setting is mistaken then, but its other errors stand. For
  // example, they may say that the outcome of a write is unknown.
  if (exhaustion !== null && (!(error instanceof CliError) || LOCAL_CODES.has(error.exitCode))) {
    return new CliError(exhaustion, EXIT_CODE.exhausted, { cause: error });
  }
  if (error instanceof CliError) {
    return error;
  }
  if (error instanceof Error && isDiskFull(error)) {
    return new CliError(error.message, EXIT_CODE.io, { cause: error });
  }
  if (error instanceof HostError) {
    const isAway = error.code === "UNAVAILABLE" || error.code === "CONFLICT";
    const exitCode = isAway ? EXIT_CODE.unavailable : EXIT_CODE.configuration;
    return new CliError(error.message, exitCode, { cause: error });
  }
  if (error instanceof CertificateError) {
    return new CliError(error.message, EXIT_CODE.configuration, { cause: error });
  }
  if (error instanceof Error && "code" in error && SYSTEM_CODES.has(error.code)) {
    return new CliError(error.message, EXIT_CODE.configuration, { cause: error });
  }
  return null;
}
