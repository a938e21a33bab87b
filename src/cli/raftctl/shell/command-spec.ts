import type { OptionName } from "./options.ts";

/** What the parser and the help need to know about one command. */
export interface CommandSpec {
  /** The one or two words that select the command, such as `status` or `kv put`. */
  readonly name: string;
  /** The command's name in etcdctl, which raftctl also accepts. */
  readonly alias?: string;
  /** The arguments, as the help text shows them after the command. */
  readonly usage: string;
  readonly arguments: { readonly min: number; readonly max: number };
  readonly options: readonly OptionName[];
  /** The default of `--timeout` for a command that needs longer than the usual 10 seconds. */
  readonly timeoutSeconds?: number;
  readonly summary: string;
  /**
   * Synonyms of the name's last word, separated by spaces, for "did you mean" hints. Without them,
   * a hint could suggest a similar word with the opposite meaning, such as `stop` for `start`.
   */
  readonly synonyms?: string;
}

/** Returns the commands whose first word is `group`. A command of one word belongs to no group. */
export function commandsIn(
  commands: readonly CommandSpec[],
  group: string,
): readonly CommandSpec[] {
  return commands.filter(({ name }) => name.startsWith(`${group} `));
}

/** The program whose command line is parsed or explained. */
export interface Program<Spec extends CommandSpec = CommandSpec> {
  /** How the user called the program, such as `raftctl` or `kubectl raft`. */
  readonly invocation: string;
  readonly commands: readonly Spec[];
}
