import type {
  QueryContext,
  ReadableRows,
  RowBounds,
  Rows,
  StampedRowRules,
} from "../rows/types.ts";

/** The rows of a context yield generators, which have methods such as `take`. */
interface GeneratedEntries {
  entries(bounds?: RowBounds): Generator<[key: string, value: unknown]>;
}

/** What a query gets besides its input. */
export interface ReadContext extends QueryContext {
  readonly rows: GeneratedEntries & ReadableRows;
}

/** What a command or a timer gets besides its input. All of it is the same on every member. */
export interface Context extends ReadContext {
  readonly rows: GeneratedEntries & Rows;
  /** The command's log index. It grows with each command, so it can serve as a unique id. */
  readonly index: number;
  /** The cluster's Unix time in milliseconds. It never goes back. */
  readonly now: number;
  /** Returns a number in [0, 1). It can be predicted, so do not use it for secrets. */
  readonly random: () => number;
  readonly timers: Timers;
}

/** A kind of timer, from `defineTimer`. Any number of them can be set, each with an id. */
export interface Timer<Input> {
  readonly name: string;
  readonly run: (input: Input, context: Context) => unknown;
}

export interface Timers {
  /** Runs the timer with `input` once the time is `at`. Setting the same id again moves it. */
  set<Input>(
    timer: Timer<Input>,
    id: string | number,
    options: { readonly at: number; readonly input: NoInfer<Input> },
  ): void;
  /** Sets a timer that needs no input. */
  set(timer: Timer<undefined>, id: string | number, options: { readonly at: number }): void;
  cancel(timer: Timer<never>, id: string | number): void;
  /** Returns the time at which a timer is due, or undefined if it is not set. */
  dueAt(timer: Timer<never>, id: string | number): number | undefined;
}

/** Makes the compiler refuse a function with this result if it is a promise. */
export type NotAsync<Result> = [Result] extends [never]
  ? unknown
  : 0 extends 1 & Result
    ? unknown
    : Result extends PromiseLike<unknown>
      ? "must not be async"
      : unknown;

export type Commands = Readonly<Record<string, (input: never, context: Context) => unknown>>;
export type Queries = Readonly<Record<string, (input: never, context: ReadContext) => unknown>>;

/** A state machine from `defineStateMachine`. Clients infer their methods from its type. */
export interface StateMachineDefinition<C = Commands, Q = Queries> extends StampedRowRules {
  readonly version: number;
  readonly commands: C;
  readonly queries: Q;
  readonly timers: readonly Timer<never>[];
}

/** A schema of any library that implements Standard Schema, such as Zod, Valibot or ArkType. */
export interface StandardSchema<Input = unknown, Output = Input> {
  readonly "~standard": {
    readonly validate: (value: unknown) => SchemaResult<Output> | Promise<SchemaResult<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

export type SchemaResult<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

export interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}
