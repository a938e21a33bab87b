import { runsOf, type Tail, type TailRun } from "./tail-runs.ts";
import type { ValuePlace } from "./value-place.ts";

/** What it costs this thread to hand a read over to another one, on a virtual machine. */
const HANDOVER_MS = 0.15;
/** Copying and checking, which is no time spent waiting. */
const BYTES_PER_MS = 1_000_000;
/** One read counts with no more than this, since the process may only have lost its CPU. */
const WAIT_MS_MAX = 2;
/** Reads are handed over once waiting has cost this much more than handing over would have. */
const LOSS_MS_MAX = 5;
/** After so many, this thread tries again. */
const HANDED_OVER = 256;

/** Node.js has this many threads for files, unless UV_THREADPOOL_SIZE sets another number. */
const THREADS_DEFAULT = 4;
/** For the two syncs that each write waits for. */
const THREADS_KEPT_FREE = 2;

/** Both check the bytes, and fail with a StorageError. */
export interface TailFiles {
  readInto(target: Uint8Array, place: ValuePlace): void;
  readInBackground(run: TailRun): Promise<void>;
}

interface Request {
  readonly runs: readonly TailRun[];
  /** The first run that no thread has taken. */
  next: number;
  readingCount: number;
  failure: { readonly error: unknown } | null;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** How many tails may be read at the same time. */
export function readsMaxFor(environment: NodeJS.ProcessEnv): number {
  const threads = Number.parseInt(environment["UV_THREADPOOL_SIZE"] ?? "", 10) || THREADS_DEFAULT;
  return Math.max(1, threads - THREADS_KEPT_FREE);
}

/**
 * Reads tails in this thread while they come from the page cache or a fast disk, which is the
 * cheapest way, and in other threads while they come from a slow one. Node.js cannot ask what is
 * cached, so the time that reads take decides. Long runs of tails always go to other threads.
 */
export class TailReader {
  readonly #readsMax: number;
  readonly #files: TailFiles;
  readonly #now: () => number;
  /** They take turns, so that a single key does not wait for lists. */
  readonly #waiting = new Set<Request>();
  #readingCount = 0;
  #lossMs = 0;
  /** So many of the next tails go to other threads. */
  #handedOver = 0;

  constructor(
    options: { readonly readsMax: number },
    dependencies: { readonly files: TailFiles; readonly now: () => number },
  ) {
    this.#readsMax = options.readsMax;
    this.#files = dependencies.files;
    this.#now = dependencies.now;
  }

  /**
   * Null if all are read already. Otherwise it settles once no thread works on them any more.
   *
   * @throws StorageError
   */
  read(tails: readonly Tail[]): Promise<void> | null {
    const runs = runsOf(tails);
    for (const [next, run] of runs.entries()) {
      if (this.#handedOver > 0 || run.length > 1) {
        this.#handedOver = Math.max(0, this.#handedOver - (runs.length - next));
        return new Promise((resolve, reject) => {
          this.#waiting.add({ runs, next, readingCount: 0, failure: null, resolve, reject });
          this.#startReads();
        });
      }
      this.#readNow(run[0]);
    }
    return null;
  }

  #readNow({ target, place }: Tail): void {
    const startedAtMs = this.#now();
    this.#files.readInto(target, place);
    const waitedMs = this.#now() - startedAtMs - place.length / BYTES_PER_MS;
    this.#lossMs = Math.max(0, this.#lossMs + Math.min(waitedMs, WAIT_MS_MAX) - HANDOVER_MS);
    if (this.#lossMs > LOSS_MS_MAX) {
      this.#lossMs = LOSS_MS_MAX;
      this.#handedOver = HANDED_OVER;
    }
  }

  #startReads(): void {
    // A request that is added again is visited again.
    for (const request of this.#waiting) {
      const run = request.runs[request.next];
      if (this.#readingCount >= this.#readsMax || run === undefined) {
        return;
      }
      request.next += 1;
      this.#waiting.delete(request);
      if (request.next < request.runs.length) {
        this.#waiting.add(request);
      }
      void this.#readLater(run, request);
    }
  }

  async #readLater(run: TailRun, request: Request): Promise<void> {
    this.#readingCount += 1;
    request.readingCount += 1;
    try {
      await this.#files.readInBackground(run);
    } catch (error) {
      request.failure ??= { error };
      this.#waiting.delete(request);
    }
    this.#readingCount -= 1;
    request.readingCount -= 1;
    if (request.readingCount === 0 && !this.#waiting.has(request)) {
      if (request.failure === null) {
        request.resolve();
      } else {
        request.reject(request.failure.error);
      }
    }
    this.#startReads();
  }
}
