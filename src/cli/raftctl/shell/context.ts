import type { Clock } from "../../../utils/clock.ts";
import type { Command } from "./command-line.ts";
import { KUBECTL_OPTIONS, type OptionName } from "./options.ts";
import { quoteWord } from "./invocation.ts";
import type { OwnNode } from "./own-node.ts";
import type { Terminal } from "./terminal.ts";

/** What a command needs to run. */
export interface CommandContext {
  readonly command: Command;
  /**
   * How the user called this program, such as `npx raftctl`. Suggested commands begin with it, so
   * that they can be pasted.
   */
  readonly invocation: string;
  readonly terminal: Terminal;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly clock: Clock;
  /** Aborted by Ctrl-C or SIGTERM. */
  readonly signal: AbortSignal;
  /** The executable and first arguments with which a Raft node process is started. */
  readonly nodeCommand: readonly [string, ...string[]];
  /** The member in whose pod raftctl runs. Null or absent anywhere else. */
  readonly ownNode?: OwnNode | null;
}

/**
 * Returns a raftctl command line to suggest to the user. It repeats the current `--namespace` and
 * `--dir`, so that it finds the same cluster.
 */
export function hintLine(
  { invocation, command }: Pick<CommandContext, "invocation" | "command">,
  words: string,
): string {
  return `${invocation} ${words}${givenOptions(command, ["namespace", "dir"])}`;
}

/**
 * Formats those of `options` that the user gave, for a suggested command line. Each one has a space
 * before it.
 */
export function givenOptions({ values }: Command, options: readonly OptionName[]): string {
  return options
    .flatMap((option) => {
      const value = values.get(option);
      return value === undefined ? [] : [` --${option} ${quoteWord(value)}`];
    })
    .join("");
}

/**
 * Returns a kubectl command line to suggest to the user. It repeats the options that select the
 * Kubernetes cluster, because otherwise it could delete something in another cluster.
 */
export function kubectlLine(
  { command }: Pick<CommandContext, "command">,
  { words, namespace }: { readonly words: string; readonly namespace: string },
): string {
  return `kubectl ${words} --namespace ${namespace}${givenOptions(command, KUBECTL_OPTIONS)}`;
}
