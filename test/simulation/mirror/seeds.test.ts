import { describe, expect, it } from "vitest";
import { PAIRS, simulateMirrors } from "../../suites/simulator/mirror/run.ts";
import { simulateSetBack } from "../../suites/simulator/mirror/set-back.ts";
import { namedSeeds } from "../../support/differential-seeds.ts";
import { sized } from "../../support/test-size.ts";

const seedsUpTo = (length: number): number[] => Array.from({ length }, (_, at) => at + 1);

/** `MIRROR_SEEDS=7,8` repeats these seeds, and `MIRROR_RUNS=1000` plays more. */
const SEEDS =
  namedSeeds(process.env["MIRROR_SEEDS"]) ??
  seedsUpTo(Number(process.env["MIRROR_RUNS"] ?? sized({ short: 2, full: 3 * PAIRS })));
const TRACE_LINES_SHOWN = 80;

async function expectClean(seed: number, hasFaults: boolean): Promise<void> {
  const { violation, trace } = await simulateMirrors({ seed, hasFaults });
  expect(violation, trace.slice(-TRACE_LINES_SHOWN).join("\n")).toBeNull();
}

describe("simulated mirrors", () => {
  it.each(seedsUpTo(sized({ short: 2, full: PAIRS })))(
    "are promoted at the first request without faults, seed %i",
    (seed) => expectClean(seed, false),
  );

  it.each(SEEDS)("keep their promises under faults, seed %i", (seed) => expectClean(seed, true));

  it.each(SEEDS)("keep their newer copy if the source is set back, seed %i", async (seed) => {
    const { violation, trace } = await simulateSetBack(seed);
    expect(violation, trace.slice(-TRACE_LINES_SHOWN).join("\n")).toBeNull();
  });

  it("do the same whenever a seed is repeated", async () => {
    const options = { seed: 3, hasFaults: true };
    expect(await simulateMirrors(options)).toEqual(await simulateMirrors(options));
  });
});
