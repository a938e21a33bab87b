import { RaftError } from "../../core/errors.ts";
import { FairQueue } from "../../fairness/fair-queue.ts";
import type { Party } from "../../fairness/party.ts";
import type {
  QueryWatch,
  TrialCommand,
  TrialRuns,
  TrialVerdict,
} from "../../state-machine/row-inspection.ts";
import { trialTimeoutMs } from "../../state-machine/rows/checks.ts";
import type { ProposalRefusal } from "../../state-machine/types.ts";
import { type Clock, yieldToIo } from "../../utils/clock.ts";
import { mayBeDebugged } from "../../utils/debugging.ts";
import { createDeferred, type Deferred } from "../../utils/deferred.ts";
import type { Logger } from "../../utils/logger.ts";
import { pause, waitAtMost } from "../../utils/pause.ts";

/** How long trial runs may go on before the member attends to its sockets and its log again. */
const ROUND_MS = 10;
const ROUND_COMMANDS = 64;
/**
 * A round costs as much as several trial runs. So it waits until it has as many commands as the
 * last one, whose clients are likely to send their next, but no longer than this.
 */
const GATHER_MS = 5;
/** While commands overlap, every so many rounds wait all of that time, to count the clients. */
const COUNT_EVERY_ROUNDS = 8;
/**
 * After a long round, the next one waits for this share of its time. A heartbeat and a write each
 * take several iterations of the event loop, which must not all wait for another endless command.
 */
const REST = { share: 0.125, afterMs: 50 };
/** A trial run must be interrupted before `--command-timeout-seconds` ends the process. */
const WATCHDOG_SHARE = 0.8;
/** A recursion is refused within a millisecond, so a client that repeats it could flood the log. */
const WARN_EVERY_MS = 1000;

type Refused = Extract<TrialVerdict, { readonly kind: "refused" }>;

export interface TrialQueueDependencies {
  readonly trials: TrialRuns;
  /** Returns the command in a proposal, or null if it would not run, as in a known retry. */
  readonly newCommandIn: (proposal: Uint8Array) => TrialCommand | null;
  readonly refused: (verdict: Refused) => void;
  readonly watch: QueryWatch | undefined;
  readonly clock: Pick<Clock, "now" | "after">;
  readonly logger: Logger;
}

interface Waiting {
  readonly command: TrialCommand;
  readonly deadlineMs: number;
  /** No trial run stalls the member for a client that has gone. */
  readonly signal?: AbortSignal | undefined;
  readonly resolve: (refusal: ProposalRefusal | null) => void;
  readonly reject: (error: unknown) => void;
}

/** Runs trials in short rounds. Parties are served round-robin, and each keeps its order. */
export class TrialQueue implements Disposable {
  readonly #defaultMs: number;
  /** This is 0 while a debugger may stop a command, which must then have no time limit. */
  readonly #longestMs: number;
  readonly #dependencies: TrialQueueDependencies;
  readonly #waiting = new FairQueue<Waiting>();
  /** These have had their turn, but did not fit into the last round. */
  #next: readonly Waiting[] = [];
  /** Slow commands are taken from the queue a few at a time, so that they do not delay others. */
  #width = 1;
  #isRunning = false;
  #expected = 1;
  #rounds = 0;
  #gathered: Deferred<void> | null = null;
  #isClosed = false;
  #warnedAtMs = -Infinity;

  constructor(
    options: { readonly electionTimeoutMs: number; readonly commandTimeoutSeconds?: number },
    dependencies: TrialQueueDependencies,
  ) {
    const watchdogMs = 1000 * (options.commandTimeoutSeconds || Infinity);
    this.#defaultMs = trialTimeoutMs(options.electionTimeoutMs);
    this.#longestMs = mayBeDebugged() ? 0 : WATCHDOG_SHARE * watchdogMs;
    this.#dependencies = dependencies;
  }

  /**
   * Returns the reason if the command in a proposal has run out of time, stack or memory.
   *
   * @throws RaftError if this member could not try it. It must not be proposed then either.
   */
  whyNotPropose(
    proposal: Uint8Array,
    { deadlineMs, party, signal }: Pick<Waiting, "deadlineMs" | "signal"> & { party: Party },
  ): Promise<ProposalRefusal | null> {
    return new Promise((resolve, reject) => {
      if (this.#isClosed) {
        throw stopped();
      }
      const command = this.#dependencies.newCommandIn(proposal);
      if (command === null) {
        resolve(null);
        return;
      }
      this.#waiting.push(party, { command, deadlineMs, signal, resolve, reject });
      if (!this.#isRunning) {
        void this.#runRounds();
      } else if (this.#isGathered) {
        this.#gathered?.resolve();
      }
    });
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    for (const { reject } of [...this.#next, ...this.#waiting.shiftUpTo(this.#waiting.size)]) {
      reject(stopped());
    }
    this.#next = [];
  }

  get #timeoutMs(): number {
    return Math.min(this.#longestMs, this.#dependencies.trials.timeoutMs ?? this.#defaultMs);
  }

  get #isGathered(): boolean {
    return this.#next.length > 0 || this.#waiting.size >= Math.min(this.#expected, this.#width);
  }

  async #runRounds(): Promise<void> {
    const { clock } = this.#dependencies;
    this.#isRunning = true;
    while (this.#waiting.size + this.#next.length > 0) {
      if (!this.#isGathered) {
        this.#gathered = createDeferred();
        await waitAtMost(GATHER_MS, this.#gathered.promise, clock);
      }
      await yieldToIo();
      const size = this.#waiting.size + this.#next.length;
      this.#rounds += 1;
      this.#expected = size > 1 && this.#rounds % COUNT_EVERY_ROUNDS === 0 ? Infinity : size;
      const startMs = clock.now();
      this.#runRound(startMs);
      const tookMs = clock.now() - startMs;
      if (tookMs > REST.afterMs) {
        // A pause of the process must not be followed by a long rest.
        const restMs = REST.share * Math.min(tookMs, this.#timeoutMs);
        await pause(restMs, null, clock);
      }
    }
    this.#isRunning = false;
  }

  #runRound(nowMs: number): void {
    const taken = [...this.#next, ...this.#waiting.shiftUpTo(this.#width - this.#next.length)];
    const ready = taken.filter(({ deadlineMs, signal, reject }) => {
      const isOver = nowMs >= deadlineMs || signal?.aborted === true;
      if (isOver) {
        reject(notTried("its call had ended before its trial run"));
      }
      return !isOver;
    });
    const { trials, watch, clock } = this.#dependencies;
    const limits = { timeoutMs: this.#timeoutMs, roundMs: ROUND_MS, clock, watch };
    let verdicts: readonly TrialVerdict[];
    try {
      verdicts =
        ready.length === 0
          ? []
          : trials.runSome(
              ready.map(({ command }) => command),
              limits,
            );
    } catch (error) {
      this.#next = [];
      for (const { reject } of ready) {
        reject(error);
      }
      return;
    }
    for (const [at, waiting] of ready.entries()) {
      this.#settle(waiting, verdicts[at]);
    }
    this.#next = ready.slice(verdicts.length);
    const isSlow = this.#next.length > 0 || verdicts.at(-1)?.kind === "refused";
    this.#width = Math.min(ROUND_COMMANDS, isSlow ? Math.max(1, verdicts.length) : 2 * this.#width);
  }

  #settle({ resolve, reject }: Waiting, verdict: TrialVerdict | undefined): void {
    if (verdict?.kind === "passed") {
      resolve(null);
    } else if (verdict?.kind === "starved") {
      const lacked = verdict.of === "memory" ? "free memory" : "processor time";
      reject(notTried(`this member had too little ${lacked} for its trial run`));
    } else if (verdict?.kind === "refused") {
      this.#report(verdict);
      resolve({ code: "RESOURCE_EXHAUSTED", message: verdict.message });
    }
  }

  #report(verdict: Refused): void {
    const { refused, clock, logger } = this.#dependencies;
    refused(verdict);
    if (clock.now() - this.#warnedAtMs >= WARN_EVERY_MS) {
      this.#warnedAtMs = clock.now();
      logger.warn(`a ${verdict.call} was refused after its trial run`, { reason: verdict.message });
    }
  }
}

function stopped(): RaftError {
  return new RaftError("the command was not proposed, because the node has stopped", {
    code: "STOPPED",
  });
}

/** Clients retry after this error, at another member. */
function notTried(reason: string): RaftError {
  return new RaftError(`the command was not proposed, because ${reason}`, {
    code: "PROPOSAL_DROPPED",
    reason: "expired",
  });
}
