import type { CommandContext } from "./context.ts";
import { usage } from "./command-line.ts";

/**
 * Asks the user once; `--yes` answers for scripts.
 *
 * @throws CliError if nobody can answer.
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
