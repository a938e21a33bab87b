import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "./cli-error.ts";
import { usage } from "./command-line.ts";
import type { CommandContext } from "./context.ts";

/**
 * Reads from standard input the value or request that a command sends to the cluster.
 *
 * @throws CliError if the input is empty, or if reading is interrupted. Nothing is sent then.
 */
export async function readStandardInput(
  { terminal, signal }: Pick<CommandContext, "terminal" | "signal">,
  words: { readonly what: string; readonly verb: string; readonly done: string },
): Promise<Uint8Array> {
  const { what, verb, done } = words;
  if (terminal.inputIsTerminal) {
    terminal.note(`reading the ${what} from standard input: Ctrl-D ${verb}s it, Ctrl-C cancels`);
  }
  let bytes: Uint8Array;
  try {
    bytes = await terminal.readInput(signal);
  } catch (error) {
    if (signal.aborted) {
      throw new CliError(`stopped: nothing was ${done}`, EXIT_CODE.interrupted, { cause: error });
    }
    throw error;
  }
  if (bytes.length === 0) {
    throw usage(
      `standard input is empty: nothing was ${done}; give '' to ${verb} an empty ${what}`,
    );
  }
  return bytes;
}
