import type { LogIndex } from "../raft/index.ts";

/**
 * The result when the state at a requested index cannot be opened, because later entries are
 * already applied.
 */
export interface PassedIndex {
  readonly kind: "passed";
  readonly appliedIndex: LogIndex;
}

interface Mark {
  readonly index: LogIndex;
  readonly reached: (appliedIndex: LogIndex) => void;
}

/**
 * Holds the log indexes ("marks") at which a caller wants to read the applied state. A batch of
 * committed entries ends at each mark, so that all members can read the same state without an extra
 * entry in the log.
 */
export class StateMarks {
  readonly #marks = new Set<Mark>();

  /** The lowest marked log index, or Infinity if there is no mark. */
  get next(): LogIndex {
    let next = Number.POSITIVE_INFINITY;
    for (const { index } of this.#marks) {
      next = Math.min(next, index);
    }
    return next;
  }

  /**
   * Adds a mark, which is removed by disposing the result. It must be called between two turns of
   * the run loop, with an index that is not applied yet. `reached` is called once, between two
   * batches, and must not throw. The applied index that it gets is above `index` only if a snapshot
   * was installed.
   */
  add(mark: Mark): Disposable {
    this.#marks.add(mark);
    return { [Symbol.dispose]: () => void this.#marks.delete(mark) };
  }

  /** Notifies and removes the marks that the applied index has now reached. */
  applied(appliedIndex: LogIndex): void {
    for (const mark of this.#marks) {
      if (mark.index <= appliedIndex) {
        this.#marks.delete(mark);
        mark.reached(appliedIndex);
      }
    }
  }
}
