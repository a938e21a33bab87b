/** Bounds of an iteration. Keys are compared as UTF-8 bytes. */
export interface RowBounds {
  /** Limits the iteration to the keys that begin with this prefix. */
  readonly prefix?: string | undefined;
  /** The lower bound of the keys, inclusive. */
  readonly start?: string | undefined;
  /** The upper bound of the keys, exclusive. */
  readonly end?: string | undefined;
  /** If true, the iteration runs from the last key to the first. */
  readonly reverse?: boolean | undefined;
}

/** Rows with strings as keys and JSON as values, in key order. */
export interface ReadableRows<Value = unknown> {
  /** Returns the value of a row; undefined if there is no such row. */
  get(key: string): Value | undefined;
  /**
   * Reads rows while you iterate, so stop as soon as you have enough. Each step returns the next
   * key as of that moment, so rows may be written and deleted in between.
   */
  entries(bounds?: RowBounds): IterableIterator<[key: string, value: Value]>;
}

/** The rows during a command. Reads include the writes of this command and all earlier ones. */
export interface Rows<Value = unknown> extends ReadableRows<Value> {
  /**
   * Stores `value` as JSON, so later changes to the object have no effect. A value that JSON would
   * lose, such as a `Map`, an `Error`, bytes or `NaN`, makes the command fail.
   */
  put(key: string, value: Value): void;
  delete(key: string): void;
}

/** Commands that the cluster applies later, each once. Timers are part of the replicated state. */
export interface RowTimers {
  /**
   * Applies `command` once the cluster's time has reached `atMs`, a Unix time in milliseconds. This
   * replaces any timer with the same name.
   */
  set(name: string, atMs: number, command: unknown): void;
  cancel(name: string): void;
  /** Returns the time at which a timer is due, or undefined if it is not set. */
  dueAt(name: string): number | undefined;
}

/** The type without whatever JSON would change or lose, such as a `Date`, a `Map` or a `bigint`. */
export type Json<Value> = unknown extends Value
  ? Value
  : Value extends bigint | symbol | Function
    ? never
    : Value extends object
      ? { [Name in keyof Value]: Json<Value[Name]> }
      : Value;

/**
 * Writes a line to the log of one member, even if the call is refused afterwards. A command that is
 * applied again after a restart writes none.
 */
export type Log = <Fields extends object>(message: string, fields?: Fields & Json<Fields>) => void;

export interface QueryContext {
  /** The name of the authenticated caller, or null if the caller is anonymous. */
  readonly caller: string | null;
  /** The version of your state machine code that is in force; see `RowRules.version`. */
  readonly version: number;
  readonly log: Log;
}

export interface CommandContext {
  /**
   * The command's log index. It grows with each command and is the same on every member, so it can
   * serve as a unique id.
   */
  readonly index: number;
  /**
   * The version of your state machine code that applies to this command; see `RowRules.version`.
   */
  readonly version: number;
}

/** What a command knows besides the rows. All of it is the same on every member. */
export interface StampedContext extends CommandContext {
  /** The cluster's Unix time in milliseconds. It never goes back. */
  readonly now: number;
  /** Returns a number in [0, 1). It can be predicted, so do not use it for secrets. */
  readonly random: () => number;
  /** The name of the authenticated caller. It is null for an anonymous caller and for a timer. */
  readonly caller: string | null;
  readonly timers: RowTimers;
  /** The name of the timer that applies this command, or null if a client has sent it. */
  readonly timer: string | null;
  readonly log: Log;
}

/** By default, a trial run may take 40 % of the election timeout, and at most two seconds. */
export type TrialOption = boolean | { readonly timeoutMs: number };

/**
 * A replicated application that keeps its state in rows. A module for `raft-node --state-machine`
 * exports these as functions. Commands, requests and results are JSON.
 *
 * Every member calls `apply` with the same commands and must get the same rows and results, so it
 * must not do I/O or keep state outside the rows. While it runs, `Date` and `Math.random` return
 * the same values on every member.
 */
export interface RowRules {
  /**
   * Returns the command's result. If it throws, nothing is written for the command, and the client
   * gets the message of the error. An error may have a `code` of CommandRejection, by default
   * FAILED_PRECONDITION.
   */
  apply(command: unknown, rows: Rows, context: CommandContext): unknown;
  /** Answers a read. It must not take long, because the node does nothing else meanwhile. */
  query(request: unknown, rows: ReadableRows): unknown;
  /**
   * The version of your state machine's behaviour; default 1. Raise it whenever a command gets a
   * new effect. The cluster switches to it at one log entry, once every member has this code.
   */
  readonly version?: number;
  /**
   * The unchanged code of the last release, which applies all commands until the switch. It may
   * have its own `previous`.
   */
  readonly previous?: StampedRowRules | undefined;
  /**
   * Declares that this code itself keeps the behaviour of every version from this one on, by
   * branching on `context.version`.
   */
  readonly oldestVersion?: number | undefined;
  /**
   * The most bytes that one command may write, from the default of 4 MiB up to 64 MiB. A change
   * takes effect with the next `version`, and all members need the memory for it.
   */
  readonly commandBytesMax?: number;
  /**
   * The member that receives a command first runs it on its present rows, and does not propose it
   * if that runs out of time, stack or memory. `false` turns this off. It needs no new `version`.
   */
  readonly trialRuns?: TrialOption;
  /** True for commands that free more space than they need: a full volume accepts only these. */
  freesSpace?(command: unknown): boolean;
}

/** Rules that may use the whole context: the time, the caller and timers. */
export interface StampedRowRules extends Omit<RowRules, "apply" | "query"> {
  apply(command: unknown, rows: Rows, context: StampedContext): unknown;
  query(request: unknown, rows: ReadableRows, context: QueryContext): unknown;
  /**
   * `defineStateMachine` sets this, because every command of a definition gets the time. An
   * upgraded cluster then switches to format version 17 before its next command.
   */
  readonly needsStamps?: boolean;
  /**
   * Returns a command's idempotency key, which must be a string, or undefined if it has none. A
   * later command of the same caller with the same key is not applied, and gets the first result.
   * If you add this to a running cluster, return undefined until your new version is in force.
   */
  idempotencyKeyOf?(command: unknown, context: Pick<CommandContext, "version">): unknown;
}
