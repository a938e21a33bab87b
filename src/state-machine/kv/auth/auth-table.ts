import type { Caller } from "../../../model/caller.ts";
import type { KeyValueView } from "../../../model/key-value.ts";
import type { ProposalRefusal } from "../../types.ts";
import type { KvCommand, LeaseId } from "../commands/operations.ts";
import type { StoreViews } from "../reading/store-views.ts";
import type { LeaseTable } from "../rows/leases.ts";
import { storedAuth } from "./auth-rows.ts";
import { AuthState } from "./auth-state.ts";
import { PERMISSION_DENIED } from "./auth-texts.ts";
import { coversKeys, isPermitted, type RequestedKeys } from "./command-rights.ts";
import { hasRecords, obsoleteMarksIn } from "./deletion-marks.ts";
import type { KeyRanges } from "./key-ranges.ts";
import { areLeaseKeysAmong } from "./lease-keys.ts";
import type { Rights } from "./rights.ts";
import { TenantShield, type TenantShieldDependencies } from "./tenant-shield.ts";

export interface AuthTableDependencies extends Omit<TenantShieldDependencies, "hasRecords"> {
  readonly views: Pick<StoreViews, "read">;
  readonly leases: Pick<LeaseTable, "get">;
}

/** Holds the current users and roles of the state machine, and checks callers' permissions. */
export class AuthTable {
  readonly #dependencies: AuthTableDependencies;
  readonly #listeners = new Set<() => void>();
  readonly #shield: TenantShield;
  #state = AuthState.EMPTY;

  constructor(dependencies: AuthTableDependencies) {
    this.#dependencies = dependencies;
    this.#shield = new TenantShield({
      ...dependencies,
      hasRecords: (prefix) => dependencies.views.read((view) => hasRecords(view, prefix)),
    });
  }

  /**
   * The current users and roles. While a batch of log entries is being applied, they may already
   * include that batch, although the reported applied index does not. This way, a read that sees
   * the batch's keys never uses a permission that the batch revoked.
   */
  get state(): AuthState {
    return this.#state;
  }

  /**
   * Calls `listener` after each change of users or roles, before later changes of keys are
   * reported.
   */
  observe(listener: () => void): Disposable {
    this.#listeners.add(listener);
    return { [Symbol.dispose]: () => void this.#listeners.delete(listener) };
  }

  /**
   * Loads the users and roles from the store.
   *
   * @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW.
   */
  load(view: KeyValueView): void {
    const state = storedAuth(view);
    // This comes first, because `take` makes open watches check their rights again.
    this.#shield.recall(state, (prefix) => hasRecords(view, prefix));
    this.take(state);
  }

  /** Returns at most `countMax` roles that mark deleted tenants and are no longer needed. */
  obsoleteDeletionMarks(countMax: number): readonly string[] {
    const state = this.#state;
    return this.#dependencies.views.read((view) => obsoleteMarksIn(view, { state, countMax }));
  }

  take(state: AuthState): void {
    if (state !== this.#state) {
      this.#state = state;
      this.#shield.follow(state);
      for (const listener of this.#listeners) {
        listener();
      }
    }
  }

  /**
   * Returns the rights that a member checks before it reads or proposes. They are those of
   * `AuthState.rightsOf`, except for those that `TenantShield` takes away.
   */
  rightsOf(caller: Caller): Rights | ProposalRefusal {
    const rights = this.#state.rightsOf(caller);
    return "message" in rights ? rights : (this.#shieldedRights(caller) ?? rights);
  }

  /** Returns true for a caller that could use all keys if no tenant had data. */
  isKeptFromTenants(caller: Caller): boolean {
    return this.#shieldedRights(caller) !== null;
  }

  #shieldedRights(caller: Caller): Rights | null {
    const { mode, users } = this.#state;
    if (caller.kind === "anonymous") {
      return mode === "Allow" ? this.#shield.rights() : null;
    }
    const user = caller.kind === "user" && mode !== "Off" ? users.get(caller.name) : undefined;
    return user === undefined ? null : this.#shield.rightsOf(user);
  }

  /** Why the caller may not read these keys; null if it may. */
  whyNotRead(keys: RequestedKeys, caller: Caller): ProposalRefusal | null {
    const rights = this.rightsOf(caller);
    if ("message" in rights) {
      return rights;
    }
    return rights.isRoot || coversKeys(rights.read, keys) ? null : PERMISSION_DENIED;
  }

  /** Returns the reason why the caller may not run this command; null if it may. */
  whyNotCommand(command: KvCommand, caller: Caller): ProposalRefusal | null {
    const rights = this.rightsOf(caller);
    if ("message" in rights) {
      return rights;
    }
    const ownsLease = (id: LeaseId, keys: KeyRanges): boolean =>
      this.#mayUseLeases([id], keys, caller);
    return isPermitted(command, rights, { ownsLease }) ? null : PERMISSION_DENIED;
  }

  /**
   * Returns a refusal unless the caller may read or write, as `use` says, every key that is
   * attached to these leases.
   */
  whyNotUseLeases(
    ids: Iterable<LeaseId>,
    caller: Caller,
    use: "read" | "write",
  ): ProposalRefusal | null {
    const rights = this.rightsOf(caller);
    if ("message" in rights) {
      return rights;
    }
    return rights.isRoot || this.#mayUseLeases(ids, rights[use], caller) ? null : PERMISSION_DENIED;
  }

  #mayUseLeases(ids: Iterable<LeaseId>, keys: KeyRanges, caller: Caller): boolean {
    const { views, leases } = this.#dependencies;
    return views.read((view) => {
      for (const id of ids) {
        const lease = leases.get(id);
        // A tenant's lease is protected even while it has no keys.
        if (lease?.owner !== undefined && this.isKeptFromTenants(caller)) {
          return false;
        }
        if (lease !== null && !areLeaseKeysAmong(keys, lease, view)) {
          return false;
        }
      }
      return true;
    });
  }
}
