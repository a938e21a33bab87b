/**
 * A signal by which one task wakes another: the method `ring` wakes the single caller that is
 * blocked in `wait`. A `ring` that comes before `wait` is not lost, and several calls of `ring`
 * wake the caller only once.
 */
export class WakeUp {
  #isRung = false;
  #wake: (() => void) | null = null;

  get isRung(): boolean {
    return this.#isRung;
  }

  /** Forgets earlier calls of `ring`. The waiting task calls it before it looks for work. */
  clear(): void {
    this.#isRung = false;
  }

  ring(): void {
    this.#isRung = true;
    this.#wake?.();
    this.#wake = null;
  }

  /**
   * Waits until the method `ring` is called. Resolves at once if `ring` has already been called
   * since the previous wait ended.
   */
  async wait(): Promise<void> {
    if (!this.#isRung) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    this.#isRung = false;
  }
}
