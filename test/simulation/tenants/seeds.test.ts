import { describe, expect, it } from "vitest";
import { REQUIRED } from "../../suites/simulator/tenants/coverage.ts";
import { simulateTenants } from "../../suites/simulator/tenants/run.ts";

/** The seeds are played in order until they have met everything, which takes far fewer. */
const SEEDS_MAX = 300;

describe("random lives of tenants", () => {
  it("agree with the model in every required situation", async () => {
    let missing = REQUIRED;
    for (let seed = 1; seed <= SEEDS_MAX && missing.length > 0; seed += 1) {
      const { violation, covered } = await simulateTenants(seed);
      expect(violation, `npm run sim -- --profile tenants --seeds ${seed} --verbose`).toBeNull();
      missing = missing.filter((situation) => !covered.has(situation));
    }
    expect(missing).toEqual([]);
  });

  it("are the same whenever a seed is repeated", async () => {
    expect(await simulateTenants(2)).toEqual(await simulateTenants(2));
  });
});
