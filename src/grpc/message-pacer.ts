import { yieldToIo } from "../utils/clock.ts";

/** Messages, or KiB of them, that all streams of a port may process in one turn. */
export const MESSAGES_PER_TURN = 1000;
const UNIT_BYTES = 1024;

/**
 * Divides the messages that arrive on streams among turns of the event loop. A client can send
 * 100,000 tiny ones at once; without pauses, nothing else would happen until all are processed.
 */
export class MessagePacer {
  readonly #yieldToIo: () => Promise<void>;
  #unitsLeft = MESSAGES_PER_TURN;
  #next: Promise<void> | null = null;

  constructor(dependencies: { readonly yieldToIo: () => Promise<void> } = { yieldToIo }) {
    this.#yieldToIo = dependencies.yieldToIo;
  }

  /**
   * Null if a message of this size may be processed now; else a promise for the next turn, after
   * which the caller asks again.
   */
  take(bytes: number): Promise<void> | null {
    this.#next ??= this.#yieldToIo().then(() => {
      this.#next = null;
      this.#unitsLeft = MESSAGES_PER_TURN;
    });
    if (this.#unitsLeft <= 0) {
      return this.#next;
    }
    this.#unitsLeft -= 1 + Math.floor(bytes / UNIT_BYTES);
    return null;
  }

  /** Resolves when a message of this size may be processed. */
  async begin(bytes: number): Promise<void> {
    for (let next = this.take(bytes); next !== null; next = this.take(bytes)) {
      await next;
    }
  }
}
