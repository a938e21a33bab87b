import { toError } from "../../utils/thrown.ts";

const IDS_MAX = 16;

interface Run {
  readonly ids: readonly string[];
  readonly stop: AbortController;
  readonly ended: Promise<void>;
}

/**
 * Runs one data integrity check at a time. A new request for a check restarts the running one,
 * because the caller wants to know about the data as it is now. The result of the restarted check
 * then also counts for the requests that the interrupted one was started for.
 */
export class RequestedRuns {
  readonly #run: (ids: readonly string[], signal: AbortSignal) => Promise<void>;
  readonly #failed: (error: Error) => void;
  #current: Run | null = null;
  #isClosed = false;

  constructor(dependencies: {
    readonly run: (ids: readonly string[], signal: AbortSignal) => Promise<void>;
    /** Called with the error of an integrity check, unless that check was cancelled. */
    readonly failed: (error: Error) => void;
  }) {
    this.#run = dependencies.run;
    this.#failed = dependencies.failed;
  }

  /**
   * The ids of the requests that will get the result of the running data integrity check, or null
   * if no check is running.
   */
  get ids(): readonly string[] | null {
    return this.#current?.ids ?? null;
  }

  /**
   * Resolves when the running data integrity check has ended, or when a new request for a check has
   * interrupted and restarted it.
   */
  async whenRunEnds(): Promise<void> {
    await this.#current?.ended;
  }

  /**
   * Starts a data integrity check for the request with this id. If a check is already running for
   * other requests, it is restarted. `id` is null for a scheduled check, which never interrupts a
   * running one.
   */
  start(id: string | null): void {
    const before = this.#current;
    if (this.#isClosed || (before !== null && (id === null || before.ids.includes(id)))) {
      return;
    }
    before?.stop.abort();
    const ids = [...(before?.ids ?? []), ...(id === null ? [] : [id])].slice(-IDS_MAX);
    const stop = new AbortController();
    this.#current = { ids, stop, ended: this.#runAfter(before, { ids, stop }) };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#current?.stop.abort();
    await this.#current?.ended;
  }

  async #runAfter(before: Run | null, { ids, stop }: Omit<Run, "ended">): Promise<void> {
    await before?.ended;
    try {
      stop.signal.throwIfAborted();
      await this.#run(ids, stop.signal);
    } catch (error) {
      if (!stop.signal.aborted) {
        this.#failed(toError(error));
      }
    }
    if (this.#current?.stop === stop) {
      this.#current = null;
    }
  }
}
