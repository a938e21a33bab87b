import type { Clock } from "../utils/clock.ts";
import type { LogIndex, Term } from "../raft/types.ts";
import type { Stamp } from "./stamp.ts";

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
  /** Is called after each query, while its time limit can still interrupt it. */
  settle?(): void;
  /** Returns true if the last query was held until its interruption, because it filled the heap. */
  end(): boolean;
  /**
   * If the last query was held because the member itself has filled the heap, this returns an error
   * that clients retry. It is called after `end`.
   */
  whyNotFinished?(): Error | null;
}

export interface QueryLimits {
  /** How long one query may run, or 0 for no limit. */
  readonly timeoutMs: number;
  /** No further query is started once this much time has passed. */
  readonly roundMs: number;
  /** Measures the round, so that a simulated member does not depend on the real time. */
  readonly clock: Pick<Clock, "now">;
  readonly watch?: QueryWatch | undefined;
  /**
   * @internal If true, a late trial run gets twice the real time in each attempt, until one has had
   * the processor for its limit. A test has no heartbeats to send, and may run on a busy machine.
   */
  readonly isPatient?: boolean;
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

/** A command, or the entry that runs a timer, which has not been proposed yet. */
export interface TrialCommand {
  readonly data: Uint8Array;
  readonly stamp: Stamp | undefined;
}

export type TrialVerdict =
  /** The command has ended by itself. Whether it has succeeded does not matter. */
  | { readonly kind: "passed" }
  /**
   * The process hardly ran during any of the attempts, or had too little free memory. So nothing is
   * known about the command.
   */
  | { readonly kind: "starved"; readonly of?: "memory" }
  | {
      readonly kind: "refused";
      readonly resource: "time" | "stack" | "memory";
      readonly call: "command" | "timer";
      /** This is one of the definition's names, or empty. */
      readonly name: string;
      readonly message: string;
    };

/** Runs commands on the present rows and throws the results away, to see whether they end. */
export interface TrialRuns {
  /** The present time limit, or null for the one that follows from the election timeout. */
  readonly timeoutMs: number | null;
  /** Returns the verdicts on as many of the first commands as fit into a round, perhaps none. */
  runSome(commands: readonly TrialCommand[], limits: QueryLimits): readonly TrialVerdict[];
}

export interface IndexReport {
  /** The table and the index, as in `users.byEmail`. */
  readonly name: string;
  /** The name with the fields, by which the indexes of two modules can be compared. */
  readonly declaration: string;
  readonly state: "building" | "ready" | "failed";
  /** How many rows the build has read. */
  readonly rows: number;
  /** Names the rows at which the build has failed. It is empty in the other states. */
  readonly problem: string;
}

export interface FailedTimer {
  readonly name: string;
  readonly dueMs: number;
  readonly failedMs: number;
  /** The refusal that a client would have got. */
  readonly code: string;
  readonly message: string;
  /** The timer's command. */
  readonly json: Uint8Array;
}

/** The caller in the stamp of an entry that fails, retries or discards a timer. */
export const ADMINISTRATOR = "root";

export type CallKind = "command" | "query" | "timer";
export type CallNames = Readonly<Record<CallKind, ReadonlySet<string>>>;

export interface EndedCall {
  readonly kind: CallKind;
  /** This is always one of the definition's names. */
  readonly name: string;
  /** This is `ok`, or the cause of the refusal. */
  readonly outcome: string;
  /** How long the application's function has run. */
  readonly seconds: number;
}

export interface CallWatch {
  /** Returns true if this process was the leader in a term, and so reports that term's commands. */
  hasLed(term: Term): boolean;
  called(call: EndedCall): void;
}

/** What a row machine shows to administrators, and the work that it needs from its leader. */
export interface RowAdministration {
  /** This is null for a module without a definition. */
  readonly names: CallNames | null;
  /** The declarations of the module's indexes, which need not be in force yet. */
  readonly declaredIndexes: readonly string[];
  /** This is not true for a definition from an older package, which cannot read a changed index. */
  readonly resolvesIndexes?: boolean;
  indexes(): readonly IndexReport[];
  /** Returns the command that continues to build or delete an index, or null if none is needed. */
  indexStep(): Uint8Array | null;
  /** Counts the failed timers that are kept. */
  keptTimers(): number;
  /** Returns some of those whose names sort after `after`, and none only at the end. */
  failedTimers(after: string): readonly FailedTimer[];
  /** From now on, commands write their `context.log`, and all calls are counted. */
  observe(watch: CallWatch): void;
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
  /** This is missing in older copies too. */
  readonly administration?: RowAdministration;
  /** This is missing if the module has `trialRuns: false`. */
  readonly trials?: TrialRuns | undefined;
}
