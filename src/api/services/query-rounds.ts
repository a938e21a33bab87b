import { FairQueue } from "../../fairness/fair-queue.ts";
import type { Party } from "../../fairness/party.ts";
import type { PendingQuery, QueryAnswer } from "../../state-machine/row-inspection.ts";
import { assert } from "../../utils/assert.ts";
import type { Clock } from "../../utils/clock.ts";
import type { NodeAccess } from "../node-access.ts";

/** How long queries may run before the member attends to its sockets and its log again. */
const ROUND_MS = 2;
/** The same limit as a number of queries, because sending their results takes time too. */
const ROUND_QUERIES = 64;

export interface QueryJob<Result> {
  readonly query: PendingQuery;
  readonly party: Party;
  /** A query is not run for a client that has gone. */
  readonly signal: AbortSignal;
  /** Is called before any other query runs, so that it can count the answer's memory. */
  readonly take: (answer: QueryAnswer) => Result;
}

interface Waiting {
  readonly job: Omit<QueryJob<unknown>, "take">;
  readonly settle: (answer: () => QueryAnswer) => void;
  readonly reject: (reason: unknown) => void;
}

/**
 * Runs the queries of a row machine in short rounds, in which the parties take turns. One command
 * can change the results of all live queries, which must not stop the member. The queries of a
 * round also share the cost of their time limit.
 */
export class QueryRounds {
  readonly #access: NodeAccess;
  readonly #clock: Pick<Clock, "now">;
  readonly #later: (callback: () => void) => void;
  readonly #waiting = new FairQueue<Waiting>();
  /** These have had their turn, but did not fit into the last round. */
  #next: readonly Waiting[] = [];
  /** Slow queries are taken from the queue a few at a time, so that they do not delay others. */
  #width = ROUND_QUERIES;
  #isScheduled = false;

  constructor(dependencies: {
    readonly access: NodeAccess;
    readonly clock: Pick<Clock, "now">;
    /** Calls the function once the member has done its other work. */
    readonly later: (callback: () => void) => void;
  }) {
    this.#access = dependencies.access;
    this.#clock = dependencies.clock;
    this.#later = dependencies.later;
  }

  run<Result>(job: QueryJob<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const settle: Waiting["settle"] = (answer) => {
        try {
          job.signal.throwIfAborted();
          resolve(job.take(answer()));
        } catch (error) {
          reject(error);
        }
      };
      this.#waiting.push(job.party, { job, settle, reject });
      this.#schedule();
    });
  }

  #schedule(): void {
    if (!this.#isScheduled && this.#waiting.size + this.#next.length > 0) {
      this.#isScheduled = true;
      this.#later(() => {
        this.#runRound();
        this.#isScheduled = false;
        this.#schedule();
      });
    }
  }

  #runRound(): void {
    const taken = [...this.#next, ...this.#waiting.shiftUpTo(this.#width - this.#next.length)];
    const ready = taken.filter(({ job: { signal }, reject }) => {
      if (signal.aborted) {
        reject(signal.reason);
      }
      return !signal.aborted;
    });
    const answers = ready.length === 0 ? [] : this.#answer(ready.map(({ job }) => job.query));
    for (const [at, answer] of answers.entries()) {
      ready[at]?.settle(answer);
    }
    this.#next = ready.slice(answers.length);
    const width = this.#next.length > 0 ? answers.length + 1 : 2 * this.#width;
    this.#width = Math.min(ROUND_QUERIES, width);
  }

  #answer(queries: readonly PendingQuery[]): readonly (() => QueryAnswer)[] {
    try {
      const { application } = this.#access.running();
      assert(application?.rows !== null && application !== null, "only a row machine has rounds");
      const limits = { ...application.queryLimits, roundMs: ROUND_MS, clock: this.#clock };
      return (
        application.rows.answerSome?.(queries, limits) ??
        queries.slice(0, 1).map((query) => () => {
          assert("run" in query, "an older machine is only given live queries");
          return query.run();
        })
      );
    } catch (error) {
      return queries.map(() => () => {
        throw error;
      });
    }
  }
}
