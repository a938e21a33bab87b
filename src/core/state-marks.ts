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

  /**
   * The lowest log index at which a caller waits to read the state, or Infinity if no caller waits.
   */
  get next(): LogIndex {
    let next = Number.POSITIVE_INFINITY;
    for (const { index } of this.#marks) {
      next = Math.min(next, index);
    }
    return next;
  }

  /**
   * Adds a mark (a log index at which a caller wants to read the state), which is removed by
   * disposing the result. It must be called between two iterations of the run loop, with an index
   * that is not applied yet. `reached` is called once, between two batches, and must not throw. The
   * applied index that it gets is above `index` only if a snapshot was installed.
   */
  add(mark: Mark): Disposable {
    this.#marks.add(mark);
    return { [Symbol.dispose]: () => void this.#marks.delete(mark) };
  }

  /** Notifies and removes the callers that wait for a log index that has now been applied. */
  applied(appliedIndex: LogIndex): void {
    for (const mark of this.#marks) {
      if (mark.index <= appliedIndex) {
        this.#marks.delete(mark);
        mark.reached(appliedIndex);
      }
    }
  }
}
