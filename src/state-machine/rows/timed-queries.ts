import { MIB } from "../../utils/byte-units.ts";
import type { Logger } from "../../utils/logger.ts";
import type { QueryLimits } from "../row-inspection.ts";
import { INTERRUPTED_AFTER, runInterruptibly } from "./interruptible.ts";
import { type QueryRun, rejected } from "./query-run.ts";
import { ruleError } from "./row-refusal.ts";
import { withoutStrayPromises } from "./stray-promises.ts";

/** Further queries wait for the next round once the results of this one are so large. */
const ROUND_BYTES_MAX: number = MIB;
/**
 * A query that has run out of time gets a tenth of it for a minute, so that retries cost little.
 */
const SUSPECT = { share: 0.1, forMs: 60_000, namesMax: 100 };
/**
 * A query is run again this many times in a row if its time passed while the process hardly ran. So
 * is a live query for which the member had no memory.
 */
const REPEATS_MAX = 2;
const FILLED = "has nearly filled this member's heap";
const ADVICE = "look for an endless loop, or read fewer rows in one call (paging)";

/** Runs queries under a time limit. Several share one, because each limit has a cost. */
export class TimedQueries {
  readonly #logger: Logger;
  /** When each name of a query has last run out of time, with the oldest first. */
  readonly #suspects = new Map<string, number>();
  /** The last call that has nearly filled the heap. The member might not survive its retry. */
  #filler: { readonly fingerprint: string; readonly untilMs: number } | null = null;
  readonly #repeats = new WeakMap<object, number>();

  constructor({ logger }: { readonly logger: Logger }) {
    this.#logger = logger;
  }

  /**
   * Runs the first of the queries, and returns for each of them a function that gives its result or
   * throws. It may return none if the process was starved. `open` must have no lasting effect.
   */
  runSome<Query extends object>(
    queries: readonly Query[],
    { open, limits }: { readonly open: (query: Query) => QueryRun; readonly limits: QueryLimits },
  ): readonly (() => Uint8Array)[] {
    const { timeoutMs, roundMs, clock, watch } = limits;
    const roundEndMs = clock.now() + roundMs;
    const runs: QueryRun[] = [];
    const [startMs, cpu] = [performance.now(), process.cpuUsage()];
    const interruptMs = timeoutMs === 0 ? 0 : INTERRUPTED_AFTER * timeoutMs + roundMs;
    let hasFilledHeap = false;
    const runAll = (): void => {
      let bytes = 0;
      for (const query of queries) {
        const run = open(query);
        runs.push(run);
        const start = run.prepare();
        const limitMs = this.#limitOf(run.name, timeoutMs);
        const ownMs = limitMs < timeoutMs ? INTERRUPTED_AFTER * limitMs : 0;
        watch?.next(run.name, ownMs || startMs + (interruptMs || Infinity) - performance.now());
        const filler = this.#filler;
        if (filler && startMs < filler.untilMs && filler.fingerprint === run.fingerprint) {
          run.outcome = {
            error: ruleError("RESOURCE_EXHAUSTED", `${run.name} ${FILLED}: ${ADVICE}`),
          };
        } else {
          runInterruptibly(() => {
            start(limitMs);
            watch?.settle?.();
          }, ownMs);
        }
        const { outcome } = run;
        if (outcome === null || outcome === "late") {
          return;
        }
        bytes += "result" in outcome ? outcome.result.length : 0;
        if (bytes >= ROUND_BYTES_MAX || clock.now() >= roundEndMs) {
          return;
        }
      }
    };
    try {
      watch?.begin();
      withoutStrayPromises(() => {
        runInterruptibly(runAll, interruptMs);
        watch?.next("", Infinity);
      }, this.#logger);
    } finally {
      hasFilledHeap = watch?.end() ?? false;
      for (const run of runs) {
        run[Symbol.dispose]();
      }
    }
    return runs.flatMap((run, at) => {
      const query = queries[at] ?? run;
      if (run.outcome !== null && run.outcome !== "late") {
        this.#repeats.delete(query);
        return [() => run.result()];
      }
      const membersFault = watch?.whyNotFinished?.() ?? null;
      if (membersFault !== null) {
        const fail = (): never => {
          throw membersFault;
        };
        return run.isLive && this.#mayRepeat(query) ? [] : [fail];
      }
      const { user, system } = process.cpuUsage(cpu);
      const limitMs = this.#limitOf(run.name, timeoutMs);
      const isStarved = !hasFilledHeap && (user + system) / 1000 < limitMs / 4;
      return isStarved && this.#mayRepeat(query)
        ? []
        : [this.#late(run, { limitMs, hasFilledHeap })];
    });
  }

  #limitOf(name: string, timeoutMs: number): number {
    const lateAtMs = this.#suspects.get(name);
    return lateAtMs !== undefined && performance.now() - lateAtMs < SUSPECT.forMs
      ? SUSPECT.share * timeoutMs
      : timeoutMs;
  }

  #mayRepeat(query: object): boolean {
    const count = this.#repeats.get(query) ?? 0;
    this.#repeats.set(query, count + 1);
    return count < REPEATS_MAX;
  }

  #late(
    run: QueryRun,
    { limitMs, hasFilledHeap }: { readonly limitMs: number; readonly hasFilledHeap: boolean },
  ): () => never {
    const { name } = run;
    if (hasFilledHeap) {
      this.#filler = { fingerprint: run.fingerprint, untilMs: performance.now() + SUSPECT.forMs };
    }
    const isSuspect = this.#limitOf(name, 1) < 1;
    if (!isSuspect) {
      this.#logger.warn("a query has run out of time", { query: name, limitMs, hasFilledHeap });
      this.#suspects.delete(name);
      this.#suspects.set(name, performance.now());
    }
    const [oldest = ""] = this.#suspects.keys();
    if (this.#suspects.size > SUSPECT.namesMax) {
      this.#suspects.delete(oldest);
    }
    const limit = isSuspect
      ? "which is all that it gets for a minute after it has run out of time"
      : "the limit of --query-timeout-seconds";
    const what = hasFilledHeap ? FILLED : `took longer than ${limitMs / 1000} s, ${limit}`;
    const message = `${name} ${what}: ${ADVICE}`;
    return () => {
      throw rejected({ code: "RESOURCE_EXHAUSTED", message });
    };
  }
}
