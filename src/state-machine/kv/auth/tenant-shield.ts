import type { Tenant } from "../../../model/caller.ts";
import { prefixBounds } from "../rows/key-bounds.ts";
import type { AuthState, User } from "./auth-state.ts";
import { marksOfDeleted } from "./deletion-marks.ts";
import { KeyRanges } from "./key-ranges.ts";
import { type Rights, rightsOfRoles } from "./rights.ts";
import type { Permission } from "../commands/auth-change.ts";

export interface TenantShieldDependencies {
  /** Returns the revision of the keys, including a batch of log entries that is being applied. */
  readonly revision: () => number;
  /** Returns the compacted revision, and whether the compacted rows have been removed. */
  readonly compaction: () => { readonly revision: number; readonly isSwept: boolean };
  /** Returns true if the store has current or old values under the prefix. */
  readonly hasRecords: (prefix: string) => boolean;
}

/**
 * Keeps the data of tenants from callers that may use all keys without being root: anonymous
 * clients in the mode Allow, and managed users with the empty prefix. A member checks these rights
 * before it reads or proposes. Applying an entry must not use them, because that would change the
 * effect of entries that are already in a log.
 */
export class TenantShield {
  readonly #dependencies: TenantShieldDependencies;
  #tenants: ReadonlyMap<string, Tenant> = new Map();
  #roles: AuthState["roles"] = new Map();
  /** The prefixes of deleted tenants that have a deletion mark, by the names of the marks. */
  #marks: ReadonlyMap<string, string> = new Map();
  /**
   * The prefixes of deleted tenants that may still have values, oldest first. Each has a revision
   * that is no earlier than the deletion, and stays at least until a compaction has passed it.
   */
  readonly #ended = new Map<string, number>();
  #rights: Rights | null = null;
  readonly #ofUsers = new WeakMap<User, { readonly outside: Rights; readonly rights: Rights }>();

  constructor(dependencies: TenantShieldDependencies) {
    this.#dependencies = dependencies;
  }

  follow(state: AuthState): void {
    const { tenants, roles } = state;
    if (tenants === this.#tenants && roles === this.#roles) {
      return;
    }
    // Entries are being applied, so the store is not read for marked prefixes.
    this.#forgetCompacted(() => true);
    for (const prefix of this.#tenants.keys()) {
      if (!tenants.has(prefix)) {
        this.#end(prefix);
      }
    }
    // A mirror can copy the mark and the history of a tenant that this cluster has never had.
    const known = this.#marks;
    this.#marks = marksIn(state);
    for (const [role, prefix] of this.#marks) {
      if (!known.has(role)) {
        this.#end(prefix);
      }
    }
    this.#tenants = tenants;
    this.#roles = roles;
    this.#rights = null;
  }

  /** Finds the deleted tenants that still have values, after a restart or a snapshot. */
  recall(state: AuthState, hasRecords: (prefix: string) => boolean): void {
    this.#marks = marksIn(state);
    for (const prefix of this.#marks.values()) {
      if (hasRecords(prefix)) {
        this.#end(prefix);
      }
    }
  }

  #end(prefix: string): void {
    this.#ended.delete(prefix);
    this.#ended.set(prefix, this.#dependencies.revision());
    this.#rights = null;
  }

  /** Returns the rights to all keys outside the tenants' prefixes, or null if there are none. */
  rights(): Rights | null {
    this.#forgetCompacted(this.#dependencies.hasRecords);
    if (this.#rights === null && this.#tenants.size + this.#ended.size > 0) {
      const prefixes = [...this.#tenants.keys(), ...this.#ended.keys()];
      const keys = KeyRanges.of(prefixes.map(prefixBounds)).complement();
      this.#rights = { kind: "rights", isRoot: false, read: keys, write: keys };
    }
    return this.#rights;
  }

  /**
   * Returns a user's rights with its range of all keys cut down to those of `rights`, or null if
   * nothing is cut. Its other ranges stay, so one that names a tenant's prefix still reaches it.
   */
  rightsOf(user: User): Rights | null {
    const access = user.managed?.access;
    const permissions = access?.kind === "ranges" ? access.permissions : [];
    const outside = permissions.some(isAllKeys) ? this.rights() : null;
    const known = outside === null ? undefined : this.#ofUsers.get(user);
    if (outside === null || known?.outside === outside) {
      return known?.rights ?? null;
    }
    const named = rightsOfRoles([{ permissions: permissions.filter((one) => !isAllKeys(one)) }]);
    const keysFor = (use: "read" | "write"): KeyRanges =>
      permissions.some((one) => isAllKeys(one) && [use, "readwrite"].includes(one.type))
        ? named[use].with(outside[use])
        : named[use];
    const rights = { ...named, read: keysFor("read"), write: keysFor("write") };
    this.#ofUsers.set(user, { outside, rights });
    return rights;
  }

  /**
   * Drops the prefixes whose revision a compaction has passed. A marked prefix stays if it still
   * has values, as after a restore to a revision before the tenant's deletion.
   */
  #forgetCompacted(hasRecords: (prefix: string) => boolean): void {
    if (this.#ended.size === 0) {
      return;
    }
    const { revision: compacted, isSwept } = this.#dependencies.compaction();
    const passed: string[] = [];
    for (const [prefix, revision] of this.#ended) {
      // A watch may start at the compacted revision, and would see the deleted keys there.
      if (!isSwept || compacted <= revision) {
        break;
      }
      passed.push(prefix);
    }
    const marked = new Set(passed.length === 0 ? [] : this.#marks.values());
    for (const prefix of passed) {
      if (marked.has(prefix) && hasRecords(prefix)) {
        this.#end(prefix);
      } else {
        this.#ended.delete(prefix);
        this.#rights = null;
      }
    }
  }
}

function marksIn(state: AuthState): ReadonlyMap<string, string> {
  return new Map(marksOfDeleted(state).map(({ role, prefix }) => [role, prefix]));
}

function isAllKeys({ key, rangeEnd }: Permission): boolean {
  return key === "\0" && rangeEnd === "\0";
}
