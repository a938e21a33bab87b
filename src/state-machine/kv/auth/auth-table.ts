import type { Caller } from "../../../model/caller.ts";
import type { KeyValueView } from "../../../model/key-value.ts";
import type { ProposalRefusal } from "../../types.ts";
import type { KvCommand, LeaseId } from "../commands/operations.ts";
import type { LeaseTable } from "../rows/leases.ts";
import { storedAuth } from "./auth-rows.ts";
import { AuthState } from "./auth-state.ts";
import { PERMISSION_DENIED } from "./auth-texts.ts";
import { coversKeys, isPermitted, type RequestedKeys } from "./command-rights.ts";
import type { KeyRanges } from "./key-ranges.ts";
import { areLeaseKeysAmong } from "./lease-keys.ts";

export interface AuthTableDependencies {
  /** Opens a view of the store. The caller must close the view synchronously, before any await. */
  readonly openView: () => KeyValueView;
  readonly leases: Pick<LeaseTable, "get">;
}

/** Holds the current users and roles of the state machine, and checks callers' permissions. */
export class AuthTable {
  readonly #dependencies: AuthTableDependencies;
  readonly #listeners = new Set<() => void>();
  #state = AuthState.EMPTY;

  constructor(dependencies: AuthTableDependencies) {
    this.#dependencies = dependencies;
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
    this.take(storedAuth(view));
  }

  take(state: AuthState): void {
    if (state !== this.#state) {
      this.#state = state;
      for (const listener of this.#listeners) {
        listener();
      }
    }
  }

  /** Why the caller may not read these keys; null if it may. */
  whyNotRead(keys: RequestedKeys, caller: Caller): ProposalRefusal | null {
    const rights = this.#state.rightsOf(caller);
    if ("message" in rights) {
      return rights;
    }
    return rights.isRoot || coversKeys(rights.read, keys) ? null : PERMISSION_DENIED;
  }

  /** Returns the reason why the caller may not run this command; null if it may. */
  whyNotCommand(command: KvCommand, caller: Caller): ProposalRefusal | null {
    const rights = this.#state.rightsOf(caller);
    if ("message" in rights) {
      return rights;
    }
    const ownsLease = (id: LeaseId, keys: KeyRanges): boolean => this.#hasAllKeys(keys, [id]);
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
    const rights = this.#state.rightsOf(caller);
    if ("message" in rights) {
      return rights;
    }
    return rights.isRoot || this.#hasAllKeys(rights[use], ids) ? null : PERMISSION_DENIED;
  }

  #hasAllKeys(keys: KeyRanges, ids: Iterable<LeaseId>): boolean {
    const { openView, leases } = this.#dependencies;
    const view = openView();
    try {
      for (const id of ids) {
        const lease = leases.get(id);
        if (lease !== null && !areLeaseKeysAmong(keys, lease, view)) {
          return false;
        }
      }
      return true;
    } finally {
      view.close();
    }
  }
}
