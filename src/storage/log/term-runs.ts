import type { Entry, LogIndex, Term } from "../../raft/types.ts";

/**
 * The term of every entry in the log, stored as the first index of each term: only a few numbers.
 */
export class TermRuns {
  /**
   * For each Raft term in the log, the index of its first entry, in ascending order. After a
   * compaction, the oldest term's index may be below the log's first index.
   */
  #runs: { readonly firstIndex: LogIndex; readonly term: Term }[] = [];

  /**
   * Returns the term of the entry at `index`, or null below the first appended entry. Above the
   * last entry, it returns the last entry's term.
   */
  at(index: LogIndex): Term | null {
    let low = 0;
    let high = this.#runs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#runs[middle]?.firstIndex ?? 0) <= index) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return this.#runs[low - 1]?.term ?? null;
  }

  /**
   * Records the terms of new entries. They replace all entries from the index of the first one on.
   */
  append(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) {
      return;
    }
    while ((this.#runs.at(-1)?.firstIndex ?? -1) >= first.index) {
      this.#runs.pop();
    }
    for (const { index, term } of entries) {
      if (this.#runs.at(-1)?.term !== term) {
        this.#runs.push({ firstIndex: index, term });
      }
    }
  }

  /** Removes the terms of entries below `firstIndex`. */
  compact(firstIndex: LogIndex): void {
    const kept = this.#runs.findIndex((_, at) => {
      const next = this.#runs[at + 1];
      return next === undefined || next.firstIndex > firstIndex;
    });
    this.#runs.splice(0, Math.max(kept, 0));
  }

  clear(): void {
    this.#runs = [];
  }
}
