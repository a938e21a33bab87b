import { expect, it } from "vitest";
import { CALLS, Meter, ROLES } from "../../bench/meter/meter.ts";

/**
 * The most that one call may cost. `npm run bench:meter -- --functions` shows what
 * allocates. Its figures are lower, because it measures optimized code.
 */
const LIMITS = {
  put: {
    leader: { bytes: 108_000, promises: 40, turns: 3.2, messages: 2.2 },
    follower: { bytes: 64_000, promises: 28, turns: 1.2, messages: 1.1 },
  },
  get: {
    leader: { bytes: 46_000, promises: 13.5, turns: 2.2, messages: 1.1 },
    follower: { bytes: 10_000, promises: 1.8, turns: 0.6, messages: 0.6 },
  },
};
const COUNT = 64;

it("keeps the work for a lone client's put and get within its limits", async () => {
  // Without the optimizing compilers, the counts do not depend on how warm the code is.
  const runtimeFlags = ["--no-opt", "--no-maglev"];
  await using meter = await Meter.start({ program: null, runtimeFlags });
  await meter.read("metrics", "get", COUNT);

  for (const instrument of ["bytes", "metrics", "promises"] as const) {
    for (const call of CALLS) {
      const reading = await meter.read(instrument, call, COUNT);
      for (const role of ROLES) {
        const limits: Readonly<Record<string, number>> = LIMITS[call][role];
        for (const [name, count] of Object.entries(reading[role])) {
          const [what, limit] = [`${call}, ${role}: ${name}`, limits[name] ?? -1];
          expect.soft(count, `${what} are counted`).toBeGreaterThan(0);
          expect.soft(count, what).toBeLessThanOrEqual(limit);
        }
      }
    }
  }
});
