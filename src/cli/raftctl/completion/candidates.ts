import { optionHelp } from "../shell/command-help.ts";
import { splitLeadingOptions } from "../shell/command-line.ts";
import { type ArgumentKind, type CommandSpec, findCommand } from "../shell/command-spec.ts";
import { findOption, type OptionName, OPTIONS, takesValue } from "../shell/options.ts";

export interface Candidate {
  readonly word: string;
  readonly description?: string;
}

/** What can stand in the place of a word that is being typed. */
export type Candidates =
  | { readonly kind: "words"; readonly words: readonly Candidate[] }
  | { readonly kind: "paths" }
  /** The names of the clusters that this command finds with the options that were typed. */
  | {
      readonly kind: "clusters";
      readonly spec: CommandSpec;
      readonly options: ReadonlyMap<OptionName, string>;
    };

const PATH_PLACEHOLDERS: ReadonlySet<string> = new Set(["FILE", "DIR", "PATH", "MODULE"]);
const NOTHING: Candidates = { kind: "words", words: [] };

/**
 * Returns what can follow the words `before` on a command line, where `current` has been typed so
 * far. The caller keeps those candidates that begin with `typed`.
 */
export function findCandidates(
  line: { readonly before: readonly string[]; readonly current: string },
  commands: readonly CommandSpec[],
): Candidates & { readonly typed: string } {
  const { before, current } = line;
  const [, option, value] = /^(-[\w-]+)=(.*)$/.exec(current) ?? [];
  if (option !== undefined && value !== undefined) {
    return findCandidates({ before: [...before, option], current: value }, commands);
  }
  return { ...candidatesOf(line, commands), typed: current };
}

function candidatesOf(
  { before, current }: { readonly before: readonly string[]; readonly current: string },
  commands: readonly CommandSpec[],
): Candidates {
  const { leading, rest } = splitLeadingOptions(before, commands);
  const isHelp = rest[0] === "help";
  const words = isHelp ? rest.slice(1) : rest;
  const found = findCommand(words, commands);
  if (found === null) {
    const last = findOption(
      before.at(-1) ?? "",
      commands.flatMap(({ options }) => options),
    );
    return last !== undefined && takesValue(last)
      ? fromKind(kindOfValue(last), { spec: commands[0], options: new Map() })
      : { kind: "words", words: commandWords(words, commands) };
  }
  if (isHelp) {
    return NOTHING;
  }
  const { spec } = found;
  const { options, argumentCount, awaited, mayBeOption } = scan([...leading, ...found.rest], spec);
  if (awaited !== null) {
    return fromKind(kindOfValue(awaited), { spec, options });
  }
  if (mayBeOption && current.startsWith("-")) {
    const own = spec.options.map((name) => ({
      word: `--${name}`,
      description: optionHelp(spec, name),
    }));
    return { kind: "words", words: [...own, { word: "--help", description: "show the help" }] };
  }
  return fromKind(spec.arguments.kinds[argumentCount] ?? "text", { spec, options });
}

/** Returns the words with which the name of a command can continue after `words`. */
function commandWords(
  words: readonly string[],
  commands: readonly CommandSpec[],
): readonly Candidate[] {
  const found = new Map<string, string>();
  for (const { name, alias, summary } of commands) {
    for (const parts of [name.split(" "), ...(alias === undefined ? [] : [[alias]])]) {
      const [next, ...later] = parts.slice(words.length);
      if (next !== undefined && words.every((word, at) => parts[at] === word)) {
        const earlier = found.has(next) ? `${found.get(next)}, ` : "";
        found.set(next, later.length === 0 ? summary : `${earlier}${later.join(" ")}`);
      }
    }
  }
  return [...found].map(([word, description]) => ({ word, description }));
}

/** Reads an unfinished command line, which the parser would refuse. */
function scan(
  words: readonly string[],
  spec: CommandSpec,
): {
  readonly options: ReadonlyMap<OptionName, string>;
  readonly argumentCount: number;
  /** The option whose value comes next. */
  readonly awaited: OptionName | null;
  readonly mayBeOption: boolean;
} {
  const options = new Map<OptionName, string>();
  let argumentCount = 0;
  let awaited: OptionName | null = null;
  let mayBeOption = true;
  for (const word of words) {
    if (awaited !== null) {
      options.set(awaited, word);
      awaited = null;
    } else if (mayBeOption && word === "--") {
      mayBeOption = false;
    } else if (mayBeOption && /^-./.test(word)) {
      const [typed = "", ...value] = word.split("=");
      const option = findOption(typed, spec.options);
      if (option !== undefined) {
        options.set(option, value.join("="));
        awaited = takesValue(option) && value.length === 0 ? option : null;
      }
    } else {
      argumentCount += 1;
    }
  }
  return { options, argumentCount, awaited, mayBeOption };
}

function kindOfValue(option: OptionName): ArgumentKind {
  const { placeholder = "", choices } = OPTIONS[option];
  const isPath = PATH_PLACEHOLDERS.has(placeholder);
  return choices ?? (option === "cluster" ? "cluster" : isPath ? "path" : "text");
}

function fromKind(
  kind: ArgumentKind,
  { spec, options }: { spec: CommandSpec | undefined; options: ReadonlyMap<OptionName, string> },
): Candidates {
  if (kind === "cluster") {
    return spec === undefined ? NOTHING : { kind: "clusters", spec, options };
  }
  if (kind === "path") {
    return { kind: "paths" };
  }
  return kind === "text" ? NOTHING : { kind: "words", words: kind.map((word) => ({ word })) };
}
