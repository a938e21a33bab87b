import { HostError } from "../../operator/crd/host-error.ts";
import { readVersion } from "../../process/version.ts";
import { CertificateError } from "../../tls/pem.ts";
import { assertNever } from "../../utils/assert.ts";
import type { Clock } from "../../utils/clock.ts";
import { EXIT_CODE, type ExitCode } from "../exit-codes.ts";
import { CliError } from "./shell/cli-error.ts";
import { parseCommandLine } from "./shell/command-line.ts";
import type { CommandContext } from "./shell/context.ts";
import type { OwnNode } from "./shell/own-node.ts";
import { type Terminal, withPlainText } from "./shell/terminal.ts";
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
 * Runs one command line. Errors that the user can fix become messages with an exit code; all others
 * are bugs and are thrown. A command that is interrupted by the signal has not failed, unless it
 * reports what it leaves behind.
 */
export async function run(
  input: ProgramInput,
  dependencies: { readonly terminal: Terminal; readonly clock: Clock },
): Promise<ExitCode> {
  const { clock } = dependencies;
  const terminal = withPlainText(dependencies.terminal);
  try {
    const line = parseCommandLine(input.args, input.invocation);
    if (line.kind !== "command") {
      terminal.out(line.kind === "help" ? line.text : readVersion());
      return EXIT_CODE.ok;
    }
    return await runCommand({ ...input, command: line.command, terminal, clock });
  } catch (error) {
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

/** Loads only the command that runs. */
async function runCommand(context: CommandContext): Promise<ExitCode> {
  switch (context.command.name) {
    case "local up":
      return await (await import("./local/local-up.ts")).localUp(context);
    case "local stop":
      return await (await import("./local/local-stop.ts")).localStop(context);
    case "local get":
      return await (await import("./local/local-get.ts")).localGet(context);
    case "local env":
      return await (await import("./local/local-env.ts")).localEnv(context);
    case "local scale":
      return await (await import("./local/local-scale.ts")).localScale(context);
    case "local delete":
      return await (await import("./local/local-get.ts")).localDelete(context);
    case "kv put":
      return await (await import("./kv/kv.ts")).kvPut(context);
    case "kv get":
      return await (await import("./kv/kv.ts")).kvGet(context);
    case "kv del":
      return await (await import("./kv/kv.ts")).kvDelete(context);
    case "kv compact":
      return await (await import("./kv/kv.ts")).kvCompact(context);
    case "propose":
      return await (await import("./kv/own-state-machine.ts")).propose(context);
    case "query":
      return await (await import("./kv/own-state-machine.ts")).query(context);
    case "snapshot save":
      return await (await import("./snapshot/snapshot-save.ts")).snapshotSave(context);
    case "snapshot status":
      return await (await import("./snapshot/snapshot-status.ts")).snapshotStatus(context);
    case "snapshot restore":
      return await (await import("./snapshot/snapshot-restore.ts")).snapshotRestore(context);
    case "snapshot export":
      return await (await import("./snapshot/snapshot-export.ts")).snapshotExport(context);
    case "snapshot verify":
      return await (await import("./snapshot/snapshot-verify.ts")).snapshotVerify(context);
    case "archive":
      return await (await import("./archive/archive.ts")).archive(context);
    case "backups":
      return await (await import("./backups/backups.ts")).backups(context);
    case "tenant save":
      return await (await import("./tenant/tenant-save.ts")).tenantSave(context);
    case "tenant restore":
      return await (await import("./tenant/tenant-restore.ts")).tenantRestore(context);
    case "tenant export":
      return await (await import("./tenant/tenant-save.ts")).tenantExport(context);
    case "user remove":
      return await (await import("./tenant/user-remove.ts")).userRemove(context);
    case "member list":
      return await (await import("./member/members.ts")).memberList(context);
    case "member read":
      return await (await import("./member/member-read.ts")).memberRead(context);
    case "member recover":
      return await (await import("./member/member-recover.ts")).memberRecover(context);
    case "recover":
      return await (await import("./member/recover.ts")).recover(context);
    case "status":
      return await (await import("./status/status.ts")).status(context);
    case "check":
      return await (await import("./check/check.ts")).check(context);
    case "ui":
      return await (await import("./live/ui.ts")).ui(context);
    case "force-delete":
      return await (await import("./member/force-delete.ts")).forceDelete(context);
    case "demo":
      return await (await import("./demo/demo.ts")).demo(context);
    default:
      return assertNever(context.command.name);
  }
}

const SYSTEM_CODES: ReadonlySet<unknown> = new Set(["EACCES", "EPERM", "EROFS", "ENOTDIR"]);

/** Null for a bug. */
function failureOf(error: unknown): CliError | null {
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
