import { describe, expect, it } from "vitest";
import { findMisses, type Observations, summarize } from "../../suites/gray/outcome.ts";

/** Returns sightings of the revisions 2, 3 and so on, at the given times. */
function at(...timesMs: readonly number[]): Observations["writes"] {
  return timesMs.map((atMs, index) => ({ revision: index + 2, atMs }));
}

const WRITES = at(0, 6000, 12_000, 18_000);
const HEALTHY: Observations = {
  leases: 3,
  leasesKept: 3,
  writes: WRITES,
  failedWrites: 0,
  watches: [WRITES, WRITES],
  endMs: 18_000,
};

function judge(changes: Partial<Observations>, readyAfterMs: number | null = 0): readonly string[] {
  const clients = summarize({ ...HEALTHY, ...changes });
  return findMisses({ ...clients, unreadyAfterMs: 4000, readyAfterMs, hasLeaderChanged: false });
}

describe("the verdict of npm run gray", () => {
  it("accepts a write that timed out and that only the watches saw", () => {
    expect(judge({ writes: WRITES.filter(({ revision }) => revision !== 3) })).toEqual([]);
  });

  it.each<[string, Partial<Observations>]>([
    ["1 of 3 leases were lost", { leasesKept: 2 }],
    ["a watch got an event 11.0 s late", { watches: [at(0, 9000, 19_000, 29_000)] }],
    ["a watch got no event for 12.0 s", { watches: [at(0, 12_000, 12_000, 18_000)] }],
    ["a watch got no event for 11.0 s", { endMs: 29_000 }],
  ])("reports that %s", (miss, changes) => {
    expect(judge(changes)).toEqual([miss]);
  });

  it.each([
    ["skips an event", [2, 4, 5]],
    ["repeats an event", [2, 3, 3, 4, 5]],
    ["lacks the last event", [2, 3, 4]],
  ])("reports a watch that %s", (_, revisions) => {
    const events = revisions.map((revision) => ({ revision, atMs: 9000 }));
    expect(judge({ watches: [WRITES, events] })).toEqual([
      "1 watches did not get each event once and in order",
    ]);
  });

  it("reports a run without any write, and a member that stays unready", () => {
    expect(judge({ writes: [], watches: [[]] }, null)).toEqual([
      "a watch got no event for 18.0 s",
      "the member did not become ready after the fault",
    ]);
  });
});
