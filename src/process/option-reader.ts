import { parseArgs } from "node:util";
import { closestWord } from "../utils/closest-word.ts";
import { type CrashPoint, parseCrashPoint } from "../utils/crash-point.ts";
import { type HostPort, parseHostPort } from "../utils/host-port.ts";

/**
 * One option, as the help text shows it. `default` is null if the option is required, and "" if
 * leaving it out has a meaning of its own.
 */
export interface OptionSpec {
  readonly placeholder: string;
  readonly default: string | null;
  readonly repeatable?: true;
  readonly help: string;
}

interface GivenValue {
  readonly text: string;
  /** Where the value came from, for messages: the option or the environment variable. */
  readonly source: string;
}

/** The environment variable of an option: `--data-dir` becomes `RAFT_DATA_DIR`. */
export function environmentName(option: string): string {
  return `RAFT_${option.toUpperCase().replaceAll("-", "_")}`;
}

/**
 * Reads a command line and an environment according to a table of specs. It never throws: every
 * wrong value adds a sentence to `problems` and returns a harmless placeholder, so that one run
 * reports all of them. An option on the command line overrides its environment variable.
 */
export class OptionReader {
  readonly problems: string[] = [];
  readonly #specs: Readonly<Record<string, OptionSpec>>;
  readonly #given = new Map<string, GivenValue[]>();
  readonly #flags = new Set<string>();
  readonly #flagNames: readonly string[];
  readonly #crashAt: string | undefined;

  constructor(
    options: {
      readonly specs: Readonly<Record<string, OptionSpec>>;
      readonly flags: readonly string[];
    },
    input: {
      readonly args: readonly string[];
      readonly environment: Readonly<Record<string, string | undefined>>;
    },
  ) {
    this.#specs = options.specs;
    this.#flagNames = options.flags;
    this.#crashAt = input.environment["RAFT_CRASH_AT"];
    this.#readArguments(options.flags, input.args);
    for (const name of Object.keys(options.specs)) {
      const variable = environmentName(name);
      const text = input.environment[variable];
      if (!this.#given.has(name) && text !== undefined && text !== "") {
        this.#given.set(name, [{ text, source: variable }]);
      }
    }
  }

  flag(name: string): boolean {
    return this.#flags.has(name);
  }

  /**
   * Returns an option's value, or null if it is missing and has no default. A missing option is
   * added to `problems` only if it is `required`.
   */
  text(name: string, { required }: { readonly required: boolean }): string | null {
    const value = this.#value(name);
    if (value === null && required) {
      this.problems.push(
        `--${name} is missing: give --${name}=${this.#spec(name).placeholder} or ${environmentName(name)}`,
      );
    }
    return value?.text ?? null;
  }

  /** All values of a repeatable option; the environment can hold only one. */
  all(name: string): readonly { readonly text: string; readonly source: string }[] {
    return this.#given.get(name) ?? [];
  }

  integer(name: string, { min, max }: { readonly min: number; readonly max: number }): number {
    const value = this.#value(name);
    const found = value === null ? Number.NaN : Number(value.text);
    if (value === null || !/^\d+$/.test(value.text) || found < min || found > max) {
      this.#addProblem(name, value, `an integer from ${min} to ${max}`);
      return min;
    }
    return found;
  }

  /** Like `integer`, but also accepts 0, which has a special meaning such as "no limit". */
  integerOrZero(name: string, range: { readonly min: number; readonly max: number }): number {
    const value = this.#value(name);
    const found = value === null ? Number.NaN : Number(value.text);
    const isAllowed = found === 0 || (found >= range.min && found <= range.max);
    if (value === null || !/^\d+$/.test(value.text) || !isAllowed) {
      this.#addProblem(name, value, `0 or an integer from ${range.min} to ${range.max}`);
      return 0;
    }
    return found;
  }

  choice<T extends string>(name: string, allowed: readonly [T, ...T[]]): T {
    const value = this.#value(name);
    const found = allowed.find((candidate) => candidate === value?.text);
    if (found === undefined) {
      this.#addProblem(name, value, `one of ${allowed.join(", ")}`);
    }
    return found ?? allowed[0];
  }

  hostPort(name: string, { portMin }: { readonly portMin: 0 | 1 }): HostPort {
    const value = this.#value(name);
    const found = value === null ? null : parseHostPort(value.text);
    if (found === null || found.port < portMin) {
      this.#addProblem(
        name,
        value,
        `host:port or [IPv6 address]:port with a port from ${portMin} to 65535`,
      );
    }
    return found ?? { host: "::", port: 0 };
  }

  /**
   * Returns the point in the code at which a test wants the process killed, as RAFT_CRASH_AT names
   * it, or null if the variable is not set.
   */
  crashPoint(names: readonly string[]): CrashPoint | null {
    const parsed = parseCrashPoint(this.#crashAt, names);
    if (parsed.kind === "invalid") {
      this.problems.push(parsed.problem);
      return null;
    }
    return parsed.point;
  }

  #value(name: string): GivenValue | null {
    const fallback = this.#spec(name).default;
    return (
      this.#given.get(name)?.at(-1) ??
      (fallback === null || fallback === "" ? null : { text: fallback, source: `--${name}` })
    );
  }

  #addProblem(name: string, value: GivenValue | null, allowed: string): void {
    this.problems.push(
      value === null
        ? `--${name} is missing: ${allowed} is needed`
        : `${value.source} must be ${allowed}, found ${JSON.stringify(value.text)}`,
    );
  }

  #spec(name: string): OptionSpec {
    return this.#specs[name] ?? { placeholder: "VALUE", default: null, help: "" };
  }

  #readArguments(flags: readonly string[], args: readonly string[]): void {
    // Parsing is not strict, because parseArgs would throw at the first wrong option, and all wrong
    // options should be reported.
    const { tokens } = parseArgs({
      args: [...args],
      options: {
        ...Object.fromEntries(
          Object.keys(this.#specs).map((name) => [name, { type: "string" as const }]),
        ),
        ...Object.fromEntries(flags.map((name) => [name, { type: "boolean" as const }])),
      },
      strict: false,
      allowPositionals: true,
      tokens: true,
    });
    for (const token of tokens) {
      if (token.kind === "positional") {
        this.problems.push(
          `unexpected argument ${JSON.stringify(token.value)}: this program takes options only, see --help`,
        );
      } else if (token.kind === "option" && flags.includes(token.name)) {
        this.#readFlag(token.name, token.rawName, token.value);
      } else if (token.kind === "option") {
        this.#readOption(token.name, token.rawName, token.value, token.inlineValue ?? false);
      }
    }
  }

  #readFlag(name: string, rawName: string, value: string | undefined): void {
    if (value !== undefined) {
      this.problems.push(`${rawName} takes no value, found ${JSON.stringify(value)}`);
    }
    this.#flags.add(name);
  }

  #readOption(name: string, rawName: string, value: string | undefined, inline: boolean): void {
    const spec = Object.hasOwn(this.#specs, name) ? this.#spec(name) : null;
    if (spec === null) {
      const names = [...Object.keys(this.#specs), ...this.#flagNames];
      const meant = closestWord(name, names);
      this.problems.push(
        `${rawName} is not an option of this program: ${meant === null ? "" : `did you mean --${meant}? `}see --help`,
      );
      return;
    }
    if (value === undefined || value === "" || (!inline && value.startsWith("--"))) {
      const found = value === undefined ? "nothing" : JSON.stringify(value);
      this.problems.push(`${rawName} needs a value (${spec.placeholder}), found ${found}`);
      return;
    }
    const given = this.#given.get(name) ?? [];
    if (given.length > 0 && spec.repeatable !== true) {
      this.problems.push(`${rawName} is given more than once: once is allowed`);
    }
    this.#given.set(name, [...given, { text: value, source: `--${name}` }]);
  }
}
