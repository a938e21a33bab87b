import type { Tenant } from "../../../model/caller.ts";
import { prefixBounds } from "../rows/key-bounds.ts";
import { KeyRanges } from "./key-ranges.ts";
import type { Rights } from "./rights.ts";

export interface TenantShieldDependencies {
  /** Returns the revision of the keys, including a batch of log entries that is being applied. */
  readonly revision: () => number;
  /** Returns the compacted revision, and whether the compacted rows have been removed. */
  readonly compaction: () => { readonly revision: number; readonly isSwept: boolean };
}

/**
 * Computes the rights that anonymous clients have in the mode Allow while the store holds data of
 * tenants. A member checks them before it reads or proposes. Applying an entry must not use them,
 * because that would change the effect of entries that are already in a log.
 */
export class TenantShield {
  readonly #dependencies: TenantShieldDependencies;
  #tenants: ReadonlyMap<string, Tenant> = new Map();
  /**
   * The prefixes of tenants whose keys were deleted but are still in the history, with the revision
   * of the deletion, oldest first. `recall` finds them again after a restart or a snapshot.
   */
  readonly #ended = new Map<string, number>();
  #rights: Rights | null = null;

  constructor(dependencies: TenantShieldDependencies) {
    this.#dependencies = dependencies;
  }

  follow(tenants: ReadonlyMap<string, Tenant>): void {
    if (tenants === this.#tenants) {
      return;
    }
    this.#forgetCompacted();
    for (const prefix of this.#tenants.keys()) {
      if (!tenants.has(prefix)) {
        this.#end(prefix);
      }
    }
    this.#tenants = tenants;
    this.#rights = null;
  }

  /**
   * Adds the prefixes of tenants whose deletion this member may not have applied itself. The
   * revisions of the deletions are not stored, so the current one is used, which is no earlier.
   */
  recall(prefixes: readonly string[]): void {
    for (const prefix of prefixes) {
      this.#end(prefix);
    }
  }

  #end(prefix: string): void {
    this.#ended.delete(prefix);
    this.#ended.set(prefix, this.#dependencies.revision());
    this.#rights = null;
  }

  /** Returns the rights to all keys outside the tenants' prefixes, or null if there are none. */
  rights(): Rights | null {
    this.#forgetCompacted();
    if (this.#rights === null && this.#tenants.size + this.#ended.size > 0) {
      const prefixes = [...this.#tenants.keys(), ...this.#ended.keys()];
      const keys = KeyRanges.of(prefixes.map(prefixBounds)).complement();
      this.#rights = { kind: "rights", isRoot: false, read: keys, write: keys };
    }
    return this.#rights;
  }

  #forgetCompacted(): void {
    if (this.#ended.size === 0) {
      return;
    }
    const { revision: compacted, isSwept } = this.#dependencies.compaction();
    for (const [prefix, revision] of this.#ended) {
      // A watch may start at the compacted revision, and would see the deleted keys there.
      if (!isSwept || compacted <= revision) {
        return;
      }
      this.#ended.delete(prefix);
      this.#rights = null;
    }
  }
}
