import { once } from "node:events";
import { fstatSync } from "node:fs";
import { createInterface } from "node:readline/promises";
import type { Readable, Writable } from "node:stream";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "./cli-error.ts";
import { onAbort } from "../../../utils/on-abort.ts";
import { logOutputOf } from "../../../utils/log-output.ts";
import type { StandardStream } from "../../../utils/standard-streams.ts";
import { escapeControls } from "../../../utils/printable.ts";

const HIDE_CURSOR = "\u001B[?25l";
const SHOW_CURSOR = "\u001B[?25h";
/** The width of output that is no terminal, or whose terminal does not report its size. */
export const COLUMNS_UNKNOWN = 80;
const ROWS_UNKNOWN = 24;
/**
 * The size limit for standard input. Values and manifests are far smaller; the limit stops an
 * endless stream before memory runs out.
 */
const STANDARD_INPUT = { what: "standard input", bytesMax: 256 * 2 ** 20 };

/** Input and output of a command; tests pass their own. */
export interface Terminal {
  /** Prints a line of the command's result on standard output. */
  out(line: string): void;
  /** Writes bytes of the result unchanged. */
  outBytes(bytes: Uint8Array): void;
  /**
   * Waits until the reader of standard output has caught up, so that a long result does not pile up
   * in memory. Rejects when the signal aborts.
   */
  drained?(signal: AbortSignal): Promise<void>;
  /** Prints a line that is not part of the result, such as progress or a problem. */
  note(line: string): void;
  /**
   * Makes `out` and `note` the log of a command that runs unattended. They then never wait for
   * their reader, and they drop lines if it stays away.
   */
  beginLog?(): void;
  /** Reads all of standard input. Rejects with the signal's reason when it aborts. */
  readInput(signal: AbortSignal): Promise<Uint8Array>;
  /** Standard input as a stream, for data that is too large for `readInput`. */
  openInput?(): Readable;
  /**
   * Returns standard output as a stream, for data such as a snapshot. After this call, raftctl no
   * longer handles the stream's errors, so the caller must.
   */
  openOutput?(): Writable;
  /** True if standard error goes into the same file or pipe as standard output, as after `2>&1`. */
  mixesOutputs?(): boolean;
  /**
   * Prints a question and reads the line that is typed; empty at the end of the input. Missing if
   * nobody can answer.
   */
  readLine?(question: string, signal: AbortSignal): Promise<string>;
  /** True if standard input is a pipe, or a file that is not empty. Nothing is read from it. */
  mayHaveInput?(): boolean;
  /** True if standard input is a keyboard: the user must be told that input is expected. */
  readonly inputIsTerminal: boolean;
  /**
   * True if standard output is a terminal, where binary data would garble the screen. Default
   * false.
   */
  readonly outputIsTerminal?: boolean;
  /** For redrawing lines in place; null if standard output is not a terminal that can do this. */
  readonly screen: Screen | null;
}

/**
 * Wraps a terminal so that control characters in printed lines are escaped. Any line may contain
 * untrusted text, such as names, keys and servers' errors, which must not control the terminal.
 * Output to `screen` is not wrapped because it has colours; `fit` escapes its text instead.
 */
export function withPlainText(terminal: Terminal): Terminal {
  const readLine = terminal.readLine?.bind(terminal);
  return {
    ...terminal,
    out: (line) => terminal.out(escapeControls(line)),
    note: (line) => terminal.note(escapeControls(line)),
    ...(readLine === undefined
      ? {}
      : { readLine: (question, signal) => readLine(escapeControls(question), signal) }),
  };
}

/** A terminal that understands ANSI sequences. */
export interface Screen {
  /** The current size of the terminal, in characters. */
  readonly columns: number;
  readonly rows: number;
  readonly colour: boolean;
  write(text: string): void;
  /** Hides the cursor until the result is disposed, or until the process exits for any reason. */
  hideCursor(): Disposable;
}

export function processTerminal(
  environment: Readonly<Record<string, string | undefined>>,
): Terminal {
  let isLog = false;
  const print = (stream: StandardStream, line: string): void => {
    (isLog ? logOutputOf(stream) : process[stream]).write(`${line}\n`);
  };
  return {
    beginLog: () => {
      isLog = true;
    },
    out: (line) => {
      print("stdout", line);
    },
    outBytes: (bytes) => {
      process.stdout.write(bytes);
    },
    drained: async (signal) => {
      if (process.stdout.writableNeedDrain) {
        await once(process.stdout, "drain", { signal });
      }
    },
    note: (line) => {
      print("stderr", line);
    },
    readInput: (signal) => readAll(process.stdin, signal),
    openInput: () => process.stdin,
    // Before standard output is used as a stream, remove the error listener that raftctl installs
    // at startup. That listener treats a closed pipe as success, which is wrong while a backup is
    // written to the pipe.
    openOutput: () => process.stdout.removeAllListeners("error"),
    mixesOutputs: () => {
      const [output, error] = [fstatSync(1, { bigint: true }), fstatSync(2, { bigint: true })];
      const isKept = output.isFile() || output.isFIFO();
      return isKept && output.ino !== 0n && output.ino === error.ino && output.dev === error.dev;
    },
    mayHaveInput: () => {
      const input = fstatSync(0);
      return input.isFIFO() || (input.isFile() && input.size > 0);
    },
    readLine: readTypedLine,
    inputIsTerminal: process.stdin.isTTY,
    outputIsTerminal: process.stdout.isTTY,
    screen:
      process.stdout.isTTY && environment["TERM"] !== "dumb" ? processScreen(environment) : null,
  };
}

async function readTypedLine(question: string, signal: AbortSignal): Promise<string> {
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  try {
    // `question` never resolves at the end of the input (Ctrl-D), so the "close" event counts as an
    // empty answer.
    return await Promise.race([
      lines.question(question, { signal }),
      new Promise<string>((resolve) => {
        lines.once("close", () => resolve(""));
      }),
    ]);
  } finally {
    lines.close();
  }
}

function processScreen(environment: Readonly<Record<string, string | undefined>>): Screen {
  const { stdout } = process;
  const noColour = environment["NO_COLOR"];
  return {
    get columns() {
      return stdout.columns > 0 ? stdout.columns : COLUMNS_UNKNOWN;
    },
    get rows() {
      return stdout.rows > 0 ? stdout.rows : ROWS_UNKNOWN;
    },
    colour: noColour === undefined || noColour === "",
    write: (text) => {
      stdout.write(text);
    },
    hideCursor: () => {
      const show = (): void => {
        stdout.write(SHOW_CURSOR);
      };
      stdout.write(HIDE_CURSOR);
      process.once("exit", show);
      return {
        [Symbol.dispose]: () => {
          process.off("exit", show);
          show();
        },
      };
    },
  };
}

/**
 * Reads a stream to its end. When the signal aborts, it closes the stream and rejects with the
 * signal's reason.
 *
 * @throws CliError for more than `bytesMax`.
 */
export async function readAll(
  stream: Readable,
  signal: AbortSignal,
  limit: { readonly what: string; readonly bytesMax: number } = STANDARD_INPUT,
): Promise<Uint8Array> {
  signal.throwIfAborted();
  const chunks: Uint8Array[] = [];
  let length = 0;
  using _listening = onAbort(signal, () => stream.destroy());
  try {
    for await (const chunk of stream) {
      const bytes = typeof chunk === "string" ? Buffer.from(chunk) : toBytes(chunk);
      length += bytes.length;
      if (length > limit.bytesMax) {
        throw new CliError(
          `${limit.what} holds more than ${limit.bytesMax / 2 ** 20} MiB: nothing was done`,
          EXIT_CODE.usage,
        );
      }
      chunks.push(bytes);
    }
  } catch (error) {
    // If the abort signal has fired, the stream was closed because of it, and its error is only a
    // consequence. Throw the signal's reason instead.
    signal.throwIfAborted();
    throw error;
  }
  signal.throwIfAborted();
  return Buffer.concat(chunks);
}

function toBytes(chunk: unknown): Uint8Array {
  if (chunk instanceof Uint8Array) {
    return chunk;
  }
  throw new TypeError("standard input returned something other than bytes");
}

/** Formats rows under a heading, with columns as wide as their widest cell. */
export function table(rows: readonly (readonly string[])[]): readonly string[] {
  const widths: number[] = [];
  for (const row of rows) {
    row.forEach((cell, at) => {
      widths[at] = Math.max(widths[at] ?? 0, cell.length);
    });
  }
  return rows.map((row) =>
    row
      .map((cell, at) => cell.padEnd((widths[at] ?? 0) + 3))
      .join("")
      .trimEnd(),
  );
}
