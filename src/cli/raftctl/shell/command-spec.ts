import type { OptionName } from "./options.ts";

/**
 * What an argument is: the name of a cluster, a path, any text, or one of the listed words. The
 * parser turns the name of a cluster into the value of `--cluster`, so commands only look there.
 */
export type ArgumentKind = "cluster" | "path" | "text" | readonly string[];

/** What the parser, the help and the shell's completion need to know about one command. */
export interface CommandSpec {
  /** The one or two words that select the command, such as `status` or `kv put`. */
  readonly name: string;
  /** The command's name in etcdctl, which raftctl also accepts. */
  readonly alias?: string;
  /** The heading under which the program's help lists the command. */
  readonly task: string;
  /** The arguments, as the help text shows them after the command. */
  readonly usage: string;
  readonly arguments: { readonly min: number; readonly kinds: readonly ArgumentKind[] };
  readonly options: readonly OptionName[];
  /** The help for those options that have a particular meaning in this command. */
  readonly explains?: Readonly<Partial<Record<OptionName, string>>>;
  /** The default of `--timeout` for a command that needs longer than the usual time. */
  readonly timeoutSeconds?: number;
  /** A phrase for the list of commands, where it must fit into one line of 80 columns. */
  readonly summary: string;
  /** The sentences that follow the summary in the command's own help. */
  readonly details?: string;
  /** Command lines that begin with `raftctl`, each by a sentence that says what it does. */
  readonly examples: Readonly<Record<string, string>>;
  /**
   * Synonyms of the name's last word, separated by spaces, for "did you mean" hints. Without them,
   * a hint could suggest a similar word with the opposite meaning, such as `stop` for `start`.
   */
  readonly synonyms?: string;
}

export const TIMEOUT_SECONDS_DEFAULT = 10;

/** Returns the commands whose first word is `group`. A command of one word belongs to no group. */
export function commandsIn(
  commands: readonly CommandSpec[],
  group: string,
): readonly CommandSpec[] {
  return commands.filter(({ name }) => name.startsWith(`${group} `));
}

/** Returns the command with which `words` begin, and the words after its name. */
export function findCommand<Spec extends CommandSpec>(
  words: readonly string[],
  commands: readonly Spec[],
): { readonly spec: Spec; readonly rest: readonly string[] } | null {
  for (const spec of commands) {
    const name = spec.alias !== undefined && spec.alias === words[0] ? spec.alias : spec.name;
    const parts = name.split(" ");
    if (parts.every((word, at) => words[at] === word)) {
      return { spec, rest: words.slice(parts.length) };
    }
  }
  return null;
}

/** The program whose command line is parsed or explained. */
export interface Program<Spec extends CommandSpec = CommandSpec> {
  /** How the user called the program, such as `raftctl` or `kubectl raft`. */
  readonly invocation: string;
  readonly commands: readonly Spec[];
}
