import { describe, expect, it } from "vitest";
import type { Profile } from "../../suites/simulator/profiles.ts";
import { simulate } from "../../suites/simulator/run.ts";

interface Regression {
  readonly name: string;
  readonly seed: number;
  readonly profile?: Profile;
}

/**
 * Seeds that have found a bug. When the random draws change, a seed may no longer meet its bug, so
 * each bug also needs a mutant or a test of its own.
 */
const REGRESSIONS: readonly Regression[] = [
  { name: "a removal takes force without a sync", seed: 59 },
  { name: "voters are rolled at once while nobody leads", seed: 34, profile: "operator" },
  { name: "an older history wins by its higher term", seed: 1471, profile: "restored" },
  { name: "a member vouches for entries that it has cut off", seed: 1997, profile: "restored" },
  { name: "the last good copy makes room for a damaged snapshot", seed: 210930, profile: "damage" },
  { name: "an old sign of being heard counts as progress", seed: 701840, profile: "slow-syncs" },
  { name: "a simulated survivor outlives a failed recovery", seed: 2948397, profile: "operator" },
];

describe("a bug that the simulator has found", () => {
  it.each(REGRESSIONS)("does not come back: $name", async ({ name: _name, ...description }) => {
    const { violation } = await simulate({ ...description, steps: 3000 });

    expect(violation).toBeNull();
  });
});
