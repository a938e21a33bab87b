/**
 * A signal by which one task wakes another: the method `ring` wakes the single caller that is
 * blocked in `wait`. A `ring` that comes before `wait` is not lost, and several calls of `ring`
 * wake the caller only once.
 */
export class WakeUp {
  #isRung = false;
  #wake: (() => void) | null = null;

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
