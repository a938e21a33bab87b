import { describe, expect, it } from "vitest";
import { Coverage } from "../../suites/simulator/coverage.ts";
import { simulate } from "../../suites/simulator/run.ts";
import { sized } from "../../support/test-size.ts";

const SEEDS = sized({ short: 4, full: 60 });

describe("a simulated cluster with a state machine from defineStateMachine", () => {
  it("keeps the promises of timers, idempotency keys and live queries", async () => {
    const coverage = new Coverage();
    for (let seed = 1; seed <= SEEDS; seed += 1) {
      const result = await simulate({ seed, steps: 3000, profile: "definition" });
      expect(result.violation, `npm run sim -- --profile definition --seeds ${seed}`).toBeNull();
      coverage.addAll(result.coverage);
    }

    expect(coverage.findMissing(SEEDS, "definition")).toEqual([]);
  });
});
