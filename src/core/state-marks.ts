import type { LogIndex } from "../raft/index.ts";

/** The applied index has passed an index before the state at that index could be opened. */
export interface PassedIndex {
  readonly kind: "passed";
  readonly appliedIndex: LogIndex;
}

interface Mark {
  readonly index: LogIndex;
  readonly reached: (appliedIndex: LogIndex) => void;
}

/**
 * Log indexes at which somebody wants to see the applied state. A batch of committed entries ends
 * at each of them, so that all members can look at the same state without an entry in the log.
 */
export class StateMarks {
  readonly #marks = new Set<Mark>();

  /** The lowest marked index. It is infinite if there is none. */
  get next(): LogIndex {
    let next = Number.POSITIVE_INFINITY;
    for (const { index } of this.#marks) {
      next = Math.min(next, index);
    }
    return next;
  }

  /**
   * Must be called between two turns, with an index that is not applied yet. `reached` is called
   * once, between two batches, and must not throw. Its applied index is above `index` only if a
   * snapshot was installed.
   */
  add(mark: Mark): Disposable {
    this.#marks.add(mark);
    return { [Symbol.dispose]: () => void this.#marks.delete(mark) };
  }

  /** The state has reached this index. */
  applied(appliedIndex: LogIndex): void {
    for (const mark of this.#marks) {
      if (mark.index <= appliedIndex) {
        this.#marks.delete(mark);
        mark.reached(appliedIndex);
      }
    }
  }
}
