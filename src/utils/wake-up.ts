/**
 * Wakes one waiting caller. A call of `ring` before `wait` is not lost, and several calls of `ring`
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

  /** Resolves when `ring` was called since the last wait. */
  async wait(): Promise<void> {
    if (!this.#isRung) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    this.#isRung = false;
  }
}
