/**
 * Wherever acknowledged writes may be lost, clients must find out. The revision therefore continues
 * above all that they can have seen, with the history hidden, and their leases end.
 *
 * The leases are not revoked, because another client could then take a lock before its holder has
 * been told. Instead, the keyspace gets a *loss mark*, which is a lease without keys that clients
 * do not see. The leader renews no lease that was granted before it, so those expire after one more
 * time to live. A mark is made with existing log entries, so it needs no format version, and no
 * emergency has to wait for an absent member to support one.
 */
import { type CopiedLease, type Gate, type OpenKeyspace, WHOLE_KEYSPACE } from "./keyspaces.ts";
import { raisedRevision } from "./raised-revision.ts";

/**
 * The id is arbitrary, and above those that members choose. Each tenant has its own mark, like any
 * other lease. The leader extends the time to live until the earlier leases have expired.
 */
export const LOSS_MARK: { readonly id: number; readonly ttl: number } = {
  id: 7_431_966_208_417_283,
  ttl: 60,
};

/** In a copy entry, this removes the keyspace's mark. */
export const NO_LOSS_MARK: CopiedLease = { id: LOSS_MARK.id, ttl: 0, owner: 0 };
/** In a copy entry, these end all leases that the keyspace has so far. */
export const NEW_LOSS_MARK: readonly CopiedLease[] = [NO_LOSS_MARK, { ...LOSS_MARK, owner: 0 }];

/** Takes a stored id, and the secret number of the tenant that owns the lease, if any. */
export function isLossMark(id: number | bigint, { owner }: { readonly owner?: number }): boolean {
  return (owner === undefined ? id : Number(BigInt(id) ^ BigInt(owner))) === LOSS_MARK.id;
}

/** What is known about the lost writes. */
export interface Loss {
  /** The highest revision that a client is known to have seen, or that the data has. */
  readonly highestKnown: number;
  /** The current time is given in milliseconds since 1970. */
  readonly nowMs: number;
}

/**
 * Returns the commands that apply the rule to a whole cluster whose gate is open. The first one is
 * refused unless there is an earlier mark, which does no harm.
 */
export function commandsAfterLoss(
  { attempt, plan }: Pick<Gate, "attempt" | "plan">,
  loss: Loss,
): readonly [
  { readonly type: "leaseRevoke"; readonly id: number },
  { readonly type: "leaseGrant"; readonly id: number; readonly ttl: number },
  OpenKeyspace,
] {
  const place = { space: WHOLE_KEYSPACE, attempt, step: 0 };
  return [
    { type: "leaseRevoke", id: LOSS_MARK.id },
    { type: "leaseGrant", ...LOSS_MARK },
    { type: "openSpace", ...place, revision: raisedRevision(loss), hidesHistory: true, plan },
  ];
}
