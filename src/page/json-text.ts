const INDENT = "  ";
/** Matches one JSON token: a string, a punctuation character, or a literal such as a number. */
const TOKENS = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g;

/**
 * Pretty-prints a JSON object or array, and returns null for any other text. Only white space is
 * changed, because parsing and serializing would round large numbers and drop duplicate names.
 */
export function formatJson(text: string): string | null {
  if (!/^\s*[{[]/.test(text) || !isJson(text)) {
    return null;
  }
  let depth = 0;
  let before = "";
  let formatted = "";
  const newLine = (): string => `\n${INDENT.repeat(depth)}`;
  for (const [token] of text.matchAll(TOKENS)) {
    const closes = token === "}" || token === "]";
    const isEmpty = closes && (before === "{" || before === "[");
    depth -= closes ? 1 : 0;
    if (closes ? !isEmpty : before === "{" || before === "[" || before === ",") {
      formatted += newLine();
    }
    formatted += token === ":" ? ": " : token;
    depth += token === "{" || token === "[" ? 1 : 0;
    before = token;
  }
  return formatted;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
