import { Composer, Lexer, LineCounter, Parser } from "yaml";
import type { CST, ScalarTag, Tags } from "yaml";
import { Converter } from "./convert.ts";
import type { SourceValue } from "./convert.ts";
import { YamlError } from "./source-text.ts";
import { explain, quote } from "./syntax-error.ts";

/** One document of a file, as JSON. */
export interface YamlDocument {
  readonly value: unknown;
  /**
   * The line and source text of each value by its path, such as `spec.raft.tickMs` or
   * `items[0].kind`. The path of the whole document is empty.
   */
  readonly sources: ReadonlyMap<string, SourceValue>;
}

/**
 * The limit for nesting in a YAML document. Much deeper nesting would exhaust the call stack, which
 * can end the process instead of throwing.
 */
const NESTING_MAX = 300;

/**
 * The rule that recognizes floating-point numbers in YAML. It replaces the YAML library's rules,
 * which also match names such as `e3`.
 */
const FLOAT: ScalarTag = {
  tag: "tag:yaml.org,2002:float",
  default: true,
  test: /^[-+]?(\.\d[\d_]*|\d[\d_]*(\.[\d_]*)?)([eE][-+]?\d+)?$/,
  resolve: (text) => {
    const value = Number(text.replaceAll("_", ""));
    return Number.isFinite(value) ? value : text;
  },
};

/**
 * Reads the documents of a manifest as kubectl does; documents without content are left out.
 *
 * @throws YamlError for the first problem.
 */
export function readDocuments(text: string): readonly YamlDocument[] {
  // Refuse YAML directives, and content on the line of a `---`, as kubectl does.
  const odd = /^(?:%|---[^\S\n]*[^\s#]).*/m.exec(text);
  if (odd !== null) {
    throw new YamlError(
      `${quote(odd[0])} is not supported: write only --- between documents`,
      text.slice(0, odd.index).split("\n").length,
    );
  }
  // Insert `---` between consecutive JSON documents, which programs print without a separator.
  const separated = text.replaceAll(/^\{(?<=\}\s*\{)/gm, "--- {");
  const lineCounter = new LineCounter();
  const lineOf = (offset: number): number => lineCounter.linePos(offset).line;
  const composer = new Composer({
    version: "1.1",
    customTags: kubectlTags,
    strict: false,
    uniqueKeys: false,
  });
  return [...composer.compose(tokensOf(separated, lineCounter))].flatMap((document) => {
    const [error] = document.errors;
    if (error !== undefined) {
      const [message, offset] = explain(error, { text: separated, document });
      throw new YamlError(message, lineOf(offset), { cause: error });
    }
    const converter = new Converter(lineOf);
    const value = converter.read(document.contents, "");
    return value === null ? [] : [{ value, sources: converter.sources }];
  });
}

/**
 * Returns the scalar types that kubectl recognizes: those of YAML 1.1, but without times, since
 * kubectl reads `1:30` and `2001-01-01` as strings.
 */
function kubectlTags(tags: Tags): Tags {
  const isKept = (tag: Tags[number]): boolean =>
    typeof tag === "string" ||
    !(/float|timestamp/.test(tag.tag) || ("format" in tag && tag.format === "TIME"));
  // "intOct" adds octal numbers in the form of YAML 1.2, such as `0o17`.
  return [...tags.filter(isKept), "intOct", FLOAT];
}

function* tokensOf(text: string, lineCounter: LineCounter): Generator<CST.Token> {
  const parser = new Parser(lineCounter.addNewLine);
  lineCounter.addNewLine(0);
  for (const lexeme of new Lexer().lex(text)) {
    yield* parser.next(lexeme);
    if (parser.stack.length > NESTING_MAX) {
      throw new YamlError("nests too deeply to be read", lineCounter.linePos(parser.offset).line);
    }
  }
  yield* parser.end();
}
