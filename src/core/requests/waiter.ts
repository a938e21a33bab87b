import type { DeadlineTimers } from "../../utils/deadline.ts";
import { onAbort } from "../../utils/on-abort.ts";
import type { RaftError } from "../errors.ts";

/** Why a caller no longer waits: its deadline passed, or its signal was aborted. */
export type GiveUpReason = "expired" | "cancelled";

export interface WaitLimits {
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  /** True if the caller stops waiting when this member begins to refuse clients. */
  readonly failsFast?: boolean | undefined;
}

const ignore = (): void => undefined;

/**
 * Represents one caller that waits for an answer. Only the first answer has an effect. When the
 * deadline passes or the signal aborts, `giveUp` is called and must reject the waiter. It is never
 * called from within the constructor.
 */
export class Waiter<T> {
  readonly answer: Promise<T>;
  readonly failsFast: boolean;
  readonly #deadline: Disposable;
  readonly #listening: Disposable | null;
  #resolve: (value: T) => void = ignore;
  #reject: (error: RaftError) => void = ignore;

  constructor(
    { deadlineMs, signal, failsFast }: WaitLimits,
    dependencies: {
      readonly deadlines: DeadlineTimers;
      readonly giveUp: (reason: GiveUpReason) => void;
    },
  ) {
    const { deadlines, giveUp } = dependencies;
    this.failsFast = failsFast === true;
    this.answer = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    this.#deadline = deadlines.add(deadlineMs, () => giveUp("expired"));
    this.#listening = signal === undefined ? null : onAbort(signal, () => giveUp("cancelled"));
  }

  resolve(value: T): void {
    this.#release();
    this.#resolve(value);
  }

  reject(error: RaftError): void {
    this.#release();
    this.#reject(error);
  }

  #release(): void {
    this.#deadline[Symbol.dispose]();
    this.#listening?.[Symbol.dispose]();
  }
}
