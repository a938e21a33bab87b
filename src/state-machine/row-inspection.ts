import type { Clock } from "../utils/clock.ts";
import type { LogIndex } from "../raft/types.ts";

/** The member passes this to a query, so that the application can decide what its caller sees. */
export interface QueryOrigin {
  /** The name of the authenticated caller, or null if the caller is anonymous. */
  readonly caller?: string | null | undefined;
}

/** A checksum of all that commands have written, up to the last command that wrote anything. */
export interface WriteDigest {
  readonly index: LogIndex;
  readonly digest: number;
}

export interface DueTimer {
  readonly atMs: number;
  /** The command that fires the timer. */
  readonly firing: Uint8Array;
}

export interface QueryAnswer {
  readonly index: LogIndex;
  readonly result: Uint8Array;
}

/** A single query, or the next run of a live one. */
export type PendingQuery = (QueryOrigin & { readonly request: Uint8Array }) | LiveQuery;

/** Lets another thread see a query that fills the heap, or hangs where it cannot be interrupted. */
export interface QueryWatch {
  begin(): void;
  /** Names the query that begins, and says when it will be interrupted, which may be never. */
  next(name: string, interruptedInMs: number): void;
  /** Returns true if the last query was held until its interruption, because it filled the heap. */
  end(): boolean;
}

export interface QueryLimits {
  /** How long one query may run, or 0 for no limit. */
  readonly timeoutMs: number;
  /** No further query is started once this much time has passed. */
  readonly roundMs: number;
  /** Measures the round, so that a simulated member does not depend on the real time. */
  readonly clock: Pick<Clock, "now">;
  readonly watch?: QueryWatch | undefined;
}

/** A query that knows when its result may have changed. */
export interface LiveQuery extends Disposable {
  /**
   * Answers the query from the applied state, and remembers which rows it has read.
   *
   * @throws StateMachineError REJECTED if the application refuses the query.
   */
  run(): QueryAnswer;
}

/** What a row machine offers to the member that runs it, beyond the methods of any machine. */
export interface RowInspection {
  /** True if the application cannot work without stamps, even in an upgraded cluster. */
  readonly needsStamps: boolean;
  /** Returns the time of the last stamped command, or null if there was none. */
  timeMs(): number | null;
  /** Returns true once the limits of format version 18 apply. Older copies lack this method. */
  hasLimits?(): boolean;
  /** Returns true if no command has left anything in the state. */
  isEmpty(): boolean;
  /** Returns the timers that are due at `nowMs`, the earliest first. */
  dueTimers(bounds: { readonly nowMs: number; readonly limit: number }): readonly DueTimer[];
  /** Counts the timers that are set, and those that have thrown since this process started. */
  timers(): { readonly pending: number; readonly failed: number };
  /** Returns null until the first stamped command. */
  latestDigest(): WriteDigest | null;
  /** Returns the digest after the entry at `index`, or null if that is too old or not applied. */
  digestAt(index: LogIndex): number | null;
  /** Returns the first rows of the application from `start` on. The values are JSON. */
  browse(bounds: {
    readonly prefix: string;
    readonly start: string;
    readonly limit: number;
  }): readonly { readonly key: string; readonly value: string }[];
  /** Creates a live query. After each `run`, `changed` is called at most once. */
  follow(request: Uint8Array, options: QueryOrigin & { readonly changed: () => void }): LiveQuery;
  /**
   * Runs as many of the first queries as fit into a round, which may be none. For each, it returns
   * a function that gives the answer or throws like `LiveQuery.run`, to be called at once. The
   * method is missing if a module has built its machine with an older copy of this package.
   */
  answerSome?(
    queries: readonly PendingQuery[],
    limits: QueryLimits,
  ): readonly (() => QueryAnswer)[];
}
