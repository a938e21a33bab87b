import { expect, it } from "vitest";
import { Coverage } from "../suites/simulator/coverage.ts";
import { simulate, type TraceListener } from "../suites/simulator/run.ts";
import { sized } from "../support/test-size.ts";

/** Each step of a restore, with the phase in which it begins. */
const STEPS = [
  "fill-restore-volume in Restoring",
  "advance-restore in Restoring",
  "ensure in Starting",
  "clear-restore in Starting",
  "advance-restore in Starting",
  "advance-restore in Prepared",
  "abandon-cluster in Stopping",
  "advance-restore in Stopping",
  "bootstrap in Bootstrapping",
  "advance-restore in Bootstrapping",
  "advance-restore in Opening",
];

it("a simulated restore in place survives crashes of the operator and the members", async () => {
  const coverage = new Coverage();
  const deaths = new Set<string>();
  const listener: TraceListener = (record) => {
    const [, point] = /is killed operator-(\S+ in \w+)/.exec(JSON.stringify(record)) ?? [];
    deaths.add(point ?? "");
  };
  for (let seed = 1; seed <= sized({ short: 4, full: 60 }); seed += 1) {
    const result = await simulate({ seed, steps: 3000, profile: "in-place" }, { listener });
    expect(result.violation, `npm run sim -- --profile in-place --seeds ${seed}`).toBeNull();
    coverage.addAll(result.coverage);
  }

  expect(coverage.get("restoresInPlace")).toBeGreaterThan(0);
  const points = STEPS.flatMap((step) => [`before-${step}`, `after-${step}`]);
  expect(points.filter((point) => !deaths.has(point))).toEqual([]);
});
