import { assert } from "./assert.ts";

/** A part of a resource that may be used only for as long as nobody else needs it. */
export interface Loan {
  /** Enlarges the loan. Returns false, and changes nothing, if that much is not unused. */
  borrow(amount: number): boolean;
  repay(amount: number): void;
}

/**
 * Lends the unused part of a resource to caches. The owner of the resource does not count loans as
 * used, and recalls them when it needs the room, so that a loan never makes anybody wait.
 */
export class Loans {
  readonly #unused: () => number;
  /** The loans that are not empty, oldest first. */
  readonly #debts = new Set<{ readonly giveBack: () => void }>();
  #lent = 0;

  constructor(dependencies: { readonly unused: () => number }) {
    this.#unused = dependencies.unused;
  }

  get lent(): number {
    return this.#lent;
  }

  /** Opens an empty loan. Each call of `giveBack` must repay a part of it before it returns. */
  open(giveBack: () => void): Loan {
    const debt = { amount: 0, giveBack };
    return {
      borrow: (amount) => {
        if (this.#lent + amount > this.#unused()) {
          return false;
        }
        this.#lent += amount;
        debt.amount += amount;
        this.#debts.add(debt);
        return true;
      },
      repay: (amount) => {
        this.#lent -= amount;
        debt.amount -= amount;
        if (debt.amount === 0) {
          this.#debts.delete(debt);
        }
      },
    };
  }

  /** Takes back as much as is lent beyond the unused part of the resource. */
  recall(): void {
    while (this.#lent > 0 && this.#lent > this.#unused()) {
      const before = this.#lent;
      const [oldest] = this.#debts;
      oldest?.giveBack();
      assert(this.#lent < before, "a recalled loan must be repaid");
    }
  }
}
