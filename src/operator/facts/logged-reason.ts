import { oneLine } from "../../utils/one-line.ts";
import { type JsonRecord, isRecord, textAt } from "../../utils/json.ts";

/**
 * The maximum length of a crash reason taken from a pod's log. A longer one would hide the rest of
 * the message of the status condition that quotes it.
 */
const REASON_LENGTH_MAX = 500;
/**
 * Matches the line in which Node.js and most other programs print the error that ends them.
 * Indented lines do not match, because they belong to another error, such as the cause.
 */
const ERROR_LINE = /^(?:Uncaught )?\S*(?:error|fatal)\b[^:]*: ./i;
/** Matches the lines in which this project's programs report an invalid command line. */
const PROGRAM_LINE = /^raft[-\w]*: ./;

type Line =
  /**
   * A JSON log record from one of this project's programs that does not say why the process ended.
   */
  | { readonly kind: "record" }
  | { readonly kind: "reason"; readonly text: string }
  | { readonly kind: "wrongCommand"; readonly text: string }
  | { readonly kind: "printed"; readonly text: string };

/**
 * Finds out why a process ended, from the tail of its log or from its termination message. Returns
 * the last error in the text or, if there is none, everything that was printed. Returns null if
 * nothing was printed.
 */
export function loggedReason(log: string): string | null {
  const lines = log.split("\n").filter((line) => line.trim() !== "");
  // The tail of a log may begin in the middle of a JSON record.
  const isCut = lines.length > 1 && lines[0]?.startsWith("{") === false && lines[0].endsWith('"}');
  const found = (isCut ? lines.slice(1) : lines).map(read);
  const reason = lastReason(found) ?? everythingPrinted(found);
  return oneLine(reason, REASON_LENGTH_MAX) || null;
}

function lastReason(lines: readonly Line[]): string | null {
  const last = lines.findLastIndex(({ kind }) => kind === "reason" || kind === "wrongCommand");
  const line = lines[last];
  if (line?.kind !== "wrongCommand") {
    return line?.kind === "reason" ? line.text : null;
  }
  // The process ended because of an invalid command line. It prints one line for each invalid
  // option, so the reason includes all such lines directly before the last one.
  const first = lines.slice(0, last).findLastIndex(({ kind }) => kind !== "wrongCommand") + 1;
  return textOf(lines.slice(first, last + 1));
}

/**
 * Joins all log lines of an ended process that are not JSON records, as the reason why it ended. If
 * that text is too long, only the last line is returned, because it says more than the beginning.
 */
function everythingPrinted(lines: readonly Line[]): string {
  const printed = lines.filter(({ kind }) => kind === "printed");
  const text = textOf(printed);
  return text.length <= REASON_LENGTH_MAX ? text : textOf(printed.slice(-1));
}

function textOf(lines: readonly Line[]): string {
  return lines.flatMap((line) => ("text" in line ? [line.text] : [])).join(" ");
}

function read(line: string): Line {
  const record = parseRecord(line);
  if (record !== null) {
    const text = textAt(record, "sentence") ?? loggedError(record) ?? "";
    return text === "" ? { kind: "record" } : { kind: "reason", text };
  }
  if (ERROR_LINE.test(line)) {
    return { kind: "reason", text: line };
  }
  return { kind: PROGRAM_LINE.test(line) ? "wrongCommand" : "printed", text: line };
}

function loggedError(record: JsonRecord): string | null {
  const isError = ["error", "fatal"].includes(textAt(record, "level") ?? "");
  return isError ? textAt(record, "err", "message") : null;
}

/**
 * Parses a line as a JSON log record. Returns an empty record if the line was cut off, as happens
 * on a full disk, and null if it is not a record.
 */
function parseRecord(line: string): JsonRecord | null {
  if (!line.startsWith("{")) {
    return null;
  }
  try {
    const value: unknown = JSON.parse(line);
    return isRecord(value) ? value : null;
  } catch (error) {
    if (error instanceof SyntaxError) {
      return line.startsWith('{"') ? {} : null;
    }
    throw error;
  }
}
