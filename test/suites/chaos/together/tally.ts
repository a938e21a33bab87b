export interface Counter {
  readonly count: number;
  add(amount?: number): void;
}

class NamedCounter implements Counter {
  count = 0;
  readonly isRequired: boolean;

  constructor(isRequired: boolean) {
    this.isRequired = isRequired;
  }

  add(amount = 1): void {
    this.count += amount;
  }
}

/** Counts what a run has exercised, so that a run cannot pass without using one of its features. */
export class Tally {
  readonly #counters = new Map<string, NamedCounter>();

  /** A run goes on until this counter is above 0, and fails if it stays at 0. */
  required(name: string): Counter {
    return this.#counter(name, true);
  }

  /** A counter that only appears in the result. */
  optional(name: string): Counter {
    return this.#counter(name, false);
  }

  /** The names of the required counters that are still at 0. */
  get missing(): readonly string[] {
    return [...this.#counters]
      .filter(([, { isRequired, count }]) => isRequired && count === 0)
      .map(([name]) => name);
  }

  get counts(): Readonly<Record<string, number>> {
    return Object.fromEntries([...this.#counters].map(([name, { count }]) => [name, count]));
  }

  #counter(name: string, isRequired: boolean): Counter {
    const counter = this.#counters.get(name) ?? new NamedCounter(isRequired);
    this.#counters.set(name, counter);
    return counter;
  }
}
