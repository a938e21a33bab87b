import { yieldToIo } from "../utils/clock.ts";

/**
 * How many units of work all streams of a listening port may do together in one event loop
 * iteration. Each message costs one unit, plus one for each KiB of its size.
 */
export const MESSAGES_PER_TURN = 1000;
const UNIT_BYTES = 1024;

/**
 * Spreads the messages that arrive on streams over event loop iterations. A client can send 100,000
 * tiny messages at once; without pauses, nothing else would run until all are processed.
 */
export class MessagePacer {
  readonly #yieldToIo: () => Promise<void>;
  #unitsLeft = MESSAGES_PER_TURN;
  #next: Promise<void> | null = null;

  constructor(dependencies: { readonly yieldToIo: () => Promise<void> } = { yieldToIo }) {
    this.#yieldToIo = dependencies.yieldToIo;
  }

  /**
   * Counts a received message of this size against the work that is allowed in one event loop
   * iteration. Returns null if the message may be processed now. Otherwise it returns a promise for
   * the next iteration, after which the caller must ask again.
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
