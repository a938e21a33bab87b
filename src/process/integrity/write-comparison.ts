import { ASKED_DIGESTS_MAX, type WriteDigest } from "../../api/integrity/machine-port.ts";
import type { LogIndex } from "../../raft/types.ts";

/** The most digests of a member that is ahead that are kept until this member gets there. */
const AHEAD_MAX = 256;

export interface FoundDifference {
  readonly index: LogIndex;
  /** True if the writes before `index` are known to be the same. */
  readonly isFirst: boolean;
}

/**
 * Compares this member's writes with those of one other member, by their running digests.
 *
 * A member remembers its digests only for the latest entries, which under load may be less than a
 * second. The member that is behind therefore keeps the digests that the other one has reported,
 * and checks each of them when it has applied that entry itself. So any lag is tolerated.
 */
export class WriteComparison {
  readonly #digestAt: (index: LogIndex) => number | null;
  /** The other member's digests that this member has not reached yet, oldest first. */
  #ahead: readonly WriteDigest[] = [];
  #sameUpTo: LogIndex | null = null;
  #differsAt: LogIndex | null = null;
  /** The search for the first difference has nothing more to learn at or below this index. */
  #searchedUpTo: LogIndex = 0;

  /** `digestAt` returns this member's digest at an index, or null if it is not known. */
  constructor(digestAt: (index: LogIndex) => number | null) {
    this.#digestAt = digestAt;
  }

  get difference(): FoundDifference | null {
    const index = this.#differsAt;
    return index === null ? null : { index, isFirst: this.#sameUpTo === index - 1 };
  }

  /** True while digests of the other member wait for this member to catch up. */
  get isBehind(): boolean {
    return this.#ahead.length > 0;
  }

  /** Keeps the other member's latest digest for `check`. */
  expect(theirs: WriteDigest): void {
    if (theirs.index !== this.#ahead.at(-1)?.index) {
      const isFull = this.#ahead.length >= AHEAD_MAX;
      // Dropping every second digest keeps the checks spread over the whole lag.
      this.#ahead = [...this.#ahead.filter((_, at) => !isFull || at % 2 === 0), theirs];
    }
  }

  /** Compares the kept digests up to this member's applied index. */
  check(appliedIndex: LogIndex): void {
    const reached = this.#ahead.filter(({ index }) => index <= appliedIndex);
    this.#ahead = this.#ahead.filter(({ index }) => index > appliedIndex);
    for (const theirs of reached) {
      this.#compare(theirs);
    }
  }

  /**
   * Returns the indexes whose digests narrow down the first entry that differed, spread evenly over
   * the entries in question. The list is empty if there is nothing to search for.
   */
  questions(): readonly LogIndex[] {
    const from = Math.max(this.#searchedUpTo, this.#sameUpTo ?? 0);
    const open = this.#differsAt === null ? 0 : Math.max(0, this.#differsAt - from - 1);
    const count = Math.min(open, ASKED_DIGESTS_MAX);
    return Array.from({ length: count }, (_, at) => from + Math.ceil(((at + 1) * open) / count));
  }

  /** Takes the digests that the other member knows among those that `questions` has asked for. */
  narrow(questions: readonly LogIndex[], answers: readonly WriteDigest[]): void {
    for (const theirs of answers) {
      this.#compare(theirs);
    }
    const differsAt = this.#differsAt ?? 0;
    this.#searchedUpTo = Math.max(
      this.#searchedUpTo,
      ...questions.filter((index) => index < differsAt),
    );
  }

  #compare({ index, digest }: WriteDigest): void {
    const own = this.#digestAt(index);
    if (own === null) {
      return;
    }
    if (own === digest) {
      this.#sameUpTo = Math.max(this.#sameUpTo ?? 0, index);
      // Digests that have differed become equal only if a snapshot has replaced one of the states.
      if (this.#differsAt !== null && index >= this.#differsAt) {
        this.#differsAt = null;
      }
    } else if (index > (this.#sameUpTo ?? 0)) {
      this.#differsAt = Math.min(this.#differsAt ?? index, index);
    }
  }
}
