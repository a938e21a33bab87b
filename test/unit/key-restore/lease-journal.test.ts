import { describe, expect, it } from "vitest";
import { LeaseJournal, type LeaseTimes } from "../../../src/key-restore/lease-journal.ts";
import type { Int64 } from "../../../src/utils/bytes.ts";

const LARGE = 2n ** 62n;

function times(...entries: readonly (readonly [Int64, number])[]): LeaseTimes {
  return new Map(entries);
}

describe("the journal of a restored tenant's leases", () => {
  const before = times([1, 60], [-2, 61], [LARGE, 5]);
  const begun = LeaseJournal.of("", before);
  const changes = times([1, 62], [LARGE, 0], [7, 60]);

  it("knows the earlier leases at each step of two interrupted restores", () => {
    const copying = times(...before, [7, begun.provisionalTtl]);
    const replaced = times([1, 62], [-2, 61], [7, 60]);
    const first = begun.with(changes, copying, 1000);
    const second = first.with(times([1, 0], [-2, 9], [7, 8]), replaced, 1000);

    for (const [{ note }, present] of [
      [begun, copying],
      [first, copying],
      [first, replaced],
      [second, times([-2, 9], [7, 8])],
    ] as const) {
      expect(LeaseJournal.of(note, present).original(present)).toEqual(before);
    }
  });

  it("never guesses once the earlier leases have not fitted into the note", () => {
    const { note } = begun.with(changes, before, 10);

    expect(LeaseJournal.of(note, before).with(times(), before, 1000).original(before)).toBeNull();
    expect(() => LeaseJournal.of("{}", before)).toThrow("another release");
  });
});
