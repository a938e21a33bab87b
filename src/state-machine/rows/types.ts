/** Bounds of an iteration. Keys are compared as UTF-8 bytes. */
export interface RowBounds {
  /** Limits the iteration to the keys that begin with this prefix. */
  readonly prefix?: string;
  /** The lower bound of the keys, inclusive. */
  readonly start?: string;
  /** The upper bound of the keys, exclusive. */
  readonly end?: string;
  /** If true, the iteration runs from the last key to the first. */
  readonly reverse?: boolean;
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
  /** `value` is stored as JSON: later changes to the object have no effect. */
  put(key: string, value: Value): void;
  delete(key: string): void;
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

/**
 * A replicated application that keeps its state in rows. A module for `raft-node --state-machine`
 * exports these as functions. Commands, requests and results are JSON.
 *
 * Every member calls `apply` with the same commands and must get the same rows and results: no
 * clock, no randomness, no I/O.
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
   * The newest version of your state machine's behaviour that this code implements; default 1.
   * Increase it when a command gets a new meaning, and choose the meaning by `context.version`. The
   * cluster switches `context.version` to the new version once every member knows it.
   */
  readonly version?: number;
  /** True for commands that free more space than they need: a full volume accepts only these. */
  freesSpace?(command: unknown): boolean;
}
