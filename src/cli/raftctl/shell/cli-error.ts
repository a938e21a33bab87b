import type { ExitCode } from "../../exit-codes.ts";

/** A command cannot be carried out. It has a message for the user and an exit code for programs. */
export class CliError extends Error {
  override readonly name = "CliError";
  readonly exitCode: ExitCode;

  constructor(message: string, exitCode: ExitCode, options?: ErrorOptions) {
    super(message, options);
    this.exitCode = exitCode;
  }
}
