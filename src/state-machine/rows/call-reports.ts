import type { Logger } from "../../utils/logger.ts";
import type { CallKind, CallNames, CallWatch } from "../row-inspection.ts";
import type { ProposalRefusal } from "../types.ts";
import { callName } from "./call-name.ts";
import { causeOf } from "./refusal-cause.ts";
import { CUT_CHARACTERS_MAX, messageOf } from "./row-refusal.ts";

const LINES_MAX = 100;
const MESSAGE_CHARACTERS_MAX = 1000;
const FIELD_CHARACTERS_MAX = 16 * 1024;

/** Returns the names of a definition's functions, or null for a module without a definition. */
export function callNamesOf(rules: object): CallNames | null {
  const [commands, queries, timers] = ["commands", "queries", "timers"].map((part): unknown =>
    Reflect.get(rules, part),
  );
  return Reflect.get(rules, "needsStamps") === true && commands && queries && Array.isArray(timers)
    ? {
        command: new Set(Object.keys(commands)),
        query: new Set(Object.keys(queries)),
        timer: new Set(timers.map((timer: { readonly name: string }) => timer.name)),
      }
    : null;
}

export interface ReportDependencies {
  readonly names: CallNames | null;
  readonly logger: Logger;
  /** This is null until the member has said where the calls are counted. */
  watch: CallWatch | null;
}

/**
 * What one call writes to the log, and how it has ended. Only one member reports a command, so
 * nothing that the command can notice may depend on that: all members read the fields of its lines,
 * and the logger is only called afterwards.
 */
export class CallReport {
  readonly #kind: CallKind;
  readonly #call: unknown;
  readonly #dependencies: ReportDependencies;
  readonly #startMs = performance.now();
  #endMs: number | null = null;
  #lines: { readonly message: string; readonly fields: unknown }[] = [];
  #omitted = 0;

  constructor(kind: CallKind, call: unknown, dependencies: ReportDependencies) {
    this.#kind = kind;
    this.#call = call;
    this.#dependencies = dependencies;
  }

  /** This is the application's `context.log`. It never throws. */
  readonly log = (message: unknown, fields?: unknown): void => {
    if (this.#endMs !== null) {
      return;
    }
    if (this.#lines.length >= LINES_MAX) {
      this.#omitted += 1;
      return;
    }
    const text = typeof message === "string" ? shortened(message) : "";
    this.#lines.push({ message: text, fields: copyOf(text === "" ? (fields ?? message) : fields) });
  };

  /** Ends the call's time, and ignores any further lines. */
  stop(): number {
    return (this.#endMs ??= performance.now());
  }

  publish(
    refusal: ProposalRefusal | null,
    origin: { readonly caller: string | null; readonly index?: number },
  ): void {
    const { names, logger, watch } = this.#dependencies;
    const [kind, seconds] = [this.#kind, (this.stop() - this.#startMs) / 1000];
    const outcome = refusal === null ? "ok" : causeOf(refusal);
    const name: unknown = Reflect.get(Object(this.#call), kind);
    if (typeof name === "string" && names?.[kind].has(name) === true) {
      watch?.called({ kind, name, outcome, seconds });
    }
    for (const { message, fields } of this.#lines) {
      // The application's fields are nested, so that none can pass for the level or the time.
      logger.info(message, { call: callName(kind, this.#call), ...origin, outcome, fields });
    }
    if (this.#omitted > 0) {
      const fields = { call: callName(kind, this.#call), ...origin, omitted: this.#omitted };
      logger.warn(`a call may write at most ${LINES_MAX} lines to the log`, fields);
    }
    this.#lines = [];
  }
}

function shortened(message: string): string {
  return message.length > CUT_CHARACTERS_MAX
    ? `a message of ${message.length} characters is left out`
    : message.slice(0, MESSAGE_CHARACTERS_MAX);
}

function copyOf(fields: unknown): unknown {
  let left = FIELD_CHARACTERS_MAX;
  const replace = (name: string, given: unknown): unknown => {
    const value = given instanceof Error || typeof given === "bigint" ? String(given) : given;
    left -= name.length + (typeof value === "string" ? value.length : 8);
    if (left < 0) {
      throw new Error(`the fields have more than ${FIELD_CHARACTERS_MAX} characters`);
    }
    return value;
  };
  try {
    return fields === undefined ? undefined : JSON.parse(JSON.stringify(fields, replace));
  } catch (error) {
    return { unprintable: shortened(messageOf(error)) };
  }
}
