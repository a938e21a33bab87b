import { describe, expect, it } from "vitest";
import { Coverage } from "../../suites/simulator/coverage.ts";
import { simulate } from "../../suites/simulator/run.ts";

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 10, 11];

describe("a simulated cluster whose values are damaged", () => {
  it("repairs all of them, answers correctly, and finds its healthy members equal", async () => {
    const coverage = new Coverage();
    for (const seed of SEEDS) {
      const result = await simulate({ seed, steps: 3000, profile: "damage" });
      expect(result.violation, `npm run sim -- --profile damage --seeds ${seed}`).toBeNull();
      coverage.addAll(result.coverage);
    }

    expect(coverage.get("valuesRepaired")).toBeGreaterThan(5 * SEEDS.length);
    expect(coverage.get("damagedReads")).toBeGreaterThan(0);
    expect(coverage.get("comparisons")).toBeGreaterThan(SEEDS.length);
  });
});
