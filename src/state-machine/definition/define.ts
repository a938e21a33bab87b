import { types } from "node:util";
import { encodeJson } from "../rows/json.ts";
import { findLostValue } from "../rows/lost-values.ts";
import { ruleError } from "../rows/row-refusal.ts";
import { checkReturned } from "../rows/value-encoder.ts";
import { typedTimers } from "./timer.ts";
import type {
  Commands,
  Context,
  Queries,
  ReadContext,
  SchemaIssue,
  StandardSchema,
  StateMachineDefinition,
  Timer,
} from "./types.ts";
import { encodeError, fieldOf, RESERVED_NAMES } from "./wire.ts";

const ISSUES_SHOWN = 5;
const NAME_CHARACTERS_SHOWN = 100;

/** Makes the compiler refuse an async function. */
type Synchronous<Functions> = {
  readonly [Name in keyof Functions]: Functions[Name] extends (...given: never) => infer Result
    ? [Result] extends [never]
      ? unknown
      : 0 extends 1 & Result
        ? unknown
        : Result extends PromiseLike<unknown>
          ? "must not be async"
          : unknown
    : never;
};

/**
 * Builds a state machine from named commands and queries. Export the result as the default of a
 * module for `raft-node --state-machine`, or pass it to `startMember`.
 *
 * @throws TypeError if the definition is invalid.
 */
export function defineStateMachine<C extends Commands, Q extends Queries>(definition: {
  /** The functions that change the rows. If one throws, nothing is written. */
  readonly commands: C & Synchronous<C>;
  /** The functions that read the rows. Each can also be watched. */
  readonly queries: Q & Synchronous<Q>;
  readonly timers?: readonly Timer<never>[];
  /** Raise this number, 1 by default, whenever a command or a timer gets a new effect. */
  readonly version?: number;
  /** The commands and timers that mainly delete rows. A nearly full volume prefers these. */
  readonly freeingSpace?: readonly (NoInfer<keyof C & string> | Timer<never>)[];
}): StateMachineDefinition<C, Q> {
  const { version = 1, timers: timerList = [], freeingSpace = [] } = definition;
  const commands = functionsOf("commands", definition.commands);
  const queries = functionsOf("queries", definition.queries);
  const timers = new Map(timerList.map((timer) => [timer.name, timer]));
  const timerFunctions = new Map(timerList.map(({ name, run }) => [name, run]));
  const reserved = [...commands.keys(), ...queries.keys()].find((name) => RESERVED_NAMES.has(name));
  if (reserved !== undefined) {
    throw new TypeError(`a command or query cannot be named ${reserved}: clients use that name`);
  }
  for (const [name, call] of commands) {
    if (sinceVersionOf(call) > version) {
      throw new TypeError(
        `the command ${name} exists since version ${sinceVersionOf(call)}, but the definition's version is ${version}: raise it`,
      );
    }
  }
  if (timers.size < timerList.length) {
    throw new TypeError("two of the timers have the same name");
  }
  return {
    version,
    needsStamps: true,
    commands: definition.commands,
    queries: definition.queries,
    timers: timerList,
    apply: (call, rows, context) => {
      const given: Context = {
        rows,
        index: context.index,
        version: context.version,
        now: context.now,
        random: () => context.random(),
        caller: context.caller,
        timers: typedTimers(context.timers, timers),
      };
      return context.timer === null
        ? run({ kind: "command", functions: commands }, call, given)
        : run({ kind: "timer", functions: timerFunctions }, call, given);
    },
    query: (call, rows, context) =>
      run({ kind: "query", functions: queries }, call, {
        rows,
        caller: context.caller,
        get version() {
          return context.version;
        },
      }),
    freesSpace: (call) =>
      freeingSpace.some((one) =>
        typeof one === "string"
          ? one === fieldOf(call, "command")
          : one.name === fieldOf(call, "timer") && fieldOf(call, "command") === undefined,
      ),
    idempotencyKeyOf: (call) => fieldOf(call, "idempotencyKey") ?? undefined,
  };
}

/** Returns a command or a query that first checks its input, and refuses an invalid one. */
export function validated<Input, Output, Result, Given extends ReadContext = Context>(
  schema: StandardSchema<Input, Output>,
  call: (input: Output, context: Given) => Result,
): (input: Input, context: Given) => Result {
  return wrapping(call, (input: Input, context: Given) => {
    const result = schema["~standard"].validate(input);
    if (types.isPromise(result)) {
      throw ruleError("INVALID_ARGUMENT", "the input's schema must not be async, or throw");
    }
    if (result.issues !== undefined) {
      const issues = result.issues.slice(0, ISSUES_SHOWN).map(describeIssue);
      throw ruleError("INVALID_ARGUMENT", issues.join("; "));
    }
    return call(result.value, context);
  });
}

/**
 * Marks a command that was added in `version`. Until all members know that version, it is refused,
 * just as members with the older code refuse it. Otherwise their rows would differ.
 */
export function since<Input, Result>(
  version: number,
  call: (input: Input, context: Context) => Result,
): (input: Input, context: Context) => Result {
  const guarded = (input: Input, context: Context): Result => {
    if (context.version < version) {
      throw NOT_IN_FORCE;
    }
    return call(input, context);
  };
  return Object.assign(wrapping(call, guarded), { sinceVersion: version });
}

/** Returns the version that `since` has given to a function, or to one that it wraps. */
function sinceVersionOf(call: unknown): number {
  return typeof call === "function"
    ? Math.max(
        Number(Reflect.get(call, "sinceVersion") ?? 1),
        sinceVersionOf(Reflect.get(call, "wrapped")),
      )
    : 1;
}

/** Keeps the application's function visible to the hash of an embedded member's code. */
function wrapping<Wrapper extends object>(wrapped: unknown, wrapper: Wrapper): Wrapper {
  return Object.assign(wrapper, { wrapped });
}

const NOT_IN_FORCE = new Error("this command is not known yet");

type Handler = (input: never, context: never) => unknown;

function run(
  group: {
    readonly kind: "command" | "query" | "timer";
    readonly functions: ReadonlyMap<string, Handler>;
  },
  call: unknown,
  context: ReadContext,
): unknown {
  const { kind, functions } = group;
  const name = fieldOf(call, kind);
  if (typeof name !== "string") {
    throw ruleError("INVALID_ARGUMENT", `a ${kind} must be {"${kind}": NAME, "input": INPUT}`);
  }
  const handler = functions.get(name);
  let result: unknown;
  try {
    if (handler === undefined) {
      throw NOT_IN_FORCE;
    }
    result = Reflect.apply(handler, undefined, [fieldOf(call, "input"), context]);
  } catch (error) {
    // The message lists no names, because members with different code must give the same one.
    throw error === NOT_IN_FORCE
      ? ruleError(
          "UNIMPLEMENTED",
          `version ${context.version} of the state machine has no ${kind} ${JSON.stringify(name.slice(0, NAME_CHARACTERS_SHOWN))}`,
        )
      : encodeError(error);
  }
  checkReturned(result, `the ${kind} ${name}`);
  const lost = findLostValue({ result }, encodeJson(result));
  if (lost !== null) {
    throw ruleError("INVALID_ARGUMENT", `in the ${kind} ${name}, ${lost}; nothing was written`);
  }
  return result;
}

function functionsOf(
  field: string,
  functions: Readonly<Record<string, Handler>>,
): ReadonlyMap<string, Handler> {
  if (typeof functions !== "object" || functions === null) {
    throw new TypeError(`${field} must be an object with functions, found ${typeof functions}`);
  }
  for (const [name, value] of Object.entries(functions)) {
    if (typeof value !== "function") {
      throw new TypeError(`${field}.${name} must be a function, found ${typeof value}`);
    }
  }
  return new Map(Object.entries(functions));
}

function describeIssue({ path = [], message }: SchemaIssue): string {
  const steps = path.map((step) => String(typeof step === "object" ? step.key : step));
  return `${["input", ...steps].join(".")}: ${message}`;
}
