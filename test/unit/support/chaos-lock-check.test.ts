import { describe, expect, it } from "vitest";
import { checkLocks, type LockAttempt } from "../../suites/chaos/lock-check.ts";

/** This client holds the lock from 100 ms to 1,000 ms. */
const HOLDER: LockAttempt = {
  name: "lock",
  lease: 1,
  sentMs: 50,
  grant: { answeredMs: 100, revision: 5 },
  promisedUntilMs: 3000,
  releasedMs: 1000,
  goneMs: Infinity,
  revokedRevision: Infinity,
};

/** Returns the attempt of a second client, which calls at 200 ms unless that is changed. */
function grantedAt(answeredMs: number, changes: Partial<LockAttempt> = {}): LockAttempt {
  const grant = { answeredMs, revision: 9 };
  return { ...HOLDER, lease: 2, sentMs: 200, grant, releasedMs: 2000, ...changes };
}

function revoked(goneMs: number, revokedRevision = 10): Partial<LockAttempt> {
  return { releasedMs: goneMs - 10, goneMs, revokedRevision };
}

describe("the check of locks in the chaos test", () => {
  it.each([
    ["a grant after the holder's release", [HOLDER, grantedAt(1001)]],
    ["a grant of another lock", [HOLDER, grantedAt(500, { name: "election" })]],
    ["a failed call", [HOLDER, grantedAt(500, { grant: null, ...revoked(150) })]],
    [
      "a grant after the holder's lease may have expired",
      [{ ...HOLDER, promisedUntilMs: 400 }, grantedAt(500)],
    ],
    [
      "a late response to a client that was first before its lease ended",
      [HOLDER, grantedAt(500, { sentMs: 10, ...revoked(60) })],
    ],
    [
      "a revocation that may have come just after the grant",
      [HOLDER, grantedAt(1100, revoked(1050))],
    ],
  ])("accepts %s", (_, attempts) => {
    expect(checkLocks(attempts)).toBeNull();
  });

  it.each([
    ["two holders", [HOLDER, grantedAt(500)], "both leases were alive"],
    [
      "two holders whose calls overlapped",
      [grantedAt(500, { sentMs: 10 }), HOLDER],
      "both leases were alive",
    ],
    [
      "two holders with a late response between their grants",
      [HOLDER, grantedAt(300, { lease: 3, sentMs: 10, ...revoked(60) }), grantedAt(500)],
      "while lease 1 held it",
    ],
    ["a lease that was gone before the call", [grantedAt(300, revoked(150))], "before the call"],
    [
      "a grant at the revision of the revocation",
      [grantedAt(300, revoked(350, 9))],
      "revoked at revision 9",
    ],
    [
      "a waiter that lost its lease before the holder's release",
      [HOLDER, grantedAt(1100, revoked(600))],
      "lease 1 held it from before the call",
    ],
  ])("rejects %s", (_, attempts, text) => {
    expect(checkLocks(attempts)).toContain(text);
  });
});
