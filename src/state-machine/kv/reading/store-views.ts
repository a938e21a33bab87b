import type { LogIndex } from "../../../raft/types.ts";
import { type KeyValueView, postponeTails } from "../../../model/key-value.ts";
import { NumberMap } from "../../../utils/number-map.ts";
import { StateMachineError } from "../../errors.ts";
import type { StateStore } from "../../types.ts";
import { type ReadSteps, ReadPacer } from "./read-pacer.ts";

export type StoreView = KeyValueView & { readonly appliedIndex: LogIndex };

/** The views of a machine's store, and the reads that pause between their pages. */
export class StoreViews {
  readonly #store: StateStore;
  readonly #yieldToIo: () => Promise<void>;
  readonly #pacer: ReadPacer;
  /** Those that outlast a call. */
  readonly #kept = new NumberMap<StoreView>();
  #isClosed = false;
  /** Resolves when the last one of those that wait in line may go on. */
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
   * The caller must close it before anything else can run.
   *
   * @throws StateMachineError CLOSED.
   */
  open(): StoreView {
    this.assertOpen();
    return this.#store.view();
  }

  /** A view for as long as the caller needs it. `close` closes it, too; reads from it then fail. */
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
  async readInTurns<Answer>(
    signal: AbortSignal,
    read: (view: StoreView) => ReadSteps<Answer>,
  ): Promise<Answer> {
    signal.throwIfAborted();
    const { view, release } = this.keep();
    try {
      return await this.finishInTurns(read(view), signal);
    } finally {
      release();
    }
  }

  /** The same for steps that read from a kept view. */
  async finishInTurns<Answer>(steps: ReadSteps<Answer>, signal: AbortSignal): Promise<Answer> {
    return await this.#pacer.finish(steps, () => {
      signal.throwIfAborted();
      this.assertOpen();
    });
  }

  /**
   * Returns pages as they are read. However many such reads there are, all of them together read
   * only one page before other work can run. Making a page must not look at values.
   *
   * @throws StateMachineError CLOSED.
   */
  async *inLine<Page>(
    pages: Iterator<Page, void>,
    { view, hasValues }: { readonly view: StoreView; readonly hasValues: boolean },
  ): AsyncGenerator<Page, void, void> {
    for (;;) {
      this.assertOpen();
      const { result: page, readTails } = postponeTails(view, () => pages.next());
      if (page.done === true) {
        return;
      }
      await (hasValues ? readTails() : null);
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

  assertOpen(): void {
    if (this.#isClosed) {
      throw new StateMachineError("the key-value machine is closed", { code: "CLOSED" });
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const view of this.#kept.values()) {
      view.close();
    }
  }
}
