import { resolve } from "node:path";
import { type HostPort, parseHostPort } from "../utils/host-port.ts";

// A program declares its options in one function, which builds its record of options from calls
// of `DeclareOption`. `OptionReader` runs that function to parse a command line, and `specsOf`
// runs it to list the options. The type of the record is inferred.

/**
 * One option, as the help text shows it. `default` is null if the option is required, and "" if
 * leaving it out has a meaning of its own.
 */
export interface OptionSpec {
  readonly placeholder: string;
  readonly default: string | null;
  readonly repeatable?: true;
  /** Set if the option has no effect with a custom state machine. */
  readonly isForKeys?: true;
  readonly help: string;
}

export interface GivenValue {
  readonly text: string;
  /** Where the value came from, for messages: the option or the environment variable. */
  readonly source: string;
}

/** What a parser gets. After it has reported a problem, it returns any harmless value. */
export interface GivenOption {
  readonly name: string;
  /** The last value, or else the default. It is null if there is neither. */
  readonly text: string | null;
  /** All values of a repeatable option; the environment can have only one. */
  readonly all: readonly GivenValue[];
  readonly problem: (sentence: string) => void;
  /** Reports that `text` is not what is `allowed`, such as "an integer from 1 to 9". */
  readonly refuse: (allowed: string) => void;
}

export type Parser<Value> = (given: GivenOption) => Value;

interface OptionRow<Value> extends OptionSpec {
  readonly name: string;
  readonly parse: Parser<Value>;
}

export type DeclareOption = <Value>(row: OptionRow<Value>) => Value;

/** The environment variable of an option: `--data-dir` becomes `RAFT_DATA_DIR`. */
export function environmentName(option: string): string {
  return `RAFT_${option.toUpperCase().replaceAll("-", "_")}`;
}

/** Lists the options that a function declares, in its order. */
export function specsOf(
  declare: (option: DeclareOption) => unknown,
): Readonly<Record<string, OptionSpec>> {
  const specs: Record<string, OptionSpec> = {};
  declare((row) => {
    specs[row.name] = row;
    return parseOption(row, [], []);
  });
  return specs;
}

export function parseOption<Value>(
  row: OptionRow<Value>,
  all: readonly GivenValue[],
  problems: string[],
): Value {
  const { name, placeholder } = row;
  const { text, source } = all.at(-1) ?? { text: row.default || null, source: `--${name}` };
  if (text === null && row.default === null) {
    problems.push(
      `--${name} is missing: give --${name}=${placeholder} or ${environmentName(name)}`,
    );
  }
  return row.parse({
    name,
    text,
    all,
    problem: (sentence) => problems.push(sentence),
    refuse: (allowed) =>
      problems.push(`${source} must be ${allowed}, found ${JSON.stringify(text)}`),
  });
}

/** Returns null if the option is left out. */
export function optional<Value>(parse: Parser<Value>): Parser<Value | null> {
  return (given) => (given.text === null ? null : parse(given));
}

export const anyText: Parser<string> = ({ text }) => text ?? "";

export const absolutePath: Parser<string> = ({ text }) => resolve(text ?? ".");

interface Range {
  readonly min: number;
  readonly max: number;
  /** The option also accepts 0, which then has a special meaning such as "no limit". */
  readonly orZero?: true;
  /** The value is multiplied by this, for example from seconds to milliseconds. */
  readonly unit?: number;
}

export function integer({ min, max, orZero, unit = 1 }: Range): Parser<number> {
  return ({ text, refuse }) => {
    const found = /^\d+$/.test(text ?? "") ? Number(text) : Number.NaN;
    if ((found >= min && found <= max) || (orZero && found === 0)) {
      return found * unit;
    }
    refuse(`${orZero ? "0 or " : ""}an integer from ${min} to ${max}`);
    return orZero ? 0 : min * unit;
  };
}

export function oneOf<const Word extends string>(
  ...allowed: readonly [Word, ...Word[]]
): Parser<Word> {
  return ({ text, refuse }) => {
    const found = allowed.find((word) => word === text);
    if (found === undefined) {
      refuse(`one of ${allowed.join(", ")}`);
    }
    return found ?? allowed[0];
  };
}

export const trueOrFalse: Parser<boolean> = (given) => oneOf("true", "false")(given) === "true";

export function hostPort({ portMin }: { readonly portMin: 0 | 1 }): Parser<HostPort> {
  return ({ text, refuse }) => {
    const found = text === null ? null : parseHostPort(text);
    if (found === null || found.port < portMin) {
      refuse(`host:port or [IPv6 address]:port with a port from ${portMin} to 65535`);
    }
    return found ?? { host: "::", port: 0 };
  };
}
