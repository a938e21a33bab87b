import type { Tenant } from "../../../model/caller.ts";
import { type Gate, WHOLE_SPACE } from "../../../model/keyspaces.ts";
import type { ProposalRefusal } from "../../types.ts";
import type { KvCommand, LeaseId } from "../commands/operations.ts";
import { prefixBounds } from "../rows/key-bounds.ts";
import type { Lease } from "../rows/lease-rows.ts";
import { isPermitted } from "./command-rights.ts";
import { KeyRanges } from "./key-ranges.ts";
import type { Rights } from "./rights.ts";

/**
 * The refusal of a call to a closed space. It is the only error after which etcd's Go client
 * retries even a write at its other endpoints, so the text must stay as it is.
 */
export const SPACE_CLOSED: ProposalRefusal = {
  code: "FAILED_PRECONDITION",
  message: "etcdserver: rpc not supported for learner",
};

/** Knows which keys and leases belong to the spaces that are closed to their clients. */
export class ClosedSpaces {
  readonly #isWhole: boolean;
  /** The secret numbers of the closed tenants, which mark their leases. */
  readonly #owners: ReadonlySet<number | undefined>;
  readonly #outside: Rights;

  /** Returns null if every space is open. */
  static of(
    gates: ReadonlyMap<string, Gate>,
    tenants: ReadonlyMap<string, Tenant>,
  ): ClosedSpaces | null {
    const closed = [...gates].flatMap(([space, { state }]) => (state === "open" ? [] : [space]));
    return closed.length === 0
      ? null
      : new ClosedSpaces(
          closed.includes(WHOLE_SPACE),
          closed.flatMap((space) => tenants.get(space) ?? []),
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

  /** Returns true if a client's command would use the keys or leases of a closed space. */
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
