import type { CommandContext } from "./context.ts";

/** Returns the line with a command's result: the sentence, or with `--json` the object. */
export function resultLine(
  { command }: Pick<CommandContext, "command">,
  sentence: string,
  json: object,
): string {
  return command.flags.has("json") ? JSON.stringify(json) : sentence;
}
