import type { Clock } from "../../../utils/clock.ts";
import type { Command } from "./command-line.ts";
import { KUBECTL_OPTIONS, type OptionName } from "./options.ts";
import { quoteWord } from "./invocation.ts";
import type { OwnNode } from "./own-node.ts";
import type { Terminal } from "./terminal.ts";

/** What a command needs to run. */
export interface CommandContext {
  readonly command: Command;
  /** How the user called this program, so that hints can be pasted. */
  readonly invocation: string;
  readonly terminal: Terminal;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly clock: Clock;
  /** Aborted by Ctrl-C or SIGTERM. */
  readonly signal: AbortSignal;
  /** The program and first arguments of a node process. */
  readonly nodeCommand: readonly [string, ...string[]];
  /** Null, or absent, outside of a member's pod. */
  readonly ownNode?: OwnNode | null;
}

/** A command line for the user, with the same options for finding the cluster as this one. */
export function hintLine(
  { invocation, command }: Pick<CommandContext, "invocation" | "command">,
  words: string,
): string {
  return `${invocation} ${words}${givenOptions(command, ["namespace", "dir"])}`;
}

/** Those of the options that the user has given, each with a space before it, for a hint. */
export function givenOptions({ values }: Command, options: readonly OptionName[]): string {
  return options
    .flatMap((option) => {
      const value = values.get(option);
      return value === undefined ? [] : [` --${option} ${quoteWord(value)}`];
    })
    .join("");
}

/**
 * A command line of kubectl for the user, for the same Kubernetes cluster as this one. Without the
 * options it could delete something in another.
 */
export function kubectlLine(
  { command }: Pick<CommandContext, "command">,
  { words, namespace }: { readonly words: string; readonly namespace: string },
): string {
  return `kubectl ${words} --namespace ${namespace}${givenOptions(command, KUBECTL_OPTIONS)}`;
}
