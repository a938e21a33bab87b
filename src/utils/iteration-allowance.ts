import { yieldToIo } from "./clock.ts";
import { NumberMap } from "./number-map.ts";

/** The units of work that are allowed in one iteration. A missing number means no limit. */
export interface IterationLimits {
  readonly units?: number;
  readonly unitsPerOwner?: number;
}

export interface IterationAllowanceDependencies {
  readonly yieldToIo: () => Promise<void>;
  /** Is called after each renewal, before those who wait for `renewal` continue. */
  readonly onRenewed?: () => void;
}

interface Owner {
  readonly id: number;
}

/**
 * Limits the work in one iteration of the event loop, so that sockets and timers are served during
 * a burst. The last piece of work may exceed the allowance. An unused allowance schedules nothing.
 */
export class IterationAllowance {
  readonly #limits: IterationLimits;
  readonly #dependencies: IterationAllowanceDependencies;
  #spent = 0;
  #owners: NumberMap<Owner & { spent: number }> | null = null;
  #renewal: Promise<void> | null = null;

  constructor(
    limits: IterationLimits,
    dependencies: IterationAllowanceDependencies = { yieldToIo },
  ) {
    this.#limits = limits;
    this.#dependencies = dependencies;
  }

  get isUsedUp(): boolean {
    return this.#spent >= (this.#limits.units ?? Infinity);
  }

  isUsedUpBy({ id }: Owner): boolean {
    return (this.#owners?.get(id)?.spent ?? 0) >= (this.#limits.unitsPerOwner ?? Infinity);
  }

  /** Spends the units and returns true, unless the allowance is used up. */
  take(units: number): boolean {
    if (this.isUsedUp) {
      return false;
    }
    this.spend(units);
    return true;
  }

  /** Counts work that is done in any case. */
  spend(units: number, owner?: Owner): void {
    void this.renewal();
    this.#spent += units;
    if (owner !== undefined) {
      this.#owners ??= new NumberMap();
      const account = this.#owners.get(owner.id) ?? { id: owner.id, spent: 0 };
      account.spent += units;
      this.#owners.set(owner.id, account);
    }
  }

  /** Resolves in the next iteration, when the allowance is whole again. */
  renewal(): Promise<void> {
    this.#renewal ??= this.#dependencies.yieldToIo().then(() => {
      this.#renewal = null;
      this.#spent = 0;
      for (const { id } of this.#owners?.values() ?? []) {
        this.#owners?.delete(id);
      }
      this.#dependencies.onRenewed?.();
    });
    return this.#renewal;
  }
}
