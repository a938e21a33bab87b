import type { TrialPort } from "../../api/node-access.ts";
import { RaftError } from "../../core/errors.ts";
import { FairQueue } from "../../fairness/fair-queue.ts";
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
import type { Logger } from "../../utils/logger.ts";

/** How long trial runs may go on before the member attends to its sockets and its log again. */
const ROUND_MS = 10;
const ROUND_COMMANDS = 64;
/**
 * A round costs as much as several trial runs. While commands overlap, each round first waits this
 * long for more of them. After a round with one command, the next does not wait.
 */
const GATHER_MS = 5;
/**
 * After a long round, the next one waits for this share of its time. A heartbeat and a write each
 * take several iterations of the event loop, which must not all wait for another endless command.
 */
const REST = { share: 0.125, afterMs: 50 };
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
  readonly signal: AbortSignal | undefined;
  readonly resolve: (refusal: ProposalRefusal | null) => void;
  readonly reject: (error: unknown) => void;
}

/** Runs trials in short rounds. Parties are served round-robin, and each keeps its order. */
export class TrialQueue implements TrialPort {
  readonly #timeoutMs: number;
  readonly #dependencies: TrialQueueDependencies;
  readonly #waiting = new FairQueue<Waiting>();
  /** These have had their turn, but did not fit into the last round. */
  #next: readonly Waiting[] = [];
  /** Slow commands are taken from the queue a few at a time, so that they do not delay others. */
  #width = 1;
  #isRunning = false;
  #isBusy = false;
  #warnedAtMs = -Infinity;

  constructor(
    { electionTimeoutMs }: { readonly electionTimeoutMs: number },
    dependencies: TrialQueueDependencies,
  ) {
    const { timeoutMs } = dependencies.trials;
    this.#timeoutMs = mayBeDebugged() ? 0 : (timeoutMs ?? trialTimeoutMs(electionTimeoutMs));
    this.#dependencies = dependencies;
  }

  whyNotPropose(
    proposal: Uint8Array,
    { deadlineMs, party, signal }: Parameters<TrialPort["whyNotPropose"]>[1],
  ): Promise<ProposalRefusal | null> {
    return new Promise((resolve, reject) => {
      const command = this.#dependencies.newCommandIn(proposal);
      if (command === null) {
        resolve(null);
        return;
      }
      this.#waiting.push(party, { command, deadlineMs, signal, resolve, reject });
      if (!this.#isRunning) {
        void this.#runRounds();
      }
    });
  }

  async #runRounds(): Promise<void> {
    const { clock } = this.#dependencies;
    this.#isRunning = true;
    while (this.#waiting.size + this.#next.length > 0) {
      await (this.#isBusy && this.#next.length === 0 ? this.#sleep(GATHER_MS) : yieldToIo());
      this.#isBusy = this.#waiting.size + this.#next.length > 1;
      const startMs = clock.now();
      this.#runRound(startMs);
      const tookMs = clock.now() - startMs;
      if (tookMs > REST.afterMs) {
        // A pause of the process must not be followed by a long rest.
        const restMs = REST.share * Math.min(tookMs, this.#timeoutMs);
        await this.#sleep(restMs);
      }
    }
    this.#isRunning = false;
  }

  #sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.#dependencies.clock.after(delayMs, resolve));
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
      logger.warn("a command was refused after its trial run", { reason: verdict.message });
    }
  }
}

/** Clients retry after this error, at another member. */
function notTried(reason: string): RaftError {
  return new RaftError(`the command was not proposed, because ${reason}`, {
    code: "PROPOSAL_DROPPED",
    reason: "expired",
  });
}
