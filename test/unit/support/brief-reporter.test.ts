import { expect, it } from "vitest";
import { describeSkips } from "../../support/brief-reporter.ts";

it("counts skipped tests by what they need, or else by their file", () => {
  const lines = describeSkips([
    { file: "a.test.ts", name: "the chart (needs helm) > installs" },
    { file: "b.test.ts", name: "is rendered (needs helm)" },
    { file: "b.test.ts", name: "a bucket (needs pip) > is full (needs root on Linux)" },
    { file: "c.test.ts", name: "needs no reason" },
  ]);

  expect(lines).toEqual([
    "Skipped 2 tests for lack of helm",
    "Skipped 1 test for lack of root on Linux",
    "Skipped 1 test in c.test.ts",
  ]);
});
