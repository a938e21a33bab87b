import { createRequire } from "node:module";
import { pino } from "pino";
import type PinoPretty from "pino-pretty";
import { type LineFormat, logOutputOf } from "./log-output.ts";
import { CONTROL, escapeControls } from "./printable.ts";
import { errorText } from "./thrown.ts";

export type LogLevel = "debug" | "info" | "warn" | "error";

/**
 * A structured logger. Pass a constant text as `message` and put variable values into `fields`, so
 * that log lines of the same kind can be searched for and counted.
 */
export interface Logger {
  debug(message: string, fields?: Readonly<Record<string, unknown>>): void;
  info(message: string, fields?: Readonly<Record<string, unknown>>): void;
  warn(message: string, fields?: Readonly<Record<string, unknown>>): void;
  error(message: string, fields?: Readonly<Record<string, unknown>>): void;
  child(fields: Readonly<Record<string, unknown>>): Logger;
}

function wrap(target: pino.Logger): Logger {
  const write =
    (level: LogLevel) =>
    (message: string, fields: Readonly<Record<string, unknown>> = {}): void => {
      try {
        target[level](fields, message);
      } catch (error) {
        // One of the log line's fields cannot be serialized, so log the message with the reason in
        // place of its fields.
        target[level]({ unprintable: errorText(error) }, message);
      }
    };
  return {
    debug: write("debug"),
    info: write("info"),
    warn: write("warn"),
    error: write("error"),
    child: (fields) => wrap(target.child(fields)),
  };
}

/**
 * Escapes control characters twice in a JSON log line, because pino-pretty undoes one level of
 * escaping. Otherwise the error texts of other programs could control the terminal.
 */
export function keepEscapes(line: string): string {
  return escapeControls(line).replaceAll(/\\(?:u[\da-f]{4}|.)/gi, (escape) =>
    CONTROL.test(String(JSON.parse(`"${escape}"`))) ? `\\${escape}` : escape,
  );
}

/**
 * Logs to standard error: readable lines on a terminal, else JSON lines. Never throws, because the
 * caller may be handling a more important error, and never waits for the reader of the log.
 */
export function createLogger(options: { readonly level: LogLevel; readonly name: string }): Logger {
  const base = {
    level: options.level,
    name: options.name,
    serializers: { error: pino.stdSerializers.err },
  };
  const output = logOutputOf("stderr");
  if (process.stderr.isTTY) {
    const format = loadReadableFormat();
    output.noticeFormat = format;
    return wrap(pino({ ...base, hooks: { streamWrite: format } }, output));
  }
  return wrap(
    pino(
      {
        ...base,
        // Level names and UTC times, for people who read the log without a tool.
        formatters: { level: (label) => ({ level: label }) },
        timestamp: pino.stdTimeFunctions.isoTime,
        hooks: { streamWrite: escapeControls },
      },
      output,
    ),
  );
}

/** Loads pino-pretty only for a terminal, so that other processes do not spend memory on it. */
function loadReadableFormat(): LineFormat {
  const load: (name: "pino-pretty") => typeof PinoPretty = createRequire(import.meta.url);
  const prettify = load("pino-pretty").prettyFactory({});
  return (line) => prettify(keepEscapes(line));
}

export const SILENT_LOGGER: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  child: () => SILENT_LOGGER,
};
