/**
 * Somebody who competes with others for a shared resource. Parties are told apart by their `id`, so
 * the same user must always get the same object.
 */
export interface Party {
  readonly id: number;
  readonly kind: PartyKind;
  /** The party as errors and logs name it, such as `user "shop"`. */
  readonly name: string;
}

/**
 * The kind of a party decides how a `FairBudget` treats it:
 * - `user`: a client that is logged in. It is limited to its share, and can be evicted.
 * - `guests`: all clients that are not logged in although the cluster requires it. They share one
 *   small allowance, and can be evicted.
 * - `connection`: a client of a cluster that does not require a login. It is served round-robin
 *   with others, but has no limit of its own and is never evicted.
 * - `cluster`: the operator, backups and other members. It is treated like a connection.
 */
export type PartyKind = "user" | "guests" | "connection" | "cluster";

let lastId = 0;

export function createParty(kind: PartyKind, name: string): Party {
  lastId += 1;
  return { id: lastId, kind, name };
}

export const CLUSTER_PARTY: Party = createParty("cluster", "the cluster itself");
export const GUESTS: Party = createParty("guests", "clients that are not logged in");

/** Returns true if budgets limit the party to a share, and may take back what it holds. */
export function isLimited({ kind }: Party): boolean {
  return kind === "user" || kind === "guests";
}
