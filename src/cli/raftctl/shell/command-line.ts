import { parseArgs } from "node:util";
import { closestWord } from "../../../utils/closest-word.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "./cli-error.ts";
import { commandHelp, helpText } from "./command-help.ts";
import { unknownCommand } from "./unknown-command.ts";
import { type CommandSpec, commandsIn, type Program } from "./command-spec.ts";
import { KUBECTL_OPTIONS, type OptionName, OPTIONS } from "./options.ts";

const DEFAULT_TIMEOUT_SECONDS = 10;

/** A command with the arguments and options that the user gave. */
export interface Command<Spec extends CommandSpec = CommandSpec> {
  readonly name: string;
  readonly spec: Spec;
  readonly arguments: readonly string[];
  readonly flags: ReadonlySet<OptionName>;
  readonly values: ReadonlyMap<OptionName, string>;
}

export type CommandLine<Spec extends CommandSpec> =
  | { readonly kind: "help"; readonly text: string }
  | { readonly kind: "version" }
  | { readonly kind: "command"; readonly command: Command<Spec> };

/** @throws CliError with a sentence for each invalid argument. */
export function parseCommandLine<Spec extends CommandSpec>(
  args: readonly string[],
  program: Program<Spec>,
): CommandLine<Spec> {
  const { leading, rest: words } = splitLeadingOptions(args);
  const isHelp = HELP.has(words[0] ?? "--help") || leading.some((option) => HELP.has(option));
  if (isHelp) {
    return {
      kind: "help",
      text: helpOn(
        words.filter((word) => !HELP.has(word)),
        program,
      ),
    };
  }
  if (words[0] === "--version" || words[0] === "version") {
    return { kind: "version" };
  }
  const found = findCommand(words, program);
  if (found === null) {
    const [group = "", next = ""] = words;
    if (isGroup(group, program) && HELP.has(next)) {
      return { kind: "help", text: helpText(program, group) };
    }
    throw unknownCommand(words, { ...program, usage });
  }
  const { spec, rest } = found;
  const { values, positionals } = parseOptions([...leading, ...rest], spec, program);
  if (values["help"] === true) {
    return { kind: "help", text: commandHelp(spec, program.invocation) };
  }
  checkArguments(positionals, spec, program);
  const names = spec.options;
  return {
    kind: "command",
    command: {
      name: spec.name,
      spec,
      arguments: positionals,
      flags: new Set(names.filter((option) => values[option] === true)),
      values: new Map(
        names.flatMap((option) => {
          const value = values[option];
          const text = Array.isArray(value) ? value.join(",") : value;
          return typeof text === "string" ? [[option, text] as const] : [];
        }),
      ),
    },
  };
}

/** The options that can be repeated, and that also take several values separated by commas. */
const LISTS: ReadonlySet<OptionName> = new Set(["endpoint", "endpoints", "recipient"]);
const HELP: ReadonlySet<string> = new Set(["help", "--help", "-h"]);

/** Splits off options before the command, as in `--endpoints=HOST:PORT get KEY`. */
function splitLeadingOptions(args: readonly string[]): {
  readonly leading: readonly string[];
  readonly rest: readonly string[];
} {
  let at = 0;
  while (args[at]?.startsWith("-") === true && args[at] !== "--version") {
    const [option = "", value] = (args[at] ?? "").split("=", 2);
    const spec = Object.entries(OPTIONS).find(
      ([name, { short }]) => option === `--${name}` || option === `-${short}`,
    )?.[1];
    at += spec?.type === "string" && value === undefined ? 2 : 1;
  }
  return { leading: args.slice(0, at), rest: args.slice(at) };
}

function findCommand<Spec extends CommandSpec>(
  words: readonly string[],
  { commands }: Program<Spec>,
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

function isGroup(word: string, { commands }: Program): boolean {
  return commandsIn(commands, word).length > 0;
}

/**
 * Returns the help for the words after `help`: none for the whole program, a group such as `kv`, or
 * a command such as `kv put`.
 */
function helpOn(words: readonly string[], program: Program): string {
  const [group = ""] = words;
  const found = findCommand(words, program);
  if (found !== null) {
    return commandHelp(found.spec, program.invocation);
  }
  if (words.length > 0 && !isGroup(group, program)) {
    throw unknownCommand(words, { ...program, usage });
  }
  return helpText(program, words.length === 0 ? undefined : group);
}

function checkArguments(positionals: readonly string[], spec: CommandSpec, program: Program): void {
  const { min, max } = spec.arguments;
  if (positionals.length >= min && positionals.length <= max) {
    return;
  }
  const count = positionals.length;
  const hint = spec.name === "kv put" && count > max ? ": write a value with spaces in quotes" : "";
  throw usage(
    `${program.invocation} ${spec.name} takes ${spec.usage === "" ? "no argument" : spec.usage}, found ${count} argument${count === 1 ? "" : "s"}${hint}`,
  );
}

/** Reads an integer option. @throws CliError */
export function integerOption(
  command: Command,
  option: OptionName,
  range: { readonly min: number; readonly max: number; readonly otherwise: number },
): number {
  const text = command.values.get(option);
  if (text === undefined) {
    return range.otherwise;
  }
  const value = Number(text);
  if (!/^\d{1,15}$/.test(text) || value < range.min || value > range.max) {
    throw usage(
      `--${option} must be a whole number from ${range.min} to ${range.max}, found ${JSON.stringify(text)}`,
    );
  }
  return value;
}

/** Returns the value of `--timeout`, or the command's default. @throws CliError */
export function timeoutSeconds(command: Command): number {
  const otherwise = command.spec.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS;
  return integerOption(command, "timeout", { min: 1, max: 3600, otherwise });
}

/**
 * Returns the command with its NAME argument as the value of `--cluster`, which is where the code
 * that finds clusters looks. @throws CliError if an option also selects a cluster.
 */
export function withCluster(command: Command, name: string | undefined): Command {
  if (name === undefined) {
    return command;
  }
  if (command.values.has("cluster") || command.values.has("admin-endpoint")) {
    throw usage("NAME cannot be combined with --cluster or --admin-endpoint: give one of them");
  }
  return withValue(command, "cluster", name);
}

export function withValue(command: Command, option: OptionName, value: string): Command {
  return { ...command, values: new Map([...command.values, [option, value]]) };
}

export function usage(message: string): CliError {
  return new CliError(message, EXIT_CODE.usage);
}

function parseOptions(
  rest: readonly string[],
  spec: CommandSpec,
  program: Program,
): {
  readonly values: Readonly<Record<string, unknown>>;
  readonly positionals: readonly string[];
} {
  const options = Object.fromEntries(
    spec.options.map((option) => {
      const { type, short } = OPTIONS[option];
      const multiple = LISTS.has(option);
      return [option, short === undefined ? { type, multiple } : { type, multiple, short }];
    }),
  );
  try {
    const { tokens, ...parsed } = parseArgs({
      args: withJoinedValues(withoutShortEquals(rest), spec),
      options: { ...options, help: { type: "boolean", short: "h" } },
      allowPositionals: true,
      tokens: true,
    });
    // Refuse a repeated --encryption-key. Only the last value would count, so a backup would
    // silently not be encrypted to the other key.
    const given = tokens.flatMap((token) => (token.kind === "option" ? [token.rawName] : []));
    if (given.filter((option) => option === "--encryption-key").length > 1) {
      throw usage(
        "--encryption-key can be given only once: put all private keys into one file, or add public keys with --recipient",
      );
    }
    return parsed;
  } catch (error) {
    if (error instanceof TypeError) {
      const unknown = /^Unknown option '([^']*)'/.exec(error.message)?.[1];
      const message =
        unknown === undefined ? invalidValue(error.message) : unknownOption(unknown, spec, program);
      throw new CliError(
        `${message}; see ${program.invocation} ${spec.name} --help`,
        EXIT_CODE.usage,
        {
          cause: error,
        },
      );
    }
    throw error;
  }
}

/** Rewords what parseArgs says about an option whose value is missing or not expected. */
function invalidValue(message: string): string {
  const option = /^Option '(?:-\w, )?(-[\w-]+)/.exec(message)?.[1];
  if (option === undefined) {
    return message;
  }
  if (message.includes("does not take an argument")) {
    return `${option} takes no value`;
  }
  return message.includes("is ambiguous")
    ? `${option} needs a value; if the value begins with a dash, write ${option}=VALUE`
    : `${option} needs a value`;
}

/**
 * Turns `--keep -1` into `--keep=-1`. Otherwise parseArgs would treat the negative number as an
 * option, and the user would not get the command's own message about the allowed range.
 */
function withJoinedValues(args: readonly string[], { options }: CommandSpec): string[] {
  const takesValue = (arg: string | undefined): boolean =>
    options.some((option) => arg === `--${option}` && OPTIONS[option].type === "string");
  const joined: string[] = [];
  for (const arg of args) {
    const isValue = /^-\.?\d/.test(arg) && takesValue(joined.at(-1)) && !joined.includes("--");
    joined.push(isValue ? `${joined.pop()}=${arg}` : arg);
  }
  return joined;
}

/**
 * Removes the `=` from short options such as `-n=NAME`. kubectl accepts that form, but parseArgs
 * would read the value as `=NAME`.
 */
function withoutShortEquals(args: readonly string[]): string[] {
  const end = args.indexOf("--");
  return args.map((arg, at) => (end >= 0 && at > end ? arg : arg.replace(/^(-[a-z])=/, "$1")));
}

/** Options of etcdctl that raftctl lacks, each with the option of raftctl to suggest instead. */
const ETCDCTL_OPTIONS: Readonly<Record<string, OptionName>> = {
  "--command-timeout": "timeout",
  "--dial-timeout": "timeout",
  "--write-out": "json",
  "-w": "json",
};

function unknownOption(
  typed: string,
  { name, options }: CommandSpec,
  { commands }: Program,
): string {
  if (/^-\d/.test(typed)) {
    return `unknown option ${typed}: write -- before arguments that begin with a dash`;
  }
  if (typed === "--consistency" && options.includes("serializable")) {
    return `unknown option ${typed}: reads are linearizable unless --serializable is given`;
  }
  const word = typed.replace(/^-+/, "");
  if (KUBECTL_OPTIONS.some((option) => option === word || typed === `-${OPTIONS[option].short}`)) {
    return `${name} does not connect to Kubernetes, so it has no option ${typed}`;
  }
  const [owner, anotherOwner] = commands.filter((spec) =>
    spec.options.some((option) => option === word),
  );
  if (owner !== undefined && anotherOwner === undefined) {
    return `unknown option ${typed}: it belongs to ${owner.name}`;
  }
  const other = Object.hasOwn(ETCDCTL_OPTIONS, typed) ? ETCDCTL_OPTIONS[typed] : undefined;
  const meant = other !== undefined && options.includes(other) ? other : closestWord(word, options);
  return `unknown option ${typed}${meant === null ? "" : `: did you mean --${meant}?`}`;
}
