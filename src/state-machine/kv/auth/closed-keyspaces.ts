import type { Tenant } from "../../../model/caller.ts";
import { type Gate, WHOLE_KEYSPACE } from "../../../model/keyspaces.ts";
import type { ProposalRefusal } from "../../types.ts";
import type { KvCommand, LeaseId } from "../commands/operations.ts";
import { prefixBounds } from "../rows/key-bounds.ts";
import type { Lease } from "../rows/lease-rows.ts";
import { isPermitted } from "./command-rights.ts";
import { KeyRanges } from "./key-ranges.ts";
import type { Rights } from "./rights.ts";

/**
 * The refusal of a call to a closed keyspace. It is the only error after which etcd's Go client
 * retries even a write at its other endpoints, so the text must stay as it is.
 */
export const KEYSPACE_CLOSED: ProposalRefusal = {
  code: "FAILED_PRECONDITION",
  message: "etcdserver: rpc not supported for learner",
};

/** Knows which keys and leases belong to the keyspaces that are closed to their clients. */
export class ClosedKeyspaces {
  readonly #isWhole: boolean;
  /** The secret numbers of the closed tenants, which mark their leases. */
  readonly #owners: ReadonlySet<number | undefined>;
  readonly #outside: Rights;

  /** Returns null if every keyspace is open. */
  static of(
    gates: ReadonlyMap<string, Gate>,
    tenants: ReadonlyMap<string, Tenant>,
  ): ClosedKeyspaces | null {
    const closed = [...gates].flatMap(([keyspace, { state }]) =>
      state === "open" ? [] : [keyspace],
    );
    return closed.length === 0
      ? null
      : new ClosedKeyspaces(
          closed.includes(WHOLE_KEYSPACE),
          closed.flatMap((keyspace) => tenants.get(keyspace) ?? []),
        );
  }

  private constructor(isWhole: boolean, tenants: readonly Tenant[]) {
    this.#isWhole = isWhole;
    this.#owners = new Set(tenants.map(({ secret }) => secret));
    const keys = KeyRanges.of(tenants.map(({ prefix }) => prefixBounds(prefix))).complement();
    this.#outside = { kind: "rights", isRoot: false, read: keys, write: keys };
  }

  hasLease(lease: Pick<Lease, "owner"> | null): boolean {
    return this.#isWhole || this.#owners.has(lease?.owner);
  }

  /** Returns true if a client's command would use the keys or leases of a closed keyspace. */
  refuses(command: KvCommand, leases: { get(id: LeaseId): Lease | null }): boolean {
    const ownsLease = (id: LeaseId): boolean => !this.hasLease(leases.get(id));
    if (command.type === "deleteLargeRange" && command.endsTenant === true) {
      // A tenant that has moved away stays fenced until it is deleted.
      return this.#isWhole;
    }
    switch (command.type) {
      case "put":
      case "deleteRange":
      case "deleteLargeRange":
      case "txn":
      case "leaseRevoke":
        return this.#isWhole || !isPermitted(command, this.#outside, { ownsLease });
      case "leaseGrant":
        return this.hasLease(command);
      default:
        return false;
    }
  }
}
