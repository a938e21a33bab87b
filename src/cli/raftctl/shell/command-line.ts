import { parseArgs } from "node:util";
import { parseDuration } from "../../../utils/duration.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "./cli-error.ts";
import type { HelpTopic } from "./command-help.ts";
import {
  type CommandSpec,
  commandsIn,
  findCommand,
  type Program,
  TIMEOUT_SECONDS_DEFAULT,
} from "./command-spec.ts";
import {
  findOption,
  type IntegerRange,
  type OptionName,
  OPTIONS,
  type RangedOption,
  rangeOf,
  takesValue,
} from "./options.ts";
import { seeHelp, unknownCommand } from "./unknown-command.ts";
import { missingCommand, unknownOption } from "./unknown-option.ts";

/** A command with the arguments and options that the user gave. */
export interface Command<Spec extends CommandSpec = CommandSpec> {
  readonly name: string;
  readonly spec: Spec;
  readonly arguments: readonly string[];
  readonly flags: ReadonlySet<OptionName>;
  readonly values: ReadonlyMap<OptionName, string>;
}

export type CommandLine<Spec extends CommandSpec> =
  | { readonly kind: "help"; readonly topic: HelpTopic }
  | { readonly kind: "version"; readonly isJson: boolean }
  | { readonly kind: "command"; readonly command: Command<Spec> };

/** @throws CliError with a sentence for each invalid argument. */
export function parseCommandLine<Spec extends CommandSpec>(
  args: readonly string[],
  program: Program<Spec>,
): CommandLine<Spec> {
  const { leading, rest: words } = splitLeadingOptions(args, program.commands);
  if (args.length === 0 || words[0] === "help" || leading.some((option) => HELP.has(option))) {
    const about = words.filter((word) => !HELP.has(word));
    return { kind: "help", topic: helpOn(about, program) };
  }
  if (words[0] === "--version" || words[0] === "version") {
    return {
      kind: "version",
      isJson: /(^| )(--json|(-o|--output)[ =]?json)( |$)/.test(args.join(" ")),
    };
  }
  const found = findCommand(words, program.commands);
  if (found === null) {
    const [group, next = ""] = words;
    if (group !== undefined && isGroup(group, program) && HELP.has(next)) {
      return { kind: "help", topic: { kind: "group", group } };
    }
    throw usage(
      group === undefined ? missingCommand(leading, program) : unknownCommand(words, program),
    );
  }
  const { spec, rest } = found;
  const { values, positionals } = parseOptions([...leading, ...rest], spec, program);
  if (values["help"] === true) {
    return { kind: "help", topic: { kind: "command", spec } };
  }
  const command: Command<Spec> = {
    name: spec.name,
    spec,
    arguments: positionals,
    flags: new Set(spec.options.filter((option) => values[option] === true)),
    values: new Map(
      spec.options.flatMap((option) => {
        const value = values[option];
        const text = Array.isArray(value) ? value.join(",") : value;
        return typeof text === "string" ? [[option, text] as const] : [];
      }),
    ),
  };
  checkArguments(command, program);
  return { kind: "command", command: withJsonOutput(withNamedCluster(command)) };
}

const HELP: ReadonlySet<string> = new Set(["help", "--help", "-h"]);

/** Splits off options before the command, as in `--endpoints=HOST:PORT get KEY`. */
export function splitLeadingOptions(
  args: readonly string[],
  commands: readonly CommandSpec[],
): { readonly leading: readonly string[]; readonly rest: readonly string[] } {
  const known = commands.flatMap(({ options }) => options);
  let at = 0;
  while (args[at]?.startsWith("-") === true && args[at] !== "--version") {
    const option = findOption(args[at] ?? "", known);
    at += option !== undefined && takesValue(option) ? 2 : 1;
  }
  return { leading: args.slice(0, at), rest: args.slice(at) };
}

function isGroup(word: string, { commands }: Program): boolean {
  return commandsIn(commands, word).length > 0;
}

/**
 * Returns the topic that the words after `help` name: none for the whole program, a group such as
 * `kv`, or a command such as `kv put`.
 */
function helpOn(words: readonly string[], program: Program): HelpTopic {
  const [group] = words;
  const found = findCommand(words, program.commands);
  if (found !== null) {
    return { kind: "command", spec: found.spec };
  }
  if (group !== undefined && !isGroup(group, program)) {
    throw usage(unknownCommand(words, program));
  }
  return group === undefined ? { kind: "program" } : { kind: "group", group };
}

function checkArguments({ spec, values, arguments: given }: Command, program: Program): void {
  const { min, kinds } = spec.arguments;
  const count = given.length;
  const isNamedByOption = kinds[count] === "cluster" && values.has("cluster");
  if (count + (isNamedByOption ? 1 : 0) >= min && count <= kinds.length) {
    return;
  }
  const isSurplus = count > kinds.length;
  const takesOption = spec.options.includes("cluster") && !kinds.includes("cluster");
  const hint =
    isSurplus && spec.name === "kv put"
      ? ": write a value with spaces in quotes"
      : isSurplus && takesOption
        ? ": name a cluster with --cluster"
        : "";
  throw usage(
    `${program.invocation} ${spec.name} takes ${spec.usage === "" ? "no argument" : spec.usage}, found ${count} argument${count === 1 ? "" : "s"}${hint}`,
  );
}

/** Turns the argument that names a cluster into the value of `--cluster`. @throws CliError */
function withNamedCluster<Spec extends CommandSpec>(command: Command<Spec>): Command<Spec> {
  const at = command.spec.arguments.kinds.indexOf("cluster");
  const name = command.arguments[at];
  if (name === undefined) {
    return command;
  }
  if ((command.values.get("cluster") ?? name) !== name || command.values.has("admin-endpoint")) {
    throw usage("NAME cannot be combined with --cluster or --admin-endpoint: give one of them");
  }
  return { ...withValue(command, "cluster", name), arguments: command.arguments.toSpliced(at, 1) };
}

/** Turns kubectl's `-o json` into `--json`. @throws CliError for any other format. */
function withJsonOutput<Spec extends CommandSpec>(command: Command<Spec>): Command<Spec> {
  const format = command.values.get("output");
  if (format !== undefined && format !== "json") {
    throw usage(
      `--output must be json, found ${JSON.stringify(format)}: without the option, the result is text`,
    );
  }
  return format === undefined
    ? command
    : { ...command, flags: new Set([...command.flags, "json"]) };
}

/** Reads an integer option within the range of its row. @throws CliError */
export function integerOption(command: Command, option: RangedOption): number {
  return integerIn(command, option, rangeOf(option));
}

/** Reads an integer option whose range depends on the command. @throws CliError */
export function integerIn(command: Command, option: OptionName, range: IntegerRange): number {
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

/**
 * Reads an option that is a number of seconds, or a duration such as `5s` or `1m30s`, which is
 * rounded up to whole seconds. @throws CliError
 */
export function secondsOption(
  command: Command,
  option: OptionName,
  range: { readonly max: number; readonly otherwise: number },
): number {
  const text = command.values.get(option);
  if (text === undefined) {
    return range.otherwise;
  }
  const seconds = Math.ceil((parseDuration(/^\d+$/.test(text) ? `${text}s` : text) ?? 0) / 1000);
  if (seconds < 1 || seconds > range.max) {
    throw usage(
      `--${option} must be from 1 to ${range.max} seconds, written like 30, 30s or 1m, found ${JSON.stringify(text)}`,
    );
  }
  return seconds;
}

/** Returns the value of `--timeout`, or the command's default. @throws CliError */
export function timeoutSeconds(command: Command): number {
  const otherwise = command.spec.timeoutSeconds ?? TIMEOUT_SECONDS_DEFAULT;
  return secondsOption(command, "timeout", { max: 3600, otherwise });
}

export function withValue<Spec extends CommandSpec>(
  command: Command<Spec>,
  option: OptionName,
  value: string,
): Command<Spec> {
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
      const { short, isList: multiple = false } = OPTIONS[option];
      const type = takesValue(option) ? ("string" as const) : ("boolean" as const);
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
      const help = `${program.invocation} ${spec.name}`;
      throw new CliError(seeHelp(message, help), EXIT_CODE.usage, { cause: error });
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
  const needsValue = (arg: string | undefined): boolean =>
    options.some((option) => arg === `--${option}` && takesValue(option));
  const joined: string[] = [];
  for (const arg of args) {
    const isValue = /^-\.?\d/.test(arg) && needsValue(joined.at(-1)) && !joined.includes("--");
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
