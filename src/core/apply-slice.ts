import type { Clock } from "../utils/clock.ts";

/**
 * Limits the time for which one turn of the run loop applies entries to about one tick. The rest
 * waits for the next turn, so that slow commands keep neither heartbeats nor sockets waiting.
 */
export class ApplySlice {
  readonly #tickMs: number;
  readonly #clock: Pick<Clock, "now">;
  #leftMs: number;
  #endMs = Infinity;
  #entriesMax = Infinity;
  #hasPostponed = false;
  #hadPostponed = false;

  constructor(
    { tickMs }: { readonly tickMs: number },
    { clock }: { readonly clock: Pick<Clock, "now"> },
  ) {
    this.#tickMs = tickMs;
    this.#clock = clock;
    this.#leftMs = tickMs;
  }

  /** True once this turn must not begin another batch. */
  get isUsedUp(): boolean {
    return this.#leftMs <= 0;
  }

  /** True if this turn or the last one has left committed entries for later. */
  get hasBacklog(): boolean {
    return this.#hasPostponed || this.#hadPostponed;
  }

  /**
   * The most entries that the next batch may offer to the state machine. A machine prepares all
   * that it is offered, which for a long backlog could otherwise take most of each slice.
   */
  get entriesMax(): number {
    return this.#entriesMax;
  }

  /** Tells the state machine, between two commands, that it should end the running batch. */
  readonly isTimeUp = (): boolean => this.#clock.now() >= this.#endMs;

  beginTurn(): void {
    this.#leftMs = this.#tickMs;
    this.#hadPostponed = this.#hasPostponed;
    this.#hasPostponed = false;
  }

  beginBatch(): void {
    this.#endMs = this.#clock.now() + this.#leftMs;
  }

  /** Must be called once the batch is written, with its numbers of entries. */
  endBatch({ offered, applied }: { readonly offered: number; readonly applied: number }): void {
    this.#leftMs = this.#endMs - this.#clock.now();
    const isCutShort = applied < offered && this.isUsedUp;
    this.#entriesMax = Math.max(2 * applied, isCutShort ? 0 : this.#entriesMax);
  }

  postponed(): void {
    this.#hasPostponed = true;
  }

  /** Converts a time to ticks, of which a slice has one. */
  ticksOf(ms: number): number {
    return ms / this.#tickMs;
  }
}
