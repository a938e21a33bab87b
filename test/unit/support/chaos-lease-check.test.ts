import { describe, expect, it } from "vitest";
import { checkLeases, type LeaseRecord } from "../../suites/chaos/lease-check.ts";

const RULES = { calmSinceMs: 20_000, lateMsMax: 10_000 };

function renewed(sentMs: number): LeaseRecord {
  return { kind: "renewed", sentMs, ttlMs: 3000 };
}

function gone(answeredMs: number): LeaseRecord {
  return { kind: "gone", answeredMs, revision: 9 };
}

function alive(sentMs: number): LeaseRecord {
  return { kind: "alive", sentMs, revision: 8 };
}

function keysRead(found: number, answeredMs: number): LeaseRecord {
  return { kind: "keysRead", found, answeredMs, revision: 7 };
}

const KEYS_PUT: LeaseRecord = { kind: "keysPut", revision: 5 };
const REVOKED: LeaseRecord = { kind: "revoked" };

function check(records: readonly LeaseRecord[]): string | null {
  return checkLeases([{ id: 4, keys: 3, records }], RULES);
}

describe("how long leases lived", () => {
  it.each([
    [
      "ended in time",
      [renewed(0), KEYS_PUT, renewed(1000), keysRead(3, 1100), gone(4000), keysRead(0, 4100)],
    ],
    ["ended later, after a change of leader", [renewed(0), alive(15_000), gone(16_000)]],
    ["revoked", [renewed(0), KEYS_PUT, REVOKED, gone(100), keysRead(0, 200)]],
    [
      "without keys, since nobody knows whether they were put",
      [renewed(0), keysRead(0, 100), keysRead(3, 200)],
    ],
    [
      "renewed late, perhaps",
      [renewed(0), { kind: "mayBeRenewed", answeredMs: 25_000, ttlMs: 3000 }, alive(37_000)],
    ],
  ] as const)("is right: %s", (_, records) => {
    expect(check(records)).toBeNull();
  });

  it.each([
    [
      "a lease ends early",
      [renewed(0), renewed(1000), gone(3999)],
      "lease 4 ended early: it was gone at revision 9, 2.999 s after a renewal for 3.000 s",
    ],
    [
      "its keys go early",
      [renewed(0), KEYS_PUT, keysRead(0, 2000)],
      "lease 4 ended early: it had lost the keys of revision 5 at revision 7, 2.000 s after a renewal for 3.000 s",
    ],
    [
      "a lease lives for ever",
      [renewed(0), alive(30_001)],
      "lease 4 lives for ever: at revision 8 it is still there, 10.001 s after its time was over and all faults, too",
    ],
    [
      "its keys outlive it",
      [renewed(0), KEYS_PUT, gone(3000), keysRead(3, 3100)],
      "lease 4 was gone at revision 9, and afterwards it had its keys at revision 7",
    ],
    [
      "it outlives its keys",
      [renewed(0), KEYS_PUT, keysRead(0, 3000), alive(3100)],
      "lease 4 had lost its keys at revision 7, and afterwards it was alive at revision 8",
    ],
    [
      "some of its keys are left",
      [renewed(0), KEYS_PUT, keysRead(1, 3000)],
      "lease 4 has 1 of its 3 keys at revision 7: they were put at once, and must go at once",
    ],
    [
      "it comes back",
      [renewed(0), gone(3000), renewed(3100)],
      "lease 4 was gone at revision 9, and afterwards it was renewed",
    ],
    [
      "it takes keys after its end",
      [renewed(0), gone(3000), KEYS_PUT],
      "lease 4 was gone at revision 9, and afterwards it took keys at revision 5",
    ],
  ] as const)("is wrong: %s", (_, records, sentence) => {
    expect(check(records)).toBe(sentence);
  });
});
