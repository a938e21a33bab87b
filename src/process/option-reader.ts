import { parseArgs } from "node:util";
import { closestWord } from "../utils/closest-word.ts";
import { type CrashPoint, parseCrashPoint } from "../utils/crash-point.ts";
import {
  type DeclareOption,
  environmentName,
  type GivenValue,
  type OptionSpec,
  parseOption,
} from "./option-rows.ts";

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

  readonly option: DeclareOption = (row) =>
    parseOption(row, this.#given.get(row.name) ?? [], this.problems);

  /** Returns true if the option is given, and differs from its default. */
  isChanged(name: string): boolean {
    const text = this.#given.get(name)?.at(-1)?.text;
    return text !== undefined && text !== this.#specs[name]?.default;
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
    const spec = Object.hasOwn(this.#specs, name) ? this.#specs[name] : undefined;
    if (spec === undefined) {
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
