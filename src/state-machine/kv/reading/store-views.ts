import type { LogIndex } from "../../../raft/types.ts";
import { type KeyValueView, postponeTails, type SingleRows } from "../../../model/key-value.ts";
import type { Loans } from "../../../utils/loans.ts";
import { NumberMap } from "../../../utils/number-map.ts";
import { StateMachineError } from "../../errors.ts";
import type { StateStore } from "../../types.ts";
import { ListedRows } from "./listed-rows.ts";
import { type ReadSteps, ReadPacer } from "./read-pacer.ts";

export type StoreView = KeyValueView & { readonly appliedIndex: LogIndex };

/**
 * Opens and tracks the views of a state machine's store, and runs the reads that pause between
 * pages.
 */
export class StoreViews {
  readonly #store: StateStore;
  readonly #yieldToIo: () => Promise<void>;
  readonly #pacer: ReadPacer;
  /**
   * The store views that stay open across awaits, for long reads and snapshots. They are tracked so
   * that they can be closed when the state machine closes.
   */
  readonly #kept = new NumberMap<StoreView>();
  #listed: ListedRows | null = null;
  #isClosed = false;
  /**
   * Streamed range reads are served round-robin from one queue, a page at a time. This promise is
   * the end of that queue, and resolves when the last queued read may continue.
   */
  #line: Promise<void> = Promise.resolve();

  constructor(dependencies: {
    readonly store: StateStore;
    readonly yieldToIo: () => Promise<void>;
  }) {
    this.#store = dependencies.store;
    this.#yieldToIo = dependencies.yieldToIo;
    this.#pacer = new ReadPacer(dependencies);
  }

  /**
   * Opens a view of the store. The caller must close it synchronously, before any await.
   *
   * @throws StateMachineError CLOSED.
   */
  open(): StoreView {
    this.assertOpen();
    return this.#store.view();
  }

  /** Runs a synchronous read on a view of its own. It throws like `open`. */
  read<Result>(read: (view: StoreView) => Result): Result {
    const view = this.open();
    try {
      return read(view);
    } finally {
      view.close();
    }
  }

  /**
   * Returns a reader for rows that never change, which therefore need no consistent view. That
   * saves a RocksDB iterator. A row that it does not find is looked up in a view after all, because
   * only a view reports that the store has lost its rows.
   */
  unchangingRows(): SingleRows {
    this.assertOpen();
    const { readRows } = this.#store;
    return {
      get: (key) =>
        readRows?.({ keys: [key], bytesMax: Number.MAX_SAFE_INTEGER })[0] ??
        this.read((view) => view.get(key)),
      getWrittenOnce: readRows,
    };
  }

  /**
   * Opens a view that stays open until `release` is called. Closing this object also closes the
   * view, and reads from it then fail.
   */
  keep(): { readonly view: StoreView; readonly release: () => void } {
    const view = this.open();
    const key = this.#kept.nextKey();
    this.#kept.set(key, view);
    const release = (): void => {
      this.#kept.delete(key);
      view.close();
    };
    return { view, release };
  }

  /**
   * Runs the steps of a read on a view of its own, so that other work can run in between.
   *
   * @throws the reason of the signal's abort; StateMachineError CLOSED.
   */
  async readInSlices<Answer>(
    signal: AbortSignal,
    read: (view: StoreView) => ReadSteps<Answer>,
  ): Promise<Answer> {
    signal.throwIfAborted();
    const { view, release } = this.keep();
    try {
      return await this.finishInSlices(read(view), signal);
    } finally {
      release();
    }
  }

  /** Like `readInSlices`, for steps that read from a view that the caller got from `keep`. */
  async finishInSlices<Answer>(steps: ReadSteps<Answer>, signal: AbortSignal): Promise<Answer> {
    return await this.#pacer.finish(steps, () => {
      signal.throwIfAborted();
      this.assertOpen();
    });
  }

  /**
   * Yields pages as they are read. All such reads share one queue, so together they read only one
   * page before other work can run. `pages` must not access values, because large values are loaded
   * only after a page is built.
   *
   * @throws StateMachineError CLOSED.
   */
  async *inLine<Page>(
    pages: Iterator<Page, void>,
    view: StoreView,
  ): AsyncGenerator<Page, void, void> {
    for (;;) {
      this.assertOpen();
      const { result: page, readTails } = postponeTails(view, () => pages.next());
      if (page.done === true) {
        return;
      }
      await readTails();
      yield page.value;
      this.#line = this.#line.then(() => this.#yieldToIo());
      await this.#line;
    }
  }

  /**
   * Lets other work run.
   *
   * @throws the reason of the signal's abort; StateMachineError CLOSED.
   */
  async pause(signal?: AbortSignal): Promise<void> {
    await this.#yieldToIo();
    signal?.throwIfAborted();
    this.assertOpen();
  }

  /** Returns the cache of rows that the views of long ranges share. */
  listed(loans: Loans): ListedRows {
    this.#listed ??= new ListedRows(loans);
    return this.#listed;
  }

  /** Drops the cached rows of long ranges. Ranges that are open already cannot add any more. */
  forgetListed(): void {
    this.#listed?.close();
    this.#listed = null;
  }

  assertOpen(): void {
    if (this.#isClosed) {
      throw new StateMachineError("the key-value machine is closed", { code: "CLOSED" });
    }
  }

  close(): void {
    this.#isClosed = true;
    this.forgetListed();
    for (const view of this.#kept.values()) {
      view.close();
    }
  }
}
