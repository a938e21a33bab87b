import { describe, expect, it } from "vitest";
import { MutantError, readMutants } from "../../../suites/simulator/mutants/mutant.ts";
import { baselinesOf, parsePart, shareOf } from "../../../suites/simulator/mutants/parts.ts";

describe("the parts of a run of mutants", () => {
  const mutants = readMutants();

  it.each([1, 2, 3, 4, 7])("cover each mutant and baseline once if there are %i", (count) => {
    const parts = Array.from({ length: count }, (_, at) => parsePart(`${at + 1}/${count}`));
    const names = mutants.map(({ name }) => name);
    const baselines = baselinesOf(mutants).map((baseline) => JSON.stringify(baseline));

    for (const items of [names, baselines]) {
      expect(parts.flatMap((part) => shareOf(items, part)).toSorted()).toEqual(items.toSorted());
    }
  });

  it.each(["0/4", "5/4", "1/0", "2", "1/2/3", "a/b"])("cannot be named %s", (text) => {
    expect(() => parsePart(text)).toThrow(MutantError);
  });
});
