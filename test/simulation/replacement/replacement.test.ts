import { expect, it } from "vitest";
import { Coverage } from "../../suites/simulator/coverage.ts";
import { simulate } from "../../suites/simulator/run.ts";
import { sized } from "../../support/test-size.ts";

it("simulated operators that keep dying replace members without losing a write", async () => {
  const coverage = new Coverage();
  for (let seed = 1; seed <= sized({ short: 5, full: 60 }); seed += 1) {
    const result = await simulate({ seed, steps: 3000, profile: "replacements" });
    expect(result.violation, `npm run sim -- --profile replacements --seeds ${seed}`).toBeNull();
    coverage.addAll(result.coverage);
  }

  expect(coverage.get("volumesReplaced")).toBeGreaterThan(0);
  expect(coverage.get("operatorCrashes")).toBeGreaterThan(0);
});
