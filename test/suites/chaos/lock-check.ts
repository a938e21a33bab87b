/**
 * One call of Lock or Campaign, with a lease that is used for nothing else. The times are those of
 * the clock that all clients share. Something that has not happened has the time Infinity.
 */
export interface LockAttempt {
  readonly name: string;
  readonly lease: number;
  readonly sentMs: number;
  /** The call's response, if it succeeded. */
  readonly grant: { readonly answeredMs: number; readonly revision: number } | null;
  /** The lease's grant or last renewal promised that it would live until this time. */
  readonly promisedUntilMs: number;
  /** The time at which the client asked to unlock, to resign or to revoke its lease. */
  readonly releasedMs: number;
  /** The time at which the client was told that its lease is gone. */
  readonly goneMs: number;
  /** The revision in the response to the lease's revocation, or Infinity without a response. */
  readonly revokedRevision: number;
}

type Granted = LockAttempt & { readonly grant: NonNullable<LockAttempt["grant"]> };

/** Describes a lock that had two holders or was granted without a lease, or returns null. */
export function checkLocks(attempts: readonly LockAttempt[]): string | null {
  const granted = attempts
    .filter((attempt): attempt is Granted => attempt.grant !== null)
    .sort((left, right) => left.grant.answeredMs - right.grant.answeredMs);
  /** The last client that was certain to hold each lock, if only for a moment. */
  const holders = new Map<string, Granted>();
  for (const attempt of granted) {
    const wrong = whyNotGranted(attempt, holders.get(attempt.name));
    if (wrong !== null) {
      return `${attempt.name} was granted to lease ${attempt.lease} at revision ${attempt.grant.revision}, ${wrong}`;
    }
    if (attempt.grant.answeredMs < heldUntilMs(attempt)) {
      holders.set(attempt.name, attempt);
    }
  }
  return null;
}

/** A client may rely on its lock until it releases it, or until its lease may have expired. */
function heldUntilMs({ releasedMs, promisedUntilMs }: LockAttempt): number {
  return Math.min(releasedMs, promisedUntilMs);
}

/**
 * A response can be late, so a client may learn of its grant after its lease has ended and another
 * client has taken the lock. That is only wrong if there was no moment at which it could be first.
 */
function whyNotGranted(attempt: Granted, holder: Granted | undefined): string | null {
  const { sentMs, grant, goneMs, revokedRevision } = attempt;
  if (goneMs < sentMs) {
    return "but that lease was gone before the call";
  }
  if (revokedRevision <= grant.revision) {
    return `but that lease was revoked at revision ${revokedRevision}`;
  }
  if (holder === undefined) {
    return null;
  }
  if (grant.answeredMs < Math.min(heldUntilMs(holder), heldUntilMs(attempt))) {
    return `while lease ${holder.lease} held it and both leases were alive`;
  }
  const isHolderAhead = holder.grant.answeredMs < sentMs;
  return isHolderAhead && Math.min(goneMs, grant.answeredMs) < heldUntilMs(holder)
    ? `but lease ${holder.lease} held it from before the call until after the grant or the end of lease ${attempt.lease}`
    : null;
}
