/** Beside a term, a description needs at least this many columns. Otherwise it goes below. */
const DESCRIPTION_COLUMNS_MIN = 32;
const INDENT = "  ";
const GUTTER = "  ";
/** The indentation of a description that stands below its term. */
const BELOW = " ".repeat(8);

/** Breaks a text into lines of at most `width` columns. A longer word gets a line of its own. */
export function wrapText(text: string, width: number): readonly string[] {
  return fillLines(text.match(/\S+/g) ?? [], width);
}

/**
 * Breaks a command line with backslashes, so that it can still be pasted into a shell. Quoted text
 * is not broken, and an option stays with its value if both fit into a line.
 */
export function wrapCommand(line: string, width: number): readonly string[] {
  if (line.length <= width) {
    return [line];
  }
  const room = width - INDENT.length - " \\".length;
  const words = (line.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).reduce<string[]>((before, word) => {
    const last = before.at(-1) ?? "";
    const isValue = /^--\S+$/.test(last) && !word.startsWith("-");
    return isValue && last.length + word.length < room
      ? [...before.slice(0, -1), `${last} ${word}`]
      : [...before, word];
  }, []);
  return fillLines(words, room).map(
    (part, at, { length }) => `${at === 0 ? "" : INDENT}${part}${at === length - 1 ? "" : " \\"}`,
  );
}

/**
 * Formats terms with their descriptions in two columns. By default, the first column is as wide as
 * the longest term. A term that is wider gets its description on the next line.
 */
export function definitions(
  rows: readonly (readonly [term: string, description: string])[],
  layout: { readonly width: number; readonly termWidth?: number },
): readonly string[] {
  const { width, termWidth = Math.max(...rows.map(([term]) => term.length)) } = layout;
  const beside = " ".repeat(INDENT.length + termWidth + GUTTER.length);
  const hasColumns = width - beside.length >= DESCRIPTION_COLUMNS_MIN;
  const margin = hasColumns ? beside : BELOW;
  return rows.flatMap(([term, description]) => {
    const [first = "", ...rest] = wrapText(description, width - margin.length);
    const head =
      hasColumns && term.length <= termWidth
        ? [`${INDENT}${term.padEnd(termWidth)}${GUTTER}${first}`]
        : [`${INDENT}${term}`, `${margin}${first}`];
    return [...head, ...rest.map((part) => `${margin}${part}`)];
  });
}

function fillLines(words: readonly string[], width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + word.length < width) {
      lines[lines.length - 1] = `${last} ${word}`;
    } else {
      lines.push(word);
    }
  }
  return lines;
}
