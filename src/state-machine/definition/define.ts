import { types } from "node:util";
import { withLazyVersion } from "../rows/lazy-version.ts";
import { encodeError, looksCoded } from "../rows/application-error.ts";
import { type CallChecks, checksOf } from "../rows/checks.ts";
import { INDEXES, RESOLVES_INDEXES, UNLISTED } from "../rows/index-spec.ts";
import { encodeJson } from "../rows/json.ts";
import { findLostValue } from "../rows/lost-values.ts";
import {
  builtInTypeOf,
  CUT_CHARACTERS_MAX,
  messageOf,
  ruleError,
  withoutHugeMessage,
} from "../rows/row-refusal.ts";
import type { ReadableRows, StampedRowRules, TrialOption } from "../rows/types.ts";
import { checkReturned } from "../rows/value-encoder.ts";
import { declaredIndexes, type ListedTable, unlistedIndexes } from "./table.ts";
import { typedTimers } from "./timer.ts";
import type {
  Commands,
  Context,
  NotAsync,
  Queries,
  ReadContext,
  SchemaIssue,
  StandardSchema,
  StateMachineDefinition,
  Timer,
} from "./types.ts";
import { fieldOf, RESERVED_NAMES } from "./wire.ts";

const ISSUES_SHOWN = 5;
const NAME_CHARACTERS_SHOWN = 100;

/** Makes the compiler refuse an async function. */
type Synchronous<Functions> = {
  readonly [Name in keyof Functions]: Functions[Name] extends (...given: never) => infer Result
    ? NotAsync<Result>
    : never;
};

/** Makes the compiler refuse a list with an async timer. */
type SynchronousTimers<One> =
  "must not be async" extends ResultsOf<One> ? "a timer must not be async" : unknown;
type ResultsOf<One> = One extends { readonly declared?: (...given: never) => infer Result }
  ? Extract<NotAsync<Result>, string>
  : never;

/**
 * Builds a state machine from named commands and queries. Export the result as the default of a
 * module for `raft-node --state-machine`, or pass it to `startMember`.
 *
 * @throws TypeError if the definition is invalid.
 */
export function defineStateMachine<
  C extends Commands,
  Q extends Queries,
  T extends readonly Timer<never>[] = readonly Timer<never>[],
>(definition: {
  /** The functions that change the rows. If one throws, nothing is written. */
  readonly commands: C & Synchronous<C>;
  /** The functions that read the rows. Each can also be watched. */
  readonly queries: Q & Synchronous<Q>;
  readonly timers?: T & SynchronousTimers<T[number]>;
  /** The tables that have indexes. A change of the indexes needs a new version. */
  readonly tables?: readonly ListedTable[];
  /** Raise this number, 1 by default, whenever a command or a timer gets a new effect. */
  readonly version?: number;
  /** The unchanged definition of the last release, which applies all commands until the switch. */
  readonly previous?: StampedRowRules | undefined;
  /** The oldest version whose behaviour this code keeps by branching on `context.version`. */
  readonly oldestVersion?: number | undefined;
  /** What one command may write: 4 MiB by default, up to 64 MiB. A change needs a new version. */
  readonly commandBytesMax?: number;
  /** Sets the time limit of trial runs, which keep endless commands out of the log, or opts out. */
  readonly trialRuns?: TrialOption;
  /** The commands and timers that mainly delete rows. A nearly full volume prefers these. */
  readonly freeingSpace?: readonly (NoInfer<keyof C & string> | Timer<never>)[];
}): StateMachineDefinition<C, Q> {
  const { version = 1, freeingSpace = [], commandBytesMax, trialRuns } = definition;
  const { previous, oldestVersion, tables = [] } = definition;
  const timerList: readonly Timer<never>[] = definition.timers ?? [];
  const commands = functionsOf("commands", definition.commands);
  const queries = functionsOf("queries", definition.queries);
  const timers = new Map(timerList.map((timer) => [timer.name, timer]));
  const timerFunctions = new Map(timerList.map(({ name, run }) => [name, notStarted(run)]));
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
  const indexes = declaredIndexes(tables);
  // With these, a definition has all of its parts, so a later release can spread it into its own.
  const parts = { tables, freeingSpace };
  const defined: StateMachineDefinition<C, Q> = {
    ...parts,
    version,
    ...(previous === undefined ? {} : { previous }),
    ...(indexes.length === 0 ? {} : { [INDEXES]: indexes, [RESOLVES_INDEXES]: true }),
    ...(unlistedIndexes().length === 0 ? {} : { [UNLISTED]: unlistedIndexes }),
    ...(commandBytesMax === undefined ? {} : { commandBytesMax }),
    ...(trialRuns === undefined ? {} : { trialRuns }),
    needsStamps: true,
    commands: definition.commands,
    queries: definition.queries,
    timers: timerList,
    apply: (call, rows, context) => {
      const given: Context = {
        rows: generating(rows),
        index: context.index,
        version: context.version,
        now: context.now,
        random: () => context.random(),
        caller: context.caller,
        timers: typedTimers(context.timers, { known: timers, checks: checksOf(rows) }),
        log: context.log,
      };
      return context.timer === null
        ? run({ kind: "command", functions: commands }, call, given)
        : run({ kind: "timer", functions: timerFunctions }, call, given);
    },
    query: (call, rows, context) => {
      const given = withLazyVersion(
        { rows: generating(rows), caller: context.caller, log: context.log },
        () => context.version,
      );
      return run({ kind: "query", functions: queries }, call, given);
    },
    freesSpace: (call) =>
      freeingSpace.some((one) =>
        typeof one === "string"
          ? one === fieldOf(call, "command")
          : one.name === fieldOf(call, "timer") && fieldOf(call, "command") === undefined,
      ),
    idempotencyKeyOf: (call) => fieldOf(call, "idempotencyKey") ?? undefined,
  };
  // A release that spreads this one must not inherit its claim to keep the earlier behaviour.
  return Object.defineProperty(defined, "oldestVersion", { value: oldestVersion });
}

/** The rows of every release yield generators, but an application may implement their interface. */
function generating<Given extends ReadableRows>(rows: Given): ReadContext["rows"] & Given {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion
  return rows as ReadContext["rows"] & Given;
}

/** Returns a command or a query that first checks its input, and refuses an invalid one. */
export function validated<Input, Output, Result, Given extends ReadContext = Context>(
  schema: StandardSchema<Input, Output>,
  call: (input: Output, context: Given) => Result,
): (input: Input, context: Given) => Result {
  const start = notStarted(call);
  return wrapping(call, (input: Input, context: Given) => {
    const result = schema["~standard"].validate(input);
    if (types.isPromise(result)) {
      throw ruleError("INVALID_ARGUMENT", "the input's schema must not be async, or throw");
    }
    if (result.issues !== undefined) {
      const issues = result.issues.slice(0, ISSUES_SHOWN).map(describeIssue);
      throw ruleError("INVALID_ARGUMENT", issues.join("; "));
    }
    return start(result.value, context);
  });
}

/**
 * Marks a command that was added in `version`, in a definition with `oldestVersion`. Until that
 * version is in force, the command is refused, just as members with the older code refuse it.
 */
export function since<Input, Result>(
  version: number,
  call: (input: Input, context: Context) => Result,
): (input: Input, context: Context) => Result {
  const start = notStarted(call);
  const guarded = (input: Input, context: Context): Result => {
    if (context.version < version) {
      throw NOT_IN_FORCE;
    }
    return start(input, context);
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

/**
 * An async function would do its I/O on every member before its promise is noticed. It is replaced
 * by one that only returns a promise, which is refused with the text that logs and sessions of
 * format version 17 hold.
 */
function notStarted<Call extends Handler>(call: Call): Call {
  const isAsync = types.isAsyncFunction(call) && !types.isGeneratorFunction(call);
  return isAsync ? new Proxy(call, { apply: () => Promise.resolve() }) : call;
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
  const checks = checksOf(context.rows);
  let result: unknown;
  try {
    if (handler === undefined) {
      throw NOT_IN_FORCE;
    }
    result = Reflect.apply(handler, undefined, [fieldOf(call, "input"), context]);
  } catch (thrown) {
    const error = kind === "query" ? withoutHugeMessage(thrown) : thrown;
    // The message lists no names, because members with different code must give the same one.
    throw error === NOT_IN_FORCE
      ? ruleError(
          "UNIMPLEMENTED",
          `version ${context.version} of the state machine has no ${kind} ${JSON.stringify(name.slice(0, NAME_CHARACTERS_SHOWN))}`,
        )
      : encodeError(withoutFalseCode(error, checks));
  }
  checkReturned(result, `the ${kind} ${name}`);
  const lost = checks?.coversResult ? null : findLostValue({ result }, encodeJson(result));
  if (lost !== null) {
    throw ruleError("INVALID_ARGUMENT", `in the ${kind} ${name}, ${lost}; nothing was written`);
  }
  return result;
}

/** A message may begin with a client's text, which must not pass for the code of an error. */
function withoutFalseCode(error: unknown, checks: CallChecks | undefined): unknown {
  if (checks === undefined || checks.mode === "off") {
    return error;
  }
  const message = messageOf(error);
  const isReplaced = checks.cutsMessages === true && message.length > CUT_CHARACTERS_MAX;
  return !isReplaced && builtInTypeOf(error) === undefined && looksCoded(error, message)
    ? Object.assign(new Error(`Error: ${message}`), {
        code: error instanceof Error ? fieldOf(error, "code") : undefined,
      })
    : error;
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
  return new Map(Object.entries(functions).map(([name, call]) => [name, notStarted(call)]));
}

function describeIssue({ path = [], message }: SchemaIssue): string {
  const steps = path.map((step) => String(typeof step === "object" ? step.key : step));
  return `${["input", ...steps].join(".")}: ${message}`;
}
