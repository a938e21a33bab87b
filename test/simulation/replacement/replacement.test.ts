import { expect, it } from "vitest";
import { Coverage } from "../../suites/simulator/coverage.ts";
import { simulate, type TraceListener } from "../../suites/simulator/run.ts";
import { sized } from "../../support/test-size.ts";

it("simulated operators that keep dying replace members without losing a write", async () => {
  const coverage = new Coverage();
  // About one seed in ten replaces a volume, as 27 and 30 do.
  const full = Array.from({ length: 60 }, (_, at) => at + 1);
  for (const seed of sized({ short: [1, 4, 5, 27, 30], full })) {
    const result = await simulate({ seed, steps: 3000, profile: "replacements" });
    expect(result.violation, `npm run sim -- --profile replacements --seeds ${seed}`).toBeNull();
    coverage.addAll(result.coverage);
  }

  expect(coverage.get("volumesReplaced")).toBeGreaterThan(0);
  expect(coverage.get("operatorCrashes")).toBeGreaterThan(0);
});

/** The steps of a removal and an addition, with the operation in which each begins. */
const STEPS = [
  "start-scrub in RemoveMember",
  "remove-node in RemoveMember",
  "discard-volume in RemoveMember",
  "end-operation in RemoveMember",
  "reserve-addition in a pause",
  "ensure in AddMember",
  "amend-operation in AddMember",
  "join in AddMember",
  "add-learner-node in AddMember",
  "add-node in AddMember",
  "end-operation in AddMember",
];

it("a new StorageClass and a failing disk survive the operator's death at every step", async () => {
  const deaths = new Set<string>();
  const listener: TraceListener = (record) => {
    const [, point] =
      /is killed operator-(\S+ in [\w ]+ for \w+)/.exec(JSON.stringify(record)) ?? [];
    deaths.add(point ?? "");
  };
  // Seed 2 changes the StorageClass, and seed 6 lets a disk fail.
  const seeds = sized({ short: [2, 6], full: Array.from({ length: 12 }, (_, at) => at + 1) });
  for (const seed of seeds) {
    const result = await simulate({ seed, steps: 3000, profile: "storage" }, { listener });
    expect(result.violation, `npm run sim -- --profile storage --seeds ${seed}`).toBeNull();
  }

  const points = ["storageClass", "failingDisk"]
    .flatMap((cause) => STEPS.map((step) => `${step} for ${cause}`))
    .flatMap((step) => [`before-${step}`, `after-${step}`]);
  expect(points.filter((point) => !deaths.has(point))).toEqual([]);
});
