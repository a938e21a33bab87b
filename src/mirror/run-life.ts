/** Ends a run, but not while it holds a fence that it must either lift or complete. */
export class RunLife implements Disposable {
  readonly #controller = new AbortController();
  #isHeld = false;
  #postponed: { readonly reason: unknown } | null = null;

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  end(reason: unknown): void {
    if (this.#isHeld) {
      this.#postponed ??= { reason };
    } else {
      this.#controller.abort(reason);
    }
  }

  hold(): Disposable {
    this.signal.throwIfAborted();
    this.#isHeld = true;
    return {
      [Symbol.dispose]: () => {
        this.#isHeld = false;
        if (this.#postponed !== null) {
          this.end(this.#postponed.reason);
        }
      },
    };
  }

  [Symbol.dispose](): void {
    this.#controller.abort();
  }
}
