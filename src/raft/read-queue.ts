import type { LogIndex, NodeId } from "./types.ts";

export interface ReadRequest {
  readonly from: NodeId;
  readonly context: Uint8Array;
}

interface NumberedRead extends ReadRequest {
  readonly sequence: number;
  /**
   * The read index: the leader's commit index when it received this linearizable read. The read may
   * be served once that index is applied.
   */
  readonly index: LogIndex;
}

export class ReadQueue {
  /**
   * The linearizable reads that arrived before this leader had committed an entry of its own term.
   * They must wait, because until then its commit index may be lower than what earlier leaders have
   * committed.
   */
  readonly #postponed: ReadRequest[] = [];
  readonly #numbered: NumberedRead[] = [];
  readonly #countMax: number;
  /**
   * The sequence number of the newest linearizable read for which the leader has sent heartbeats to
   * confirm its leadership.
   */
  sentSequence = 0;
  /**
   * The sequence number of the newest linearizable read for which a quorum has confirmed this
   * node's leadership.
   */
  confirmedSequence = 0;

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  isFull(): boolean {
    return this.#postponed.length + this.#numbered.length >= this.#countMax;
  }

  /**
   * Returns the sequence number of the newest read that waits for heartbeat responses, or 0 if none
   * waits.
   */
  newestSequence(): number {
    return this.#numbered.at(-1)?.sequence ?? 0;
  }

  postpone(request: ReadRequest): void {
    this.#postponed.push(request);
  }

  takePostponed(): readonly ReadRequest[] {
    return this.#postponed.splice(0);
  }

  hasPostponed(): boolean {
    return this.#postponed.length > 0;
  }

  number(read: NumberedRead): void {
    this.#numbered.push(read);
  }

  /**
   * Removes and returns the waiting linearizable reads whose sequence number is at most `sequence`,
   * oldest first.
   */
  takeUpTo(sequence: number): readonly NumberedRead[] {
    let count = 0;
    while ((this.#numbered[count]?.sequence ?? Number.POSITIVE_INFINITY) <= sequence) {
      count += 1;
    }
    return this.#numbered.splice(0, count);
  }
}
