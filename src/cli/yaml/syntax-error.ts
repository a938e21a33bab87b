import { isCollection, isScalar, visit } from "yaml";
import type { Document, YAMLError } from "yaml";

export const NO_BREAK_SPACE =
  "holds a no-break space (U+00A0), as text copied from a page has: write ordinary spaces";

/**
 * Explains frequent YAML mistakes in plain words, because the parser's messages describe its
 * grammar. Also returns the offset of the mistake.
 */
export function explain(
  error: YAMLError,
  { text, document }: { readonly text: string; readonly document: Document.Parsed },
): readonly [message: string, offset: number] {
  // The YAML parser counts the comments above a field as part of the field, so its error position
  // may point at a comment. Skip such comments to report the line with the mistake.
  const comments = /^(?:\s*#.*\n)+\s*/.exec(text.slice(error.pos[0]))?.[0] ?? "";
  const offset = error.pos[0] + comments.length;
  if (/closing .quote|end with a/.test(error.message)) {
    return [
      "a quote or bracket is opened here and not closed, or the lines up to its end are not indented",
      lastOpened(document, offset, error.message.endsWith("quote")),
    ];
  }
  const start = text.lastIndexOf("\n", offset - 1) + 1;
  const [line = ""] = text.slice(start, start + 1000).split("\n", 1);
  return [explainLine(error, line.trim()), offset];
}

function explainLine({ code, message }: YAMLError, line: string): string {
  if (line.startsWith("```")) {
    return `${quote(line)} is Markdown around the manifest: delete the lines with \`\`\``;
  }
  if (line.includes("\u00A0")) {
    return NO_BREAK_SPACE;
  }
  if (code === "TAB_AS_INDENT") {
    return "is indented with a tab: use spaces";
  }
  if (code === "MULTILINE_IMPLICIT_KEY" || message.startsWith("Implicit map keys")) {
    return `${quote(line)} is not written as name: value${meantField(line)}`;
  }
  if (code === "BLOCK_AS_IMPLICIT_KEY") {
    return /:\s.*:(\s|$)/.test(line)
      ? `${quote(line)} has a second colon: write the value in quotes`
      : `${quote(line)} has a value, but the next line is indented further: indent both alike`;
  }
  return code === "BAD_INDENT"
    ? `${quote(line)} does not line up with the fields above it: indent both alike`
    : `${quote(line)} cannot be read as YAML: ${message}`;
}

/**
 * Returns a "did you mean" hint for a field that is written as `replicas 3` or `replicas:3`.
 * Returns an empty string for any other text.
 */
export function meantField(text: string): string {
  const [, name, value] = /^(?:- +)?([\w./-]+)(?:\s+|:)(\S.*)$/.exec(text) ?? [];
  return name === undefined ? "" : `: did you mean ${name}: ${value}?`;
}

/**
 * Finds where an unclosed quote (if `isQuote`) or bracket begins, for a YAML syntax error at
 * `offset`. Returns `offset` itself if there is none.
 */
function lastOpened(document: Document.Parsed, offset: number, isQuote: boolean): number {
  let opened = offset;
  visit(document, {
    Node: (_key, node) => {
      const [start = offset] = node.range ?? [];
      if (start < offset && (isQuote ? isScalar(node) : isCollection(node) && node.flow)) {
        opened = start;
      }
    },
  });
  return opened;
}

export function quote(text: string): string {
  return JSON.stringify(text.length > 60 ? `${text.slice(0, 57)}...` : text);
}
