import type { GrpcAnswer } from "./grpc-channel.ts";
import { type PollOptions, poll } from "./poll.ts";

/** How many keys `findLost` reads at the same time. Members answer such reads together. */
const READS_AT_ONCE = 50;
/** With these codes, a member says that a write certainly did not happen (docs/using/errors.md). */
const REFUSING_CODES: ReadonlySet<number> = new Set([3, 8, 9, 14]);

/** A refused write has certainly not happened. A write of unknown outcome may have happened. */
export type Outcome = "acknowledged" | "refused" | "unknown";

export interface Attempt {
  /** The concurrent loop that makes the attempt, counted from 0. It can own a connection. */
  readonly loop: number;
  /** Counts from 0 across all loops. A repeated write keeps its number. */
  readonly number: number;
  /** The prefix and the number, as in `key-7`. */
  readonly key: string;
}

/** An attempt that has ended. Its times come from `Date.now()`. */
export interface Write extends Attempt {
  readonly outcome: Outcome;
  readonly sentMs: number;
  readonly atMs: number;
}

export interface LedgerWriterOptions {
  /** How many loops write at the same time. Defaults to 1. */
  readonly loops?: number;
  /** Defaults to `key`. */
  readonly prefix?: string;
  /** How long a loop rests after an attempt. Defaults to 20 ms. */
  readonly pauseMs?: number | ((write: Write) => number);
  /** A loop repeats each write until it is acknowledged, instead of going on to a new key. */
  readonly repeats?: boolean;
  /** The loops end by themselves after this many keys. */
  readonly keysMax?: number;
  /** Ends the loops, as `stop` does. */
  readonly signal?: AbortSignal;
}

/**
 * Calls a write function in concurrent loops from its construction until it is stopped, and records
 * the outcome of every attempt. An error from the write function ends all loops, and is thrown by
 * the methods that wait.
 */
export class LedgerWriter implements AsyncDisposable {
  /** Each of the three lists is in the order in which its attempts ended. */
  readonly acknowledged: Write[] = [];
  readonly refused: Write[] = [];
  readonly unknown: Write[] = [];
  readonly #write: (attempt: Attempt) => Promise<Outcome>;
  readonly #options: LedgerWriterOptions;
  readonly #loops: Promise<unknown>;
  #next = 0;
  #isStopped = false;
  #failure: { readonly error: unknown; wasThrown: boolean } | null = null;

  constructor(write: (attempt: Attempt) => Promise<Outcome>, options: LedgerWriterOptions = {}) {
    this.#write = write;
    this.#options = options;
    this.#loops = Promise.all(
      Array.from({ length: options.loops ?? 1 }, (_, loop) =>
        this.#run(loop).catch((error: unknown) => {
          this.#failure ??= { error, wasThrown: false };
          this.#isStopped = true;
        }),
      ),
    );
  }

  /** The number of attempts that were refused or have an unknown outcome. */
  get failures(): number {
    return this.refused.length + this.unknown.length;
  }

  /** Waits until this many more writes are acknowledged. */
  async untilMore(count = 20, options: PollOptions = {}): Promise<void> {
    const wanted = this.acknowledged.length + count;
    const hasEnough = (): boolean => {
      this.checkNoError();
      return this.acknowledged.length >= wanted;
    };
    await poll(`${count} more writes are acknowledged`, hasEnough, options);
  }

  /** Waits until the loops have ended, for example through `keysMax` or `signal`. */
  async ended(): Promise<void> {
    await this.#loops;
    this.checkNoError();
  }

  /** Starts no further attempt, and waits for the running ones. It may be called repeatedly. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.ended();
  }

  /** Stops writing, and returns the keys of the acknowledged writes that `isStored` denies. */
  async findLost(
    isStored: (write: Write) => boolean | Promise<boolean>,
  ): Promise<readonly string[]> {
    await this.stop();
    const lost: string[] = [];
    for (let first = 0; first < this.acknowledged.length; first += READS_AT_ONCE) {
      const writes = this.acknowledged.slice(first, first + READS_AT_ONCE);
      const answers = await Promise.all(writes.map(async (write) => await isStored(write)));
      lost.push(...writes.filter((_, at) => !answers[at]).map(({ key }) => key));
    }
    return lost;
  }

  /** @throws the error of the write function, if that has ended the loops. */
  checkNoError(): void {
    if (this.#failure !== null) {
      this.#failure.wasThrown = true;
      throw this.#failure.error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#loops;
    // Throwing the same error again would wrap it in a SuppressedError, which hides its message.
    if (this.#failure?.wasThrown === false) {
      this.checkNoError();
    }
  }

  async #run(loop: number): Promise<void> {
    const { prefix = "key", pauseMs = 20, repeats, keysMax = Infinity, signal } = this.#options;
    const isOver = (): boolean => this.#isStopped || signal?.aborted === true;
    // The owner's constructor must finish before its write function is called.
    await Promise.resolve();
    let repeated: number | null = null;
    while (!isOver() && (repeated !== null || this.#next < keysMax)) {
      const number: number = repeated ?? this.#next++;
      const attempt = { loop, number, key: `${prefix}-${number}` };
      const sentMs = Date.now();
      const outcome = await this.#write(attempt);
      const write = { ...attempt, outcome, sentMs, atMs: Date.now() };
      this[outcome].push(write);
      repeated = repeats === true && outcome !== "acknowledged" ? number : null;
      if (!isOver()) {
        await rest(typeof pauseMs === "number" ? pauseMs : pauseMs(write));
      }
    }
  }
}

/** Always yields to the event loop, because a dead connection can fail without any I/O. */
function rest(ms: number): Promise<void> {
  return new Promise((resolve) => (ms > 0 ? setTimeout(resolve, ms) : setImmediate(resolve)));
}

export function outcomeOfAnswer(answer: GrpcAnswer): Outcome {
  if (answer.kind === "answered") {
    return "acknowledged";
  }
  const isRefused = answer.kind === "lost" ? !answer.mayBeSent : REFUSING_CODES.has(answer.code);
  return isRefused ? "refused" : "unknown";
}

/** Returns the times between consecutive writes, which may come from several writers. */
export function pausesBetween(
  writes: readonly Pick<Write, "atMs">[],
): readonly { readonly endedAtMs: number; readonly ms: number }[] {
  const times = writes.map(({ atMs }) => atMs).toSorted((left, right) => left - right);
  return times.slice(1).map((endedAtMs, at) => ({ endedAtMs, ms: endedAtMs - times[at]! }));
}

/** Returns the longest time between two consecutive writes, or 0 if there are fewer than two. */
export function longestPauseMs(writes: readonly Pick<Write, "atMs">[]): number {
  return pausesBetween(writes).reduce((longest, { ms }) => Math.max(longest, ms), 0);
}
