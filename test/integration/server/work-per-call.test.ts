import { expect, it } from "vitest";
import { CALLS, Meter, type Reading, ROLES } from "../../bench/meter/meter.ts";

/**
 * The most that one isolated call may cost. `npm run bench:meter -- --functions` shows what
 * allocates. Its figures are lower, because it measures optimized code and bursts of calls.
 */
const LIMITS = {
  put: {
    leader: { bytes: 133_000, promises: 40, turns: 3.3, messages: 4.3 },
    follower: { bytes: 84_000, promises: 30, turns: 2.3, messages: 1.2 },
  },
  get: {
    leader: { bytes: 56_000, promises: 17, turns: 2.5, messages: 1.5 },
    follower: { bytes: 16_000, promises: 5, turns: 0.8, messages: 0.75 },
  },
};
const INSTRUMENTS = {
  bytes: "bytes",
  turns: "metrics",
  messages: "metrics",
  promises: "promises",
} as const;
const BLOCK_CALLS = 32;
const BLOCKS_MAX = 60;

it("keeps the work for a lone client's put and get within its limits", async () => {
  // Without the optimizing compilers, the counts do not depend on how warm the code is.
  const runtimeFlags = ["--no-opt", "--no-maglev"];
  await using meter = await Meter.start({ program: null, runtimeFlags, pauseMs: 6 });
  await meter.read("metrics", "put", 100);

  for (const figure of ["bytes", "turns", "messages", "promises"] as const) {
    for (const call of CALLS) {
      // Timers and a busy machine can only add work, so the best block counts.
      const readings: Reading[] = [];
      const exceeded = (): readonly string[] =>
        ROLES.flatMap((role) => {
          const least = Math.min(...readings.map((reading) => reading[role][figure] ?? Infinity));
          const isWithin = least > 0 && least <= LIMITS[call][role][figure];
          return isWithin ? [] : [`${call}, ${role}: ${least} ${figure}`];
        });
      while (exceeded().length > 0 && readings.length < BLOCKS_MAX) {
        readings.push(await meter.read(INSTRUMENTS[figure], call, BLOCK_CALLS));
      }
      expect.soft(exceeded()).toEqual([]);
    }
  }
});
