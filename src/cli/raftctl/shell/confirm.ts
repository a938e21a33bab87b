import type { CommandContext } from "./context.ts";
import { usage } from "./command-line.ts";

/**
 * Asks the user to confirm an action that cannot be undone. With `--yes`, it returns true without
 * asking.
 *
 * @throws CliError if `--yes` is missing and standard input is not a terminal.
 */
export async function confirm(
  { command, terminal, signal }: Pick<CommandContext, "command" | "terminal" | "signal">,
  question: string,
): Promise<boolean> {
  if (command.flags.has("yes")) {
    return true;
  }
  if (!terminal.inputIsTerminal || terminal.readLine === undefined) {
    throw usage("this cannot be undone: run it again with --yes to confirm");
  }
  const answer = await terminal.readLine(`${question} Type yes to continue: `, signal);
  return answer.trim().toLowerCase() === "yes";
}
