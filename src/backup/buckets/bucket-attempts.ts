import { Backoff } from "../../utils/backoff.ts";
import { pause } from "../../utils/pause.ts";
import { BucketFailure } from "./bucket-failure.ts";

/** How long temporary errors are retried, counted from the first of them. */
export const PATIENCE_MS = 60_000;
/** Even a request without patience gets this many attempts. */
const ATTEMPTS_MIN = 3;
const DELAYS = { baseMs: 200, maxMs: 5000 };

export interface AttemptOptions {
  /** Once it is aborted, a failure is no longer retried. Requests are still sent. */
  readonly signal: AbortSignal;
  /** Tells the user why a command is waiting. */
  readonly note: (sentence: string) => void;
  readonly patienceMs: number;
}

/** Counts the failures of one request, and decides whether it gets another attempt. */
export class Attempts {
  readonly #options: AttemptOptions;
  readonly #backoff = new Backoff(DELAYS, { random: Math.random });
  #firstFailureMs = 0;

  constructor(options: AttemptOptions) {
    this.#options = options;
  }

  /** Runs `attempt` until it succeeds, or until its failure is final. */
  async run<T>(attempt: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        await this.failed(error);
      }
    }
  }

  /** Waits until the next attempt is due. If there is to be none, this throws `error`. */
  async failed(error: unknown): Promise<void> {
    const { signal, note, patienceMs } = this.#options;
    if (!(error instanceof BucketFailure && error.diagnosis.problem.isTemporary)) {
      throw error;
    }
    const failures = this.#backoff.failures + 1;
    if (failures === 1) {
      this.#firstFailureMs = performance.now();
    }
    const isPatient = performance.now() - this.#firstFailureMs < patienceMs;
    if (failures >= ATTEMPTS_MIN && !isPatient) {
      throw error;
    }
    if (failures === ATTEMPTS_MIN && !signal.aborted) {
      note(`retrying for up to ${patienceMs / 1000} seconds, because ${error.message}`);
    }
    await pause(this.#backoff.nextMs(), signal);
    if (signal.aborted) {
      throw error;
    }
  }

  /** Gives a download that has made progress its full patience again. */
  progressed(): void {
    this.#backoff.reset();
  }
}
