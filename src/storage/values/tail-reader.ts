import { threadPoolSize } from "../../utils/thread-pool.ts";
import { runsOf, type Tail, type TailRun } from "./tail-runs.ts";
import type { ValuePlace } from "./value-place.ts";

/**
 * The time that the main thread spends on handing a read to the thread pool, as measured on a
 * virtual machine.
 */
const HANDOVER_MS = 0.15;
/**
 * The speed of copying and checksumming a value. That time is subtracted from a read's duration to
 * estimate how long it waited for the disk.
 */
const BYTES_PER_MS = 1_000_000;
/**
 * The main thread times its reads of large values to detect a slow disk. One read counts as at most
 * this much waiting, since a long pause may only mean that the process was descheduled.
 */
const WAIT_MS_MAX = 2;
/**
 * Large values are read synchronously in the main thread while the disk is fast. Reads move to the
 * thread pool once the main thread has spent this much more time waiting for the disk than it would
 * have spent handing them over.
 */
const LOSS_MS_MAX = 5;
/**
 * Once a slow disk has moved the reads of large values to the thread pool, the main thread tries
 * synchronous reads again after this many reads.
 */
const HANDED_OVER = 256;

/**
 * The number of threads in the Node.js thread pool that reads of large values leave free. Each
 * write waits for two syncs in that pool, one of RocksDB's write-ahead log and one of the file of
 * large values.
 */
const THREADS_KEPT_FREE = 2;

/**
 * Reads large values from the files that hold them outside RocksDB. Both methods verify the
 * checksum, and fail with a StorageError.
 */
export interface TailFiles {
  readInto(target: Uint8Array, place: ValuePlace): void;
  readInBackground(run: TailRun): Promise<void>;
}

interface Request {
  readonly runs: readonly TailRun[];
  /** The position of the next file read to start, in this request's list of reads (`runs`). */
  next: number;
  readingCount: number;
  failure: { readonly error: unknown } | null;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Returns how many reads from the files of large values may run in the Node.js thread pool at the
 * same time. The limit leaves some threads free for syncing writes.
 */
export function readsMaxFor(environment: NodeJS.ProcessEnv): number {
  return Math.max(1, threadPoolSize(environment) - THREADS_KEPT_FREE);
}

/**
 * Reads the tails of large values, which are the parts stored in separate files. It reads in the
 * main thread while they come from the page cache or a fast disk, which is cheapest, and in the
 * thread pool while they come from a slow disk. Node.js cannot ask what is cached, so the duration
 * of reads decides. Long runs of adjacent tails always go to the thread pool.
 */
export class TailReader {
  readonly #readsMax: number;
  readonly #files: TailFiles;
  readonly #now: () => number;
  /**
   * The requests with reads that have not started. They are served round-robin, so that a get of a
   * single key does not wait for long lists.
   */
  readonly #waiting = new Set<Request>();
  #readingCount = 0;
  #lossMs = 0;
  /**
   * How many of the next reads of large values go to the thread pool because the disk was found to
   * be slow. At 0, the main thread reads synchronously.
   */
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
   * Reads parts of large values from their files into the target buffers. Returns null if all were
   * read synchronously. Otherwise the promise settles once no thread works on them any more.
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
    // Starts one file read for each waiting request in turn. A request with further reads is added
    // to the end of the Set again, and this same loop reaches it, because iterating over a Set also
    // visits elements added meanwhile.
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
